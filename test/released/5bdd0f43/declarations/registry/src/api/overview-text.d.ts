import { type Answer } from './overview.js'
import type { ClusterStatusShape } from './shapes.js'

interface OverviewOptions {
  project?: string | undefined
  marked?: (status: Answer['Status'], text: string) => string
}
export declare function overviewLines(
  { Overview, Time }: Pick<ClusterStatusShape, 'Overview' | 'Time'>,
  { project, marked }?: OverviewOptions,
): string[]
