/** Divides a project into units, and asks which hosts could stand by for them. Changes nothing. */

import { portText, publishLabel } from 'registrator/following-ports'
import { intervalText } from 'rollcall-core/model/backups/backup-policy'
import { asksForOwnFailover, isInUnit, votersMin } from 'rollcall-core/model/failover/failover-policy'
import { timing } from 'rollcall-core/model/failover/ownership-machine'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import { listOf, union } from 'rollcall-core/model/lists'
import { followingPortsOf } from 'rollcall-core/model/placement/following-ports'
import { type HostBinding, hostBindingOf } from 'rollcall-core/model/placement/host-binding'
import type { PlacementInput, ServicePlacement } from 'rollcall-core/model/placement/placement-shapes'
import { hostBoundPortsOf } from 'rollcall-core/model/placement/ports'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { previousReleaseHosts } from '../../engine/supported-release.ts'
import type { ClusterLoad } from '../../model/balance/cluster-load.ts'
import { sortedBy, standbyOrder } from '../../model/balance/host-order.ts'
import { type ServiceDefaults, serviceDefaultsOf } from '../../model/failover/service-defaults.ts'
import { chooseStandbys, type StandbyChoice } from '../../model/failover/standby-choice.ts'
import { describeUnits, type UnitDescription } from '../../model/failover/unit-description.ts'
import { serviceSettingsOf } from '../../model/failover/unit-members.ts'
import { obstacleText } from '../../model/failover/unit-obstacles.ts'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { ProjectModel, ProjectPlanner } from '../projects/project-planner.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'

export interface UnitChoice extends StandbyChoice, UnitDescription {
  /** The best of `hosts`; '' if there is none. */
  standby: string
  /** The next best host, which replaces a standby that is lost; '' if there is none. */
  spare: string
  /** As in `FailoverAssignment`. */
  unsuitableHosts: string[]
  binding: HostBinding
}

/**
 * For each unit of these services. Leaves out an optional unit that cannot fail over.
 * @param targets the hosts that replace the present standbys if they are suitable, by the name of the unit
 */
export async function standbyChoices(
  resources: Resources,
  recovery: RecoveryHosts,
  { record }: ProjectState,
  input: PlacementInput,
  services: ReadonlyMap<string, ServiceDefaults>,
  targets?: ReadonlyMap<string, string>,
): Promise<UnitChoice[]> {
  const { hosts, registry } = resources
  const { value: voters } = await inRegistry(() => registry.status.peers())
  const able = await recovery.capable()
  const capable = hosts.all.filter((host) => able.includes(host) || hosts.failureOf(host)).map(({ name }) => name)
  const outdatedHosts = previousReleaseHosts(hosts)
  const choices: UnitChoice[] = []
  let load: Promise<ClusterLoad> | undefined
  for (const unit of describeUnits(input, services)) {
    const { service, members, hasSpare } = unit
    const target = targets?.get(service)
    const choice = chooseStandbys({ input, unit, voters: voters.length, capable, outdatedHosts, target })
    if (choice.isInherent && unit.isOptional) continue
    const former = [
      target,
      record.failovers?.[service]?.standby,
      ...members.map((name) => record.backups?.[`${input.project.name}.${name}`]?.receiver?.name),
      ...(record.failovers?.[service]?.preparedHosts ?? []),
    ]
    const [owner = ''] = members.flatMap((name) => Object.values(input.previous[name] ?? {}))
    const preferred = [...former]
    if (hasSpare && choice.hosts.filter((host) => !former.includes(host)).length > 1) {
      load ??= readClusterLoad(resources)
      const { hosts: rooms, projects } = await load
      const others = projects.filter(({ project }) => project !== input.project.name)
      const own = projects.find(({ project }) => project === input.project.name)
      // The units of a project stay together after a takeover.
      const siblings = [own?.standby, ...choices.flatMap((each) => (each.hasSpare ? each.standby : []))]
      preferred.push(...siblings, ...standbyOrder({ hosts: rooms, projects: others }, owner, own))
    }
    const [standby = '', spare = ''] = sortedBy(choice.hosts.toSorted(), (host) => [
      Number(!able.some(({ name }) => name === host)),
      preferred.includes(host) ? preferred.indexOf(host) : preferred.length,
      choices.filter((each) => each.standby === host).length,
    ])
    choices.push({
      ...choice,
      ...unit,
      standby,
      spare: hasSpare ? spare : '',
      unsuitableHosts: input.hosts.flatMap(({ name, isDrained }) =>
        name === owner || isDrained || choice.hosts.includes(name) ? [] : name,
      ),
      binding: hostBindingOf(input, members),
    })
  }
  return choices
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
  const continued = withContinuedBackups(model, state.record)
  const services = new Map<string, ServiceDefaults>()
  for (const [name, { labels }] of Object.entries(model.project.services)) {
    const defaults = serviceDefaultsOf(continued, name)
    const isPresent = selected.includes(name) || containersOf(state, name).length > 0
    if (
      defaults.failoverSettings
        ? isPresent
        : selected.includes(name) && placed[name]?.replicas[1] && asksForOwnFailover(labels, model.defaultFailover)
    )
      services.set(name, defaults)
  }
  if (!selected.some((name) => services.has(name))) return []
  const input = await planner.inputOf(model)
  for (const [name, { replicas }] of Object.entries(placed))
    if (selected.includes(name)) input.previous[name] = replicas
  const choices = await standbyChoices(resources, recovery, state, input, services)
  return choices.filter(({ members }) => members.some((name) => selected.includes(name)))
}

