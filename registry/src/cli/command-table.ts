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
    title: 'See what is there, and why',
    rows: [
      ['status', 'Whether all is well, and what needs attention'],
      ['services', 'What runs where, and whether it is healthy'],
      ['dns NAME', 'What a name leads to, and why an instance is left out'],
      ['wait NAME', 'End once a service answers, on any host'],
      ['kv get KEY', 'A value; with -keys the names of keys'],
      ['kv get -watch KEY', 'The same, and each new value as it comes'],
      ['monitor', 'Follow the log of the agent, from its last lines on'],
      ['events', 'What happened in the cluster, and why; -f follows'],
      ['members -health', 'The hosts, and which ones are slow or behind'],
      ['leader', 'Which server leads, and since when'],
      ['what-if HOST', 'Which services and writes would be lost without a host'],
      ['doctor', 'What is wrong on this host, and what to type'],
    ],
  },
  {
    title: 'Change something',
    rows: [
      ['kv put KEY VALUE', 'Write a key; @FILE reads a file, and - standard input'],
      ['kv edit PREFIX/', 'Edit one key or many in an editor; "kv export" has them in a file'],
      ['maint on', 'Take this host or a service out of service; "maint off" ends it'],
      ['services register', 'Register what runs in no container'],
      ['names', 'Name containers after their projects, or after their images'],
      ['default-checks', 'Check the ports of containers that have no check, or end that'],
      ['lock PREFIX COMMAND', 'Run a program on one host at a time'],
      ['exec COMMAND', 'Run a command on many hosts'],
    ],
  },
  {
    title: 'Run the servers',
    rows: [
      ['snapshot save FILE', 'Back up the cluster; "snapshot restore" brings it back'],
      ['notify test', 'See whether messages about problems arrive'],
      ['agent', 'Run the agent of this host; "join" makes it join others'],
      ['validate FILE', 'Find mistakes in configuration; "reload" applies it'],
      ['operator', 'See and change which servers vote'],
      ['leave', 'Take this host out of the cluster; "force-leave" one that is lost'],
      ['recover', 'Go on with one server when the others are lost for good'],
    ],
  },
  {
    title: 'Protect the cluster',
    rows: [
      ['secure', 'Switch on certificates, encryption and tokens, step by step'],
      ['acl', 'Who may do what: tokens, policies and roles'],
      ['tls', 'Make certificates by hand; "keyring" changes the keys of gossip'],
    ],
  },
]

