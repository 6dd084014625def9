/** A problem with its cause and the command to run next. */
import type { ClusterProblemShape } from '../../../api/shapes.ts'
import { wrap } from '../../../formats/flags.ts'
import { oneLine } from '../../../lib/one-line.ts'
import type { TextStyle } from '../../colour.ts'
import { tones } from './service-table.ts'

const width = 78

export function problemLines(
  { Status, Title, Detail, Next }: ClusterProblemShape,
  { health, strong }: TextStyle,
): string[] {
  const location = Next.Node === '' ? '' : `on ${oneLine(Next.Node)}: `
  return [
    health(tones[Status], oneLine(Title)),
    ...(Detail === '' ? [] : wrap(oneLine(Detail), width - 2, '  ').split('\n')),
    `  > ${location}${strong(oneLine(Next.Command))}`,
  ]
}
