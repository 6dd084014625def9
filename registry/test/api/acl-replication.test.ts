/** A server of dc2 copies access control from one of dc1, through the HTTP API there. */
import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { anonymousAccessor, managementPolicyId, readOnlyPolicyId } from '../../src/acl/model.ts'
import { checkCommand } from '../../src/agent/acl/command-check.ts'
import { AclReplication } from '../../src/agent/acl/replication.ts'
import type { ForwardedRequest } from '../../src/agent/agent-api.ts'
import { Deadlines } from '../../src/agent/deadlines.ts'
import { DatacenterLost } from '../../src/errors.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { Random } from '../../src/io/random.ts'
import type { Command } from '../../src/store/command.ts'
import { newerApiFormat } from '../../src/store/migrations/log-levels.ts'
import { aclPolicy, aclRole, aclToken, aclUuid, authMethod } from '../store/samples.ts'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const acl = { enabled: true, defaultPolicy: 'deny' } as const
const place = { id: '38502396-82fb-bb58-6aeb-e90dac4376ea', name: 'golden2', host: '127.0.0.41', port: 8300 }

/** @param rules the rules of the replication token in dc1 */
async function two({ copiesTokens = true, rules = 'acl = "write"', levels = [newestFormat, newestFormat] } = {}) {
  const primary = new SingleNode({ acl, level: levels[0]! })
  const secondary = new SingleNode({ acl, level: levels[1]!, identity: { ...place, datacenter: 'dc2' } })
  const replicator = addToken(primary, 'replicator', rules)
  await secondary.acl.setAgentToken('replication', 'replicator')
  const asked: ForwardedRequest[] = []
  const world = { isLost: false, isLeader: true, now: 0 }
  const written: string[] = []
  const replication = new AclReplication({
    io: { ...secondary.options, random: new Random(1), log: secondary.options.log! },
    deadlines: new Deadlines(),
    datacenter: 'dc2',
    node: 'golden2',
    primary: 'dc1',
    copiesTokens,
    view: secondary.store,
    acl: secondary.acl,
    isLeader: () => world.isLeader,
    http: async (datacenter, request, _wait, signal = new AbortController().signal) => {
      assert.equal(datacenter, 'dc1')
      if (world.isLost) throw new DatacenterLost('datacenter dc1 cannot be reached')
      asked.push(request)
      return primary.dispatcher.dispatchForwarded(request, signal)
    },
    propose: async (command) => {
      written.push(command.type)
      try {
        return { result: secondary.apply(command) }
      } catch (error) {
        return { result: { error: (error as Error).message } }
      }
    },
  })
  /** Runs until it waits for the primary, or has failed. */
  const run = async () => {
    written.length = 0
    asked.length = 0
    // The pause after a failure begins with a tick.
    replication.tick(world.now)
    world.now += 120_000
    replication.tick(world.now)
    for (let turns = 0; turns < 200; turns++) await turn()
    return written
  }
  const contents = (node: SingleNode) => {
    const rows = [node.store.acl.policies(), node.store.acl.roles(), node.store.acl.tokens()].flat()
    return rows.map(({ createIndex, modifyIndex, ...row }) => JSON.stringify(row)).sort()
  }
  return { primary, secondary, replication, replicator, run, world, asked, contents }
}

