/**
 * The content of a folder of keys, one level at a time. A folder below is one entry, and its keys are skipped without
 * being read: the cost depends on what is shown, not on how many keys there are.
 */
import type { StoreView } from '../../../store/view.ts'

type Keys = Pick<StoreView, 'keysFrom'>

/**
 * Whole keys in key order; folders end in `/`. The key that is called like the folder itself is left out.
 * @param from the entry to begin with
 */
export function* entriesOf(view: Keys, folder: string, from = folder): Generator<string> {
  let next: string | undefined = from
  while (next !== undefined) {
    const start: string = next
    next = undefined
    for (const key of view.keysFrom(start)) {
      if (!key.startsWith(folder)) return
      const end = key.indexOf('/', folder.length)
      if (end >= 0) {
        const below = key.slice(0, end + 1)
        yield below
        next = afterFolder(below)
        break
      }
      if (key !== folder) yield key
    }
  }
}

/** All keys that begin with `a/` sort before `a0`: `0` is the next character. */
const afterFolder = (folder: string) => `${folder.slice(0, -1)}0`

/** The number of keys with this prefix, and whether there are more than `max`. */
export function countKeys(view: Keys, prefix: string, max: number): { keys: number; isMore: boolean } {
  let keys = 0
  for (const key of view.keysFrom(prefix)) {
    if (!key.startsWith(prefix)) break
    if (keys === max) return { keys, isMore: true }
    keys++
  }
  return { keys, isMore: false }
}
