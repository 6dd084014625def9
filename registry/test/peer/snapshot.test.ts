/** The real `consul snapshot` on an agent of ours, and the state of each in the other. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { until } from '../../../test/until.ts'
import { type AclTokenDefinition, managementPolicyId } from '../../src/acl/model.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from '../api/single-node.ts'
import { formerText } from '../conformance/later/later-answers.ts'
import { run } from '../processes/cluster.ts'
import { aclPolicy, aclRole, aclToken, aclUuid } from '../store/samples.ts'
import { consulBinary, PeerConsul } from './consul.ts'

/** The requests that read the state on both sides. */
const state = ['/v1/kv/?recurse', '/v1/health/service/web', '/v1/query', '/v1/session/list', '/v1/catalog/node/outside']

describe('snapshots beside a real Consul', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-snapshots-'))
  const file = join(folder, 'state.snap')
  const ours = new SingleNode()
  let listening: HttpListener
  let peer: PeerConsul
  let binary: string

  before(async function () {
    const found = consulBinary()
    if (found === undefined) {
      console.log('      skipped: scripts/peer-consul.sh brings the Consul to compare with')
      return this.skip()
    }
    binary = found
    peer = await PeerConsul.start(binary, 'peer')
    listening = await serve(ours.dispatcher, { host: '127.0.0.1', port: 0 })
  })
  after(async () => {
    await listening?.close()
    await peer?.stop()
    rmSync(folder, { recursive: true })
  })

  const snapshot = async (...words: string[]) => {
    const { code, output } = await run(['snapshot', ...words], binary)
    assert.equal(code, 0, output)
    return output
  }
  const atOurs = () => `-http-addr=127.0.0.1:${listening.port}`
  /** Without indexes, which each side counts by itself. */
  const answersOf = (side: Pick<PeerConsul, 'request'> | SingleNode, paths: readonly string[]) =>
    Promise.all(
      paths.map(async (path) => {
        const { text } = await side.request('GET', path)
        return `${path}: ${formerText(path, text).replaceAll(/"(Create|Modify)Index":\d+/g, '""')}`
      }),
    )

  it('its command saves, verifies and inspects ours, and Consul takes it as its own', async () => {
    await ours.request(
      'PUT',
      '/v1/kv/binary',
      Uint8Array.from({ length: 256 }, (_, at) => at),
    )
    await ours.request('PUT', '/v1/kv/a?flags=18446744073709551615', 'größer')
    await ours.request('PUT', '/v1/kv/nothing', '')
    await ours.request('PUT', '/v1/catalog/register', JSON.stringify(outside))
    await ours.request(
      'POST',
      '/v1/query',
      JSON.stringify({ Name: 'find', Service: { Service: 'web', Near: '_agent' } }),
    )
    await ours.request('PUT', '/v1/session/create', JSON.stringify({ Node: 'outside', Checks: [], LockDelay: '20s' }))
    const [session] = ours.store.sessions().value
    await ours.request('PUT', `/v1/kv/lock?acquire=${session?.id}`, 'mine')
    assert.equal(await snapshot('save', atOurs(), file), `Saved and verified snapshot to index ${ours.store.index}\n`)
    assert.match(await snapshot('inspect', file), /^ID +2-\d+-\d+\nSize +\d+\nIndex +\d+\nTerm +2\nVersion +1\n/)
    assert.equal(await snapshot('restore', `-http-addr=${peer.address}`, file), 'Restored snapshot\n')
    const paths = [...state, '/v1/operator/autopilot/configuration']
    assert.deepEqual(await answersOf(ours, paths), await answersOf(peer, paths))
  })

  it('tokens, policies and roles of ours work in Consul, and its own here', async () => {
    const acl =
      'acl { enabled = true, default_policy = "allow", tokens { master = "aaaaaaaa-0000-4000-8000-000000000001" } }'
    const guarded = await PeerConsul.start(binary, 'guarded', [`-hcl=${acl}`])
    try {
      const node = new SingleNode()
      const secret = 'bbbbbbbb-0000-4000-8000-000000000002'
      const token = (number: number, secret: string, more: Partial<AclTokenDefinition>) =>
        aclToken(number, { secret, hash: node.acl.digest(secret), ...more })
      const management = token(1, 'cccccccc-0000-4000-8000-000000000003', { policies: [managementPolicyId] })
      node.apply({ type: 'acl.bootstrap', token: management })
      // Two policies: Consul tells parsed rules apart by their hash.
      const rules = (access: string) => `key_prefix "" { policy = "${access}" }`
      node.apply({ type: 'acl.policy.set', policy: aclPolicy(1, { rules: rules('deny') }), create: true })
      node.apply({ type: 'acl.policy.set', policy: aclPolicy(2, { rules: rules('write') }), create: true })
      node.apply({ type: 'acl.role.set', role: aclRole(1, { policies: [aclUuid(2)] }), create: true })
      const expires = Date.now() + 3_600_000
      node.apply({ type: 'acl.token.set', token: token(2, secret, { roles: [aclUuid(1)], expires }), create: true })
      const denied = 'dddddddd-0000-4000-8000-000000000004'
      node.apply({ type: 'acl.token.set', token: token(3, denied, { policies: [aclUuid(1)] }), create: true })
      writeFileSync(file, new Uint8Array(await (await node.fetch('/v1/snapshot')).arrayBuffer()))
      const atGuarded = `-http-addr=${guarded.address}`
      await snapshot('restore', atGuarded, '-token=aaaaaaaa-0000-4000-8000-000000000001', file)
      const put = (by: string) => guarded.request('PUT', `/v1/kv/a?token=${by}`, 'x')
      await until('Consul to lead again', async () => (await put(secret)).status === 200)
      assert.equal((await put(denied)).status, 403)
      const self = JSON.parse((await guarded.request('GET', `/v1/acl/token/self?token=${secret}`)).text)
      assert.equal(Date.parse(self.ExpirationTime), expires)
      const again = await guarded.request('PUT', '/v1/acl/bootstrap')
      assert.match(again.text, /bootstrap no longer allowed/)

      await snapshot('save', atGuarded, `-token=${management.secret}`, file)
      const other = new SingleNode()
      const answer = await other.fetch('/v1/snapshot', { method: 'PUT', body: readFileSync(file) })
      assert.equal(answer.status, 200)
      const withoutStamps = ({ store }: SingleNode) =>
        [store.acl.tokens(), store.acl.policies(), store.acl.roles()].flat().map((row) => {
          const { createIndex, modifyIndex, ...rest } = row
          return rest
        })
      // Consul has made its configured management token anew.
      const expected = withoutStamps(node)
      assert.deepEqual(
        withoutStamps(other).filter((row) => !('secret' in row) || row.description !== 'Master Token'),
        expected,
      )
    } finally {
      await guarded.stop()
    }
  })

  it('Consul takes the configuration entries and intentions that it knows, and they come back from it', async () => {
    const node = new SingleNode()
    const known = [
      { Kind: 'proxy-defaults', Name: 'global', Config: { a: [1.5, null], b: null } },
      { Kind: 'service-resolver', Name: 'web', ConnectTimeout: '5s', Subsets: { v1: {} }, DefaultSubset: 7 },
    ]
    const Sources = [
      { Name: 'a', Permissions: [{ Action: 'allow' }] },
      { Name: '*', Action: 'allow' },
    ]
    for (const entry of [...known, { Kind: 'mesh' }, { Kind: 'service-intentions', Name: 'db', Sources }]) {
      assert.equal((await node.request('PUT', '/v1/config', JSON.stringify(entry))).text, 'true')
    }
    const other = await PeerConsul.start(binary, 'entries')
    try {
      writeFileSync(file, new Uint8Array(await (await node.fetch('/v1/snapshot')).arrayBuffer()))
      await snapshot('restore', `-http-addr=${other.address}`, file)
      await snapshot('save', `-http-addr=${other.address}`, file)
    } finally {
      await other.stop()
    }
    assert.equal((await node.fetch('/v1/snapshot', { method: 'PUT', body: readFileSync(file) })).status, 200)
    const [proxy, intentions, resolver, ...more] = (await node.request('GET', '/v1/config/')).json()
    assert.deepEqual(
      [proxy.Config, resolver.ConnectTimeout, resolver.Subsets, more],
      [{ a: [1.5] }, '5s', { v1: {} }, []],
    )
    assert.deepEqual(
      intentions.Sources.map(({ Name, Action }: Record<string, string>) => `${Name} ${Action}`),
      ['a deny', '* allow'],
    )
  })

  it('what Consul has can be restored here', async () => {
    await peer.request('DELETE', '/v1/kv/a')
    await peer.request('PUT', '/v1/kv/theirs', 'x')
    await peer.request('PUT', '/v1/catalog/deregister', JSON.stringify({ Node: 'outside', ServiceID: 'web' }))
    const paths = [...state, '/v1/catalog/nodes']
    // After a restore Consul registers itself anew, in its own time.
    const saved = await until('a snapshot while nothing changes', async () => {
      const before = await answersOf(peer, paths)
      await snapshot('save', `-http-addr=${peer.address}`, file)
      return isDeepStrictEqual(await answersOf(peer, paths), before) && before
    })
    assert.equal(await snapshot('restore', atOurs(), file), 'Restored snapshot\n')
    assert.deepEqual(await answersOf(ours, paths), saved)
  })
})

const outside = {
  Node: 'outside',
  Address: '10.0.0.9',
  NodeMeta: { rack: '7' },
  Service: { Service: 'web', Port: 80, Tags: ['a'], TaggedAddresses: { wan: { Address: '1.1.1.1', Port: 8 } } },
  Check: { Name: 'web', ServiceID: 'web', Status: 'passing', Definition: { HTTP: 'http://x', Interval: '10s' } },
}
