import assert from 'node:assert/strict'
import type { AclPolicy } from '../../acl/model.ts'
import { hostTokenPolicies } from '../security/host-tokens.ts'
import { renewedHostPolicies } from './host-policies.ts'

describe('policies of hosts that were made by a former release', () => {
  /** As a cluster of release 0.4.0 has them. */
  const former = `service_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
agent_prefix "" { policy = "read" }
operator = "read"
session_prefix "" { policy = "write" }
key "rollcall/upgrade" { policy = "write" }
`
  const renewed = (rules: string) => {
    const policy: AclPolicy = {
      ...{ id: '1', name: 'rollcall-agent', description: 'mine', rules, datacenters: ['dc1'] },
      ...{ createIndex: 1, modifyIndex: 1 },
    }
    return renewedHostPolicies({ policyByName: (name) => (name === policy.name ? policy : undefined) })
  }

  it('get the present rules, and keep the rest', () => {
    const [{ rules } = assert.fail()] = hostTokenPolicies
    const expected = { id: '1', name: 'rollcall-agent', description: 'mine', rules, datacenters: ['dc1'] }
    assert.deepEqual(renewed(former), [expected])
    assert.deepEqual(renewed(former.replace(/^session_prefix.*\nkey .*\n/m, '')), [expected])
    assert.deepEqual(renewed(rules), [])
  })

  it('stay as they are where somebody has changed the rules', () => {
    assert.deepEqual(renewed(`${former}key_prefix "mine/" { policy = "read" }\n`), [])
    assert.deepEqual(renewed(''), [])
  })
})
