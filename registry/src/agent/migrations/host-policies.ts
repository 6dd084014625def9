/** The policies of host tokens as earlier releases stored them. The texts are frozen: they are compared with the stored rules. */
import type { AclPolicyDefinition, AclView } from '../../acl/model.ts'
import { hostTokenPolicies } from '../security/host-tokens.ts'

const agentRules = `service_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
agent_prefix "" { policy = "read" }
operator = "read"
`
const upgradeRules = `session_prefix "" { policy = "write" }
key "rollcall/upgrade" { policy = "write" }
`
const registratorRules = `service_prefix "" { policy = "write" }
agent_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
`
const recoveryRules = `key_prefix "rollcall/deploy/replaced/" { policy = "read" }
key_prefix "rollcall/deploy/failover/" { policy = "write" }
`

/** By the name of the program. */
const formerRules: Readonly<Record<string, readonly string[]>> = {
  agent: [agentRules, agentRules + upgradeRules],
  registrator: [registratorRules, registratorRules + recoveryRules],
}

/** The host policies that still have former rules, with the current ones. Policies that an operator changed are left alone. */
export function renewedHostPolicies(acl: Pick<AclView, 'policyByName'>): AclPolicyDefinition[] {
  return hostTokenPolicies.flatMap(({ name: program, rules }) => {
    const known = acl.policyByName(`rollcall-${program}`)
    if (known === undefined || !formerRules[program]?.includes(known.rules)) return []
    const { id, name, description, datacenters } = known
    return [{ id, name, description, rules, datacenters }]
  })
}
