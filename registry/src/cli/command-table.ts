/**
 * All commands, by name. The file of a command is loaded when the command is called: most run in less time than loading all
 * of them would take.
 */
import type { Command } from './command.ts'

export interface CommandEntry {
  /** The command's name of one word or several: `kv get`. */
  name: string
  summary: string
  /** The command changes nothing, so it may be suggested for a similar word. */
  readOnly?: true
  /** Called as `consul`, the word is only a group of commands, as in Consul. */
  isGroupOfConsul?: true
  load: () => Promise<Command>
}

/** Words before the name of a command: `kv`, `operator raft`. */
interface CommandGroup {
  name: string
  summary: string
  help?: string
}

/** A topic in the help of the whole command line. */
interface CommandTopic {
  title: string
  /** Commands as they are typed, with their purposes; most used first. */
  rows: readonly (readonly [typed: string, purpose: string])[]
}

export interface CommandTable {
  commands: readonly CommandEntry[]
  groups: readonly CommandGroup[]
  topics: readonly CommandTopic[]
}

/** The topics of the help. A command that is in none of them is listed by its name alone. */
const commandTopics: readonly CommandTopic[] = [
  {
    title: 'Inspect the cluster',
    rows: [
      ['status', 'Show cluster health and any problems'],
      ['services', 'List services, their hosts and their health'],
      ['dns NAME', 'Resolve a name and explain why any instances are excluded'],
      ['projects', 'List multi-host Compose projects; add NAME for its containers'],
      ['wait NAME', 'Wait until a service has a healthy instance'],
      ['kv get KEY', 'Print the value of a key, or list keys with -keys'],
      ['kv get -watch KEY', 'Print the value of a key each time it changes'],
      ['monitor', 'Show recent lines of the agent log, then follow it'],
      ['events', 'Show cluster events and their causes; use -f to follow'],
      ['members -health', 'List the hosts and show which are slow or lagging'],
      ['leader', 'Show the leader and when it was elected'],
      ['what-if HOST', 'Show how losing a host would affect services and writes'],
      ['doctor', 'Check this host for problems and suggest fixes'],
    ],
  },
  {
    title: 'Manage services and keys',
    rows: [
      ['kv put KEY VALUE', 'Set a key; use @FILE to read a file, or - for standard input'],
      ['kv edit PREFIX/', 'Edit keys in an editor; "kv export" saves them to a file'],
      ['maint on', 'Start maintenance for a host or service; "maint off" ends it'],
      ['services register', 'Register a service that does not run in a container'],
      ['names', 'Choose whether services are named by project or by image'],
      ['default-checks', 'Turn default port checks for containers on or off'],
      ['lock PREFIX COMMAND', 'Run a command on only one host at a time'],
      ['exec COMMAND', 'Run a command on multiple hosts'],
    ],
  },
  {
    title: 'Operate the cluster',
    rows: [
      ['snapshot save FILE', 'Back up the cluster; restore it with "snapshot restore"'],
      ['notify test', 'Send a test notification'],
      ['agent', 'Run the agent; use "join" to add it to a cluster'],
      ['validate FILE', 'Check configuration files; apply them with "reload"'],
      ['operator', 'Inspect and manage the voting servers'],
      ['leave', 'Leave the cluster; remove a failed host with "force-leave"'],
      ['recover', 'Recover from permanent loss of quorum, using one server'],
    ],
  },
  {
    title: 'Secure the cluster',
    rows: [
      ['secure', 'Enable TLS, gossip encryption and ACL tokens, step by step'],
      ['acl', 'Manage ACL tokens, policies and roles'],
      ['tls', 'Create certificates manually; rotate gossip keys with "keyring"'],
    ],
  },
]

