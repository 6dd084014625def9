/** The kinds of configuration entries, and the permissions that each needs. */
import type { Access, Authorizer, RequiredPermission } from '../../acl/access.ts'
import type { ConfigEntry } from '../../model.ts'

type Guard = 'service' | 'intention' | 'mesh'
type EntryName = Pick<ConfigEntry, 'kind' | 'name'>

/** The kinds of Consul's community edition. A kind without `read` is readable by every token. */
export const configKinds: ReadonlyMap<string, { read?: Guard; write: Guard }> = new Map([
  ['api-gateway', { read: 'service', write: 'mesh' }],
  ['exported-services', { read: 'mesh', write: 'mesh' }],
  ['file-system-certificate', { read: 'mesh', write: 'mesh' }],
  ['http-route', { read: 'mesh', write: 'mesh' }],
  ['ingress-gateway', { read: 'service', write: 'mesh' }],
  ['inline-certificate', { read: 'mesh', write: 'mesh' }],
  ['jwt-provider', { read: 'mesh', write: 'mesh' }],
  ['mesh', { write: 'mesh' }],
  ['proxy-defaults', { write: 'mesh' }],
  ['service-defaults', { read: 'service', write: 'service' }],
  ['service-intentions', { read: 'intention', write: 'intention' }],
  ['service-resolver', { read: 'service', write: 'service' }],
  ['service-router', { read: 'service', write: 'service' }],
  ['service-splitter', { read: 'service', write: 'service' }],
  ['tcp-route', { read: 'mesh', write: 'mesh' }],
  ['terminating-gateway', { read: 'service', write: 'mesh' }],
])

/** The missing permission; undefined: none. A kind that only newer builds know needs `mesh`. */
export function missingForEntry(
  { kind, name }: EntryName,
  access: Exclude<Access, 'list'>,
  token: Pick<Authorizer, 'allows' | 'allowsAllBelow'>,
): RequiredPermission | undefined {
  const resource = configKinds.has(kind) ? configKinds.get(kind)?.[access] : 'mesh'
  if (resource === undefined) return undefined
  // Intentions for all services take the permission on each.
  if (resource === 'intention' && name === '*' && access === 'write') {
    return token.allowsAllBelow(resource, access, '') ? undefined : { resource, access, name: '' }
  }
  const need = { resource, access, name: resource === 'mesh' ? '' : name }
  return token.allows(resource, access, need.name) ? undefined : need
}
