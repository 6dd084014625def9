/** The known word that a mistyped one is closest to. */

/** The nearest word that is at most two edits away, and fewer than half the length of either word. */
export function nearestWord(word: string, among: readonly string[]): string | undefined {
  let best: { word: string; distance: number } | undefined
  for (const each of among) {
    const distance = [0, 1, 2].find((edits) => isWithin(edits, each, word)) ?? Number.POSITIVE_INFINITY
    const close = distance * 2 < Math.min(each.length, word.length)
    if (close && distance < (best?.distance ?? 3)) best = { word: each, distance }
  }
  return best?.word
}

/** An edit adds, drops or changes a letter, or swaps two neighbours. For a few edits, the time is linear in the length of the words. */
function isWithin(edits: number, a: string, b: string): boolean {
  if (a === b) return true
  if (edits === 0 || Math.abs(a.length - b.length) > edits) return false
  let at = 0
  while (a[at] === b[at]) at++
  const restIsWithin = (skipA: number, skipB: number) => isWithin(edits - 1, a.slice(at + skipA), b.slice(at + skipB))
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at]
  return restIsWithin(1, 1) || restIsWithin(1, 0) || restIsWithin(0, 1) || (isSwap && restIsWithin(2, 2))
}
