import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gunzipSync, gzipSync } from 'node:zlib'
import { anonymousAccessor, managementPolicyId, readOnlyPolicyId } from '../../src/acl/model.ts'
import { ruleText } from '../../src/acl/rules.ts'
import { tokenRules } from '../../src/acl/token-authorizer.ts'
import { aclRole, aclToken, aclUuid } from '../store/samples.ts'
import { SingleNode } from './single-node.ts'

const session = '6ddeb1e7-e746-3f88-ea56-a58fc603490c'

function asking(node: SingleNode) {
  return async (method: string, path: string, body?: string | Uint8Array) => {
    const response = await node.fetch(path, { method, ...(body === undefined ? {} : { body: body as string }) })
    return { status: response.status, headers: response.headers, bytes: new Uint8Array(await response.arrayBuffer()) }
  }
}
const textOf = ({ status, bytes }: { status: number; bytes: Uint8Array }) => `${status} ${Buffer.from(bytes)}`

describe('HTTP: /v1/snapshot', () => {
  it('what is saved comes back as it was, all of it at one index', async () => {
    const node = new SingleNode()
    const ask = asking(node)
    await ask('PUT', '/v1/kv/bytes?flags=18446744073709551615', new Uint8Array([0, 255, 128, 7]))
    await ask('PUT', '/v1/kv/größe', 'größer')
    await ask('PUT', '/v1/kv/empty', '')
    await ask('PUT', '/v1/catalog/register', check)
    await ask('POST', '/v1/query', '{"Name":"find","Service":{"Service":"web","Tags":["!old"]}}')
    node.apply({ type: 'session.create', session: sessionOn('golden') })
    await ask('PUT', `/v1/kv/lock?acquire=${session}`, 'mine')
    await ask('PUT', '/v1/coordinate/update', coordinate)
    const paths = [
      '/v1/kv/?recurse',
      '/v1/catalog/nodes',
      '/v1/health/service/web',
      '/v1/health/service/consul',
      '/v1/session/list',
      '/v1/query',
      '/v1/coordinate/nodes',
    ]
    const all = async () => {
      const answers = await Promise.all(paths.map((path) => ask('GET', path)))
      const indexes = new Set(answers.map(({ headers }) => headers.get('x-consul-index')))
      return { said: answers.map((answer) => textOf(answer).replaceAll(/"(Create|Modify)Index":\d+/g, '""')), indexes }
    }
    const before = await all()
    const saved = await ask('GET', '/v1/snapshot')
    assert.equal(saved.status, 200)
    assert.equal(saved.headers.get('content-type'), 'application/x-gzip')
    assert.equal(saved.headers.get('x-consul-index'), String(node.store.index))

    await ask('DELETE', '/v1/kv/?recurse')
    await ask('PUT', '/v1/kv/later', 'x')
    await ask('PUT', '/v1/catalog/deregister', '{"Node":"outside"}')
    assert.equal(textOf(await ask('PUT', '/v1/snapshot', saved.bytes)), '200 ')
    const after = await all()
    assert.deepEqual(after.said, before.said)
    // Above every index that a client can know from before.
    assert.deepEqual([...after.indexes], [String(node.store.index)])
  })

  it('does not bring back which messages about problems were to be sent then', async () => {
    const node = new SingleNode()
    const ask = asking(node)
    for (const key of ['_rollcall/notify/cluster', '_rollcalls', 'mine']) await ask('PUT', `/v1/kv/${key}`, 'x')
    const { bytes } = await ask('GET', '/v1/snapshot')
    assert.equal(textOf(await ask('PUT', '/v1/snapshot', bytes)), '200 ')
    assert.equal(textOf(await ask('GET', '/v1/kv/?keys')), '200 ["_rollcalls","mine"]')
  })

  it('takes a snapshot of Consul 1.8.7', async () => {
    const node = new SingleNode()
    const ask = asking(node)
    const sample = readFileSync(join(dirname(fileURLToPath(import.meta.url)), 'consul-1.8.7.snap'))
    await ask('PUT', '/v1/kv/mine', 'gone')
    assert.equal(textOf(await ask('PUT', '/v1/snapshot', sample)), '200 ')
    assert.equal(textOf(await ask('GET', '/v1/kv/?keys')), '200 ["b64","imp"]')
    assert.equal(textOf(await ask('GET', '/v1/kv/imp?raw')), '200 hi')
    assert.match(textOf(await ask('GET', '/v1/catalog/service/web')), /"Node":"c1".*"ServiceTags":\["a","b"\]/)
    assert.match(textOf(await ask('GET', '/v1/query')), /"Name":"fo2".*"Datacenters":\["dc9","dc2"\]/)
  })

  it('takes tokens, policies and roles of Consul 1.8.7 in place of its own, and passes them on', async () => {
    const sample = readFileSync(join(dirname(fileURLToPath(import.meta.url)), 'consul-1.8.7-acl.snap'))
    const first = new SingleNode()
    const second = new SingleNode()
    for (const node of [first, second]) {
      node.apply({ type: 'acl.bootstrap', token: aclToken(1, { policies: [managementPolicyId] }) })
    }
    assert.equal(textOf(await asking(first)('PUT', '/v1/snapshot', sample)), '200 ')
    const { bytes } = await asking(first)('GET', '/v1/snapshot')
    assert.equal(textOf(await asking(second)('PUT', '/v1/snapshot', bytes)), '200 ')
    for (const { acl, store } of [first, second]) {
      const found = (secret: string) => store.acl.tokenByHash(acl.digest(secret))
      assert.equal(store.acl.token(aclToken(1).accessor), undefined, 'its own is gone')
      assert.notEqual(store.acl.bootstrapped, 0, 'nobody can bootstrap')
      assert.deepEqual(found('aaaaaaaa-0000-4000-8000-000000000001')?.policies, [managementPolicyId])
      const token = found('26c09305-798d-5245-3110-336990cd440d')
      assert.deepEqual(
        {
          policies: token?.policies.map((id) => store.acl.policy(id)?.rules),
          roles: token?.roles.map((id) => store.acl.role(id)?.serviceIdentities),
          services: token?.serviceIdentities,
          nodes: token?.nodeIdentities,
          times: [token?.created, token?.expires].map((time) => new Date(time ?? 0).toISOString()),
        },
        {
          policies: ['key_prefix "" { policy = "read" }'],
          roles: [[{ service: 'web', datacenters: [] }]],
          services: [{ service: 'web', datacenters: ['dc1'] }],
          nodes: [{ node: 'n1', datacenter: 'dc1' }],
          times: ['2026-12-22T06:33:06.653Z', '2026-12-22T07:33:06.653Z'],
        },
      )
      const legacy = found('4d906082-1de2-7385-cbe5-54227b98e77f')
      assert.deepEqual(legacy?.legacy, { type: 'client', rules: 'key "a" { policy = "read" }' })
      assert.equal(found('anonymous')?.accessor, anonymousAccessor)
    }
  })

  it('has names and templated policies of tokens', async () => {
    const node = new SingleNode()
    const templated = (template: string, name = '') => ({
      templatedPolicies: [{ template, name, datacenters: ['dc1'] }],
    })
    node.apply({ type: 'acl.role.set', role: aclRole(1, templated('builtin/service', 'web')), create: true })
    const grants = { ...templated('builtin/nomad-server'), roles: [aclUuid(1)], policies: [readOnlyPolicyId] }
    const token = aclToken(1, { ...grants, name: 'job', secret: 's', hash: node.acl.digest('s') })
    node.apply({ type: 'acl.token.set', token, create: true })
    const { bytes } = await asking(node)('GET', '/v1/snapshot')
    const same = new SingleNode()
    const rules = ({ store: { acl } }: SingleNode) =>
      tokenRules(acl.token(token.accessor)!, acl, 'dc1').map(ruleText).sort()
    assert.equal(textOf(await asking(same)('PUT', '/v1/snapshot', bytes)), '200 ')
    assert.deepEqual(rules(same), rules(node))
    assert.partialDeepStrictEqual(same.store.acl.token(token.accessor), token)
  })

  it('keeps its tokens when the archive is of a cluster without access control', async () => {
    const { bytes } = await asking(new SingleNode())('GET', '/v1/snapshot')
    const node = new SingleNode()
    node.apply({ type: 'acl.bootstrap', token: aclToken(1, { policies: [managementPolicyId] }) })
    const before = node.store.acl.tokens()
    assert.equal(textOf(await asking(node)('PUT', '/v1/snapshot', bytes)), '200 ')
    assert.deepEqual(node.store.acl.tokens(), before)
  })

  it('changes nothing before all of an archive is verified, and says what is wrong in the words of Consul', async () => {
    const node = new SingleNode()
    const ask = asking(node)
    await ask('PUT', '/v1/kv/a', 'x')
    const { bytes } = await ask('GET', '/v1/snapshot')
    const before = node.store.index
    const tar = gunzipSync(bytes)
    const changed = (at: number) => {
      const copy = Buffer.from(tar)
      copy[at]! ^= 1
      return gzipSync(copy)
    }
    const file = 'failed to read snapshot file:'
    const cases: [string | Uint8Array, string][] = [
      ['', 'failed to decompress snapshot: EOF'],
      ['garbage', 'failed to decompress snapshot: unexpected EOF'],
      ['garbage and more', 'failed to decompress snapshot: gzip: invalid header'],
      [bytes.subarray(0, 40), `${file} failed reading snapshot: unexpected EOF`],
      [bytes.subarray(0, -4), 'unexpected EOF'],
      [gzipSync('no tar'.repeat(1000)), `${file} failed reading snapshot: archive/tar: invalid tar header`],
      [changed(600), `${file} failed checking integrity of snapshot: hash check failed for "meta.json"`],
      [changed(2100), `${file} failed checking integrity of snapshot: hash check failed for "state.bin"`],
    ]
    for (const [body, reason] of cases) assert.equal(textOf(await ask('PUT', '/v1/snapshot', body)), `500 ${reason}`)
    assert.equal(node.store.index, before)
  })

  it('asks for a leader unless a stale state will do', async () => {
    const node = new SingleNode()
    node.hasLeader = false
    assert.equal(textOf(await asking(node)('GET', '/v1/snapshot')), '500 No cluster leader')
    const { status, headers, bytes } = await asking(node)('GET', '/v1/snapshot?stale')
    assert.deepEqual([status, headers.get('x-consul-knownleader')], [200, 'false'])
    const other = new SingleNode()
    assert.equal(textOf(await asking(other)('PUT', '/v1/snapshot', bytes)), '200 ')
  })
})

const check = JSON.stringify({
  Node: 'outside',
  Address: '10.0.0.9',
  NodeMeta: { rack: '7' },
  Service: { ID: 'web1', Service: 'web', Port: 80, Meta: { a: 'b' }, TaggedAddresses: { wan: { Address: '1.1.1.1' } } },
  Check: { Name: 'web', ServiceID: 'web1', Status: 'warning', Definition: { HTTP: 'http://x', Interval: '10s' } },
})
const coordinate = JSON.stringify({
  Node: 'outside',
  Coord: { Vec: [0.5, 0, 0, 0, 0, 0, 0, 1], Error: 1, Adjustment: 0, Height: 0.001 },
})

function sessionOn(node: string) {
  return {
    id: session,
    name: 'owner',
    node,
    lockDelay: 15e9,
    behavior: 'release' as const,
    ttl: '60s',
    lasts: 60_000,
    nodeChecks: ['serfHealth'],
    serviceChecks: null,
    checks: null,
  }
}
