/** A problem with its cause, its table of projects and the command to run next, as lines for a terminal. */

import { wrap } from '../formats/flags.ts'
import { alignedRows } from '../lib/aligned-rows.ts'
import type { ClusterProblemShape, ProjectOutcomeShape } from './shapes.ts'

export const problemText = (problem: ClusterProblemShape): string[] => wrappedProblem(problem, 78)

export function wrappedProblem({ Title, Detail, Table, Next }: ClusterProblemShape, width: number): string[] {
  const text = Table?.Introduction ?? Detail
  const location = Next.Node === '' ? '' : `on ${Next.Node}: `
  return [
    Title,
    ...(text === '' ? [] : wrap(text, width - 2, '  ').split('\n')),
    ...(Table ? tableLines(Table.Projects) : []),
    `  > ${location}${Next.Command}`,
  ]
}

/** The column heads and the rows. Has the column of lost writes only if a takeover has finished. */
export function outcomeCells(projects: readonly ProjectOutcomeShape[]): string[][] {
  const hasLosses = projects.some(({ LostWrites }) => LostWrites !== '')
  const rows = projects.map(({ Name, State, LostWrites }) => [Name, State, LostWrites || '-'])
  return [['Project', 'State', 'Lost writes'], ...rows].map((row) => (hasLosses ? row : row.slice(0, 2)))
}

/** A row of the table as a sentence. */
export const outcomeSentence = ({ Name, State, LostWrites }: ProjectOutcomeShape): string =>
  `${Name}: ${State}${LostWrites && `; lost writes: ${LostWrites}`}.`

function tableLines(projects: readonly ProjectOutcomeShape[]): string[] {
  const [heads = [], ...body] = outcomeCells(projects)
  const rows = [heads.map((head) => head.toUpperCase()), ...body]
  return alignedRows(rows, { gap: 3 }).map((row) => `  ${row}`.trimEnd())
}
