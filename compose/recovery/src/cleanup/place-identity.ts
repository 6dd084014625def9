/** Recognizes a directory or file of this host, also after it has been set aside by a rename. */
import fs from 'node:fs'
import { MountTable } from 'rollcall-core/files/mount-table'
import { placeOf } from '../moves/survey.ts'

/** '' if the path has no content, or if other data could get the same identity. Touches no network mount. */
export function placeIdentityOf(root: string, requested: string): string {
  const table = new MountTable(root)
  if (table.isOnNetwork(table.resolve(requested))) return ''
  const { path, isEmpty, mountPoint } = placeOf(root, requested)
  // A restore replaces only the entries of a mount point.
  if (isEmpty || mountPoint === path) return ''
  const { ino, birthtimeNs } = fs.lstatSync(root + path, { bigint: true })
  return birthtimeNs > 0n ? `${ino}-${birthtimeNs}` : ''
}
