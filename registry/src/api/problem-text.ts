/** A problem with its cause and the command to run next, as lines for a terminal. */
import { wrap } from '../formats/flags.ts'
import type { ClusterProblemShape } from './shapes.ts'

const width = 78

export function problemText({ Title, Detail, Next }: ClusterProblemShape): string[] {
  const location = Next.Node === '' ? '' : `on ${Next.Node}: `
  return [Title, ...(Detail === '' ? [] : wrap(Detail, width - 2, '  ').split('\n')), `  > ${location}${Next.Command}`]
}
