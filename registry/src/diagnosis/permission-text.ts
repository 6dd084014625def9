/** Permissions in words: `write the key app/a`, `keys that start with app/`. */
import type { Access, RequiredPermission, Resource } from '../acl/access.ts'
import { isNameless, type Rule } from '../acl/rules.ts'

/** Words for resources with names: for one, for all, and for those with a prefix. */
const named: Readonly<Record<Exclude<Resource, keyof typeof nameless>, readonly [string, string, string]>> = {
  agent: ['the agent', 'all agents', 'agents'],
  event: ['the user event', 'all user events', 'user events'],
  intention: ['intentions for', 'all intentions', 'intentions for services'],
  key: ['the key', 'all keys', 'keys'],
  node: ['the host', 'all hosts', 'hosts'],
  query: ['the prepared query', 'all prepared queries', 'prepared queries'],
  service: ['the service', 'all services', 'services'],
  session: ['sessions on', 'all sessions', 'sessions on hosts'],
}

const nameless = {
  acl: 'tokens, policies and roles',
  keyring: 'gossip encryption keys',
  mesh: 'service mesh settings',
  operator: 'the server configuration',
}

export function subjectText({ resource, name, isPrefix }: Pick<Rule, 'resource' | 'name' | 'isPrefix'>): string {
  if (isNameless(resource)) return nameless[resource]
  const [one, all, some] = named[resource]
  if (!isPrefix) return `${one} ${name}`
  return name === '' ? all : `${some} that start with ${name}`
}

const verbs: Readonly<Record<Access, string>> = { read: 'read', list: 'list', write: 'write' }

/** Whether the name is a prefix that stands for many; '' for all. */
const isAboutMany = ({ access, name }: RequiredPermission) => access === 'list' || name === ''

/** `write the key app/a` */
export function permissionPhrase({ resource, access, name }: RequiredPermission): string {
  return `${verbs[access]} ${subjectText({ resource, name, isPrefix: isAboutMany({ resource, access, name }) })}`
}

export const accessLabels: Readonly<Record<Rule['level'], string>> = {
  read: 'read',
  list: 'read and list',
  write: 'read and write',
  deny: 'denied',
}
