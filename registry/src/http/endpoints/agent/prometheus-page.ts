/** Metrics in Prometheus' text format (0.0.4), with Consul's names or with our own. */
import { prometheusNames } from '../../../agent/metrics/prometheus-names.ts'
import type { MetricSeries } from '../../../agent/metrics/telemetry.ts'
import type { HttpResponse } from '../../response.ts'

type Labels = Readonly<Record<string, string>>

/** A series with its Prometheus name. */
export interface NamedSeries {
  name: string
  help: string
  labels: Labels
  /** The factor by which all values are scaled. */
  factor: number
  series: MetricSeries
}

/** The series under Consul's names; characters that Prometheus does not allow become `_`. */
export function consulFamilies(all: readonly MetricSeries[]): NamedSeries[] {
  return all.map((series) => {
    const name = series.name.replace(/[^a-zA-Z0-9_:]/g, '_')
    return { name, help: name, labels: series.labels, factor: 1, series }
  })
}

/** The series under our names; standard metrics of the process have theirs already. */
export function ownFamilies(all: readonly MetricSeries[]): NamedSeries[] {
  return all.flatMap((series): NamedSeries | [] => {
    if (series.name.startsWith('process_')) {
      return { name: series.name, help: processHelp(series.name), labels: series.labels, factor: 1, series }
    }
    const own = prometheusNames[series.name]
    if (own === undefined) return []
    const { name, help, labels = {}, factor = 1 } = own
    return { name: `rollcall_${name}`, help, labels: { ...series.labels, ...labels }, factor, series }
  })
}

/** `process_open_fds`: `Process metric: open fds.` */
const processHelp = (name: string): string => `Process metric: ${name.slice('process_'.length).replaceAll('_', ' ')}.`

export function prometheusPage(all: readonly NamedSeries[]): HttpResponse {
  const headers = { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' }
  return { status: 200, headers, body: exposition(all) }
}

const quantiles = [0.5, 0.9, 0.99]

function exposition(all: readonly NamedSeries[]): string {
  const families = new Map<string, string[]>()
  /**
   * Two names may become one, such as events `a b` and `a.b`. A duplicate would invalidate the page, so the first one
   * wins.
   */
  const seen = new Set<string>()
  for (const { name, help, labels, factor, series } of all) {
    const lines = families.get(name) ?? [`# HELP ${name} ${help}`, `# TYPE ${name} ${series.type}`]
    families.set(name, lines)
    const seriesName = name + labelled(labels)
    if (seen.has(seriesName)) continue
    seen.add(seriesName)
    const line = (suffix: string, value: number, more: Labels = {}) =>
      lines.push(`${name}${suffix}${labelled({ ...labels, ...more })} ${value}`)
    if (series.type !== 'summary') {
      line('', series.value * factor)
      continue
    }
    for (const quantile of quantiles) {
      line('', series.recent.quantile(quantile) * factor, { quantile: String(quantile) })
    }
    line('_sum', series.sum * factor)
    line('_count', series.count)
  }
  return `${[...families.values()].flat().join('\n')}\n`
}

function labelled(labels: Labels): string {
  const escaped = (value: string) => value.replace(/\\/g, '\\\\').replace(/"/g, '\\"').replace(/\n/g, '\\n')
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`)
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`
}
