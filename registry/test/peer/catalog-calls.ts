/** Random calls about the catalog and health: nodes that have no agent, their services and checks. */
import * as fc from 'fast-check'
import { dc, get, index, type Made, mostly, node, oneOf, perhaps, put, query, service, written } from './words.ts'

/**
 * An id renames or replaces a node. A registration without one removes the node's id in Consul and keeps it in ours, so
 * here a node always has one, or never.
 */
const identity = mostly(
  oneOf<{ Node: string; ID?: string }>(
    { Node: 'n1' },
    { Node: 'n1', ID: '' },
    { Node: 'n2', ID: idOf(2) },
    { Node: 'n2', ID: idOf(2) },
  ),
  { Node: 'n3', ID: idOf(2) },
  { Node: 'n2', ID: idOf(3) },
  { Node: 'n1', ID: 'abc' },
  { Node: '' },
)
const address = mostly(oneOf('10.0.0.1', '10.0.0.1', '10.0.0.2', 'host.example'), '')
const meta = oneOf<unknown>(null, {}, { rack: 'r1' }, { rack: 'r2', os: 'linux' })
const taggedAddresses = oneOf<unknown>(null, {}, { lan: '10.0.0.1', wan: '1.2.3.4' })

/**
 * A service keeps its name and tags, for its checks follow them here at once, and in Consul when they are registered again.
 * No two ids differ in capitals alone, which are one service in Consul's catalog, and two in its agents and in ours.
 */
const instance = mostly(
  oneOf<{ ID: string; Service: string; Tags?: string[] | null }>(
    { ID: 'web1', Service: 'web', Tags: ['a', 'b', 'a'] },
    { ID: 'web2', Service: 'Web', Tags: ['A', 'c'] },
    { ID: 'db1', Service: 'db', Tags: null },
  ),
  { ID: '', Service: 'plain' },
  { ID: 'web1', Service: '' },
)
const serviceId = oneOf('web1', 'web1', 'web2', 'db1', 'plain')
const serviceFields = {
  Address: mostly(oneOf('', '', '10.1.0.1'), '0.0.0.0'),
  Port: oneOf(0, 80, 81),
  Meta: meta,
  Weights: oneOf({ Passing: 1, Warning: 1 }, { Passing: 5, Warning: 2 }),
  EnableTagOverride: fc.boolean(),
}
const taggedService = { TaggedAddresses: oneOf<unknown>(null, { wan: { Address: '1.2.3.5', Port: 80 } }) }
const serviceBody = fc
  .tuple(instance, fc.record({ ...serviceFields, ...taggedService }, { requiredKeys: [] }))
  .map(([instance, fields]) => ({ ...instance, ...fields }))

const checkFields = {
  CheckID: mostly(oneOf('c1', 'c1', 'c2', 'c3'), ''),
  Name: oneOf('one', 'two', ''),
  Status: oneOf('passing', 'passing', 'passing', 'warning', 'critical', ''),
  Notes: oneOf('', 'n'),
  Output: oneOf('', 'out', '<&>'),
  ServiceID: oneOf('', '', '', '', 'web1', 'db1'),
  Definition: oneOf<unknown>({}, { TCP: 'x:1', Interval: '30s' }, { HTTP: 'http://x', Method: 'POST', Timeout: '10s' }),
}
const checkBody = fc.record(checkFields, { requiredKeys: ['CheckID', 'Status'] })

const register = fc
  .record(
    {
      Datacenter: oneOf('dc1', ''),
      Address: address,
      TaggedAddresses: taggedAddresses,
      NodeMeta: meta,
      SkipNodeUpdate: fc.boolean(),
      Service: serviceBody,
      Check: checkBody,
      Checks: fc.array(checkBody, { maxLength: 2 }),
    },
    { requiredKeys: ['Address'] },
  )
  .chain((body) => identity.map((node) => put('/v1/catalog/register', JSON.stringify({ ...node, ...body }))))
const deregister = fc
  .record({ Node: written, ServiceID: serviceId, CheckID: checkFields.CheckID }, { requiredKeys: ['Node'] })
  .map((body) => put('/v1/catalog/deregister', JSON.stringify(body)))

const nodeMeta = perhaps(oneOf(['rack:r1'], ['rack:r1', 'os:linux'], ['rack:r2', 'os:linux'], ['rack'], ['x:y']))
const common = {
  dc,
  near: perhaps(oneOf('n1', 'nobody')),
  stale: perhaps(oneOf('')),
}
const filterOf = (...filters: string[]) => perhaps(oneOf(...filters))
const tags = perhaps(oneOf(['a'], ['A', 'b'], ['c'], ['']))
const anyService = fc.oneof(
  { arbitrary: service, weight: 9 },
  { arbitrary: oneOf('nothing', 'consul', 'web/'), weight: 2 },
)
const anyNode = mostly(node, 'nobody', '<own>', '')

