import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { config, errors, fakeHost } from '../../test/fake-host.ts'

const withFile = (text: string) => ['-data-dir=/d -config-file=/c.hcl', fakeHost({ '/c.hcl': text })] as const
const secret = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'

describe('options of access control', () => {
  it('there is none unless asked for', () => {
    const { acl, tokens, primaryDatacenter } = config('-data-dir=/d')
    assert.deepEqual(acl, {
      enabled: false,
      defaultPolicy: 'allow',
      downPolicy: 'extend-cache',
      tokenTtl: 30_000,
      keyListPolicy: false,
      tokenPersistence: false,
      tokenReplication: false,
      initialManagement: '',
    })
    assert.deepEqual(new Set(Object.values(tokens)), new Set(['']))
    assert.equal(primaryDatacenter, '')
  })

  it('a primary datacenter that is another one gets a warning if its tokens are not copied', () => {
    const warned = (primary: string, more = '') =>
      config(...withFile(`acl { enabled = true${more} }\nprimary_datacenter = "${primary}"`)).warnings.filter((each) =>
        each.includes('acl.enable_token_replication'),
      )
    assert.deepEqual([warned('dc1').length, warned('DC1').length, warned('dc2').length], [0, 0, 1])
    matchSnapshot(warned('dc2'))
    assert.deepEqual(warned('dc2', '\nenable_token_replication = true\n'), [])
  })

  it('present and former names mean the same, over several files, and the present ones win', () => {
    const present = `acl {
      enabled = true default_policy = "deny" down_policy = "allow" token_ttl = "10s"
      enable_key_list_policy = true enable_token_replication = true
      tokens { initial_management = "${secret}" agent_recovery = "r" default = "d" agent = "a" replication = "p" }
    }
    primary_datacenter = "DC1"`
    const consul8 = present.replace('initial_management', 'master').replace('agent_recovery', 'agent_master')
    const former = `acl_datacenter = "dc1" acl_default_policy = "deny" acl_down_policy = "allow" acl_ttl = "10s"
      acl_enable_key_list_policy = true enable_acl_replication = true acl_master_token = "${secret}"
      acl_agent_master_token = "r" acl_token = "d" acl_agent_token = "a" acl_replication_token = "p"`
    const shapes = [present, consul8, former].map((text) => {
      const { acl, tokens, primaryDatacenter } = config(...withFile(text.replaceAll(/ (?=\w+ = )/g, '\n')))
      return { acl, tokens, primaryDatacenter }
    })
    assert.deepEqual(shapes[1], shapes[0])
    assert.deepEqual(shapes[2], shapes[0])
    assert.equal(shapes[0]?.acl.initialManagement, secret)
    assert.equal(shapes[0]?.acl.defaultPolicy, 'deny')
    const files = fakeHost({ '/c/1.hcl': 'ACL { Enabled = true }', '/c/2.hcl': 'acl { default_policy = "deny" }' })
    assert.deepEqual(config('-data-dir=/d -config-dir=/c', files).acl.defaultPolicy, 'deny')
    assert.equal(
      config(...withFile('acl { default_policy = "allow" }\nacl_default_policy = "deny"')).acl.defaultPolicy,
      'allow',
    )
  })

  it("mistakes are named in Consul's words, with what was expected", () => {
    const policies = errors(...withFile('acl { enabled = true\n default_policy = "x"\n down_policy = "y" }'))
    assertMentions(policies, 'Unsupported default ACL policy: x', 'Unsupported down ACL policy: y')
    matchSnapshot(policies)
    const twice = errors(...withFile('acl { enabled = true }\nacl { default_policy = "deny" }'))
    assertMentions(twice, "failed to parse /c.hcl: 'acl' expected a map, got 'slice'")
    matchSnapshot(twice)
    assert.deepEqual(errors(...withFile('acl { default_polcy = "deny" }')), [
      'failed to parse /c.hcl: invalid config key acl.default_polcy',
    ])
  })

  it('a secret is in no message', () => {
    const found = errors(...withFile('acl { tokens { agent = [12345] } }'))
    assertMentions(found, 'acl.tokens.agent')
    assert.doesNotMatch(found.join(), /12345/)
    matchSnapshot(found)
  })

  it('warns of a policy that does not count, and of a secret that can be guessed', () => {
    const warned = (text: string) => config(...withFile(text)).warnings.join('\n')
    const disabled = warned('acl { default_policy = "deny" }')
    assertMentions(disabled, 'acl.enabled')
    assert.equal(warned('acl { enabled = false\n default_policy = "deny" }'), '')
    const guessable = warned('acl { enabled = true\n tokens { master = "root" } }')
    assertMentions(guessable, 'acl.tokens.initial_management', 'UUID')
    matchSnapshot([disabled, guessable])
    assert.match(warned('acl_datacenter = "dc1"'), /^The 'acl_datacenter' field is deprecated/)
  })
})
