/**
 * The update that turns a browser's page into the current one: the current page, with placeholders for unchanged rows.
 * A row is a `<tr>`, `<li>`, `<section>` or `<article>` with an id; rows may contain rows.
 *
 * Reads HTML that `html` made: there, `<` and `>` are always those of a tag.
 */
const tag = /<(\/?)(tr|li|section|article)\b([^>]*)>/g

/** Each row's HTML by its id. */
export type Rows = ReadonlyMap<string, string>

interface OpenRow {
  id: string | undefined
  start: number
}

interface Row {
  id: string
  start: number
  end: number
}

/** The rows in the order of their ends: a row comes after those that it contains. */
function rowsIn(page: string): Row[] {
  const open: OpenRow[] = []
  const rows: Row[] = []
  for (const match of page.matchAll(tag)) {
    const [text, slash, , attributes = ''] = match
    if (slash === '') {
      open.push({ id: / id="([^"]*)"/.exec(attributes)?.[1], start: match.index })
      continue
    }
    const row = open.pop()
    if (row?.id !== undefined) rows.push({ id: row.id, start: row.start, end: match.index + text.length })
  }
  return rows
}

export function rowsOf(page: string): Rows {
  return new Map(rowsIn(page).map(({ id, start, end }) => [id, page.slice(start, end)]))
}

export function pageDifference(known: Rows, page: string): string {
  const same = rowsIn(page)
    .filter(({ id, start, end }) => known.get(id) === page.slice(start, end))
    .sort((one, other) => one.start - other.start)
  let result = ''
  let at = 0
  for (const { id, start, end } of same) {
    // Skips rows within an unchanged row.
    if (start < at) continue
    const name = /^<(\w+)/.exec(page.slice(start, start + 10))?.[1]
    result += `${page.slice(at, start)}<${name} id="${id}" data-same></${name}>`
    at = end
  }
  return result + page.slice(at)
}
