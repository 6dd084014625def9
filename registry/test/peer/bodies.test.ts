/**
 * Registrations as anybody may write them, sent to a real Consul and to ours side by side: both take them or refuse them in
 * the same words, and show the same afterwards, character by character. `RUNS=5000` makes it longer.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { SingleNode } from '../api/single-node.ts'
import { formerText } from '../conformance/later/later-answers.ts'
import { consulBinary, PeerConsul } from './consul.ts'

const runs = Number(process.env.RUNS ?? 150)

/** Texts with characters that are special in JSON, HTML and JavaScript. */
const text = fc.string({
  unit: fc.constantFrom(...'aZ09-_ <>&"\'\\/é😀\b\f\n\r\t\u0001\u007f\u0085\u2028\u2029\ufeff\ufffd'),
  maxLength: 8,
})
const word = fc.constantFrom('web', 'db', 'Web-1', 'a b', '')
const whole = fc.constantFrom<unknown>(0, 1, 80, 65_535, -1, 1.5, 1e3, null)
/** Not the empty text: it is none here, and an error there. */
const duration = fc.constantFrom<unknown>(
  ...['10s', '1m30s', '1.5h', '100us', '1h0m', '-5s', '10', '5 s', 'x', '+3s', '.5s', '9999999h'],
  ...[0, 10_000_000_000, 15, -1, 1.5, null],
)
/** None that could end meanwhile. */
const checkDuration = duration.filter((each) => !['100us', '.5s', '+3s', 15, 1.5].includes(each as string))
const map = fc.dictionary(fc.constantFrom('a', 'b-c', 'D_e', 'bad key'), fc.oneof(text, whole), {
  maxKeys: 3,
})
const texts = fc.oneof(fc.array(text, { maxLength: 3 }), fc.constant(null))
const flag = fc.constantFrom<unknown>(true, false, null, 'true', 1)

/** Some of the fields, each in one of the spellings that clients use. */
function body(fields: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<Record<string, unknown>> {
  const pairs = Object.entries(fields).map(([name, value]) => fc.tuple(spelled(name), value))
  return fc.subarray(pairs).chain((some) => fc.tuple(...some).map((chosen) => Object.fromEntries(chosen)))
}

function spelled(name: string): fc.Arbitrary<string> {
  const snake = inSnakeCase.get(name) ?? name
  return fc.constantFrom(name, name, name.toLowerCase(), name.toUpperCase(), snake)
}

/** Consul's agent knows these so, too; its catalog does not, and skips or refuses them there. */
const inSnakeCase = new Map([
  ['EnableTagOverride', 'enable_tag_override'],
  ['TTL', 'ttl'],
])

const check = body({
  Name: text,
  Notes: text,
  Status: fc.constantFrom('passing', 'warning', 'critical', '', 'bogus'),
  TTL: checkDuration,
  DeregisterCriticalServiceAfter: checkDuration,
})
const weights = body({ Passing: whole, Warning: whole })
const address = fc.dictionary(fc.constantFrom('lan', 'wan', 'x'), body({ Address: text, Port: whole }), { maxKeys: 2 })

const service = body({
  ID: word,
  Tags: texts,
  Port: whole,
  Address: fc.constantFrom('', '10.1.1.1', 'host.example', '::1', '0.0.0.0'),
  Meta: map,
  Weights: weights,
  TaggedAddresses: address,
  EnableTagOverride: flag,
  Check: check,
}).map((given) => ({ Name: 'web', ...given }))

const definition = body({
  HTTP: text,
  Header: fc.dictionary(word, texts, { maxKeys: 2 }),
  Method: word,
  Body: text,
  TCP: text,
  TLSSkipVerify: flag,
  Interval: duration,
  Timeout: duration,
  DeregisterCriticalServiceAfter: duration,
})
const registration = fc.record({
  Node: fc.constant('other'),
  Address: text.map((each) => `h${each}`),
  NodeMeta: map,
  Service: body({ Tags: texts, Port: whole, Meta: map, Weights: weights, TaggedAddresses: address }).map((given) => ({
    Service: 'listed',
    ...given,
  })),
  Check: body({ Notes: text, Output: text, Status: text, Definition: definition }).map((given) => ({
    Name: 'c',
    ...given,
  })),
})

describe('bodies, beside a real Consul', () => {
  let peer: PeerConsul | undefined
  const ours = new SingleNode()

  before(async function () {
    const binary = consulBinary()
    if (binary === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    peer = await PeerConsul.start(binary, ours.node.name)
  })
  after(() => peer?.stop())

  const both = (method: string, path: string, sent?: string) =>
    Promise.all([peer!.request(method, path, sent), ours.request(method, path, sent)])

  async function same(method: string, path: string, sent?: string): Promise<number> {
    const [theirs, own] = await both(method, path, sent)
    // Ours skips what it does not know, in any spelling.
    if (/unknown field|invalid keys/.test(theirs.text)) return 0
    // With several mistakes, each side names the one that it finds first.
    const plain = ({ status, text: said }: { status: number; text: string }) =>
      `${status} ${said.replace(/"(Create|Modify)Index":\d+/g, '"$1Index":#').replace(/(decode failed): .*/, '$1')}`
    assert.equal(plain({ ...own, text: formerText(path, own.text) }), plain(theirs))
    return theirs.status
  }

  it('a service registered with an agent', async () => {
    const counts = { taken: 0, refused: 0 }
    const deregister = async () => {
      const all = await both('GET', '/v1/agent/services')
      const ids = new Set(all.flatMap((each) => Object.keys(JSON.parse(each.text))))
      for (const id of ids) await both('PUT', `/v1/agent/service/deregister/${encodeURIComponent(id)}`)
    }
    await fc.assert(
      fc.property(service, async (given) => {
        const status = await same('PUT', '/v1/agent/service/register', JSON.stringify(given))
        if (status === 200) counts.taken++
        else if (status > 0) counts.refused++
        for (const path of status === 200 ? ['/v1/agent/services', '/v1/agent/checks'] : []) await same('GET', path)
      }),
      { numRuns: runs, plugins: [fc.afterEach(deregister)] },
    )
    assert.ok(counts.taken > runs / 20 && counts.refused > runs / 20, JSON.stringify(counts))
  })

  it('a node, a service and a check in the catalog', async () => {
    const deregister = async () => void (await both('PUT', '/v1/catalog/deregister', '{"Node":"other"}'))
    await fc.assert(
      fc.property(registration, async (given) => {
        const status = await same('PUT', '/v1/catalog/register', JSON.stringify(given))
        if (status === 200) await same('GET', '/v1/health/service/listed')
      }),
      { numRuns: runs, plugins: [fc.afterEach(deregister)] },
    )
  })
})
