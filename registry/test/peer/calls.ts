/**
 * Random calls of everything that is about keys, sessions, transactions, the catalog, health and an agent's services,
 * on few names of each, so that they meet. They are values: a part that depends on earlier answers is a reference that
 * `alike.ts` resolves for either side, so that a sequence can lose some of its calls and still means something.
 *
 * Left out is what depends on time (a lock-delay or TTL that ends meanwhile), and what differs on purpose
 * (docs/compatibility/http.md).
 */
import * as fc from 'fast-check'
import { agentCalls } from './agent-calls.ts'
import { catalogCalls, catalogOperation } from './catalog-calls.ts'
import { dc, get, index, type Made, mostly, node, oneOf, perhaps, put, query, rarely, session } from './words.ts'

const key = oneOf('<k>/a', '<k>/a', '<k>/b', '<k>/b', '<k>/c/d', '<k>/c/e', '<k>/c/', '<k>/ü%20+')
const prefix = oneOf('<k>/', '<k>/', '<k>/c/', '<k>/c', '<k>/nothing/', '<k>/a')
const value = oneOf('', 'v', 'v', 'w', 'ü\u0000')
const flags = oneOf('0', '7', '18446744073709551615', '18446744073709551616', '-1', 'abc', '')
const cas = fc.oneof({ arbitrary: index, weight: 6 }, { arbitrary: oneOf('0', '0', '1', '', 'abc'), weight: 1 })

const set = fc
  .record({
    key,
    value,
    query: fc.oneof(
      { arbitrary: query({ flags: perhaps(flags), dc }), weight: 4 },
      { arbitrary: query({ cas, flags: perhaps(flags) }), weight: 4 },
      { arbitrary: query({ acquire: session, flags: perhaps(flags) }), weight: 8 },
      { arbitrary: query({ release: session, flags: perhaps(flags) }), weight: 4 },
      {
        arbitrary: query({ acquire: perhaps(session), release: perhaps(session), cas: perhaps(oneOf('0', '5')) }),
        weight: 1,
      },
    ),
  })
  .map(({ key, value, query }) => put(`/v1/kv/${key}${query}`, value))

const consistency = { stale: perhaps(oneOf('')), consistent: perhaps(oneOf('')), dc }
const read = fc.oneof(
  {
    arbitrary: fc
      .tuple(key, query({ raw: perhaps(oneOf('')), ...consistency }))
      .map(([key, query]) => get(`/v1/kv/${key}${query}`)),
    weight: 3,
  },
  {
    arbitrary: fc
      .tuple(prefix, query({ recurse: oneOf('', 'true'), raw: perhaps(oneOf('')), ...consistency }))
      .map(([prefix, query]) => get(`/v1/kv/${prefix}${query}`)),
    weight: 1,
  },
  {
    arbitrary: fc
      .tuple(
        prefix,
        query({ keys: oneOf(''), separator: perhaps(oneOf('/', '', 'c', '/c')), recurse: perhaps(oneOf('')), dc }),
      )
      .map(([prefix, query]) => get(`/v1/kv/${prefix}${query}`)),
    weight: 1,
  },
)
const remove = fc.oneof(
  fc
    .tuple(key, query({ cas: perhaps(cas), dc }))
    .map(([key, query]) => ({ method: 'DELETE', path: `/v1/kv/${key}${query}` })),
  fc
    .tuple(prefix, query({ recurse: oneOf(''), cas: rarely(oneOf('1', '')) }))
    .map(([prefix, query]) => ({ method: 'DELETE', path: `/v1/kv/${prefix}${query}` })),
)

