/** General functions on lists. Pure. */

/** The distinct items of all lists, in the order of their first appearance. */
export const union = <T>(...lists: (readonly T[] | undefined)[]): T[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
]
