/** Options of access control: `acl`, with the names that Consul had for them before, all of which it still takes. */
import type { AgentOption } from './option-table.ts'

const former = <K extends string>(key: K, now: string) =>
  ({ key, kind: 'text', help: `Former name of \`${now}\`.`, isSecret: /token/.test(key) }) as const
const formerFlag = <K extends string>(key: K, now: string) =>
  ({ key, kind: 'boolean', help: `Former name of \`${now}\`.` }) as const

export const aclOptions = [
  {
    key: 'acl.enabled',
    kind: 'boolean',
    help: 'Switch on access control: requests may do what the policies of their token allow. To be set on every agent. Default: false.',
  },
  {
    key: 'acl.default_policy',
    kind: 'text',
    help: 'Answer where no rule of a token counts: `allow` or `deny`. Default: `allow`, but `deny` for tokens and policies themselves.',
  },
  {
    key: 'acl.down_policy',
    kind: 'text',
    help: 'Permissions on an agent that is no server and has reached none for `acl.token_ttl`: `extend-cache` or `async-cache`, those of its copy of tokens and policies; `deny`, none; `allow`, all but changes of tokens. Default: `extend-cache`.',
  },
  {
    key: 'acl.token_ttl',
    kind: 'duration',
    help: 'Time without a server after which `acl.down_policy` counts. Default: 30s. Changes of tokens count at once on every agent.',
  },
  { key: 'acl.policy_ttl', kind: 'duration', help: "Kept for Consul's users: changes of policies count at once." },
  { key: 'acl.role_ttl', kind: 'duration', help: "Kept for Consul's users: changes of roles count at once." },
  {
    key: 'acl.enable_key_list_policy',
    kind: 'boolean',
    help: 'Lists of keys need `list` on their prefix, instead of leaving out what may not be read.',
  },
  {
    key: 'acl.enable_token_persistence',
    kind: 'boolean',
    default: false,
    help: "Keep this agent's own tokens that were set over HTTP in the data directory.",
  },
  {
    key: 'acl.enable_token_replication',
    kind: 'boolean',
    help: 'On servers outside of `primary_datacenter`: tokens are copied from there as well, and so count here.',
  },
  {
    key: 'acl.tokens.initial_management',
    kind: 'text',
    isSecret: true,
    help: 'On servers: a secret, best a UUID, for which the cluster has a token that may do everything.',
  },
  {
    key: 'acl.tokens.agent_recovery',
    kind: 'text',
    isSecret: true,
    help: 'A secret that opens this agent alone, also while there are no servers: `agent` write and `node` read.',
  },
  {
    key: 'acl.tokens.default',
    kind: 'text',
    isSecret: true,
    help: 'Token of requests that bring none, and of services registered without one.',
  },
  {
    key: 'acl.tokens.agent',
    kind: 'text',
    isSecret: true,
    help: "Token with which this agent writes its own node into the catalog. Default: `acl.tokens.default`. It needs `node` write on this node's name.",
  },
  {
    key: 'acl.tokens.dns',
    kind: 'text',
    isSecret: true,
    help: 'Token with which DNS finds nodes and services: `node_prefix ""` and `service_prefix ""` read. Default: `acl.tokens.default`.',
  },
  {
    key: 'acl.tokens.config_file_service_registration',
    kind: 'text',
    isSecret: true,
    help: 'Token of services and checks of configuration files that have none of their own. Default: `acl.tokens.default`.',
  },
  {
    key: 'acl.tokens.replication',
    kind: 'text',
    isSecret: true,
    help: 'On servers outside of `primary_datacenter`: token with which they copy from there. It needs `acl` read, for tokens `acl` write.',
  },
  {
    key: 'primary_datacenter',
    kind: 'text',
    help: 'The datacenter from which all others copy policies and roles. Unless given, each has its own.',
  },
] as const satisfies readonly AgentOption[]

export const formerAclOptions = [
  former('acl.tokens.master', 'acl.tokens.initial_management'),
  former('acl.tokens.agent_master', 'acl.tokens.agent_recovery'),
  {
    key: 'acl_datacenter',
    kind: 'text',
    help: 'Former name of `primary_datacenter`, which switches `acl.enabled` on, too.',
  },
  former('acl_default_policy', 'acl.default_policy'),
  former('acl_down_policy', 'acl.down_policy'),
  former('acl_ttl', 'acl.token_ttl'),
  former('acl_master_token', 'acl.tokens.initial_management'),
  former('acl_agent_master_token', 'acl.tokens.agent_recovery'),
  former('acl_token', 'acl.tokens.default'),
  former('acl_agent_token', 'acl.tokens.agent'),
  former('acl_replication_token', 'acl.tokens.replication'),
  formerFlag('acl_enable_key_list_policy', 'acl.enable_key_list_policy'),
  formerFlag('enable_acl_replication', 'acl.enable_token_replication'),
] as const satisfies readonly AgentOption[]