export const commandGroups: readonly CommandGroup[] = [
  {
    name: 'acl',
    summary: 'Says who may do what: tokens, policies and roles',
    help: `A request carries the secret of a token; the token's policies say what it may do.

    $ registry acl bootstrap
    $ registry acl policy create -name=kv-app -rules='key_prefix "app/" { policy = "write" }'
    $ registry acl token create -policy-name=kv-app
    $ registry acl why "PUT /v1/kv/app/a"`,
  },
  { name: 'acl auth-method', summary: 'Which tokens of other systems are believed at a login' },
  { name: 'acl binding-rule', summary: 'What the token of a login may do' },
  { name: 'acl policy', summary: 'Rules under a name, for tokens and roles' },
  { name: 'acl role', summary: 'Policies and identities under a name, for tokens' },
  { name: 'acl templated-policy', summary: 'Rules for common jobs, which tokens and roles can name' },
  { name: 'acl token', summary: 'What requests identify themselves with' },
  { name: 'agent', summary: 'Runs an agent' },
  {
    name: 'catalog',
    summary: 'What the cluster knows: nodes, services, datacenters',
    help: `The agent one asks knows more of its own services: "services" is about those.

    $ registry catalog nodes
    $ registry catalog services -tags`,
  },
  {
    name: 'config',
    summary: 'Stores entries for a service mesh, without effect',
    help: 'For scripts that were written for Consul. The configuration of an agent is checked by "validate".',
  },
  { name: 'intention', summary: 'Stores who may talk to whom in a service mesh, without effect' },
  {
    name: 'kv',
    summary: 'Reads and writes keys',
    help: `Write a value, read it, and remove it:

    $ registry kv put redis/config/connections 5
    $ registry kv get redis/config/connections
    $ registry kv delete redis/config/connections`,
  },
  { name: 'notify', summary: 'Messages about problems' },
  { name: 'operator', summary: 'Tools for those who run the servers' },
  { name: 'operator autopilot', summary: 'How servers are taken in and let go without being asked' },
  { name: 'operator raft', summary: 'The servers that keep the log' },
  { name: 'operator usage', summary: 'How much there is in the catalog' },
  {
    name: 'services',
    summary: 'Registers services with the agent, and takes them away',
    help: `    $ registry services register -name=web -port=8080
    $ registry services deregister -id=web`,
  },
  {
    name: 'snapshot',
    summary: 'Keeps the state of the cluster in a file, and restores it',
    help: `Keys, the catalog, sessions and prepared queries, as they were at one moment. Files of Consul 1.8 can be restored
here, and these there.

    $ registry snapshot save backup.snap
    $ registry snapshot inspect backup.snap
    $ registry snapshot restore backup.snap`,
  },
  {
    name: 'tls',
    summary: 'Makes certificates for the agents of a cluster and their clients',
    help: `One authority for the cluster, one certificate for each server, and one for each client:

    $ registry tls ca create
    $ registry tls cert create -server
    $ registry tls cert create -client`,
  },
  { name: 'tls ca', summary: 'The authority, which signs the certificates' },
  { name: 'tls cert', summary: 'Certificates of agents and clients' },
]

