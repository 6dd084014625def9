/** General functions on lists. Pure. */
import { listed } from 'registry/counts'

/** The distinct items of all lists, in the order of their first appearance. */
export const union = <T>(...lists: (readonly T[] | undefined)[]): T[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
]

/** "a, b and c", with each name once. */
export const listOf = (names: Iterable<string>): string => listed([...new Set(names)])
