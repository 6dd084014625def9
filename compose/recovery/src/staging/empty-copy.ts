/** The copy of disposable data: the directory with its owner, mode and attributes, and without its entries. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBytes } from 'rollcall-core/files/byte-paths'
import { setMetadata } from '../trees/directory-metadata.ts'
import { listedEntryOf, readAttributes } from '../trees/tree.ts'

/**
 * The user may delete the original at any time. The copy is then a directory as Docker would create it.
 * @param parent receives the copy, under the name of the original
 * @returns the path of the copy
 */
export async function createEmptyCopy(original: string, parent: string): Promise<string> {
  const copy = `${parent}/${posix.basename(original)}`
  fs.mkdirSync(copy, { recursive: true })
  fs.chmodSync(copy, 0o755)
  const stats = fs.lstatSync(original, { bigint: true, throwIfNoEntry: false })
  if (!stats?.isDirectory()) return copy
  const listed = listedEntryOf({ path: '', source: original, stats, target: '' })
  const [attributes = ''] = await readAttributes(original, [listed])
  await setMetadata([{ path: toBytes(copy), metadata: { ...listed, attributes } }])
  return copy
}