export const commandGroups: readonly CommandGroup[] = [
  {
    name: 'acl',
    summary: 'Manages access control: tokens, policies and roles',
    help: `Each request includes the secret of an ACL token. The token's policies determine what the request is allowed to do.

    $ registry acl bootstrap
    $ registry acl policy create -name=kv-app -rules='key_prefix "app/" { policy = "write" }'
    $ registry acl token create -policy-name=kv-app
    $ registry acl why "PUT /v1/kv/app/a"`,
  },
  { name: 'acl auth-method', summary: 'Manages auth methods, which define the external tokens accepted at login' },
  { name: 'acl binding-rule', summary: 'Manages binding rules, which grant permissions at login' },
  { name: 'acl policy', summary: 'Manages policies, which are named sets of rules for tokens and roles' },
  { name: 'acl role', summary: 'Manages roles, which are named sets of policies and identities' },
  { name: 'acl templated-policy', summary: 'Shows the built-in policy templates for common tasks' },
  { name: 'acl token', summary: 'Manages ACL tokens, which authenticate requests' },
  { name: 'agent', summary: 'Runs an agent' },
  {
    name: 'catalog',
    summary: 'Lists the nodes, services and datacenters in the catalog',
    help: `The catalog covers the whole cluster. To manage the services of one agent, use "services" instead.

    $ registry catalog nodes
    $ registry catalog services -tags`,
  },
  {
    name: 'config',
    summary: 'Stores service mesh configuration entries, which have no effect',
    help: `These commands exist for compatibility with scripts written for Consul. To check an agent's configuration, use "validate".`,
  },
  { name: 'intention', summary: 'Stores service mesh intentions, which are not enforced' },
  {
    name: 'kv',
    summary: 'Reads and writes the key/value store',
    help: `For example, to write, read and delete a key:

    $ registry kv put redis/config/connections 5
    $ registry kv get redis/config/connections
    $ registry kv delete redis/config/connections`,
  },
  { name: 'notify', summary: 'Tests notifications' },
  { name: 'operator', summary: 'Provides tools for cluster operators' },
  { name: 'operator autopilot', summary: 'Manages autopilot, which adds and removes voters automatically' },
  { name: 'operator raft', summary: 'Manages the servers in the Raft configuration' },
  { name: 'operator usage', summary: 'Shows catalog usage statistics' },
  {
    name: 'services',
    summary: 'Registers and deregisters services on the agent',
    help: `    $ registry services register -name=web -port=8080
    $ registry services deregister -id=web`,
  },
  {
    name: 'snapshot',
    summary: 'Saves, inspects and restores snapshots of the cluster state',
    help: `A snapshot is a point-in-time copy of the key/value store, the catalog, sessions and prepared queries. Rollcall can
restore snapshots from Consul 1.8, and Consul 1.8 can restore snapshots from Rollcall.

    $ registry snapshot save backup.snap
    $ registry snapshot inspect backup.snap
    $ registry snapshot restore backup.snap`,
  },
  {
    name: 'tls',
    summary: 'Creates TLS certificates for agents and their clients',
    help: `Create one certificate authority (CA) for the cluster, then one certificate for each server and each client:

    $ registry tls ca create
    $ registry tls cert create -server
    $ registry tls cert create -client`,
  },
  { name: 'tls ca', summary: 'Creates the certificate authority (CA) that signs certificates' },
  { name: 'tls cert', summary: 'Creates certificates for agents and clients' },
]