const commandRows = [
  {
    name: 'acl auth-method create',
    summary: 'Makes an auth method',
    load: async () => (await import('./commands/acl-auth-method.ts')).createMethod,
  },
  {
    name: 'acl auth-method delete',
    summary: 'Removes an auth method',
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
    summary: 'Changes an auth method',
    load: async () => (await import('./commands/acl-auth-method.ts')).updateMethod,
  },
  {
    name: 'acl binding-rule create',
    summary: 'Makes a binding rule',
    load: async () => (await import('./commands/acl-binding-rule.ts')).createRule,
  },
  {
    name: 'acl binding-rule delete',
    summary: 'Removes a binding rule',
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
    summary: 'Changes a binding rule',
    load: async () => (await import('./commands/acl-binding-rule.ts')).updateRule,
  },
  {
    name: 'acl bootstrap',
    summary: 'Makes the first management token',
    load: async () => (await import('./commands/acl-bootstrap.ts')).aclBootstrap,
  },
  {
    name: 'acl policy create',
    summary: 'Makes a policy',
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyCreate,
  },
  {
    name: 'acl policy delete',
    summary: 'Removes a policy',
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
    summary: 'Changes a policy',
    load: async () => (await import('./commands/acl-policy.ts')).aclPolicyUpdate,
  },
  {
    name: 'acl role create',
    summary: 'Makes a role',
    load: async () => (await import('./commands/acl-role.ts')).aclRoleCreate,
  },
  {
    name: 'acl role delete',
    summary: 'Removes a role',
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
    summary: 'Changes a role',
    load: async () => (await import('./commands/acl-role.ts')).aclRoleUpdate,
  },
  {
    name: 'acl set-agent-token',
    summary: 'Gives the agent a token for its own work',
    load: async () => (await import('./commands/acl-set-agent-token.ts')).aclSetAgentToken,
  },
  {
    name: 'acl templated-policy list',
    summary: 'Lists the templates of policies',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyList,
  },
  {
    name: 'acl templated-policy preview',
    summary: 'Shows the rules that a template stands for',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyPreview,
  },
  {
    name: 'acl templated-policy read',
    summary: 'Shows a template and its variable',
    load: async () => (await import('./commands/acl-templated-policy.ts')).aclTemplatedPolicyRead,
  },
  {
    name: 'acl token clone',
    summary: 'Makes a token that may do the same as another one',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenClone,
  },
  {
    name: 'acl token create',
    summary: 'Makes a token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenCreate,
  },
  {
    name: 'acl token delete',
    summary: 'Ends a token',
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
    summary: 'Changes a token',
    load: async () => (await import('./commands/acl-token.ts')).aclTokenUpdate,
  },
  {
    name: 'acl translate-rules',
    summary: 'Translates rules from before Consul 1.4',
    readOnly: true,
    load: async () => (await import('./commands/acl-translate-rules.ts')).aclTranslateRules,
  },
  {
    name: 'acl why',
    summary: 'Says why a token may do something or not',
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
    summary: 'Lists the nodes of a datacenter',
    readOnly: true,
    load: async () => (await import('./commands/catalog-nodes.ts')).nodes,
  },
  {
    name: 'catalog services',
    summary: 'Lists the services of a datacenter',
    readOnly: true,
    load: async () => (await import('./commands/catalog-services.ts')).services,
  },
  {
    name: 'completion',
    summary: 'Shows what a shell needs to complete commands',
    readOnly: true,
    load: async () => (await import('./commands/completion.ts')).completion(commandTable),
  },
  {
    name: 'config delete',
    summary: 'Removes a configuration entry',
    load: async () => (await import('./commands/config.ts')).configDelete,
  },
  {
    name: 'config list',
    summary: 'Lists the configuration entries of a kind',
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
    summary: 'Records what an agent does, for somebody who helps from afar',
    readOnly: true,
    load: async () => (await import('./commands/debug.ts')).debug,
  },
  {
    name: 'default-checks',
    summary: 'Shows or changes whether ports of containers get a check by default',
    load: async () => (await import('./commands/default-checks.ts')).defaultChecks,
  },
  {
    name: 'dns',
    summary: 'Asks the agent for a name, and says why the answer is what it is',
    readOnly: true,
    load: async () => (await import('./commands/dns.ts')).dns,
  },
  {
    name: 'dns-standby',
    summary: 'Answers DNS while the agent of this host is replaced',
    load: async () => (await import('./commands/dns-standby.ts')).dnsStandby,
  },
  {
    name: 'doctor',
    summary: 'Looks for what is wrong on this host, and says what to type',
    readOnly: true,
    load: async () => (await import('./commands/doctor.ts')).doctor,
  },
  { name: 'event', summary: 'Fires a user event', load: async () => (await import('./commands/event.ts')).event },
  {
    name: 'events',
    summary: 'Shows what happened in the cluster, and why',
    readOnly: true,
    load: async () => (await import('./commands/events.ts')).events,
  },
  { name: 'exec', summary: 'Has agents run a command', load: async () => (await import('./commands/exec.ts')).exec },
  {
    name: 'force-leave',
    summary: 'Makes a failed member count as left',
    load: async () => (await import('./commands/force-leave.ts')).forceLeave,
  },
  {
    name: 'info',
    summary: 'Shows what the agent says of itself',
    readOnly: true,
    load: async () => (await import('./commands/info.ts')).info,
  },
  {
    name: 'intention check',
    summary: 'Says whether a service mesh would allow a connection',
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
    summary: 'Removes an intention',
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
    summary: 'Lists the intentions that can count for a service',
    readOnly: true,
    load: async () => (await import('./commands/intention.ts')).intentionMatch,
  },
  {
    name: 'join',
    summary: 'Makes the agent join a cluster',
    load: async () => (await import('./commands/join.ts')).join,
  },
  {
    name: 'keygen',
    summary: 'Makes a new key for -encrypt',
    readOnly: true,
    load: async () => (await import('./commands/keygen.ts')).keygen,
  },
  {
    name: 'keyring',
    summary: 'Lists and changes the keys of gossip encryption',
    load: async () => (await import('./commands/keyring.ts')).keyring,
  },
  {
    name: 'kv delete',
    summary: 'Removes a key, or all keys under a prefix',
    load: async () => (await import('./commands/kv-delete.ts')).kvDelete,
  },
  {
    name: 'kv edit',
    summary: 'Opens a value, or all keys under a prefix, in an editor',
    load: async () => (await import('./commands/kv-edit.ts')).kvEdit,
  },
  {
    name: 'kv export',
    summary: 'Writes keys and values as JSON or as text',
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
    summary: 'Writes the keys and values of an export',
    load: async () => (await import('./commands/kv-import.ts')).kvImport,
  },
  { name: 'kv put', summary: 'Writes a value', load: async () => (await import('./commands/kv-put.ts')).kvPut },
  {
    name: 'leader',
    summary: 'Shows which server leads, and since when',
    readOnly: true,
    load: async () => (await import('./commands/leader.ts')).leader,
  },
  {
    name: 'leave',
    summary: 'Makes the agent leave the cluster and end',
    load: async () => (await import('./commands/leave.ts')).leave,
  },
  {
    name: 'lock',
    summary: 'Runs a program while it holds a lock',
    load: async () => (await import('./commands/lock.ts')).lock,
  },
  {
    name: 'login',
    summary: 'Gets a token for the JSON web token of another system',
    load: async () => (await import('./commands/login.ts')).login,
  },
  {
    name: 'logout',
    summary: 'Ends the token of a login',
    load: async () => (await import('./commands/login.ts')).logout,
  },
  {
    name: 'maint on',
    summary: 'Takes the node or a service out of service',
    load: async () => (await import('./commands/maint.ts')).maintOn,
  },
  {
    name: 'maint off',
    summary: 'Brings the node or a service back',
    load: async () => (await import('./commands/maint.ts')).maintOff,
  },
  {
    name: 'maint',
    summary: 'Takes the node or a service out of service, and brings it back',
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
    summary: 'Shows what the agent logs, as it does',
    readOnly: true,
    load: async () => (await import('./commands/monitor.ts')).monitor,
  },
  {
    name: 'names',
    summary: 'Shows or changes how the services of containers are named',
    load: async () => (await import('./commands/names.ts')).names,
  },
  {
    name: 'network',
    summary: 'Shows which hosts reach each other in the private network of containers',
    readOnly: true,
    load: async () => (await import('./commands/network.ts')).network,
  },
  {
    name: 'notify test',
    summary: 'Sends a message, to see whether it arrives',
    load: async () => (await import('./commands/notify-test.ts')).notifyTest,
  },
  {
    name: 'operator autopilot get-config',
    summary: 'Shows how autopilot behaves',
    readOnly: true,
    load: async () => (await import('./commands/operator-autopilot-get-config.ts')).getAutopilot,
  },
  {
    name: 'operator autopilot set-config',
    summary: 'Changes how autopilot behaves',
    load: async () => (await import('./commands/operator-autopilot-set-config.ts')).setAutopilot,
  },
  {
    name: 'operator autopilot state',
    summary: 'Shows what the leader knows of the servers',
    readOnly: true,
    load: async () => (await import('./commands/operator-autopilot-state.ts')).autopilotState,
  },
  {
    name: 'operator levels',
    summary: 'Shows which formats the cluster uses, and what holds newer ones back',
    load: async () => (await import('./commands/operator-levels.ts')).levels,
  },
  {
    name: 'operator raft list-peers',
    summary: 'Lists the servers of the Raft configuration',
    readOnly: true,
    load: async () => (await import('./commands/operator-raft-list-peers.ts')).listPeers,
  },
  {
    name: 'operator raft remove-peer',
    summary: 'Takes a server out of the Raft configuration',
    load: async () => (await import('./commands/operator-raft-remove-peer.ts')).removePeer,
  },
  {
    name: 'operator raft transfer-leader',
    summary: 'Lets another server lead',
    load: async () => (await import('./commands/operator-raft-transfer-leader.ts')).transferLeader,
  },
  {
    name: 'operator usage instances',
    summary: 'Counts services, instances and nodes',
    readOnly: true,
    load: async () => (await import('./commands/operator-usage-instances.ts')).usageInstances,
  },
  {
    name: 'recover',
    summary: 'Lets one server go on alone when the others are lost for good',
    load: async () => (await import('./commands/recover.ts')).recoverCommand,
  },
  {
    name: 'reload',
    summary: 'Makes the agent read its options again',
    load: async () => (await import('./commands/reload.ts')).reload,
  },
  {
    name: 'rtt',
    summary: 'Estimates the round trip between two nodes',
    readOnly: true,
    load: async () => (await import('./commands/rtt.ts')).rtt,
  },
  {
    name: 'secure init',
    summary: 'Prepares the first host of a new cluster, which is protected from the beginning',
    load: async () => (await import('./commands/secure-init.ts')).secureInit,
  },
  {
    name: 'secure join',
    summary: 'Lets this host into a protected cluster',
    load: async () => (await import('./commands/secure-join.ts')).secureJoin,
  },
  {
    name: 'secure join-token',
    summary: 'Makes a token with which another host joins',
    load: async () => (await import('./commands/secure-join-token.ts')).secureJoinToken,
  },
  {
    name: 'secure',
    summary: 'Protects a running cluster, without a pause',
    load: async () => (await import('./commands/secure.ts')).secure,
  },
  {
    name: 'services deregister',
    summary: 'Takes services from the agent',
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
    summary: 'Shows all services, or one, with the health of their instances',
    readOnly: true,
    isGroupOfConsul: true,
    load: async () => (await import('./commands/services.ts')).services,
  },
  {
    name: 'validate',
    summary: 'Says what is wrong with configuration files',
    readOnly: true,
    load: async () => (await import('./commands/validate.ts')).validate,
  },
  {
    name: 'snapshot decode',
    summary: 'Prints the records of a file with a snapshot as JSON',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-decode.ts')).decodeSnapshot,
  },
  {
    name: 'snapshot inspect',
    summary: 'Shows what a file with a snapshot is of',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-inspect.ts')).inspectSnapshot,
  },
  {
    name: 'snapshot restore',
    summary: 'Puts a kept state in the place of what the cluster has',
    load: async () => (await import('./commands/snapshot-restore.ts')).restoreSnapshot,
  },
  {
    name: 'snapshot save',
    summary: 'Keeps the state of the cluster in a file',
    readOnly: true,
    load: async () => (await import('./commands/snapshot-save.ts')).saveSnapshot,
  },
  {
    name: 'status',
    summary: 'Shows whether all is well, and what needs attention',
    readOnly: true,
    load: async () => (await import('./commands/status.ts')).status,
  },
  {
    name: 'tls ca create',
    summary: 'Makes a certificate authority',
    load: async () => (await import('./commands/tls-ca-create.ts')).createCa,
  },
  {
    name: 'tls cert create',
    summary: 'Makes a certificate for an agent or a client',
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
    summary: 'Waits until services answer, on any host',
    readOnly: true,
    load: async () => (await import('./commands/wait.ts')).wait,
  },
  {
    name: 'watch',
    summary: 'Follows what an agent has, and runs a program when it changes',
    readOnly: true,
    load: async () => (await import('./commands/watch.ts')).watch,
  },
  {
    name: 'what-if',
    summary: 'Shows what would be lost without some hosts',
    readOnly: true,
    load: async () => (await import('./commands/what-if.ts')).whatIf,
  },
] satisfies CommandEntry[]

/** The name of a flag of any command. */
export type FlagName = Awaited<ReturnType<(typeof commandRows)[number]['load']>>['flags'][number]['name']

export const commands: readonly CommandEntry[] = commandRows

export const commandTable: CommandTable = { commands, groups: commandGroups, topics: commandTopics }
