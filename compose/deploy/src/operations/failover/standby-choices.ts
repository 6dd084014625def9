/** Asks which hosts could stand by for the services of a project. Changes nothing. */
import { backupPolicyOf } from '../../model/backups/backup-policy.ts'
import { type FailoverPolicy, failoverPolicyOf } from '../../model/failover/failover-policy.ts'
import { chooseStandbys, type StandbyChoice } from '../../model/failover/standby-choice.ts'
import type { PlacementInput, ServicePlacement } from '../../model/placement/placement.ts'
import type { ServiceRecord } from '../../model/project-record.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { inRegistry } from '../../store/records.ts'
import type { ProjectModel, ProjectPlanner } from '../projects/project-planner.ts'
import type { ProjectState } from '../projects/project-state.ts'

export interface ServiceChoice extends StandbyChoice {
  policy: FailoverPolicy
  /** The best of `hosts`; '' if there is an obstacle. */
  standby: string
}

type Defaults = Pick<ServiceRecord, 'defaultBackup' | 'defaultFailover'>

/** For each of the services that asks for failover. Leaves out those that ROLLCALL_FAILOVER skips. */
export async function standbyChoices(
  { hosts, registry }: Resources,
  recovery: RecoveryHosts,
  { record }: ProjectState,
  input: PlacementInput,
  services: ReadonlyMap<string, Defaults>,
): Promise<Map<string, ServiceChoice>> {
  const [able, { value: voters }] = await Promise.all([recovery.capable(), inRegistry(() => registry.status.peers())])
  const capable = hosts.all.filter((host) => able.includes(host) || hosts.failureOf(host)).map(({ name }) => name)
  const choices = new Map<string, ServiceChoice>()
  for (const [service, { defaultBackup, defaultFailover }] of services) {
    const { labels } = input.project.services[service] ?? {}
    const policy = failoverPolicyOf(labels, defaultFailover)
    if (policy === undefined) continue
    const backup = backupPolicyOf(labels, defaultBackup)
    const choice = chooseStandbys({ input, service, policy, backup, voters: voters.length, capable })
    if (choice.isInherent && !policy.isExplicit) continue
    const former = [
      record.failovers?.[service]?.standby,
      record.backups?.[`${input.project.name}.${service}`]?.receiver?.name,
    ]
    const cost = (host: string): number =>
      (able.some(({ name }) => name === host) ? 0 : 10_000) +
      (former.includes(host) ? former.indexOf(host) : 100) +
      [...choices.values()].filter(({ standby }) => standby === host).length * Number(!former.includes(host))
    const [standby = ''] = choice.hosts.toSorted((a, b) => cost(a) - cost(b) || (a < b ? -1 : 1))
    choices.set(service, { ...choice, policy, standby })
  }
  return choices
}

/** The choices that `up` would make. @param placed the services that the command may change */
export async function plannedStandbys(
  resources: Resources,
  recovery: RecoveryHosts,
  { planner, state }: { planner: ProjectPlanner; state: ProjectState },
  model: ProjectModel,
  placed: Record<string, ServicePlacement>,
): Promise<Map<string, ServiceChoice>> {
  const names = Object.keys(placed).filter(
    (name) =>
      placed[name]?.replicas[1] && failoverPolicyOf(model.project.services[name]?.labels, model.defaultFailover),
  )
  if (names.length === 0) return new Map()
  const input = await planner.inputOf(model)
  for (const [name, { replicas }] of Object.entries(placed)) input.previous[name] = replicas
  return standbyChoices(resources, recovery, state, input, new Map(names.map((name) => [name, model])))
}

export const obstacleText = (service: string, obstacle: string): string =>
  `${service} cannot fail over, because ${obstacle}.`

export const obstaclesIn = (choices: ReadonlyMap<string, ServiceChoice>): string[] =>
  [...choices].flatMap(([service, { obstacle }]) => (obstacle ? obstacleText(service, obstacle) : []))
