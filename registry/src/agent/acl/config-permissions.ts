/** The permissions that configuration entries take. */
import type { Access, Need } from '../../acl/access.ts'
import type { ConfigEntry } from '../../model.ts'

export function configEntryNeed({ kind, name }: Pick<ConfigEntry, 'kind' | 'name'>, access: Access): Need {
  if (kind === 'service-intentions') return { resource: 'intention', access, name }
  if (kind === 'service-defaults') return { resource: 'service', access, name }
  return { resource: 'operator', access, name: '' }
}
