/** A problem with its cause and the command to run next. */
import type { ClusterProblemShape } from '../../../api/shapes.ts'
import { wrap } from '../../../formats/flags.ts'
import type { TextStyle } from '../../colour.ts'
import { tones } from './service-table.ts'

const width = 78

export function problemLines(
  { Status, Title, Detail, Next }: ClusterProblemShape,
  { health, strong }: TextStyle,
): string[] {
  const location = Next.Node === '' ? '' : `on ${Next.Node}: `
  return [
    health(tones[Status], Title),
    ...(Detail === '' ? [] : wrap(Detail, width - 2, '  ').split('\n')),
    `  > ${location}${strong(Next.Command)}`,
  ]
}
