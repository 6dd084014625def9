/** Finds out which rows of a table differ from those of another datacenter, by id and hash of the content. */
import { caseFolded } from '../../store/table.ts'

/** A row of the other datacenter's list. */
interface ListedRow {
  id: string
  /** The row's name; unique, ignoring case. */
  name: string
  hash: string
}

interface RowDifferences<Row> {
  /** Ids of rows that are new, or have other content. */
  changed: string[]
  /** Our rows whose names go to other rows: they have to give them up first. */
  inTheWay: Row[]
  /** Our rows that the other datacenter does not have. */
  gone: Row[]
}

export function rowDifferences<Row extends { id: string; name: string }>(
  theirs: readonly ListedRow[],
  ours: readonly Row[],
  hashOf: (row: Row) => string,
): RowDifferences<Row> {
  const known = new Map(ours.map((row) => [row.id, row]))
  const listed = new Set(theirs.map(({ id }) => id))
  const owners = new Map(theirs.map(({ id, name }) => [caseFolded(name), id]))
  const isChanged = ({ id, hash }: ListedRow) => {
    const row = known.get(id)
    return row === undefined || hashOf(row) !== hash
  }
  return {
    changed: theirs.filter(isChanged).map(({ id }) => id),
    inTheWay: ours.filter(({ id, name }) => (owners.get(caseFolded(name)) ?? id) !== id),
    gone: ours.filter(({ id }) => !listed.has(id)),
  }
}
