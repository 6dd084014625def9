/** During planned work, one message about the work takes the place of the messages about its effects. Pure. */
import { type PlannedWork, plannedWorkId } from '../api/plugin/planned-work.ts'
import { shortened } from '../lib/counts.ts'
import type { NodeName } from '../model.ts'
import type { ReportedProblem } from './notification-state.ts'

interface ClusterProblems {
  cluster: ReportedProblem[]
  isCovered(id: string): boolean
}

/**
 * A problem that is held back is reported if it outlasts the work, and a problem that was reported before does not count as resolved.
 * The work does not explain the loss of another host, so nothing is held back then.
 */
export function withPlannedWork(
  problems: ClusterProblems,
  work: PlannedWork | undefined,
  silentHosts: readonly NodeName[],
): ClusterProblems {
  const { cluster, isCovered } = problems
  if (work === undefined) return { cluster, isCovered: (id) => id !== plannedWorkId && isCovered(id) }
  const { hosts, projects, currentHost } = work
  const interruptions = projects.length > 0 ? `The reboot interrupts ${shortened(projects)}. ` : ''
  const announcement: ReportedProblem = {
    id: plannedWorkId,
    status: 'warning',
    title: `Planned reboot of ${shortened(hosts)}`,
    detail: `${interruptions}Other alerts wait until the reboot has ended, unless another host fails.`,
  }
  return silentHosts.every((host) => host === currentHost)
    ? { cluster: [announcement], isCovered: () => true }
    : { cluster: [announcement, ...cluster], isCovered }
}