describe('replication of access control', () => {
  it('copies policies, roles and tokens with their secrets, then only what changed', async () => {
    const { primary, secondary, replication, run, contents, asked } = await two()
    primary.apply({
      type: 'acl.policy.set',
      policy: aclPolicy(1, { rules: 'key_prefix "" { policy = "read" }' }),
      create: true,
    })
    primary.apply({ type: 'acl.role.set', role: aclRole(1, { policies: [aclUuid(1)] }), create: true })
    const digest = primary.acl.digest
    const grants = {
      policies: [aclUuid(1)],
      roles: [aclUuid(1)],
      serviceIdentities: [{ service: 'web', datacenters: ['dc2'] }],
    }
    const token = aclToken(1, { ...grants, hash: digest('one'), secret: 'one', expires: 5_000_000, created: 1234 })
    primary.apply({ type: 'acl.token.set', token, create: true })
    const legacy = { type: 'management', rules: '' } as const
    const old = aclToken(2, { hash: digest('two'), secret: 'two', policies: [managementPolicyId], legacy })
    primary.apply({ type: 'acl.token.set', token: old, create: true })
    await run()
    assert.deepEqual(contents(secondary), contents(primary))
    assert.equal(secondary.acl.access('one').authorizer.allows('key', 'read', 'a'), true)
    const { running, source, type, lastError, policyIndex } = replication.status()
    assert.deepEqual(
      { running, source, type, lastError },
      { running: true, source: 'dc1', type: 'tokens', lastError: 0 },
    )
    assert.equal(policyIndex, primary.store.acl.index)

    primary.apply({ type: 'acl.policy.set', policy: aclPolicy(1, { rules: '' }), create: false })
    primary.apply({ type: 'acl.token.delete', accessor: aclUuid(2) })
    assert.deepEqual(await run(), ['acl.policy.set', 'acl.token.delete'])
    assert.deepEqual(
      asked.map(({ path }) => path),
      ['/v1/acl/policies', '/v1/acl/roles', '/v1/acl/tokens', `/v1/acl/policy/${aclUuid(1)}`],
    )
    assert.deepEqual(contents(secondary), contents(primary))
    await replication.stop()
  })

  it('replaces what was made here, but for local tokens; a secret that both datacenters know goes on', async () => {
    const { primary, secondary, replication, run, contents } = await two()
    const digest = primary.acl.digest
    const shared = { hash: digest('shared'), secret: 'shared' }
    primary.apply({ type: 'acl.policy.set', policy: aclPolicy(1, { name: 'ops' }), create: true })
    primary.apply({ type: 'acl.token.set', token: aclToken(1, { ...shared, policies: [aclUuid(1)] }), create: true })
    secondary.apply({ type: 'acl.policy.set', policy: aclPolicy(2, { name: 'Ops' }), create: true })
    secondary.apply({ type: 'acl.token.set', token: aclToken(2, { ...shared, policies: [aclUuid(2)] }), create: true })
    const local = aclToken(3, { local: true, policies: [aclUuid(2)] })
    secondary.apply({ type: 'acl.token.set', token: local, create: true })
    await run()
    assert.equal(secondary.store.acl.tokenByHash(shared.hash)?.accessor, aclUuid(1))
    assert.deepEqual(secondary.store.acl.token(aclUuid(3))?.policies, [])
    secondary.apply({ type: 'acl.token.delete', accessor: aclUuid(3) })
    assert.deepEqual(contents(secondary), contents(primary))
    await replication.stop()
  })

  it('without token replication leaves all tokens alone', async () => {
    const { primary, secondary, replication, run } = await two({ copiesTokens: false, rules: 'acl = "read"' })
    const own = addToken(secondary, 'own', '')
    await run()
    const accessors = secondary.store.acl.tokens().map(({ accessor }) => accessor)
    assert.deepEqual(accessors.sort(), [anonymousAccessor, own].sort())
    assert.deepEqual(
      secondary.store.acl.policies().map(({ id }) => id),
      primary.store.acl.policies().map(({ id }) => id),
    )
    assert.equal(replication.status().type, 'policies')
    await replication.stop()
  })

  it('says what the replication token lacks, and does no more than that allows', async () => {
    for (const [rules, words] of [
      ['acl = "read"', /unredacted tokens - replication token in use does not grant acl:write/],
      ['', /"dc1".*Permission denied/],
    ] as const) {
      const { secondary, replication, run } = await two({ rules })
      await run()
      assert.match(replication.status().error, words)
      assert.equal(secondary.store.acl.tokens().length, 1)
      await replication.stop()
    }
  })

  it('keeps the copy while the primary is lost, and what was revoked ends once it is back', async () => {
    const { primary, secondary, replication, run, world } = await two()
    const accessor = addToken(primary, 'ops', 'operator = "read"')
    await run()
    world.isLost = true
    primary.apply({ type: 'acl.token.delete', accessor })
    await run()
    await run()
    assert.equal(replication.status().error, 'datacenter dc1 cannot be reached')
    assert.equal(secondary.acl.access('ops').authorizer.allows('operator', 'read', ''), true)
    const warnings = secondary.logged.filter(({ level }) => level === 'warn')
    assert.deepEqual(
      warnings.map(({ message }) => message),
      ['ACL replication error (will retry if still leader)'],
    )
    world.isLost = false
    await run()
    assert.equal(secondary.store.acl.token(accessor), undefined)
    await replication.stop()
  })

  it('waits at the primary for changes, until another server leads', async () => {
    const { primary, secondary, replication, run, world, asked } = await two()
    await run()
    await run()
    assert.deepEqual(
      asked.map(({ path, query }) => `${path}?${query}`),
      [`/v1/acl/policies?index=${primary.store.acl.index}&wait=60s`],
    )
    const accessor = addToken(primary, 'ops', 'operator = "read"')
    for (let turns = 0; turns < 200; turns++) await turn()
    assert.notEqual(secondary.store.acl.token(accessor), undefined)
    await run()
    world.isLeader = false
    assert.deepEqual(await run(), [])
    assert.equal(replication.status().running, false)
    await replication.stop()
  })
})

