/** Options of access control: `acl`, with the names that Consul had for them before, all of which it still takes. */
import type { AgentOption } from './option-table.ts'

const former = <K extends string>(key: K, now: string) =>
  ({ key, kind: 'text', help: `Legacy name for \`${now}\`.`, isSecret: /token/.test(key) }) as const
const formerFlag = <K extends string>(key: K, now: string) =>
  ({ key, kind: 'boolean', help: `Legacy name for \`${now}\`.` }) as const

export const aclOptions = [
  {
    key: 'acl.enabled',
    kind: 'boolean',
    help: 'Enable access control, which limits each request to what the policies of its token allow. Set this on every agent. Default: false.',
  },
  {
    key: 'acl.default_policy',
    kind: 'text',
    help: 'Whether to `allow` or `deny` a request that does not match any rule of its token. Default: `allow`, except for access to tokens and policies, which is denied.',
  },
  {
    key: 'acl.down_policy',
    kind: 'text',
    help: "How a client agent authorizes requests after it has been unable to reach a server for `acl.token_ttl`. `extend-cache` and `async-cache` use the agent's local copy of tokens and policies. `deny` denies everything. `allow` allows everything except changes to tokens. Default: `extend-cache`.",
  },
  {
    key: 'acl.token_ttl',
    kind: 'duration',
    help: 'How long an agent can be out of contact with the servers before `acl.down_policy` applies. This is not a cache lifetime: token changes take effect immediately on every agent. Default: 30s.',
  },
  {
    key: 'acl.policy_ttl',
    kind: 'duration',
    help: 'Accepted for compatibility with Consul. Policy changes take effect immediately.',
  },
  {
    key: 'acl.role_ttl',
    kind: 'duration',
    help: 'Accepted for compatibility with Consul. Role changes take effect immediately.',
  },
  {
    key: 'acl.enable_key_list_policy',
    kind: 'boolean',
    help: 'Require `list` permission on a prefix to list its keys. Otherwise, listings omit the keys that the token cannot read.',
  },
  {
    key: 'acl.enable_token_persistence',
    kind: 'boolean',
    default: false,
    help: 'Save agent tokens that were set through the HTTP API in the data directory.',
  },
  {
    key: 'acl.enable_token_replication',
    kind: 'boolean',
    help: 'Also replicate tokens from `primary_datacenter`, so that they are valid in this datacenter. Set this on servers in the other datacenters.',
  },
  {
    key: 'acl.tokens.initial_management',
    kind: 'text',
    isSecret: true,
    help: 'Secret for the initial management token, which has all permissions. Use a UUID. For servers only.',
  },
  {
    key: 'acl.tokens.agent_recovery',
    kind: 'text',
    isSecret: true,
    help: 'Secret that grants `agent` write and `node` read permission on this agent only. Works even when no server is available.',
  },
  {
    key: 'acl.tokens.default',
    kind: 'text',
    isSecret: true,
    help: 'Token to use for requests and service registrations that do not provide a token.',
  },
  {
    key: 'acl.tokens.agent',
    kind: 'text',
    isSecret: true,
    help: "Token that the agent uses to register its node in the catalog. Requires `node` write permission for this node's name. Default: `acl.tokens.default`.",
  },
  {
    key: 'acl.tokens.dns',
    kind: 'text',
    isSecret: true,
    help: 'Token that the agent uses to look up nodes and services for DNS queries. Requires read permission on `node_prefix ""` and `service_prefix ""`. Default: `acl.tokens.default`.',
  },
  {
    key: 'acl.tokens.config_file_service_registration',
    kind: 'text',
    isSecret: true,
    help: 'Token for registering services and health checks from configuration files, unless their definition includes a token. Default: `acl.tokens.default`.',
  },
  {
    key: 'acl.tokens.replication',
    kind: 'text',
    isSecret: true,
    help: 'Token that servers in other datacenters use to replicate from `primary_datacenter`. Requires `acl` read permission, or `acl` write permission to replicate tokens.',
  },
  {
    key: 'primary_datacenter',
    kind: 'text',
    help: 'Datacenter from which all other datacenters replicate policies and roles. If not set, each datacenter manages its own.',
  },
] as const satisfies readonly AgentOption[]

export const formerAclOptions = [
  former('acl.tokens.master', 'acl.tokens.initial_management'),
  former('acl.tokens.agent_master', 'acl.tokens.agent_recovery'),
  {
    key: 'acl_datacenter',
    kind: 'text',
    help: 'Legacy name for `primary_datacenter`. Also turns on `acl.enabled`.',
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
