/**
 * `GET /v1/agent/metrics`: the last ten seconds as JSON, or everything since the start for Prometheus, both with Consul's names.
 * `GET /metrics`, where Prometheus looks by default: our own names (`agent/metrics/prometheus-names.ts`).
 */

import { intervalLength, type Telemetry, type ValueSummary } from '../agent/metrics/telemetry.ts'
import { goTimeString } from '../go-time.ts'
import { sorted } from './encode-json.ts'
import type { EndpointCall, Endpoints } from './endpoint.ts'
import { needsOnAgent } from './permissions.ts'
import { consulFamilies, ownFamilies, prometheusPage } from './prometheus-page.ts'
import { empty, json } from './response.ts'

export const metricsEndpoints: Endpoints = {
  'GET /v1/agent/metrics': {
    summary: 'Metrics of the last ten seconds. `?format=prometheus`: since the start, with the names of Consul.',
    permission: needsOnAgent('agent', 'read'),
    datacenter: 'agent',
    answer: metrics,
  },
}

export const prometheusEndpoints: Endpoints = {
  'GET /metrics': {
    summary: 'Metrics for Prometheus, since the start of the agent.',
    permission: needsOnAgent('agent', 'read'),
    answer: ({ services: { telemetry } }) =>
      telemetry === undefined ? empty(404) : prometheusPage(ownFamilies(telemetry.unprefixedSeries())),
  },
}

function metrics(call: EndpointCall) {
  const { telemetry } = call.services
  if (telemetry === undefined) return empty(404)
  if (call.query.get('format') !== 'prometheus') return json(call, lastInterval(telemetry))
  return prometheusPage(consulFamilies(telemetry.series()))
}

function lastInterval({ latest }: Telemetry) {
  const { at, gauges, counters, samples } = latest
  const shaped = (each: { name: string; labels: Readonly<Record<string, string>>; spread: ValueSummary }) => {
    const { count, sum, min, max, mean, deviation } = each.spread
    return {
      Name: each.name,
      Count: count,
      Rate: sum / (intervalLength / 1000),
      Sum: sum,
      Min: min,
      Max: max,
      Mean: mean,
      Stddev: deviation,
      Labels: sorted(each.labels),
    }
  }
  return {
    Timestamp: goTimeString(at),
    Gauges: gauges.map(({ name, value, labels }) => ({ Name: name, Value: value, Labels: sorted(labels) })),
    Points: [],
    Counters: counters.map(shaped),
    Samples: samples.map(shaped),
  }
}