/** No delay ends while the calls are made. */
const lockDelay = oneOf<string | number>('0s', '0s', '0s', '60s', 60, '3m', -1)
const sessionBody = fc.record(
  {
    LockDelay: lockDelay,
    Name: oneOf('', 'n', 'm'),
    Node: fc.oneof({ arbitrary: node, weight: 4 }, { arbitrary: oneOf('', 'nowhere'), weight: 1 }),
    Checks: oneOf<unknown>([], [], [], ['c1'], null),
    NodeChecks: oneOf<unknown>([], [], ['c1'], ['c2', 'c1'], ['serfHealth'], null),
    ServiceChecks: oneOf<unknown>([], [], null, [{ ID: 'c3' }], [{ ID: 'x' }], [{ ID: 'c1', Namespace: '' }]),
    Behavior: mostly(oneOf('delete', 'delete', 'release', ''), 'bad'),
    TTL: mostly(oneOf('600s', '10m', '86400s', '', '0s', '5000.0s'), '9s', '86401s', 'bad', '-1s'),
  },
  { requiredKeys: ['LockDelay'] },
)
const sessions = fc.oneof(
  { arbitrary: sessionBody.map((body) => put('/v1/session/create', JSON.stringify(body))), weight: 3 },
  { arbitrary: lockDelay.map((LockDelay) => put('/v1/session/create', JSON.stringify({ LockDelay }))), weight: 3 },
  { arbitrary: session.map((id) => put(`/v1/session/destroy/${id}`)), weight: 2 },
  { arbitrary: session.map((id) => put(`/v1/session/renew/${id}`)), weight: 1 },
  { arbitrary: session.map((id) => get(`/v1/session/info/${id}`)), weight: 1 },
  {
    arbitrary: fc.oneof(
      fc.constant(get('/v1/session/list')),
      fc.oneof(node, oneOf('<own>', 'nowhere')).map((name) => get(`/v1/session/node/${name}`)),
    ),
    weight: 2,
  },
)

const keyOperation = fc
  .record(
    {
      Verb: oneOf(
        ...['lock', 'lock', 'unlock', 'unlock', 'check-session', 'set', 'set', 'cas', 'get', 'get-tree', 'check-index'],
        ...['check-not-exists', 'delete', 'delete-cas', 'delete-tree', 'bogus'],
      ),
      Key: fc.oneof(
        { arbitrary: oneOf('<k>/a', '<k>/b', '<k>/c/d', '<k>/c/e'), weight: 9 },
        { arbitrary: oneOf('<k>/c/', ''), weight: 1 },
      ),
      Value: oneOf<string | null>('', 'dg==', 'dw==', null),
      Flags: oneOf(0, 7),
      Session: session,
      Index: index,
    },
    { requiredKeys: ['Verb', 'Key'] },
  )
  // That would delete the whole store, including keys that other calls of the sequence rely on.
  .filter(({ Verb, Key }) => Verb !== 'delete-tree' || Key !== '')
  .map((KV) => ({ KV }))
function isWrong(operation: object): boolean {
  return /"Verb":"bogus"|"Key":""|"Service":""|"ID":"abc"|"0\.0\.0\.0"/.test(JSON.stringify(operation))
}
const transaction = fc
  .tuple(
    fc.oneof(
      { arbitrary: fc.array(keyOperation, { minLength: 1, maxLength: 5 }), weight: 3 },
      { arbitrary: fc.array(catalogOperation, { minLength: 1, maxLength: 4 }), weight: 3 },
      { arbitrary: fc.array(fc.oneof(keyOperation, catalogOperation), { maxLength: 5 }), weight: 1 },
    ),
    query({ dc }),
  )
  .map(([operations, query]) => {
    // Ours reports only an operation that is wrong in any state, so that one is sent alone.
    const wrong = operations.find(isWrong)
    return put(`/v1/txn${query}`, JSON.stringify(wrong === undefined ? operations : [wrong]))
  })

const call: fc.Arbitrary<Made> = fc.oneof(
  { arbitrary: set, weight: 18 },
  { arbitrary: read, weight: 14 },
  { arbitrary: remove, weight: 4 },
  { arbitrary: sessions, weight: 14 },
  { arbitrary: transaction, weight: 18 },
  { arbitrary: catalogCalls, weight: 26 },
  { arbitrary: agentCalls, weight: 8 },
)

/** Sequences of `length` calls. */
export function sequences(length: number): fc.Arbitrary<Made[]> {
  return fc.array(call, { minLength: 1, maxLength: length, size: 'max' })
}
