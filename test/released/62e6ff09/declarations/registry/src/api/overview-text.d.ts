import { type Answer, type ProjectLineShape } from './overview.js'
import type { ClusterStatusShape } from './shapes.js'

interface OverviewOptions {
  project?: string | undefined
  marked?: (status: Answer['Status'], text: string) => string
}
export declare function overviewLines(
  { Overview, Time }: Pick<ClusterStatusShape, 'Overview' | 'Time'>,
  { project, marked }?: OverviewOptions,
): string[]
export declare const projectHeads: string[]
export declare function projectCells(project: ProjectLineShape, now: string): string[]
export declare const hostsText: (hosts: readonly string[]) => string
export declare function standbyText({ Standbys, StandbysReady }: ProjectLineShape): string
