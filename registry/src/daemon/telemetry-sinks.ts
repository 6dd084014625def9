/** Applies the `telemetry` options: names and filters of metrics, and where to send them. */
import type { LookupFunction } from 'node:net'
import { type MetricInterval, Telemetry, type ValueSummary } from '../agent/metrics/telemetry.ts'
import type { TelemetryConfig } from '../config/agent-config.ts'
import { goTimeString } from '../formats/go-time.ts'
import type { Clock, Log } from '../io/io.ts'
import { flatName, type MetricsSink, statsd, statsite } from './statsd.ts'

export function startTelemetry(
  config: TelemetryConfig,
  { clock, log, hostname, lookup }: { clock: Clock; log: Log; hostname: string; lookup: LookupFunction },
): { telemetry: Telemetry; close(): void } {
  const sinks: MetricsSink[] = []
  if (config.statsd !== undefined) sinks.push(statsd(config.statsd, log, lookup))
  if (config.statsite !== undefined) sinks.push(statsite(config.statsite, log, lookup))
  // As in Consul, names have the host name only if metrics leave the agent.
  const isShared = config.prometheusRetention > 0 || sinks.length > 0
  const telemetry = new Telemetry({
    clock,
    prefix: config.prefix,
    hostname: isShared && !config.disableHostname ? hostname : undefined,
    allowed: (name) => isMetricAllowed(name, config),
  })
  telemetry.onInterval = (interval) => {
    for (const sink of sinks) sink.send(interval)
  }
  return { telemetry, close: () => sinks.forEach((sink) => void sink.close()) }
}

export function isMetricAllowed(
  name: string,
  { filterDefault, prefixFilter }: Pick<TelemetryConfig, 'filterDefault' | 'prefixFilter'>,
): boolean {
  const fitting = prefixFilter.filter((rule) => name.startsWith(rule.slice(1)))
  // Among equally long rules, the last one wins.
  const decisive = fitting.reduce((longest, rule) => (rule.length >= longest.length ? rule : longest), '')
  return decisive === '' ? filterDefault : decisive.startsWith('+')
}

/** The output of SIGUSR1: a line for each metric, in Consul's format. */
export function telemetryDump({ at, gauges, counters, samples }: MetricInterval): string[] {
  const time = goTimeString(at)
  const line = (type: string, each: Parameters<typeof flatName>[0], message: string) =>
    `[${time}][${type}] '${flatName(each)}': ${message}`
  return [
    ...gauges.map((each) => line('G', each, each.value.toFixed(3))),
    ...counters.map((each) => line('C', each, spreadText(each.spread))),
    ...samples.map((each) => line('S', each, spreadText(each.spread))),
  ]
}

function spreadText({ count, sum, min, max, mean, deviation }: ValueSummary): string {
  const whole = `Sum: ${sum.toFixed(3)}`
  if (deviation === 0) return `Count: ${count} ${whole}`
  const [least, middle, most, spread] = [min, mean, max, deviation].map((value) => value.toFixed(3))
  return `Count: ${count} Min: ${least} Mean: ${middle} Max: ${most} Stddev: ${spread} ${whole}`
}
