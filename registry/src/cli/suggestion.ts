/**
 * The command that unknown words probably meant: by the names of other tools for the same thing, or by similar spelling.
 * Commands that change something are never suggested for their spelling: `leav` is not `leave`.
 */
import { nearestWord } from '../lib/nearest-word.ts'
import { shellWord } from '../lib/shell-word.ts'
import { commandGroups, commands } from './command-table.ts'

/**
 * Other tools' words for read-only commands, which `registry` runs. Called as `consul` they are unknown, as in Consul:
 * no version of it has a command of such a name.
 */
export const aliases: Readonly<Record<string, string>> = {
  datacenters: 'catalog datacenters',
  dig: 'dns',
  health: 'status',
  history: 'events',
  logs: 'monitor',
  lookup: 'dns',
  nodes: 'catalog nodes',
  nslookup: 'dns',
  peers: 'operator raft list-peers',
  ps: 'services',
  resolve: 'dns',
  whoami: 'acl token read -self',
  'acl policy ls': 'acl policy list',
  'acl role ls': 'acl role list',
  'acl token ls': 'acl token list',
  'kv cat': 'kv get',
  'kv keys': 'kv get -keys',
  'kv list': 'kv get -keys',
  'kv ls': 'kv get -keys',
  'kv read': 'kv get',
  'kv show': 'kv get',
  'services list': 'services',
  'services ls': 'services',
}

/** Other tools' words for commands that write, and ambiguous words: these are only suggested. Values may have flags. */
export const synonyms: Readonly<Record<string, string | readonly string[]>> = {
  add: ['kv put', 'services register'],
  backup: 'snapshot save',
  check: ['doctor', 'validate'],
  cat: 'kv get',
  cluster: ['status', 'members'],
  cordon: 'maint on',
  delete: ['kv delete', 'services deregister'],
  deregister: 'services deregister',
  drain: 'maint on',
  diagnose: 'doctor',
  edit: 'kv edit',
  encrypt: 'secure',
  export: 'kv export',
  follow: ['monitor', 'events -f', 'watch'],
  get: 'kv get',
  hosts: ['status', 'members'],
  import: 'kv import',
  keys: 'kv get -keys',
  list: ['services', 'kv get -keys', 'members'],
  log: ['monitor', 'events'],
  ls: ['services', 'kv get -keys'],
  maintenance: 'maint',
  ping: 'rtt',
  policies: 'acl policy list',
  put: 'kv put',
  query: 'dns',
  raft: 'operator raft',
  register: 'services register',
  remove: ['kv delete', 'services deregister'],
  restore: 'snapshot restore',
  rm: ['kv delete', 'services deregister'],
  roles: 'acl role list',
  run: ['agent', 'exec'],
  save: 'snapshot save',
  server: 'agent -server',
  servers: 'operator raft list-peers',
  service: 'services',
  set: 'kv put',
  start: 'agent',
  tail: ['monitor', 'events -f'],
  token: 'acl token',
  tokens: 'acl token list',
  uncordon: 'maint off',
  unregister: 'services deregister',
  write: 'kv put',
  'acl list': ['acl token list', 'acl policy list'],
  'acl token add': 'acl token create',
  'acl token get': 'acl token read',
  'acl token new': 'acl token create',
  'acl token revoke': 'acl token delete',
  'acl token rm': 'acl token delete',
  'catalog list': ['catalog services', 'catalog nodes'],
  'catalog ls': ['catalog services', 'catalog nodes'],
  'kv add': 'kv put',
  'kv del': 'kv delete',
  'kv dump': 'kv export',
  'kv load': 'kv import',
  'kv remove': 'kv delete',
  'kv restore': 'kv import',
  'kv rm': 'kv delete',
  'kv set': 'kv put',
  'kv write': 'kv put',
  'operator leader': 'leader',
  'operator raft leader': 'leader',
  'operator raft list': 'operator raft list-peers',
  'operator raft peers': 'operator raft list-peers',
  'services add': 'services register',
  'services remove': 'services deregister',
  'services rm': 'services deregister',
  'snapshot backup': 'snapshot save',
  'snapshot create': 'snapshot save',
  'snapshot load': 'snapshot restore',
  'snapshot verify': 'snapshot inspect',
}

const noMesh =
  'Rollcall has no service mesh. Applications connect to each other by DNS name. Run "registry dns NAME" to see what a name resolves to.'

const noPeering =
  'Rollcall does not support cluster peering. Run "registry join -wan" to connect datacenters. Each datacenter can then discover all services in the others.'

/** Commands of Consul that are left out on purpose, and what to do instead. */
export const absentCommands: ReadonlyMap<string, string> = new Map([
  ['peering', noPeering],
  ['services export', noPeering],
  ['services exported-services', noPeering],
  ['services imported-services', noPeering],
  [
    'troubleshoot',
    'Rollcall has no service mesh proxies to troubleshoot. Run "registry doctor" to check this host and its ports.',
  ],
  [
    'operator utilization',
    'Rollcall has no licence reporting. Run "registry operator usage instances" to count services.',
  ],
  [
    'resource',
    'Rollcall has no resource API. Run "registry services" or "registry catalog nodes" to view the catalog.',
  ],
  ['connect', noMesh],
])

/**
 * None, one or several commands, without the name of the program.
 * @param group '' for the whole command line
 */
function suggestedCommands(group: string, word: string): readonly string[] {
  const typed = `${group} ${word}`.trim()
  for (const table of [aliases, synonyms]) if (Object.hasOwn(table, typed)) return [table[typed]!].flat()
  const depth = typed.split(' ').length
  const safe = [...commandGroups, ...commands.filter(({ readOnly }) => readOnly)].filter(({ name }) => {
    return (group === '' || name.startsWith(`${group} `)) && name.split(' ').length === depth
  })
  const words = safe.map(({ name }) => name.split(' ').at(-1) as string)
  const near = nearestWord(word, words)
  return near === undefined ? [] : [`${group} ${near}`.trim()]
}

/**
 * Two lines: the reason with what to type instead, and the usage.
 * @param words the unknown one, and what was typed behind it
 */
export function unknownCommand(group: string, [word = '', ...after]: readonly string[], calledAs: string): string[] {
  const typed = `${group} ${word}`.trim()
  const absence = absentCommands.get(typed)
  if (absence !== undefined) return [absence]
  // To Consul, "services" is only a group of commands.
  const known = (name: string) => (calledAs === 'consul' && name === 'services' ? 'catalog services' : name)
  const meant = suggestedCommands(group, word)
    .map(known)
    .map((name) => `"${[calledAs, name, ...after.map(shellWord)].join(' ')}"`)
  const suggestion = word.startsWith('-')
    ? ' Put options after the command.'
    : meant.length === 0
      ? ''
      : ` Did you mean ${meant.join(' or ')}?`
  const called = `${calledAs} ${group}`.trim()
  return [
    `Unknown command "${typed}".${suggestion}`,
    `Usage: ${called} <${group === '' ? '' : 'sub'}command> [options] [arguments]; see "${called} -help".`,
  ]
}
