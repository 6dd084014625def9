/** Divides a project into units, and asks which hosts could stand by for them. Changes nothing. */
import { dataUnit } from 'registry/ownership'
import type { Host } from '../../engine/hosts.ts'
import { backupPolicyOf } from '../../model/backups/backup-policy.ts'
import { failoverPolicyOf, isInUnit, votersMin } from '../../model/failover/failover-policy.ts'
import { timing } from '../../model/failover/ownership-machine.ts'
import { mirrorIntervalMax, settingsKey } from '../../model/failover/project-settings.ts'
import { chooseStandbys, type StandbyChoice, type StandbyQuestion } from '../../model/failover/standby-choice.ts'
import { dataMembersOf, serviceSettingsOf } from '../../model/failover/unit-members.ts'
import { hasDataIn, obstacleText } from '../../model/failover/unit-obstacles.ts'
import { union } from '../../model/lists.ts'
import type { PlacementInput, ServicePlacement } from '../../model/placement/placement-shapes.ts'
import { fixedPortsOf } from '../../model/placement/ports.ts'
import { listOf } from '../../model/placement/wording.ts'
import type { ServiceRecord } from '../../model/project-record.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { inRegistry } from '../../store/records.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { ProjectModel, ProjectPlanner } from '../projects/project-planner.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'

type Unit = Pick<StandbyQuestion, 'service' | 'members' | 'policy' | 'backup'>

export interface UnitChoice extends StandbyChoice, Unit {
  /** The best of `hosts`; '' if there is none. */
  standby: string
  /** The next best host, which replaces a standby that is lost; '' if there is none. */
  spare: string
}

export type ServiceDefaults = Pick<ServiceRecord, 'defaultBackup' | 'defaultFailover' | 'failoverSettings'>

/** For each unit of these services. Leaves out the services that ROLLCALL_FAILOVER skips. */
export async function standbyChoices(
  { hosts, registry }: Resources,
  recovery: RecoveryHosts,
  { record }: ProjectState,
  input: PlacementInput,
  services: ReadonlyMap<string, ServiceDefaults>,
): Promise<UnitChoice[]> {
  const { value: voters } = await inRegistry(() => registry.status.peers())
  const choices: UnitChoice[] = []
  for (const unit of unitsOf(input, services)) {
    const { service, members, policy } = unit
    const able: Host[] = await (members ? recovery.knowingUnits() : recovery.capable())
    const capable = hosts.all.filter((host) => able.includes(host) || hosts.failureOf(host)).map(({ name }) => name)
    const choice = chooseStandbys({ ...unit, input, voters: voters.length, capable })
    if (choice.isInherent && !policy.isExplicit) continue
    const former = [
      record.failovers?.[service]?.standby,
      ...(members ?? [service]).map((name) => record.backups?.[`${input.project.name}.${name}`]?.receiver?.name),
      ...(record.failovers?.[service]?.preparedHosts ?? []),
    ]
    const cost = (host: string): number =>
      (able.some(({ name }) => name === host) ? 0 : 10_000) +
      (former.includes(host) ? former.indexOf(host) : 1000 + choices.filter(({ standby }) => standby === host).length)
    const [standby = '', spare = ''] = choice.hosts.toSorted((a, b) => cost(a) - cost(b) || (a < b ? -1 : 1))
    choices.push({ ...choice, ...unit, standby, spare: members ? spare : '' })
  }
  return choices
}

