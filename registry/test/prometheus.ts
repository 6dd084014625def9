/** A page for Prometheus, read by an independent parser. */
import { createRequire } from 'node:module'

interface Family {
  name: string
  metrics: { value: string; labels?: Record<string, string> }[]
}

// The parser has no types, and is not an ES module.
const parse: (text: string) => Family[] = createRequire(import.meta.url)('parse-prometheus-text-format')

export class Page {
  readonly #metrics = new Map<string, Family['metrics']>()

  constructor(text: string) {
    // The parser would lose the labels of summaries. As plain lines they are `…_count`, `…_sum` and quantiles.
    for (const { name, metrics } of parse(text.replace(/^(# TYPE \S+) summary$/gm, '$1 untyped'))) {
      this.#metrics.set(name, [...(this.#metrics.get(name) ?? []), ...metrics])
    }
  }

  /** A sample's value; undefined when it is missing. All of `labels` must match. */
  find(name: string, labels: Record<string, string> = {}): string | undefined {
    const fits = (own: Record<string, string> = {}) =>
      Object.entries(labels).every(([label, value]) => own[label] === value)
    return this.#metrics.get(name)?.find((metric) => fits(metric.labels))?.value
  }

  /** A sample's number; 0 when it is missing: it has not happened yet. */
  value(name: string, labels?: Record<string, string>): number {
    return Number(this.find(name, labels) ?? 0)
  }
}
