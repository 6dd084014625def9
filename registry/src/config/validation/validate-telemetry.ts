/** The filters and sinks of metrics. */

import type { BadRequest } from '../../errors.ts'
import { typedText } from '../../formats/typed-values.ts'
import { parseAddress } from '../../io/address.ts'
import type { Address } from '../../model.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'

export function validateTelemetry(
  { text, isTrue, list, duration }: OptionReader,
  errors: string[],
): AgentConfig['telemetry'] {
  return {
    prometheusRetention: duration('telemetry.prometheus_retention_time'),
    prefix: text('telemetry.metrics_prefix'),
    disableHostname: isTrue('telemetry.disable_hostname'),
    statsd: sinkAddress('telemetry.statsd_address', text('telemetry.statsd_address'), errors),
    statsite: sinkAddress('telemetry.statsite_address', text('telemetry.statsite_address'), errors),
    filterDefault: isTrue('telemetry.filter_default'),
    prefixFilter: metricRules(list('telemetry.prefix_filter'), errors),
  }
}

function sinkAddress(key: string, address: string, errors: string[]): Address | undefined {
  if (address === '') return undefined
  try {
    return parseAddress(typedText(address), 8125)
  } catch (error) {
    errors.push(`${key}: ${(error as BadRequest).message}`)
    return undefined
  }
}

function metricRules(rules: string[], errors: string[]): string[] {
  for (const rule of rules.filter((each) => !/^[+-]./.test(each))) {
    errors.push(
      `telemetry.prefix_filter: expected + or - followed by a metric name prefix, received ${JSON.stringify(rule)}`,
    )
  }
  return rules
}
