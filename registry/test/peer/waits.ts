/**
 * Reads that wait, and random writes near them, on few names of each kind. `<k>` is the top folder of a sequence; `<s>` and `<q>`
 * are the ids of the newest session and prepared query.
 */
import * as fc from 'fast-check'
import { type Made, oneOf, perhaps, put } from './words.ts'

const nodeId = '0f6d1c52-7a3e-4b8c-9d21-5e4f3a2b1c0d'
const keys = ['app/a', 'app/b', 'app/db/url', 'app,dev/a', 'shop/a', 'shop/db/url', 'search/a', 'shop.yml']
const folders = ['', 'app/', 'app/db/', 'app,dev/', 'shop/', 'shop,dev/', 'shop', 'none/', 'app/none/deep/']

export const waitingReads: readonly string[] = [
  ...['app/a', 'shop/a', 'none'].map((key) => `kv/<k>/${key}`),
  ...folders.map((folder) => `kv/<k>/${folder}?recurse`),
  ...['<k>/?keys&separator=/', '<k>/shop/?keys', '<k>/none/?keys', '<k>-none/?recurse'].map((rest) => `kv/${rest}`),
  ...['nodes', 'nodes?node-meta=rack:1', 'services', 'services?node-meta=rack:1'].map((rest) => `catalog/${rest}`),
  ...['node/n1', `node/${nodeId}`, 'node-services/n2'].map((rest) => `catalog/${rest}`),
  ...['', '?tag=a', '?node-meta=rack:1'].flatMap((rest) => [`catalog/service/web${rest}`, `health/service/web${rest}`]),
  ...['service/web?passing', 'service/db', 'node/n1', 'checks/web', 'checks/web?node-meta=rack:1'].map(
    (rest) => `health/${rest}`,
  ),
  ...['any', 'critical', 'passing', 'passing?node-meta=rack:1'].map((rest) => `health/state/${rest}`),
  ...['session/list', 'session/node/n1', 'session/info/<s>', 'query', 'query/<q>'],
  ...['nodes', 'node/n1', 'services'].map((rest) => `internal/ui/${rest}`),
].map((path) => `/v1/${path}`)

const remove = (path: string): Made => ({ method: 'DELETE', path })
const sent = (path: string, method = 'PUT') => {
  return (body: unknown): Made => ({ method, path, body: JSON.stringify(body) })
}

const key = oneOf(...keys.map((each) => `<k>/${each}`), '<k>-other/a', 'far<k>/a')
const folder = oneOf('<k>/', '<k>/', '<k>/app/', '<k>/app/db/', '<k>/shop/', '<k>/s')
const keyOperation = fc.oneof(
  fc.record({ Verb: oneOf('set', 'delete'), Key: key }),
  fc.record({ Verb: oneOf('delete-tree'), Key: folder }),
)
const keyWrite = fc.oneof(
  {
    arbitrary: fc
      .tuple(key, oneOf('', '', '', '?acquire=<s>', '?release=<s>'), oneOf('v', 'w'))
      .map(([key, query, value]) => put(`/v1/kv/${key}${query}`, value)),
    weight: 6,
  },
  key.map((key) => remove(`/v1/kv/${key}`)),
  folder.map((folder) => remove(`/v1/kv/${folder}?recurse`)),
  fc.array(fc.record({ KV: keyOperation }), { minLength: 2, maxLength: 3 }).map(sent('/v1/txn')),
)

const Node = oneOf('n1', 'n1', 'n2')
const instance = oneOf('i1', 'i1', 'i2')
const Service = fc.record({ ID: instance, Service: oneOf('web', 'web', 'db'), Tags: oneOf([], ['a']) })
const Check = fc.record({
  CheckID: oneOf('c1', 'c2'),
  Name: oneOf('check'),
  Status: oneOf('passing', 'passing', 'warning', 'critical'),
  Output: oneOf('', 'said'),
  ServiceID: oneOf('', 'i1', 'i1'),
})
const wholeNode = fc
  .record({ Node, Address: oneOf('10.0.0.1', '10.0.0.2'), NodeMeta: oneOf({ rack: '1' }, { rack: '2' }) })
  .map((node) => ({ ...node, ...(node.Node === 'n1' && { ID: nodeId }) }))
const sameNode = { Node, Address: oneOf('10.0.0.1'), SkipNodeUpdate: oneOf(true) }
const catalogWrite = fc.oneof(
  {
    arbitrary: fc
      .oneof(
        wholeNode,
        fc.record({ ...sameNode, Service, Check: perhaps(Check) }),
        fc.record({ ...sameNode, Service, Check }),
        fc.record({ ...sameNode, Check }),
      )
      .map(sent('/v1/catalog/register')),
    weight: 4,
  },
  fc
    .oneof(fc.record({ Node, ServiceID: instance }), fc.record({ Node, CheckID: oneOf('c1') }), fc.record({ Node }))
    .map(sent('/v1/catalog/deregister')),
)

const session = fc.record({
  Node: oneOf('golden', 'n1'),
  NodeChecks: oneOf([], [], ['c1']),
  LockDelay: oneOf('0s'),
  Behavior: oneOf('release', 'delete'),
})
const preparedQuery = fc.record({ Session: perhaps(oneOf('<s>')), Service: fc.record({ Service: oneOf('web', 'db') }) })
const otherWrite = fc.oneof(
  { arbitrary: session.map(sent('/v1/session/create')), weight: 2 },
  oneOf(put('/v1/session/destroy/<s>'), put('/v1/session/renew/<s>'), remove('/v1/query/<q>')),
  fc.oneof(preparedQuery.map(sent('/v1/query', 'POST')), preparedQuery.map(sent('/v1/query/<q>'))),
)

export const nearWrite: fc.Arbitrary<Made> = fc.oneof(
  { arbitrary: keyWrite, weight: 3 },
  { arbitrary: catalogWrite, weight: 3 },
  otherWrite,
)
