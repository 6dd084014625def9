import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Store } from '../store/store.ts'
import type { AclPolicy, AclToken, AclView } from './model.ts'
import { tokenAuthorizer, tokenRules } from './token-authorizer.ts'

const policy = (id: string, rules: string, datacenters: string[] = []): AclPolicy => ({
  ...{ id, name: id, description: '', rules, datacenters },
  ...{ createIndex: 1, modifyIndex: 1 },
})

function authorizer(token: Partial<AclToken>, policies: AclPolicy[] = []) {
  const { acl } = new Store()
  const view = {
    policy: (id: string) => policies.find((each) => each.id === id),
    role: () => undefined,
  } as Partial<AclView>
  const whole = { ...(acl.tokens()[0] as AclToken), ...token }
  return tokenAuthorizer(whole, view as AclView, { datacenter: 'dc1', allowsByDefault: false })
}

describe('what a token may do', () => {
  it('policies and identities of other datacenters grant nothing', () => {
    const policies = [
      policy('here', 'key "a" { policy = "read" }', ['dc1']),
      policy('there', 'key "b" { policy = "read" }', ['dc2']),
    ]
    const one = authorizer(
      { policies: ['here', 'there'], nodeIdentities: [{ node: 'n1', datacenter: 'dc2' }] },
      policies,
    )
    assert.deepEqual([one.allows('key', 'read', 'a'), one.allows('key', 'read', 'b')], [true, false])
    assert.equal(one.allows('node', 'write', 'n1'), false)
  })

  it('a policy is parsed once for all its tokens', () => {
    const shared = policy('p', 'key "a" { policy = "read" }')
    const view = { policy: () => shared, parsedPolicies: new WeakMap() } as Partial<AclView> as AclView
    const token = { ...(new Store().acl.tokens()[0] as AclToken), policies: ['p'] }
    const [first, second] = ['a', 'b'].map((accessor) => tokenRules({ ...token, accessor }, view, 'dc1')[0])
    assert.equal(first?.name, 'a')
    assert.equal(first, second)
  })

  it('a service identity lets instances register, and find others', () => {
    const one = authorizer({ serviceIdentities: [{ service: 'web', datacenters: [] }] })
    assert.equal(one.allows('service', 'write', 'web'), true)
    assert.equal(one.allows('service', 'write', 'db'), false)
    assert.deepEqual([one.allows('service', 'read', 'db'), one.allows('node', 'read', 'n1')], [true, true])
  })

  it('a token of before Consul 1.4 has its rules in itself, for prefixes', () => {
    const one = authorizer({ legacy: { type: 'client', rules: 'key "app/" { policy = "write" }' } })
    assert.equal(one.allows('key', 'write', 'app/a'), true)
  })

  it('stored rules that cannot be read refuse everything, and are named', () => {
    const broken = [policy('broken', 'key "a" {'), policy('whole', 'key_prefix "" { policy = "write" }')]
    assert.throws(
      () => authorizer({ policies: ['whole', 'broken'] }, broken),
      (error) => mentions(String(error), /^Refused: /, 'broken') && matchSnapshot(error),
    )
  })
})