function unitsOf(input: PlacementInput, services: ReadonlyMap<string, ServiceDefaults>): Unit[] {
  const withData = dataMembersOf(input, input.anonymousVolumes)
  const labelsOf = (name: string): Record<string, string> | undefined => input.project.services[name]?.labels
  const groups = Map.groupBy(services, ([name, { failoverSettings }]) =>
    failoverSettings && withData.includes(name) ? dataUnit : name,
  )
  return [...groups].flatMap(([service, entries]): Unit[] => {
    const writers = entries.filter(([name]) => hasDataIn(input, name))
    const [backup] = writers
      .flatMap(([name, { defaultBackup }]) => backupPolicyOf(labelsOf(name), defaultBackup) ?? [])
      .sort((a, b) => a.interval - b.interval)
    const settings = entries.flatMap(([, { failoverSettings }]) => failoverSettings ?? [])
    if (settings.length === 0) {
      const policy = failoverPolicyOf(labelsOf(service), services.get(service)?.defaultFailover)
      return policy ? [{ service, policy, backup }] : []
    }
    // After an `up` of only some members, the more careful settings apply.
    const lossMax = Math.min(...settings.map((each) => each.lossMax))
    const takeoverAfter =
      writers.length > 0 ? Math.max(...settings.map((each) => each.takeoverAfter)) : timing.promise.exclusive
    const intervals = service === dataUnit ? settings.flatMap((each) => each.mirrorInterval ?? []) : []
    const shortest = Math.min(...intervals)
    // Another member may have brought a `max-data-loss` that the interval cannot keep.
    const mirrorInterval = shortest <= mirrorIntervalMax(lossMax) ? shortest : undefined
    const policy = { isExclusive: true, isExplicit: true, lossMax, takeoverAfter, mirrorInterval }
    return [{ service, members: entries.map(([name]) => name).sort(), policy, backup }]
  })
}

/** The choices that `up` would make. @param selected the services that the command may change @param placed lacks the services with conflicts */
export async function plannedStandbys(
  resources: Resources,
  recovery: RecoveryHosts,
  { planner, state }: { planner: ProjectPlanner; state: ProjectState },
  model: ProjectModel,
  selected: readonly string[],
  placed: Record<string, ServicePlacement>,
): Promise<UnitChoice[]> {
  const services = new Map<string, ServiceDefaults>()
  for (const [name, { labels }] of Object.entries(model.project.services)) {
    const failoverSettings = serviceSettingsOf(model, name)
    const isPresent = selected.includes(name) || containersOf(state, name).length > 0
    if (
      failoverSettings
        ? isPresent
        : selected.includes(name) && placed[name]?.replicas[1] && failoverPolicyOf(labels, model.defaultFailover)
    )
      services.set(name, { ...model, failoverSettings })
  }
  if (!selected.some((name) => services.has(name))) return []
  const input = await planner.inputOf(model)
  for (const [name, { replicas }] of Object.entries(placed))
    if (selected.includes(name)) input.previous[name] = replicas
  const choices = await standbyChoices(resources, recovery, state, input, services)
  return choices.filter(({ service, members = [service] }) => members.some((name) => selected.includes(name)))
}

export const obstaclesIn = (choices: readonly UnitChoice[]): string[] =>
  choices.flatMap(({ obstacles }) => obstacles.map(obstacleText))

/** Docker cannot add the permit to a container, or remove it. @returns the containers that `up` must recreate, although Compose sees no change */
export const outdatedContainers = (state: ProjectState, model: ProjectModel): ProjectState['containers'] =>
  containersOf(state).filter(({ container }) => {
    const service = serviceOf(container)
    return (
      model.services?.includes(service) &&
      isInUnit(container.Labels) !== (serviceSettingsOf(model, service) !== undefined)
    )
  })

export function failoverWarnings(state: ProjectState, model: ProjectModel, choices: readonly UnitChoice[]): string[] {
  const recreated = union(outdatedContainers(state, model).map(({ container }) => serviceOf(container)))
  const ports = choices
    .flatMap(({ members = [] }) => members.flatMap((name) => fixedPortsOf(model.project.services[name], name)))
    .filter(({ address }) => !/^(127\.|::1$)/.test(address))
  const warnings = [...Map.groupBy(ports, ({ container }) => container)].map(
    ([service, own]) =>
      `${service} publishes port ${listOf(own.map(({ port }) => `${port}`))} of its host, and no address follows a takeover. Put ${service} behind Traefik or a load balancer.`,
  )
  if (recreated.length > 0)
    warnings.push(`"up" recreates ${listOf(recreated)} once, because failover through ${settingsKey} begins or ends.`)
  if (choices.some(({ awaitsHosts }) => awaitsHosts))
    warnings.push(
      `project ${state.name} cannot survive the loss of a host yet, because a takeover needs ${votersMin} voting servers. Add hosts, and then run "docker rollcall protect".`,
    )
  return warnings
}