describe('replication of what newer Consuls have', () => {
  const templatedPolicies = [{ template: 'builtin/service', name: 'web', datacenters: [] }]
  const method = authMethod('ci')
  const setToken = (node: SingleNode, number: number, more: Parameters<typeof aclToken>[1]) => {
    const token = aclToken(number, { hash: node.acl.digest(`s${number}`), secret: `s${number}`, ...more })
    node.apply({ type: 'acl.token.set', token, create: true })
  }
  const fill = (primary: SingleNode) => {
    primary.apply({ type: 'acl.method.set', method })
    primary.apply({ type: 'acl.role.set', role: aclRole(1, { templatedPolicies }), create: true })
    setToken(primary, 1, { name: 'job', authMethod: 'ci', templatedPolicies })
    setToken(primary, 2, { roles: [aclUuid(1)], policies: [readOnlyPolicyId] })
  }

  it("copies the token of a login, which does not end with this datacenter's method of the same name", async () => {
    const { primary, secondary, replication, run } = await two()
    fill(primary)
    await run()
    assert.equal(replication.status().error, '')
    assert.partialDeepStrictEqual(secondary.store.acl.token(aclUuid(1)), {
      name: 'job',
      authMethod: 'ci',
      templatedPolicies,
    })
    secondary.apply({ type: 'acl.method.set', method })
    setToken(secondary, 3, { authMethod: 'ci', local: true })
    secondary.apply({ type: 'acl.method.delete', name: 'ci' })
    assert.deepEqual(
      [1, 3].map((number) => secondary.store.acl.token(aclUuid(number))?.name),
      ['job', undefined],
    )
    assert.equal(secondary.store.acl.token(aclUuid(3)), undefined)
    primary.apply({
      type: 'acl.token.set',
      token: { ...primary.store.acl.token(aclUuid(1))!, name: 'b' },
      create: false,
    })
    assert.deepEqual(await run(), ['acl.token.set'])
    primary.apply({ type: 'acl.method.delete', name: 'ci' })
    assert.deepEqual(await run(), ['acl.token.delete'])
    await replication.stop()
  })

  it('leaves local tokens of the primary there, and deletes the copies that older builds made', async () => {
    const { primary, secondary, replication, run } = await two()
    for (const number of [1, 2, 3]) setToken(primary, number, { local: true, created: 1000 })
    setToken(secondary, 2, { local: true, created: 1000 })
    setToken(secondary, 3, { local: true, created: 2000 })
    await run()
    assert.deepEqual(
      [1, 2, 3].map((number) => secondary.store.acl.token(aclUuid(number))?.created),
      [undefined, undefined, 2000],
    )
    await replication.stop()
  })

  it('keeps the built-in policy that a primary of a lower level lacks', async () => {
    const { secondary, replication, run } = await two({ levels: [newerApiFormat - 1, newestFormat] })
    await run()
    assert.equal(replication.status().error, '')
    assert.ok(secondary.store.acl.policy(readOnlyPolicyId))
    await replication.stop()
  })
})

describe('what the primary datacenter has', () => {
  const shared = (primaryDatacenter: string) => ({ ...acl, primaryDatacenter, tokenReplication: true })

  it('is never forwarded in a circle, when each datacenter takes the other for the primary one', async () => {
    const one = new SingleNode({
      acl: shared('dc2'),
      remote: {
        http: (_datacenter, request) => other.dispatcher.dispatchForwarded(request, new AbortController().signal),
      },
    })
    const other = new SingleNode({ acl: shared('dc1'), identity: { ...place, datacenter: 'dc2' } })
    for (const node of [one, other]) addToken(node, 'ops', 'acl = "write"')
    const { status, text } = await one.request('PUT', '/v1/acl/policy', '{"Name":"a"}', { 'X-Consul-Token': 'ops' })
    assert.equal(status, 500)
    assertMentions(text, '"dc2"', '"dc1"')
    matchSnapshot(text)
  })

  it('is refused by the leader, if an agent that does not know of the primary one wants to change it', () => {
    const node = new SingleNode({ acl: shared('dc2') })
    addToken(node, 'ops', 'acl = "write"')
    const key = node.acl.access('ops').key
    const check = (command: Command) => () => checkCommand(command, key, node.acl, node.store)
    const refusal = mentioning('-datacenter=dc2')
    assert.throws(check({ type: 'acl.policy.set', policy: aclPolicy(1), create: true }), refusal)
    assert.throws(check({ type: 'acl.token.set', token: aclToken(1), create: true }), refusal)
    assert.doesNotThrow(check({ type: 'acl.token.set', token: aclToken(1, { local: true }), create: true }))
  })
})
