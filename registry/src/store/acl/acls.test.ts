import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { aclPolicy, aclRole, aclToken, aclUuid, bytesOf, EventLog } from '../../../test/store/samples.ts'
import { anonymousAccessor, managementPolicyId } from '../../acl/model.ts'
import { newestFormat } from '../../format-versions.ts'
import type { Command } from '../command.ts'
import { Store } from '../store.ts'

const log = () => new EventLog(newestFormat)
const done = { value: true }
const set = (number: number, changes = {}, create = true): Command => ({
  type: 'acl.token.set',
  token: aclToken(number, changes),
  create,
})
const setPolicy = (number: number, changes = {}, create = true): Command => ({
  type: 'acl.policy.set',
  policy: aclPolicy(number, changes),
  create,
})
const setRole = (number: number, changes = {}, create = true): Command => ({
  type: 'acl.role.set',
  role: aclRole(number, changes),
  create,
})

describe('tokens, policies and roles', () => {
  it('begin with the anonymous token, which may do nothing, and the built-in policies', () => {
    const { acl } = log().store
    assert.deepEqual(
      acl.tokens().map(({ accessor, policies }) => [accessor, policies]),
      [[anonymousAccessor, []]],
    )
    assert.deepEqual(
      acl.policies().map(({ name }) => name),
      ['global-management', 'builtin/global-read-only'],
    )
    assert.deepEqual([acl.roles(), acl.bootstrapped, acl.wasUsed], [[], 0, false])
  })

  it('the first management token is made once, and again by whoever knows when that was', () => {
    const one = log()
    const bootstrap = (number: number, reset?: number): Command => ({
      type: 'acl.bootstrap',
      token: aclToken(number, { policies: [managementPolicyId] }),
      ...(reset !== undefined && { reset }),
    })
    assert.deepEqual(one.apply(bootstrap(1)), done)
    const index = one.last
    assert.equal(one.store.acl.bootstrapped, index)
    const refused = `ACL bootstrap no longer allowed (reset index: ${index})`
    assert.deepEqual(one.apply(bootstrap(2)), { error: refused })
    assert.deepEqual(one.apply(bootstrap(2, 1)), {
      error: `Invalid bootstrap reset index (specified 1, reset index: ${index})`,
    })
    assert.deepEqual(one.apply(bootstrap(2, index)), done)
    assert.equal(one.store.acl.tokens().length, 3, 'the former one stays')
  })

  it('a token is found by its hash, and keeps it and its secret when it changes', () => {
    const one = log()
    const { acl } = one.store
    assert.deepEqual(one.apply(set(1)), done)
    const other = { hash: 'f'.repeat(64), secret: 'another', description: 'changed' }
    assert.deepEqual(one.apply(set(1, other, false)), done)
    const token = acl.tokenByHash(aclToken(1).hash)
    assert.deepEqual([token?.secret, token?.description, token?.createIndex], ['secret 1', 'changed', one.last - 1])
    assert.equal(acl.tokenByHash(other.hash), undefined)
    one.apply({ type: 'acl.token.delete', accessor: aclUuid(1) })
    assert.equal(acl.tokenByHash(aclToken(1).hash), undefined)
  })

  it('names, ids and secrets are taken once, and nothing refers to what is not there', () => {
    const one = log()
    for (const command of [setPolicy(1, { name: 'Ops' }), setRole(1, { name: 'Ci' }), set(1)]) {
      assert.deepEqual(one.apply(command), done)
    }
    const refusals: [Command, string][] = [
      [set(1), 'Invalid Token: AccessorID is already in use'],
      [set(2, { hash: aclToken(1).hash }), 'Invalid Token: SecretID is already in use'],
      [set(3, {}, false), `Cannot find token "${aclUuid(3)}"`],
      [set(3, { policies: [aclUuid(9)] }), `No such ACL policy with ID "${aclUuid(9)}"`],
      [set(3, { roles: [aclUuid(9)] }), `No such ACL role with ID "${aclUuid(9)}"`],
      [setPolicy(2, { name: 'ops' }), 'Invalid Policy: A Policy with Name "ops" already exists'],
      [setPolicy(2, {}, false), `cannot find policy ${aclUuid(2)}`],
      [setRole(2, { name: 'CI' }), 'Invalid Role: A Role with Name "CI" already exists'],
      [setRole(2, {}, false), `cannot find role ${aclUuid(2)}`],
      [setRole(2, { policies: [aclUuid(9)] }), `No such ACL policy with ID "${aclUuid(9)}"`],
      [
        { type: 'acl.token.delete', accessor: anonymousAccessor },
        'Delete operation not permitted on the anonymous token',
      ],
      [
        { type: 'acl.policy.delete', id: managementPolicyId },
        'Delete operation not permitted on the builtin global-management policy',
      ],
      [
        { type: 'acl.policy.set', policy: { ...aclPolicy(1), id: managementPolicyId, rules: 'x' }, create: false },
        'Changing the Rules for the builtin global-management policy is not permitted',
      ],
    ]
    const before = [one.store.acl.index, one.events.length]
    for (const [command, error] of refusals) assert.deepEqual(one.apply(command), { error })
    for (const command of [setPolicy(1, { name: 'x' }), setRole(1, { name: 'x' })]) matchSnapshot(one.apply(command))
    assert.deepEqual([one.store.acl.index, one.events.length], before)
  })

  it('a renamed policy is found by its new name alone', () => {
    const one = log()
    one.apply(setPolicy(1, { name: 'old' }))
    one.apply(setPolicy(1, { name: 'new' }, false))
    const { acl } = one.store
    assert.deepEqual([acl.policyByName('old'), acl.policyByName('NEW')?.id], [undefined, aclUuid(1)])
    one.apply({ type: 'acl.policy.delete', id: aclUuid(1) })
    assert.equal(acl.policyByName('new'), undefined)
  })

  it('what is deleted is taken off tokens and roles, and a second deletion changes nothing', () => {
    const one = log()
    one.apply(setPolicy(1))
    one.apply(setPolicy(2))
    one.apply(setRole(1, { policies: [aclUuid(1), aclUuid(2)] }))
    one.apply(set(1, { policies: [aclUuid(1)], roles: [aclUuid(1)] }))
    one.apply({ type: 'acl.policy.delete', id: aclUuid(1) })
    const { acl } = one.store
    assert.deepEqual([acl.role(aclUuid(1))?.policies, acl.token(aclUuid(1))?.policies], [[aclUuid(2)], []])
    one.apply({ type: 'acl.role.delete', id: aclUuid(1) })
    assert.deepEqual(acl.tokenByHash(aclToken(1).hash)?.roles, [])
    const { index } = acl
    for (const type of ['acl.policy.delete', 'acl.role.delete'] as const) {
      assert.deepEqual(one.apply({ type, id: aclUuid(1) }), done)
    }
    assert.deepEqual(one.apply({ type: 'acl.token.delete', accessor: aclUuid(7) }), done)
    assert.equal(acl.index, index)
  })

  it('the time of tokens is over at a moment that the leader says', () => {
    const one = log()
    for (const [number, expires] of [0, 2000, 3000].entries()) one.apply(set(number + 1, { expires }))
    one.apply({ type: 'acl.token.expire', upTo: 2000 })
    assert.deepEqual(
      one.store.acl.tokens().map(({ accessor }) => accessor),
      [anonymousAccessor, aclUuid(1), aclUuid(3)],
    )
  })

  it('every change is an event of its own that says what was asked for, by which token, and no secret', () => {
    const one = log()
    const report = (command: Command) => one.report({ ...command, by: 'asker' } as Command, 'PUT')
    report(setPolicy(1, { name: 'ops' }))
    report(setPolicy(1, { name: 'ops', rules: 'key "a" { policy = "read" }' }, false))
    report(setRole(1, { name: 'ci', policies: [aclUuid(1)] }))
    for (const description of ['first', 'second', 'third', 'fourth']) {
      report(set(1, { description, roles: [aclUuid(1)], policies: [aclUuid(1)] }, description === 'first'))
    }
    report({ type: 'acl.policy.delete', id: aclUuid(1) })
    report({ type: 'acl.token.delete', accessor: aclUuid(1) })
    report({ type: 'acl.token.delete', accessor: aclUuid(1) })
    const events = one.events.reverse()
    assert.deepEqual(
      events.map(({ kind, aclName }) => `${kind} ${aclName}`),
      [
        'policy-created ops',
        'policy-changed ops',
        'role-created ci',
        'token-created first',
        'token-changed second',
        'token-changed third',
        'token-changed fourth',
        'policy-deleted ops',
        'token-deleted fourth',
      ],
    )
    matchSnapshot(events.map(({ cause }) => cause))
    assert.ok(one.events.every(({ by }) => by === 'asker'))
    assert.equal(JSON.stringify(one.events).includes('secret'), false)
    const again = new Store()
    again.restore(one.store.snapshot())
    assert.deepEqual([...again.clusterEvents().value], one.events)
    assert.deepEqual(bytesOf(again.snapshot()), bytesOf(one.store.snapshot()))
  })

  it('tokens of a restored archive take the place of the present ones, without what leads nowhere', () => {
    const one = log()
    one.apply(set(1))
    const rows = [
      { type: 'acl.token.set' as const, token: aclToken(2, { policies: [aclUuid(1), aclUuid(9)] }), create: true },
      { type: 'acl.policy.set' as const, policy: aclPolicy(1), create: true },
    ]
    one.apply({ type: 'replacement.add', id: 'x', part: 0, rows, pairs: [] })
    // A server that begins from a snapshot meanwhile has them, too.
    one.store.restore(one.store.snapshot())
    assert.deepEqual(one.apply({ type: 'replacement.take', id: 'x', parts: 1 }), done)
    const { acl } = one.store
    assert.deepEqual([acl.token(aclUuid(1)), acl.token(aclUuid(2))?.policies], [undefined, [aclUuid(1)]])
    assert.equal(acl.index, one.last)
    const bootstrap: Command = { type: 'acl.bootstrap', token: aclToken(3) }
    assert.match(JSON.stringify(one.apply(bootstrap)), /no longer allowed/)
    one.apply({ type: 'replacement.add', id: 'y', part: 0, rows: [], pairs: [] })
    one.apply({ type: 'replacement.take', id: 'y', parts: 1 })
    assert.equal(acl.index < one.last && one.store.acl.tokens().length, 2, 'an archive without access control')
  })
})