const reads: fc.Arbitrary<Made> = fc.oneof(
  query({
    'node-meta': nodeMeta,
    filter: filterOf(
      'Node == n1',
      'Meta.rack == r1',
      '"lan" in TaggedAddresses',
      'Address matches "^10"',
      'Bogus == 1',
    ),
    ...common,
  }).map((query) => get(`/v1/catalog/nodes${query}`)),
  query({ 'node-meta': nodeMeta, ...common }).map((query) => get(`/v1/catalog/services${query}`)),
  fc
    .tuple(
      anyService,
      query({
        tag: tags,
        'node-meta': nodeMeta,
        filter: filterOf('ServicePort == 80', 'a in ServiceTags', 'ServiceMeta is empty', 'NodeMeta.rack != r1', 'x ='),
        ...common,
      }),
    )
    .map(([name, query]) => get(`/v1/catalog/service/${name}${query}`)),
  fc
    .tuple(
      oneOf('node', 'node-services'),
      anyNode,
      query({ filter: filterOf('Port == 80', 'Service == web or Tags is empty'), dc }),
    )
    .map(([form, name, query]) => get(`/v1/catalog/${form}/${name}${query}`)),
  fc
    .tuple(
      anyService,
      query({
        tag: tags,
        passing: perhaps(oneOf('', '1', 'true', 'false', 'bogus')),
        'node-meta': nodeMeta,
        filter: filterOf(
          'Service.Port == 80',
          'Checks.Status == passing',
          'Node.Meta.rack == r1',
          'Service.Tags contains a',
        ),
        ...common,
      }),
    )
    .map(([name, query]) => get(`/v1/health/service/${name}${query}`)),
  fc
    .tuple(
      fc.oneof(
        anyService.map((name) => `checks/${name}`),
        oneOf('any', 'passing', 'warning', 'critical', 'bogus').map((state) => `state/${state}`),
      ),
      query({
        'node-meta': nodeMeta,
        filter: filterOf('Status == passing', 'ServiceID is empty', 'Name matches "o"'),
        ...common,
      }),
    )
    .map(([what, query]) => get(`/v1/health/${what}${query}`)),
  fc
    .tuple(anyNode, query({ filter: filterOf('Status == passing', 'CheckID != c1'), dc }))
    .map(([name, query]) => get(`/v1/health/node/${name}${query}`)),
)

export const catalogCalls: fc.Arbitrary<Made> = fc.oneof(
  { arbitrary: register, weight: 8 },
  { arbitrary: deregister, weight: 2 },
  { arbitrary: reads, weight: 14 },
)

const verb = mostly(oneOf('set', 'set', 'set', 'set', 'set', 'cas', 'get', 'delete'), 'delete-cas', 'bogus')

/** Consul's transactions lose the tagged addresses of a service. */
const transacted = fc
  .tuple(instance, fc.record({ ...serviceFields, ModifyIndex: index }, { requiredKeys: [] }))
  .map(([instance, fields]) => ({ ...instance, ...fields }))

/** The type of a check is not told by a transaction; that it alone changes moves no index in Consul. */
const untyped = oneOf<unknown>({}, { TCP: 'y:1' }, { HTTP: 'http://x', Method: 'POST', Timeout: '10s' })

/** One part of a transaction. */
export const catalogOperation = fc.oneof(
  fc
    .record({
      Verb: verb,
      Node: fc.record(
        {
          Address: address,
          TaggedAddresses: taggedAddresses,
          Meta: meta,
          ModifyIndex: index,
        },
        { requiredKeys: ['Address'] },
      ),
    })
    .chain(({ Verb, Node }) => identity.map((node) => ({ Node: { Verb, Node: { ...node, ...Node } } }))),
  fc
    .record({
      Verb: verb,
      Node: written,
      Service: transacted,
    })
    .map((Service) => ({ Service })),
  fc
    .record({
      Verb: verb,
      Check: fc.record(
        { ...checkFields, Definition: untyped, Node: written, ModifyIndex: index },
        { requiredKeys: ['Node', 'CheckID', 'Status'] },
      ),
    })
    // Where there is no node, service or id, ours says so; Consul says that it is done.
    .map(({ Verb, Check }) => ({
      Check: { Verb, Check: Verb === 'cas' ? { ...Check, CheckID: 'c1', Node: 'n0', ServiceID: '' } : Check },
    })),
)

function idOf(node: number): string {
  return `aaaaaaaa-0000-0000-0000-00000000000${node}`
}
