/** Earlier releases also copied the local tokens of the primary datacenter. Replication deletes these copies. */
import type { AclToken } from '../../acl/model.ts'
import type { AclTokenShape } from '../../api/acl-shapes.ts'
import { wallTime } from '../acl/primary-rows.ts'

/** A copy has the creation time of its original, unlike a token that was made here with the same accessor. */
export function isCopyOfLocalToken(token: AclToken, original: AclTokenShape): boolean {
  return original.Local === true && wallTime(original.CreateTime) === token.created
}
