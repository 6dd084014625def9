/** `GET /v1/operator/usage`, from Consul 1.14 on: counts of nodes, services and instances. */
import type { UsageShape } from '../../api/shapes.ts'
import type { CatalogView } from '../../store/view.ts'
import { forwardRequest } from '../datacenter-forwarding.ts'
import type { EndpointCall } from '../endpoint.ts'
import { forEachSliced } from '../json/list-response.ts'
import { type HttpResponse, json } from '../response.ts'
import { effectiveConsistency, lastContactMillis, parseReadOptions, readStore } from '../store-reads.ts'

export async function usage(call: EndpointCall): Promise<HttpResponse<UsageShape>> {
  const { api } = call
  const read = parseReadOptions(call)
  const { value, index, headers } = await readStore(call, {
    topics: [{ kind: 'services' }, { kind: 'nodes' }],
    read: () => {
      const value = api.wholeCatalog()
      return { index: Math.max(value.taggedNames().index, value.nodes().index), value }
    },
  })
  const { datacenter } = api.identity
  const found: UsageShape['Usage'] = { [datacenter]: await countUsage(call, value) }
  if (call.query.has('global')) {
    for (const other of await api.datacenters.names()) {
      if (other !== datacenter) found[other] = await usageOf(call, other)
    }
  }
  const fresh = await api.read('stale')
  const body = {
    Usage: found,
    Index: index,
    // A duration of Go, in nanoseconds.
    LastContact: Math.round(lastContactMillis(fresh) * 1e6),
    KnownLeader: fresh.knownLeader,
    ConsistencyLevel: effectiveConsistency(read),
    NotModified: false,
    Backend: 0,
    ResultsFilteredByACLs: false,
  }
  return json(call, body, headers)
}

async function countUsage(call: EndpointCall, catalog: CatalogView) {
  const nodes = catalog.nodes().value
  const names = new Set<string>()
  let instances = 0
  let own = 0
  await forEachSliced(call, nodes, ({ name }) => {
    for (const service of catalog.node(name).value?.services ?? []) {
      names.add(service.name)
      instances++
      if (service.name === 'consul') own++
    }
  })
  return {
    Services: names.size,
    ServiceInstances: instances,
    ConnectServiceInstances: {
      'api-gateway': 0,
      'connect-native': 0,
      'connect-proxy': 0,
      'ingress-gateway': 0,
      'mesh-gateway': 0,
      'terminating-gateway': 0,
    },
    // As in Consul: all instances except the servers' own.
    BillableServiceInstances: instances - own,
    Nodes: nodes.length,
  }
}

/** The counts that another datacenter reports. @throws DatacenterLost, NoPath */
async function usageOf(call: EndpointCall, datacenter: string): Promise<UsageShape['Usage'][string]> {
  const query = new URLSearchParams(call.query)
  query.delete('global')
  const { body } = await forwardRequest({ ...call, query }, { datacenter })
  return JSON.parse(Buffer.from(body).toString()).Usage?.[datacenter]
}
