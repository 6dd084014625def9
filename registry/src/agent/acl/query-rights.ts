/** The results of prepared queries that a token may see. Permissions on nodes and services count, none on the query. */
import type { AclApi, QueryRights, TokenAccess } from '../agent-api.ts'
import { RowAccess } from './row-access.ts'

export function queryRights(acl: Pick<AclApi, 'capturedAccess'>, access: TokenAccess): QueryRights {
  return (query) => {
    // The token that the query was created with, if any, decides for all clients.
    const hasOwn = query.token !== '' || query.tokenHash !== undefined
    const deciding = hasOwn ? acl.capturedAccess(query) : access
    const rows = new RowAccess(deciding)
    return { tokenKey: deciding.key, mayFind: (instance) => rows.location(instance) }
  }
}