/** Compares the shares of each unit's owner with those of its standby and its spare host. */
export async function shareWarnings(
  planner: ProjectPlanner,
  model: ProjectModel,
  choices: readonly UnitChoice[],
  placed: Record<string, ServicePlacement>,
): Promise<string[]> {
  const project = { ...model.project, sharedData: planner.sharedDataOf(model) }
  const warnings: string[] = []
  for (const { members, standby, spare } of choices) {
    const [owner = ''] = members.flatMap((name) => placed[name]?.host ?? [])
    warnings.push(...(await planner.shares.compare({ ...model, project }, members, owner, [standby, spare])))
  }
  return warnings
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
    .filter(({ setting }) => setting === settingsKey)
    .flatMap(({ members }) => members.flatMap((name) => hostBoundPortsOf(model.project.services[name], name)))
    .filter(({ address }) => !/^(127\.|::1$)/.test(address))
  const warnings = [...Map.groupBy(ports, ({ container }) => container)].map(([service, own]) => {
    const listed = union([...followingPortsOf(model.project.services[service]?.labels), ...own].map(portText))
    return `${service} publishes port ${listOf(own.map(({ port }) => `${port}`))} of its host, and no address follows a takeover. Serve a website through Traefik instead. For another protocol, give ${service} the label ${publishLabel}: "${listed.join(', ')}", whose ports answer on every host.`
  })
  if (recreated.length > 0)
    warnings.push(`"up" recreates ${listOf(recreated)} once, because failover through ${settingsKey} begins or ends.`)
  if (choices.some(({ awaitsHosts }) => awaitsHosts))
    warnings.push(
      `project ${state.name} cannot survive the loss of a host yet, because a takeover needs ${votersMin} voting servers. Add hosts, and then run "docker rollcall protect". For two servers, "docker rollcall host add --witness USER@HOST" is enough.`,
    )
  return [...warnings, ...choices.flatMap(lossWarnings)]
}

/** After a clean stop of its recovery process, the owner counts as writing for as long as its last promise holds. */
function lossWarnings({ hasMirror, obstacles, lossMax = 0, mirrorInterval = 0 }: UnitChoice): string[] {
  const promise = timing.longPromise.exclusive
  const lossMin = promise + Math.max(60_000, mirrorInterval + 30_000)
  if (!hasMirror || obstacles.length > 0 || lossMax >= lossMin) return []
  return [
    `with a max-data-loss of ${intervalText(lossMax)}, the standby can refuse to take over from a host that fails during a restart or an upgrade, because that host counts as writing for another ${intervalText(promise)}. In that case, run "docker rollcall failover". To avoid that, set ${settingsKey}.max-data-loss to at least ${intervalText(lossMin)}.`,
  ]
}
