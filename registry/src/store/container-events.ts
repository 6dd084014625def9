/** The events that follow from a change of a host's container report. They are replicated state: all builds must derive the same. */
import { qualifiedName, type ReportedContainer } from '../api/container-reports.ts'
import type { HostReport } from './container-reports.ts'
import type { EventDraft } from './state-changes.ts'

type Happening = Pick<EventDraft, 'kind' | 'status' | 'cause'>

/** The containers that exist when a project is first reported make no events, and neither do those of `docker compose run`. */
export function containerEvents(before: HostReport, after: HostReport): EventDraft[] {
  const former = new Map(before.containers.map((each) => [each.id, each]))
  const names = new Set(after.containers.map(({ name }) => name))
  const ids = new Set(after.containers.map(({ id }) => id))
  const eventsOf = (container: ReportedContainer, happenings: readonly Happening[]): EventDraft[] => {
    const { project, name: instance, isOneOff } = container
    if (isOneOff || ![before, after].every(({ projects }) => projects.includes(project))) return []
    return happenings.map((each) => ({
      ...each,
      node: after.node,
      project,
      service: qualifiedName(container),
      instance,
    }))
  }
  // A container that was replaced under the same name is not reported as removed.
  const removal = ({ name, state }: ReportedContainer): Happening[] =>
    !names.has(name) ? [{ kind: 'container-removed' }] : state === 'running' ? [{ kind: 'container-stopped' }] : []
  return [
    ...before.containers.flatMap((each) => (ids.has(each.id) ? [] : eventsOf(each, removal(each)))),
    // A long first report arrives in parts.
    ...after.containers
      .filter(({ id }) => before.isConfirmed || former.has(id))
      .flatMap((each) => eventsOf(each, changes(former.get(each.id), each))),
  ]
}

function changes(before: ReportedContainer | undefined, after: ReportedContainer): Happening[] {
  const { state, health, end, exitCode } = after
  if (state === 'created') return []
  if (state === 'paused') return before?.state === 'paused' ? [] : [{ kind: 'container-paused' }]
  if (state !== 'running') {
    if (before?.end === end && (before.since === after.since || before.since === 0)) return []
    if (end === 'stopped' || end === 'finished') return [{ kind: `container-${end}` }]
    return [{ kind: 'container-failed', status: end, cause: `exit status ${exitCode}` }]
  }
  const isNewRun = before?.state !== 'running' || before.since !== after.since
  const happenings: Happening[] = []
  if (isNewRun)
    happenings.push({ kind: after.restarts > (before?.restarts ?? 0) ? 'container-restarted' : 'container-started' })
  if (health === 'unhealthy' && (isNewRun || before.health !== health)) happenings.push({ kind: 'container-unhealthy' })
  if (health === 'healthy' && !isNewRun && before.health === 'unhealthy') happenings.push({ kind: 'container-healthy' })
  return happenings
}
