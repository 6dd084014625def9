/** The size limit of a saved or proposed batch. A larger one would block the event loop and delay its first items. */
const batchBytesMax = 2 * 1024 * 1024

/** Returns how many of the first items fit in one batch, at least one, and their size. */
export function batchOf<T>(items: readonly T[], size: (item: T) => number): { count: number; bytes: number } {
  let bytes = 0
  for (const [count, item] of items.entries()) {
    const more = size(item)
    if (count > 0 && bytes + more > batchBytesMax) return { count, bytes }
    bytes += more
  }
  return { count: items.length, bytes }
}
