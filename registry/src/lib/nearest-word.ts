/** The known word that a mistyped one is closest to. */

/** The nearest word that is at most two edits away, and fewer than half the length of either word. */
export function nearestWord(word: string, among: readonly string[]): string | undefined {
  let best: { word: string; distance: number } | undefined
  for (const each of among) {
    if (Math.abs(each.length - word.length) > 2) continue
    const distance = editDistance(each, word)
    const close = distance * 2 < Math.min(each.length, word.length)
    if (close && distance < (best?.distance ?? 3)) best = { word: each, distance }
  }
  return best?.word
}

/** Damerau-Levenshtein: letters to add, drop or change, or two neighbours to swap. */
function editDistance(a: string, b: string): number {
  const rows: number[][] = [Array.from({ length: b.length + 1 }, (_, at) => at)]
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1]
      let least = Math.min(rows[i - 1]![j]! + 1, row[j - 1]! + 1, rows[i - 1]![j - 1]! + (same ? 0 : 1))
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        least = Math.min(least, rows[i - 2]![j - 2]! + 1)
      row.push(least)
    }
    rows.push(row)
  }
  return rows[a.length]![b.length]!
}
