/** More of everything than a page shows: 2,000 services with 10,000 instances on 300 hosts, and 2,000 keys. */
import type { Host } from '../processes/cluster.ts'

/** The most operations that the API takes in one transaction. */
const operationsMax = 64

export async function fill(host: Host): Promise<void> {
  const nodes = Array.from({ length: 300 }, (_, at) => ({ Node: `node${at}`, Address: `10.1.${at >> 8}.${at & 255}` }))
  await commit(
    host,
    nodes.map((Node) => ({ Node: { Verb: 'set', Node } })),
  )
  const services = Array.from({ length: 10_000 }, (_, at) => ({
    Service: {
      Verb: 'set',
      Node: `node${at % 300}`,
      Service: { ID: `s${at}`, Service: `service-${at % 2_000}`, Port: 8000 + (at % 1_000), Tags: ['v1'] },
    },
  }))
  const keys = Array.from({ length: 2_000 }, (_, at) => ({ KV: { Verb: 'set', Key: `key-${at}`, Value: 'eA==' } }))
  await commit(host, [...services, ...keys])
}

async function commit(host: Host, operations: readonly object[]): Promise<void> {
  for (let at = 0; at < operations.length; at += operationsMax)
    await host.http('PUT', '/v1/txn', JSON.stringify(operations.slice(at, at + operationsMax)))
}
