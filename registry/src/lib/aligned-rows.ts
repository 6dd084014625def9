/** Tables for a terminal. */

interface Layout {
  /** The spaces between two columns. */
  gap: number
  /** A longer cell moves the rest of its own row, not all rows. */
  widest?: number | undefined
  /** What the terminal shows of a cell, such as the text without its colours. */
  visibleText?(cell: string): string
}

export function alignedRows(rows: readonly (readonly string[])[], layout: Layout): string[] {
  const { gap, widest = Number.POSITIVE_INFINITY, visibleText = String } = layout
  const width = (cell: string): number => widthOf(visibleText(cell))
  const widths: number[] = []
  for (const row of rows) {
    for (const [at, cell] of row.entries()) {
      const own = width(cell)
      widths[at] = Math.max(widths[at] ?? 0, own > widest ? 0 : own)
    }
  }
  const padded = (cell: string, at: number): string => cell + ' '.repeat(Math.max(0, widths[at]! - width(cell)) + gap)
  return rows.map((row) => row.map((cell, at) => (at === row.length - 1 ? cell : padded(cell, at))).join(''))
}

/** Combining accents take no room. */
const accent = /\p{Mn}/gu

/** Two-column East Asian characters (Unicode Standard Annex 11). Emoji are two string units, so wide as well. */
const wideCharacter =
  /[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff01-\uff60\uffe0-\uffe6]/g

function widthOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length
  return text.replace(accent, '').replace(wideCharacter, '$&$&').length
}
