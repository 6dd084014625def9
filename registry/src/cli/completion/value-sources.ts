/** Completions for flags and arguments, from the agent: names of services, nodes, keys, policies, tokens. */
import type { Client } from '../../client/client.ts'
import type { FlagName } from '../command-table.ts'

/** A possible completion. */
export interface Candidate {
  value: string
  /** The name that is shown beside the value; an id is also found by the beginning of its name. */
  name?: string
}

/** A source of completions; `files` stands for file names, which the shell knows. */
export type ValueSource =
  ((client: Client, typed: string) => Promise<readonly Candidate[]>) | readonly string[] | 'files'

const named = (values: readonly string[]): Candidate[] => [...new Set(values)].map((value) => ({ value }))

const services: ValueSource = async (client) => named(Object.keys((await client.catalog.services()).value))
const projects: ValueSource = async (client) => named((await client.operator.projects()).value.map(({ Name }) => Name))
const nodes: ValueSource = async (client) => named((await client.catalog.nodes()).value.map(({ Node }) => Node))
const members: ValueSource = async (client) => named((await client.agent.members()).value.map(({ Name }) => Name))
const devices: ValueSource = async (client) =>
  named((await client.network.peers()).value.Devices.map(({ Name }) => Name))
const datacenters: ValueSource = async (client) => named((await client.catalog.datacenters()).value)
const events: ValueSource = async (client) => named((await client.event.list()).value.map(({ Name }) => Name))

/** Keys up to the next slash, so that a large tree gives a short list. */
const keys: ValueSource = async (client, typed) => named((await client.kv.keys(typed, '/')).value)

/** The services of the agent that is asked, by id. */
const registrations: ValueSource = async (client) =>
  Object.entries((await client.agent.services()).value).map(([value, { Service: name }]) => ({ value, name }))

const policies: ValueSource = async ({ acl }) => named((await acl.policy.list()).map(({ Name }) => Name))
const policyIds: ValueSource = async ({ acl }) =>
  (await acl.policy.list()).map(({ ID: value, Name: name }) => ({ value, name }))
const templates: ValueSource = async ({ acl }) => named(Object.keys(await acl.template.list()))
const roles: ValueSource = async ({ acl }) => named((await acl.role.list()).map(({ Name }) => Name))
const roleIds: ValueSource = async ({ acl }) =>
  (await acl.role.list()).map(({ ID: value, Name: name }) => ({ value, name }))
const tokens: ValueSource = async ({ acl }) =>
  (await acl.token.list()).map(({ AccessorID: value, Description: name }) => ({ value, name }))

const servers = async (client: Client) => (await client.operator.raftConfiguration()).value.Servers
const serverIds: ValueSource = async (client) =>
  (await servers(client)).map(({ ID: value, Node: name }) => ({ value, name }))
const serverAddresses: ValueSource = async (client) =>
  (await servers(client)).map(({ Address: value, Node: name }) => ({ value, name }))

/** Sources by flag; with the command, or the beginning of its name, where that makes a difference. */
const ofFlags: Readonly<Record<string, ValueSource>> = {
  datacenter: datacenters,
  key: keys,
  'log-level': ['trace', 'debug', 'info', 'warn', 'err'],
  near: nodes,
  node: nodes,
  'policy-id': policyIds,
  'policy-name': policies,
  'append-policy-id': policyIds,
  'append-policy-name': policies,
  'role-id': roleIds,
  'role-name': roles,
  'append-role-id': roleIds,
  'append-role-name': roles,
  service: services,
  'service-identity': services,
  'append-service-identity': services,
  'templated-policy': templates,
  'append-templated-policy': templates,
  'replace-templated-policy': templates,
  'acl templated-policy name': templates,
  'acl policy id': policyIds,
  'acl policy name': policies,
  'acl policy create name': [],
  'acl role create name': [],
  'acl role id': roleIds,
  'acl role name': roles,
  'acl token accessor-id': tokens,
  'acl token id': tokens,
  'acl why accessor-id': tokens,
  'acl why id': tokens,
  'kv import prefix': keys,
  'maint service': registrations,
  'members status': ['alive', 'failed', 'leaving', 'left'],
  'network add-device host': nodes,
  'operator raft address': serverAddresses,
  'operator raft id': serverIds,
  'secure node': [],
  'services deregister id': registrations,
  'tls node': nodes,
  'watch name': events,
  'watch prefix': keys,
  'watch state': ['passing', 'warning', 'critical', 'any'],
  'watch type': ['key', 'keyprefix', 'services', 'nodes', 'service', 'agent_service', 'checks', 'event'],
} satisfies Partial<Record<FlagName | `${string} ${FlagName}`, ValueSource>>

export function flagValueSource(command: string, flag: string): ValueSource | undefined {
  const words = command.split(' ')
  for (let count = words.length; count >= 0; count--) {
    const name = [...words.slice(0, count), flag].join(' ')
    if (Object.hasOwn(ofFlags, name)) return ofFlags[name]
  }
  return undefined
}

/** Sources by command: for the first argument and those behind it. */
const ofArguments: Readonly<Record<string, readonly ValueSource[]>> = {
  'acl set-agent-token': [
    ['agent', 'default', 'dns', 'config_file_service_registration', 'recovery', 'replication'],
    'files',
  ],
  completion: [['bash', 'zsh', 'fish']],
  dns: [services, ['A', 'AAAA', 'SRV', 'TXT', 'ANY', 'PTR', 'SOA', 'NS']],
  'force-leave': [members],
  'kv delete': [keys],
  'kv edit': [keys],
  'kv export': [keys],
  'kv get': [keys],
  'kv put': [keys, 'files'],
  lock: [keys],
  'maint off': [registrations],
  'maint on': [registrations],
  'network remove-device': [devices],
  projects: [projects],
  rtt: [nodes, nodes],
  services: [services],
  'services deregister': [registrations],
  wait: [services, services, services],
}

/** Undefined if the argument takes no names of the cluster; the shell completes files then. */
export function argumentValues(command: string, position: number): ValueSource | undefined {
  return Object.hasOwn(ofArguments, command) ? ofArguments[command]?.[position] : undefined
}
