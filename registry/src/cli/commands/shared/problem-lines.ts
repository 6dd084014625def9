/** A problem with its cause and the command to run next, in colour. */

import { problemText } from '../../../api/problem-text.ts'
import type { ClusterProblemShape } from '../../../api/shapes.ts'
import type { TextStyle } from '../../colour.ts'
import { tones } from './service-table.ts'

export function problemLines(problem: ClusterProblemShape, { health, strong }: TextStyle): string[] {
  const { Status, Title, Next } = problem
  return problemText({
    ...problem,
    Title: health(tones[Status], Title),
    Next: { ...Next, Command: strong(Next.Command) },
  })
}
