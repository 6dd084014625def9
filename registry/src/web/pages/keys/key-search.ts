/** Finds keys by words in their names. Each search examines a limited number of keys, so as not to block the agent. */
import type { StoreView } from '../../../store/view.ts'

const foundMax = 200
/** Limit of keys that one search examines, in some 15 ms. */
const examinedMax = 100_000

interface FoundKeys {
  /** The keys found, in key order. */
  keys: string[]
  /** The key with which to continue; undefined if the search saw all keys. */
  next: string | undefined
}

interface SearchRange {
  folder?: string
  /** The key to begin with. */
  from?: string
  limit?: number
}

/** Keys below `folder` whose names have all these words, in any order and case. */
export function findKeys(
  view: Pick<StoreView, 'keysFrom'>,
  searchText: string,
  { folder = '', from, limit = foundMax }: SearchRange = {},
): FoundKeys {
  const parts = searchText.toLowerCase().split(/\s+/)
  const keys: string[] = []
  let examined = 0
  for (const key of view.keysFrom(from ?? folder)) {
    if (!key.startsWith(folder)) break
    if (keys.length === limit || examined === examinedMax) return { keys, next: key }
    examined++
    const name = key.slice(folder.length).toLowerCase()
    if (parts.every((part) => name.includes(part))) keys.push(key)
  }
  return { keys, next: undefined }
}