const commandRows = [
  {
    name: 'acl auth-method create',
    summary: 'Creates an auth method',
    load: async () => (await import('./commands/acl-auth-method.ts')).createMethod,
  },
  {
    name: 'acl auth-method delete',
    summary: 'Deletes an auth method',
    load: async () => (await import('./commands/acl-auth-method.ts')).deleteMethod,
  },
  {
    name: 'acl auth-method list',
    summary: 'Lists the auth methods',
    readOnly: true,
    load: async () => (await import('./commands/acl-auth-method.ts')).listMethods,
  },
  {
    name: 'acl auth-method read',
    summary: 'Shows an auth method',
    readOnly: true,
    load: async () => (await import('./commands/acl-auth-method.ts')).readMethod,
  },
  {
    name: 'acl auth-method update',
    summary: 'Updates an auth method',
    load: async () => (await import('./commands/acl-auth-method.ts')).updateMethod,
  },
  {
    name: 'acl binding-rule create',
    summary: 'Creates a binding rule',
    load: async () => (await import('./commands/acl-binding-rule.ts')).createRule,
  },
  {
    name: 'acl binding-rule delete',
    summary: 'Deletes a binding rule',
    load: async () => (await import('./commands/acl-binding-rule.ts')).deleteRule,
  },
  {
    name: 'acl binding-rule list',
    summary: 'Lists the binding rules',
    readOnly: true,
    load: async () => (await import('./commands/acl-binding-rule.ts')).listRules,
  },
  {
    name: 'acl binding-rule read',
    summary: 'Shows a binding rule',
    readOnly: true,
    load: async () => (await import('./commands/acl-binding-rule.ts')).readRule,
  },
  {
    name: 'acl binding-rule update',
    summary: 'Updates a binding rule',
    load: async () => (await import('./commands/acl-binding-rule.ts')).updateRule,
  },
  {
    name: 'acl bootstrap',
    summary: 'Creates the first management token',
    load: async () => (await import('./commands/acl-bootstrap.ts')).aclBootstrap,
  },
  {
    name: 'acl policy create',
    summary: 'Creates a policy',
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyCreate,
  },
  {
    name: 'acl policy delete',
    summary: 'Deletes a policy',
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyDelete,
  },
  {
    name: 'acl policy list',
    summary: 'Lists the policies',
    readOnly: true,
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyList,
  },
  {
    name: 'acl policy read',
    summary: 'Shows a policy',
    readOnly: true,
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyRead,
  },
  {
    name: 'acl policy update',
    summary: 'Updates a policy',
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyUpdate,
  },
  {
    name: 'acl role create',
    summary: 'Creates a role',
    load: async () => (await import('./commands/acl-role.ts')).aclRoleCreate,
  },
  {
    name: 'acl role delete',
    summary: 'Deletes a role',
    load: async () => (await import('./commands/acl-role.ts')).aclRoleDelete,
  },
  {
    name: 'acl role list',
    summary: 'Lists the roles',
    readOnly: true,
    load: async () => (await import('./commands/acl-role.ts')).aclRoleList,
  },
  {
    name: 'acl role read',
    summary: 'Shows a role',
    readOnly: true,
    load: async () => (await import('./commands/acl-role.ts')).aclRoleRead,
  },
  {
    name: 'acl role update',
    summary: 'Updates a role',
    load: async () => (await import('./commands/acl-role.ts')).aclRoleUpdate,
  },
  {
    name: 'acl set-agent-token',
    summary: 'Sets a token that the agent itself uses',
    load: async () => (await import('./commands/acl-set-agent-token.ts')).aclSetAgentToken,
  },
  {
    name: 'acl templated-policy list',
    summary: 'Lists the policy templates',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyList,
  },
  {
    name: 'acl templated-policy preview',
    summary: 'Shows the rules that a policy template generates',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyPreview,
  },
  {
    name: 'acl templated-policy read',
    summary: 'Shows a policy template and its variable',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyRead,
  },
  {
    name: 'acl token clone',
    summary: 'Creates a token with the same permissions as an existing token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenClone,
  },
  {
    name: 'acl token create',
    summary: 'Creates a token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenCreate,
  },
  {
    name: 'acl token delete',
    summary: 'Deletes a token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenDelete,
  },
  {
    name: 'acl token list',
    summary: 'Lists the tokens',
    readOnly: true,
    load: async () => (await import('./commands/acl-token.ts')).aclTokenList,
  },
  {
    name: 'acl token read',
    summary: 'Shows a token',
    readOnly: true,
    load: async () => (await import('./commands/acl-token.ts')).aclTokenRead,
  },
  {
    name: 'acl token update',
    summary: 'Updates a token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenUpdate,
  },
  {
    name: 'acl translate-rules',
    summary: 'Converts rules from the syntax used before Consul 1.4',
    readOnly: true,
    load: async () => (await import('./commands/acl-translate-rules.ts')).aclTranslateRules,
  },
  {
    name: 'acl why',
    summary: 'Explains why a request is allowed or denied for a token',
    readOnly: true,
    load: async () => (await import('./commands/acl-why.ts')).aclWhy,
  },
  {
    name: 'catalog datacenters',
    summary: 'Lists all known datacenters',
    readOnly: true,
    load: async () => (await import('./commands/catalog-datacenters.ts')).datacenters,
  },
  {
    name: 'catalog nodes',
    summary: 'Lists the nodes in a datacenter',
    readOnly: true,
    load: async () => (await import('./commands/catalog-nodes.ts')).nodes,
  },
  {
    name: 'catalog services',
    summary: 'Lists the services in a datacenter',
    readOnly: true,
    load: async () => (await import('./commands/catalog-services.ts')).services,
  },
  {
    name: 'completion',
    summary: 'Prints a shell completion script',
    readOnly: true,
    load: async () => (await import('./commands/completion.ts')).completion(commandTable),
  },
  {
    name: 'config delete',
    summary: 'Deletes a configuration entry',
    load: async () => (await import('./commands/config.ts')).configDelete,
  },
  {
    name: 'config list',
    summary: 'Lists the configuration entries of a given kind',
    readOnly: true,
    load: async () => (await import('./commands/config.ts')).configList,
  },
  {
    name: 'config read',
    summary: 'Shows a configuration entry',
    readOnly: true,
    load: async () => (await import('./commands/config.ts')).configRead,
  },
  {
    name: 'config write',
    summary: 'Stores a configuration entry, which has no effect',
    load: async () => (await import('./commands/config.ts')).configWrite,
  },
  {
    name: 'debug',
    summary: 'Records diagnostic data from an agent for troubleshooting',
    readOnly: true,
    load: async () => (await import('./commands/debug.ts')).debug,
  },
  {
    name: 'default-checks',
    summary: 'Shows or sets whether container ports get a default health check',
    load: async () => (await import('./commands/default-checks.ts')).defaultChecks,
  },
  {
    name: 'dns',
    summary: 'Resolves a DNS name through the agent and explains the result',
    readOnly: true,
    load: async () => (await import('./commands/dns.ts')).dns,
  },
  {
    name: 'dns-standby',
    summary: 'Serves DNS while the agent on this host is being replaced',
    load: async () => (await import('./commands/dns-standby.ts')).dnsStandby,
  },
  {
    name: 'doctor',
    summary: 'Checks this host for problems and suggests fixes',
    readOnly: true,
    load: async () => (await import('./commands/doctor.ts')).doctor,
  },
  { name: 'event', summary: 'Fires a user event', load: async () => (await import('./commands/event.ts')).event },
  {
    name: 'events',
    summary: 'Shows cluster events and their causes',
    readOnly: true,
    load: async () => (await import('./commands/events.ts')).events,
  },
  {
    name: 'exec',
    summary: 'Runs a command on multiple agents',
    load: async () => (await import('./commands/exec.ts')).exec,
  },
  {
    name: 'force-leave',
    summary: 'Marks a failed member as having left the cluster',
    load: async () => (await import('./commands/force-leave.ts')).forceLeave,
  },
  {
    name: 'info',
    summary: "Shows the agent's status and statistics",
    readOnly: true,
    load: async () => (await import('./commands/info.ts')).info,
  },
  {
    name: 'intention check',
    summary: 'Shows whether a service mesh would allow a connection',
    readOnly: true,
    load: async () => (await import('./commands/intention.ts')).intentionCheck,
  },
  {
    name: 'intention create',
    summary: 'Stores an intention, which has no effect',
    load: async () => (await import('./commands/intention.ts')).intentionCreate,
  },
  {
    name: 'intention delete',
    summary: 'Deletes an intention',
    load: async () => (await import('./commands/intention.ts')).intentionDelete,
  },
  {
    name: 'intention get',
    summary: 'Shows an intention',
    readOnly: true,
    load: async () => (await import('./commands/intention.ts')).intentionGet,
  },
  {
    name: 'intention list',
    summary: 'Lists the intentions',
    readOnly: true,
    load: async () => (await import('./commands/intention.ts')).intentionList,
  },
  {
    name: 'intention match',
    summary: 'Lists the intentions that apply to a service',
    readOnly: true,
    load: async () => (await import('./commands/intention.ts')).intentionMatch,
  },
  {
    name: 'join',
    summary: 'Joins the agent to a cluster',
    load: async () => (await import('./commands/join.ts')).join,
  },
  {
    name: 'keygen',
    summary: 'Generates a gossip encryption key for -encrypt',
    readOnly: true,
    load: async () => (await import('./commands/keygen.ts')).keygen,
  },
  {
    name: 'keyring',
    summary: 'Lists and rotates gossip encryption keys',
    load: async () => (await import('./commands/keyring.ts')).keyring,
  },
  {
    name: 'kv delete',
    summary: 'Deletes a key, or all keys under a prefix',
    load: async () => (await import('./commands/kv-delete.ts')).kvDelete,
  },
  {
    name: 'kv edit',
    summary: 'Opens a value, or all keys under a prefix, in an editor',
    load: async () => (await import('./commands/kv-edit.ts')).kvEdit,
  },
  {
    name: 'kv export',
    summary: 'Exports keys and values as JSON or text',
    readOnly: true,
    load: async () => (await import('./commands/kv-export.ts')).kvExport,
  },
  {
    name: 'kv get',
    summary: 'Shows the value of a key, or keys and values under a prefix',
    readOnly: true,
    load: async () => (await import('./commands/kv-get.ts')).kvGet,
  },
  {
    name: 'kv import',
    summary: 'Imports keys and values from the output of "kv export"',
    load: async () => (await import('./commands/kv-import.ts')).kvImport,
  },
  {
    name: 'kv put',
    summary: 'Sets the value of a key',
    load: async () => (await import('./commands/kv-put.ts')).kvPut,
  },
  {
    name: 'leader',
    summary: 'Shows the leader and when it was elected',
    readOnly: true,
    load: async () => (await import('./commands/leader.ts')).leader,
  },
  {
    name: 'leave',
    summary: 'Makes the agent leave the cluster and shut down',
    load: async () => (await import('./commands/leave.ts')).leave,
  },
  {
    name: 'lock',
    summary: 'Runs a command while holding a lock',
    load: async () => (await import('./commands/lock.ts')).lock,
  },
  {
    name: 'login',
    summary: 'Exchanges a JSON Web Token (JWT) from another system for an ACL token',
    load: async () => (await import('./commands/login.ts')).login,
  },
  {
    name: 'logout',
    summary: 'Revokes a token that was created by "login"',
    load: async () => (await import('./commands/login.ts')).logout,
  },
  {
    name: 'maint on',
    summary: 'Enables maintenance mode for the node or a service',
    load: async () => (await import('./commands/maint.ts')).maintOn,
  },
  {
    name: 'maint off',
    summary: 'Disables maintenance mode for the node or a service',
    load: async () => (await import('./commands/maint.ts')).maintOff,
  },
  {
    name: 'maint',
    summary: 'Manages maintenance mode for the node or a service',
    load: async () => (await import('./commands/maint.ts')).maint,
  },
  {
    name: 'members',
    summary: 'Lists the members of the cluster',
    readOnly: true,
    load: async () => (await import('./commands/members.ts')).members,
  },
  {
    name: 'monitor',
    summary: 'Streams the agent log',
    readOnly: true,
    load: async () => (await import('./commands/monitor.ts')).monitor,
  },
  {
    name: 'names',
    summary: 'Shows or sets how container services are named',
    load: async () => (await import('./commands/names.ts')).names,
  },
  {
    name: 'network add-device',
    summary: 'Connects a laptop or phone to the private network',
    load: async () => (await import('./commands/network-devices.ts')).addDevice,
  },
  {
    name: 'network remove-device',
    summary: 'Removes a laptop or phone from the private network',
    load: async () => (await import('./commands/network-devices.ts')).removeDevice,
  },
  {
    name: 'network',
    summary: 'Shows which hosts can reach each other over the private network',
    readOnly: true,
    load: async () => (await import('./commands/network.ts')).network,
  },
  {
    name: 'notify test',
    summary: 'Sends a test notification',
    load: async () => (await import('./commands/notify-test.ts')).notifyTest,
  },
  {
    name: 'operator autopilot get-config',
    summary: 'Shows the autopilot configuration',
    readOnly: true,
    load: async () => (await import('./commands/operator-autopilot-get-config.ts')).getAutopilot,
  },
  {
    name: 'operator autopilot set-config',
    summary: 'Updates the autopilot configuration',
    load: async () => (await import('./commands/operator-autopilot-set-config.ts')).setAutopilot,
  },
  {
    name: 'operator autopilot state',
    summary: 'Shows the state of each server as seen by the leader',
    readOnly: true,
    load: async () => (await import('./commands/operator-autopilot-state.ts')).autopilotState,
  },
  {
    name: 'operator levels',
    summary: 'Shows the data format level of the cluster and what prevents raising it',
    load: async () => (await import('./commands/operator-levels.ts')).levels,
  },
  {
    name: 'operator raft list-peers',
    summary: 'Lists the servers in the Raft configuration',
    readOnly: true,
    load: async () => (await import('./commands/operator-raft-list-peers.ts')).listPeers,
  },
  {
    name: 'operator raft remove-peer',
    summary: 'Removes a server from the Raft configuration',
    load: async () => (await import('./commands/operator-raft-remove-peer.ts')).removePeer,
  },
  {
    name: 'operator raft transfer-leader',
    summary: 'Transfers leadership to another server',
    load: async () => (await import('./commands/operator-raft-transfer-leader.ts')).transferLeader,
  },
  {
    name: 'operator usage instances',
    summary: 'Counts services, instances and nodes',
    readOnly: true,
    load: async () => (await import('./commands/operator-usage-instances.ts')).usageInstances,
  },
  {
    name: 'projects',
    summary: 'Lists multi-host Compose projects and their containers',
    readOnly: true,
    load: async () => (await import('./commands/projects.ts')).projects,
  },
  {
    name: 'recover',
    summary: 'Recovers the cluster from one server when the others are permanently lost',
    load: async () => (await import('./commands/recover.ts')).recoverCommand,
  },
  {
    name: 'reload',
    summary: "Reloads the agent's configuration",
    load: async () => (await import('./commands/reload.ts')).reload,
  },
  {
    name: 'rtt',
    summary: 'Estimates the round-trip time between two nodes',
    readOnly: true,
    load: async () => (await import('./commands/rtt.ts')).rtt,
  },
  {
    name: 'secure init',
    summary: 'Prepares the first host of a new secured cluster',
    load: async () => (await import('./commands/secure-init.ts')).secureInit,
  },
  {
    name: 'secure join',
    summary: 'Joins this host to a secured cluster',
    load: async () => (await import('./commands/secure-join.ts')).secureJoin,
  },
  {
    name: 'secure join-token',
    summary: 'Creates a join token for adding a host',
    load: async () => (await import('./commands/secure-join-token.ts')).secureJoinToken,
  },
  {
    name: 'secure rotate',
    summary: "Replaces the CA, the gossip key and the hosts' tokens",
    load: async () => (await import('./commands/secure-rotate.ts')).secureRotate,
  },
  {
    name: 'secure',
    summary: 'Secures an existing cluster without downtime',
    load: async () => (await import('./commands/secure.ts')).secure,
  },
  {
    name: 'services deregister',
    summary: 'Deregisters services from the agent',
    load: async () => (await import('./commands/services-deregister.ts')).deregister,
  },
  {
    name: 'services register',
    summary: 'Registers services with the agent',
    load: async () => (await import('./commands/services-register.ts')).register,
  },
  {
    // Stands after the longer names that begin with it: the first match is called.
    name: 'services',
    summary: 'Shows services and the health of their instances',
    readOnly: true,
    isGroupOfConsul: true,
    load: async () => (await import('./commands/services.ts')).services,
  },
  {
    name: 'validate',
    summary: 'Checks configuration files for errors',
    readOnly: true,
    load: async () => (await import('./commands/validate.ts')).validate,
  },
  {
    name: 'snapshot decode',
    summary: 'Prints the records in a snapshot file as JSON',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-decode.ts')).decodeSnapshot,
  },
  {
    name: 'snapshot inspect',
    summary: 'Shows information about a snapshot file',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-inspect.ts')).inspectSnapshot,
  },
  {
    name: 'snapshot restore',
    summary: 'Replaces all cluster state with the contents of a snapshot',
    load: async () => (await import('./commands/snapshot-restore.ts')).restoreSnapshot,
  },
  {
    name: 'snapshot save',
    summary: 'Saves a snapshot of the cluster state to a file',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-save.ts')).saveSnapshot,
  },
  {
    name: 'status',
    summary: 'Shows cluster health and any problems',
    readOnly: true,
    load: async () => (await import('./commands/status.ts')).status,
  },
  {
    name: 'tls ca create',
    summary: 'Creates a certificate authority',
    load: async () => (await import('./commands/tls-ca-create.ts')).createCa,
  },
  {
    name: 'tls cert create',
    summary: 'Creates a certificate for an agent or a client',
    load: async () => (await import('./commands/tls-cert-create.ts')).createCert,
  },
  {
    name: 'version',
    summary: 'Shows the version',
    readOnly: true,
    load: async () => (await import('./commands/version.ts')).version,
  },
  {
    name: 'wait',
    summary: 'Waits until each named service has a healthy instance',
    readOnly: true,
    load: async () => (await import('./commands/wait.ts')).wait,
  },
  {
    name: 'watch',
    summary: 'Watches for changes and runs a command on each change',
    readOnly: true,
    load: async () => (await import('./commands/watch.ts')).watch,
  },
  {
    name: 'what-if',
    summary: 'Shows what would happen if the given hosts failed',
    readOnly: true,
    load: async () => (await import('./commands/what-if.ts')).whatIf,
  },
] satisfies CommandEntry[]

/** The name of a flag of any command. */
export type FlagName = Awaited<ReturnType<(typeof commandRows)[number]['load']>>['flags'][number]['name']

export const commands: readonly CommandEntry[] = commandRows

export const commandTable: CommandTable = { commands, groups: commandGroups, topics: commandTopics }
