import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { policyRules, readPolicy } from './policy-rules.ts'
import { ruleText } from './rules.ts'

const read = (text: string, language?: 'current' | 'legacy') =>
  policyRules(text, 'p', language)
    .filter(({ isImplied }) => !isImplied)
    .map(ruleText)

describe('rules of a policy', () => {
  it('stand in HCL or JSON, in blocks and lists, in any case', () => {
    const expected = ['key "a" = "read"', 'key_prefix "b/" = "write"', 'operator = "deny"']
    for (const text of [
      'key "a" { policy = "read" } key_prefix "b/" { policy = "write" } operator = "deny"',
      'Key a { Policy = "READ" }\r\nKEY_PREFIX "b/" { policy = "Write" }\r\nOperator = "deny" # why\r\n',
      'key { a { policy = "read" } } key_prefix = { "b/" = { policy = "write" } } operator = "deny"',
      '{"key":{"a":{"policy":"read"}},"key_prefix":{"b/":{"policy":"write"}},"operator":"deny"}',
      '\ufeff {"key":[{"a":[{"policy":"read"}]}],"key_prefix":[{"b/":{"policy":"write"}}],"operator":"deny"}',
    ]) {
      assert.deepEqual(read(text), expected, text)
      assert.deepEqual(readPolicy(text, 'p').warnings, [], text)
    }
  })

  it('repeated blocks and keys all count', () => {
    const both = ['key "a" = "read"', 'key "a" = "write"', 'key "b" = "read"']
    assert.deepEqual(read('key "a" { policy = "read" } key "a" { policy = "write" } key "b" { policy = "read" }'), both)
    assert.deepEqual(read('{"key":{"a":{"policy":"read"},"a":{"policy":"write"}},"key":{"b":{"policy":"read"}}}'), both)
  })

  it('whoever may read a service may read its intentions, unless the rule says otherwise', () => {
    const intentions = (text: string) =>
      policyRules(text, 'p')
        .filter(({ resource }) => resource === 'intention')
        .map(({ level }) => level)
    assert.deepEqual(intentions('service "a" { policy = "write" }'), ['read'])
    assert.deepEqual(intentions('service "a" { policy = "deny" }'), ['deny'])
    assert.deepEqual(intentions('service "a" { policy = "read" intentions = "write" }'), ['write'])
  })

  it('mistakes are refused in the words of Consul', () => {
    const refusals = {
      'foo {': 'Failed to parse ACL rules: At 1:7: object expected closing RBRACE got: EOF',
      'acl = "list"': 'Invalid acl policy: "list"',
      'acl = 5': 'Invalid acl policy: "5"',
      'key "a" { }': 'Invalid key policy: &acl.KeyRule{Prefix:"a", Policy:"", EnterpriseRule:acl.EnterpriseRule{}}',
      'key "a" "b" { policy = "read" }':
        'Invalid key policy: &acl.KeyRule{Prefix:"a", Policy:"", EnterpriseRule:acl.EnterpriseRule{}}',
      'key { a = "read" }':
        'Invalid key policy: &acl.KeyRule{Prefix:"a", Policy:"", EnterpriseRule:acl.EnterpriseRule{}}',
      'service "a" { policy = "write" intentions = "list" }':
        'Invalid service intentions policy: &acl.ServiceRule{Name:"a", Policy:"write", Intentions:"list", EnterpriseRule:acl.EnterpriseRule{}}',
      'service_prefix "a" { policy = "list" }':
        'Invalid service_prefix policy: &acl.ServiceRule{Name:"a", Policy:"list", Intentions:"", EnterpriseRule:acl.EnterpriseRule{}}',
      'agent_prefix "a" { policy = "x" }': 'Invalid agent_prefix policy: &acl.AgentRule{Node:"a", Policy:"x"}',
      'query "a" { policy = "x" }': 'Invalid query policy: &acl.PreparedQueryRule{Prefix:"a", Policy:"x"}',
      'event "a" { policy = "x" }': 'Invalid event policy: &acl.EventRule{Event:"a", Policy:"x"}',
      'session "a" { policy = "x" }': 'Invalid session policy: &acl.SessionRule{Node:"a", Policy:"x"}',
    }
    for (const [text, message] of Object.entries(refusals)) {
      assert.throws(() => policyRules(text, 'p'), { name: 'BadRequest', message }, text)
    }
    for (const text of [
      'key = "read"',
      'acl { policy = "read" }',
      '{"key":"read"}',
      '{acl:1}',
      '[]',
      '{"acl":"re',
      'acl',
    ]) {
      assert.throws(() => policyRules(text, 'p'), /^BadRequest: Failed to parse ACL rules: ./, text)
    }
  })

  it('broken JSON counts as far as it does in Consul, with a warning', () => {
    const { rules, warnings } = readPolicy('{"key":\n{"a":{"policy":"read"}', 'p')
    assert.deepEqual(rules.map(ruleText), ['key "a" = "read"'])
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings)
    assert.deepEqual(read('{"acl":"read" "operator":"write"}'), ['acl = "read"'])
  })

  it('what has no effect gets a warning with its line', () => {
    const text = `key "a" { policy = "read" }
sevice "web" { policy = "write" }
session "" { policy = "write" }
key "app/" { policy = "read" sop = 1 }
service_prefix "web-*" { policy = "read" }`
    const { warnings } = readPolicy(text, 'p')
    assert.equal(warnings.length, 5)
    for (const [at, line] of [2, 3, 4, 4, 5].entries()) assertMentions(warnings[at], line)
    matchSnapshot(warnings)
  })

  it('a misspelled field is named, and a key that starts with a slash gets a warning', () => {
    assert.throws(
      () => readPolicy('key_prefix "a" { polcy = "deny" }', 'p'),
      (error) => mentions(String(error), 'Invalid key_prefix policy: &acl.KeyRule{', '"polcy"') && matchSnapshot(error),
    )
    const { warnings } = readPolicy('key_prefix "/secret" { policy = "deny" }\nservice "web*" { policy = "deny" }', 'p')
    assert.equal(warnings.length, 2)
    matchSnapshot(warnings)
  })

  it('a rule for mesh that cannot be read costs a policy no other rule', () => {
    const { rules, warnings } = readPolicy('mesh { policy = "read" }\nacl = "read"', 'p')
    assert.deepEqual([rules.length, warnings.length], [1, 1])
    matchSnapshot(warnings)
  })

  it('a long text with thousands of mistakes is read at once, and gets the first warnings', () => {
    // Each of these took minutes, in which the agent did nothing else.
    assert.deepEqual(readPolicy('a{}'.repeat(100_000), 'p').warnings.length, 1)
    const unknown = Array.from({ length: 40_000 }, (_, n) => `a${n} = 1`).join('\n')
    const { warnings } = readPolicy(unknown, 'p')
    assert.equal(warnings.length, 50)
    assertMentions(warnings[49], 50, 'a49')
  })

  it('brackets in brackets without end are refused', () => {
    for (const text of ['a{'.repeat(100_000), `a = ${'['.repeat(100_000)}`, '{"a":'.repeat(100_000)])
      assert.throws(
        () => readPolicy(text, 'p'),
        (error) => mentions(String(error), /^BadRequest: Failed to parse ACL rules: /, 64) && matchSnapshot(error),
      )
  })

  it('in the language of before Consul 1.4 every name is a prefix', () => {
    const text = 'key "a/" { policy = "write" } operator = "read"'
    assert.deepEqual(read(text, 'legacy'), ['key_prefix "a/" = "write"', 'operator = "read"'])
    assert.deepEqual(readPolicy(text, 'p', 'legacy').warnings, [])
  })
})
