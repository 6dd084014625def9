import assert from 'node:assert/strict'
import { policyRules } from './policy-rules.ts'
import { RuleAuthorizer } from './rule-authorizer.ts'

function authorizer(...policies: string[]) {
  return new RuleAuthorizer(
    policies.flatMap((text, at) => policyRules(text, `policy ${at + 1}`)),
    false,
  )
}

describe('the rules of a token', () => {
  it('the exact rule beats every prefix, and the longest prefix the others, across policies', () => {
    const one = authorizer('key "a/b" { policy = "read" }', 'key_prefix "a/" { policy = "write" }')
    assert.equal(one.allows('key', 'write', 'a/b'), false)
    assert.equal(one.allows('key', 'read', 'a/b'), true)
    assert.equal(one.allows('key', 'write', 'a/bb'), true)
    assert.equal(one.allows('key', 'read', 'b'), false)
    const longest = authorizer('key_prefix "a/b/" { policy = "read" }', 'key_prefix "a/" { policy = "write" }')
    assert.equal(longest.allows('key', 'write', 'a/b/x'), false)
  })

  it('among rules for the same name, deny wins, then write', () => {
    const both = authorizer('key_prefix "a/" { policy = "read" }', 'key_prefix "a/" { policy = "write" }')
    assert.equal(both.allows('key', 'write', 'a/x'), true)
    const denied = authorizer('key_prefix "a/" { policy = "write" }', 'key_prefix "a/" { policy = "deny" }')
    assert.equal(denied.allows('key', 'read', 'a/x'), false)
  })

  it('the longest prefix counts among many, too', () => {
    const many = Array.from({ length: 40 }, (_, n) => `key_prefix "a/${n}/" { policy = "read" }`)
    const one = authorizer(...many, 'key_prefix "a/" { policy = "write" }')
    assert.deepEqual([one.allows('key', 'write', 'a/7/x'), one.allows('key', 'write', 'a/x')], [false, true])
  })

  it('a rule for a name says nothing about what is below it', () => {
    const one = authorizer('key "a/" { policy = "write" }', 'key_prefix "" { policy = "read" }')
    assert.equal(one.allowsAllBelow('key', 'write', 'a/'), false)
    const folder = authorizer('key_prefix "a/" { policy = "write" }', 'key "a/b" { policy = "read" }')
    assert.equal(folder.allowsAllBelow('key', 'write', 'a/'), false)
    assert.equal(folder.allowsAllBelow('key', 'write', 'a/c'), true)
  })

  it('what follows from a rule for a service yields to what is written', () => {
    const one = authorizer('service "a" { policy = "deny" }', 'service "a" { policy = "read" intentions = "write" }')
    assert.equal(one.allows('service', 'read', 'a'), false)
    assert.equal(one.allows('intention', 'write', 'a'), true)
  })

  it('says which rule decided', () => {
    const one = authorizer('key_prefix "a/" { policy = "read" }')
    assert.deepEqual(one.decision({ resource: 'key', access: 'write', name: 'a/x' }), {
      allowed: false,
      rule: 'key_prefix "a/" = "read"',
      source: 'policy 1',
    })
  })
})
