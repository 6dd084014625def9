/** Filters of the health and catalog endpoints, alone and in pairs: no filter may switch another filter off. */
import assert from 'node:assert/strict'
import { SingleNode } from './single-node.ts'

interface Instance {
  status?: string
  tags?: string[]
  meta?: object
}

/** Each instance runs on a node of its own name. `all` passes every filter, and each other instance fails one. */
const instances = {
  all: {},
  critical: { status: 'critical' },
  warning: { status: 'warning' },
  'no-prod': { tags: ['v1'] },
  'no-v1': { tags: ['prod'] },
  'other-rack': { meta: { rack: 'r2' } },
  'other-zone': { meta: { zone: 'z2' } },
  unwanted: {},
} satisfies Record<string, Instance>

type Name = keyof typeof instances
type Filter = [parameter: string, removed: Name[]]

const names = Object.keys(instances) as Name[]

const passing: Filter = ['passing', ['critical', 'warning']]
const tags: Filter[] = [
  ['tag=prod', ['no-prod']],
  ['tag=v1', ['no-v1']],
]
const nodeMeta: Filter[] = [
  ['node-meta=rack:r1', ['other-rack']],
  ['node-meta=zone:z1', ['other-zone']],
]
const expression = (selector: string): Filter => [
  `filter=${encodeURIComponent(`${selector} != "unwanted"`)}`,
  ['unwanted'],
]
/** Sorting removes nothing, but takes a request off the path of cached answers. */
const near: Filter = ['near=all', []]

const nodesOfRows = (rows: { Node: string | { Node: string } }[]) =>
  rows.map(({ Node }) => (typeof Node === 'string' ? Node : Node.Node))
const nodesOfServices = (services: object) =>
  Object.keys(services).flatMap((name) => /^only-on-(.*)/.exec(name)?.[1] ?? [])

const endpoints: { path: string; filters: Filter[]; removed?: Name[]; nodesOf?: typeof nodesOfServices }[] = [
  { path: 'health/service/web', filters: [passing, ...tags, ...nodeMeta, expression('Node.Node'), near] },
  { path: 'health/checks/web', filters: [...nodeMeta, expression('Node'), near] },
  { path: 'health/state/any', filters: [...nodeMeta, expression('Node'), near] },
  { path: 'health/state/passing', filters: [...nodeMeta, expression('Node'), near], removed: ['critical', 'warning'] },
  { path: 'catalog/service/web', filters: [...tags, ...nodeMeta, expression('Node'), near] },
  { path: 'catalog/nodes', filters: [...nodeMeta, expression('Node'), near] },
  { path: 'catalog/services', filters: [...nodeMeta, expression('Node')], nodesOf: nodesOfServices },
]

describe('filters alone and in pairs', () => {
  const node = new SingleNode()
  before(async () => {
    for (const [Node, instance] of Object.entries<Instance>(instances)) {
      const { status = 'passing', tags = ['prod', 'v1'], meta = {} } = instance
      const host = { Node, Address: '10.0.0.1', NodeMeta: { rack: 'r1', zone: 'z1', ...meta } }
      for (const more of [
        { Service: { Service: 'web', Tags: tags }, Check: { Name: 'up', ServiceID: 'web', Status: status } },
        { Service: { Service: `only-on-${Node}` } },
      ]) {
        const answer = await node.request('PUT', '/v1/catalog/register', JSON.stringify({ ...host, ...more }))
        assert.equal(answer.status, 200, answer.text)
      }
    }
    node.apply({ type: 'catalog.deregister', node: 'golden' })
  })

  for (const { path, filters, removed = [], nodesOf = nodesOfRows } of endpoints) {
    it(`/v1/${path} leaves out exactly the rows that fail a filter`, async () => {
      const pairs = filters.flatMap((first, at) => filters.slice(at + 1).map((second) => [first, second]))
      for (const chosen of [[], ...filters.map((filter) => [filter]), ...pairs, filters]) {
        const query = chosen.map(([parameter]) => parameter).join('&')
        const gone = [...removed, ...chosen.flatMap(([, names]) => names)]
        const { status, text, json } = await node.request('GET', `/v1/${path}?${query}`)
        assert.equal(status, 200, text)
        assert.deepEqual(
          { query, nodes: nodesOf(json()).sort() },
          { query, nodes: names.filter((name) => !gone.includes(name)).sort() },
        )
      }
    })
  }
})
