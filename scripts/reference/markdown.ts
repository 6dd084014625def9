/** Markdown from plain texts, in which only words between backticks are marked. */

/** Escapes the signs that Markdown would interpret. */
export const plain = (text: string) =>
  text
    .split(/(`[^`]*`)/)
    .map((part) => (part.startsWith('`') ? part : part.replace(/[<*]/g, '\\$&')))
    .join('')

/** Without the columns that are empty in all rows. Cells are Markdown. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const isFilled = columns.map((_, at) => rows.some((row) => row[at] !== ''))
  const line = (cells: readonly string[]) => `| ${cells.filter((_, at) => isFilled[at]).join(' | ')} |`
  const rule = `|${columns.map((_, at) => (isFilled[at] ? '---|' : '')).join('')}`
  return [line(columns), rule, ...rows.map((row) => line(row.map((cell) => cell.replaceAll('|', '\\|'))))]
}

/** A heading as the target of a link on the same page, as GitHub makes it. */
export const anchor = (heading: string) =>
  `#${heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')}`
