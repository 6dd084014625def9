/**
 * `GET /v1/agent/metrics`: the last ten seconds as JSON, or everything since the start for Prometheus, both with Consul's names.
 * `GET /metrics`, where Prometheus looks by default: our own names (`agent/metrics/prometheus-names.ts`).
 */

import { intervalLength, type MetricInterval, type ValueSummary } from '../../../agent/metrics/telemetry.ts'
import { encode, sorted } from '../../../formats/encode-json.ts'
import { goTimeString } from '../../../formats/go-time.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { permissionsOnAgent } from '../../permissions.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { readProjectShapes } from '../rollcall/projects.ts'
import { projectFamilies } from './project-metrics.ts'
import { consulFamilies, ownFamilies, prometheusPage } from './prometheus-page.ts'
import { resourceFamilies } from './resource-metrics.ts'

export const metricsEndpoints: Endpoints = {
  'GET /v1/agent/metrics': {
    summary:
      "Returns metrics for the last ten seconds. `?format=prometheus` returns metrics since the agent started, with Consul's metric names.",
    permission: permissionsOnAgent('agent', 'read'),
    datacenter: 'agent',
    answer: metrics,
  },
  'GET /v1/agent/metrics/stream': {
    summary: 'Streams the metrics as one line of JSON every ten seconds, until the client disconnects.',
    permission: permissionsOnAgent('agent', 'read'),
    datacenter: 'agent',
    answer: metricsStream,
  },
}

export const prometheusEndpoints: Endpoints = {
  'GET /metrics': {
    summary: 'Returns Prometheus metrics since the agent started.',
    permission: permissionsOnAgent('agent', 'read'),
    answer: ownMetrics,
  },
}

async function ownMetrics(call: EndpointCall): Promise<HttpResponse> {
  const { telemetry } = call.services
  if (telemetry === undefined) return empty(404)
  const { name } = call.api.identity
  return prometheusPage([
    ...ownFamilies(telemetry.unprefixedSeries()),
    ...projectFamilies(await readProjectShapes(call)),
    ...resourceFamilies(name, await call.api.resources.of(name)),
  ])
}

function metrics(call: EndpointCall) {
  const { telemetry } = call.services
  if (telemetry === undefined) return empty(404)
  if (call.query.get('format') !== 'prometheus') return json(call, intervalShape(telemetry.latest))
  return prometheusPage(consulFamilies(telemetry.series()))
}

/** A client that reads too slowly misses intervals: nothing is kept for it. */
function metricsStream({ services: { telemetry } }: EndpointCall): HttpResponse {
  if (telemetry === undefined) return empty(404)
  const stream = new ReadableStream<Uint8Array>(
    {
      pull: async (controller) => {
        controller.enqueue(Buffer.from(`${encode(intervalShape(await telemetry.nextInterval()))}\n`))
      },
    },
    { highWaterMark: 0 },
  )
  return { status: 200, headers: {}, body: '', stream }
}

function intervalShape({ at, gauges, counters, samples }: MetricInterval) {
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
