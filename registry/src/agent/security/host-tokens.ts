/**
 * The tokens that a host of a protected cluster gets: one for its agent, and one with the least rights for each of our other programs.
 * Their secrets are files of the data directory, so that programs beside the agent can be given theirs without manual steps.
 */

import type { AclToken, AclView } from '../../acl/model.ts'
import { lockPrefix, projectRecordsPrefix } from '../../api/deployments.ts'
import { ownershipPrefix } from '../../api/ownership.ts'
import { jobsPrefix } from '../../api/plugin/scheduled-jobs.ts'
import { replacedPrefix } from '../../api/replaced-containers.ts'
import type { Disk } from '../../io/io.ts'
import type { NodeName } from '../../model.ts'
import { writeFileAtomically } from '../storage/json-file.ts'

export interface HostTokenPolicy {
  /** The policy's name without the prefix `rollcall-`. */
  name: string
  description: string
  rules: string
}

const everythingReadable = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }\n'

// Services that were registered before there were tokens belong to their agent.
const agentRules = `service_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
agent_prefix "" { policy = "read" }
operator = "read"
`
/** Rules for scripts/upgrade.sh, which also needs to read `operator`. */
const upgradeRules = `session_prefix "" { policy = "write" }
key "rollcall/upgrade" { policy = "write" }
`
/** Rules for notifications about problems, which an agent other than the leader may send. */
const notifyRules = 'key_prefix "_rollcall/notify/" { policy = "write" }\n'

const registratorRules =
  'service_prefix "" { policy = "write" }\nagent_prefix "" { policy = "read" }\nnode_prefix "" { policy = "read" }\n'
/** Rules for the recovery process, which uses the registrator's token. */
const recoveryRules = `key_prefix "${replacedPrefix}" { policy = "read" }\nkey_prefix "${ownershipPrefix}" { policy = "write" }\n`
/** A scheduled job waits while its project is locked, or has an unfinished move or restore. */
const jobRules = `key_prefix "${jobsPrefix}" { policy = "write" }
key_prefix "${lockPrefix}" { policy = "read" }
key_prefix "${projectRecordsPrefix}" { policy = "read" }
`

/** The names are also file names, and must not change. When rules change, add the former ones to `migrations/host-policies.ts`. */
export const hostTokenPolicies: readonly HostTokenPolicy[] = [
  {
    name: 'agent',
    description: "Lets a host's agent register the host's services and answer DNS queries",
    rules: agentRules + upgradeRules + notifyRules,
  },
  {
    name: 'registrator',
    description: "Lets the registrator register a host's containers",
    rules: registratorRules + recoveryRules + jobRules,
  },
  {
    name: 'distributed_app',
    description: 'Lets the demo application register itself, discover services and read its settings',
    rules: `${everythingReadable}service "distributed_app" { policy = "write" }\nkey_prefix "distributed_app/" { policy = "read" }\n`,
  },
  {
    name: 'distributed_client',
    description: 'Lets applications discover services, for example the demo client',
    rules: everythingReadable,
  },
]

/** Secrets by name. */
export type HostTokens = Readonly<Record<string, string>>

export const hostTokenFile = (name: string): string => `security/tokens/${name}`

/** The description of a host's tokens. Existing clusters have such tokens, so it must not change. */
export const hostTokenDescription = (policy: string, node: NodeName): string => `${policy} of ${node}`

/** The host to which the cluster gave this token. Undefined: a user made it, since it has another description or other policies. */
export function hostOf({ description, policies }: AclToken, acl: Pick<AclView, 'policyByName'>): NodeName | undefined {
  const program = hostTokenPolicies.find(({ name }) => description.startsWith(hostTokenDescription(name, '')))?.name
  const policy = program && acl.policyByName(`rollcall-${program}`)
  if (!policy || !policies.includes(policy.id)) return undefined
  return description.slice(hostTokenDescription(program, '').length)
}

/** The accessors of a host's tokens. The agent's own comes last: with it the agent removes the others. */
export function hostTokenAccessors(node: NodeName, acl: AclView): string[] {
  const tokens = acl.tokens().filter((token) => hostOf(token, acl)?.toLowerCase() === node.toLowerCase())
  const isOfAgent = ({ nodeIdentities }: AclToken) => Number(nodeIdentities.length > 0)
  return tokens.sort((one, other) => isOfAgent(one) - isOfAgent(other)).map(({ accessor }) => accessor)
}

export async function removeHostTokens(disk: Disk): Promise<void> {
  for (const { name } of hostTokenPolicies) await disk.remove(hostTokenFile(name))
}

export async function saveHostTokens(disk: Disk, tokens: HostTokens): Promise<void> {
  for (const { name } of hostTokenPolicies) {
    const secret = tokens[name]
    if (secret !== undefined) await writeFileAtomically(disk, hostTokenFile(name), `${secret}\n`)
  }
}
