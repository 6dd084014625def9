/** Puts each item after the items that it needs, and otherwise keeps their order. Tolerates cycles. Pure. */
export function inStartOrder<Item>(items: readonly Item[], needsOf: (item: Item) => readonly Item[]): Item[] {
  const seen = new Set<Item>()
  const ordered: Item[] = []
  const visit = (item: Item): void => {
    if (seen.has(item)) return
    seen.add(item)
    needsOf(item).forEach(visit)
    ordered.push(item)
  }
  items.forEach(visit)
  return ordered
}
