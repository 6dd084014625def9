/** What a Compose command checks and plans under the project's lock, before its first change. */

import { Refusal } from 'rollcall-core/model/errors'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { composeIdentity } from 'rollcall-core/model/labels'
import { newPortWarnings } from 'rollcall-core/model/placement/following-ports'
import type { ServicePlacement } from 'rollcall-core/model/placement/placement-shapes'
import { withContinuedBackups } from '../../model/protection/continued-backups.ts'
import { ignoredSettingWarnings } from '../../model/settings/ignored-settings.ts'
import { backupObstacles } from '../../operations/backups/backup-obstacles.ts'
import type { UnitChoice } from '../../operations/failover/standby-choices.ts'
import {
  failoverWarnings,
  obstaclesIn,
  outdatedContainers,
  plannedStandbys,
  shareWarnings,
} from '../../operations/failover/standby-choices.ts'
import { foreignVolumeObstacles, refuseIsolatedClone } from '../../operations/guards/cloned-data.ts'
import { safetyObstacles } from '../../operations/guards/obstacles.ts'
import { unableJobHost } from '../../operations/jobs/job-plans.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { sharedDataWarnings } from '../../operations/projects/mode-warnings.ts'
import type { ProjectWithRevisions } from '../../operations/revisions/project-revisions.ts'
import type { ProxyContext } from '../../proxy/call.ts'
import { isPerHostVolume } from '../../proxy/resource-routes.ts'
import { refusedSiteAdvice } from '../sites/site-advice.ts'
import { type ComposeArguments, creatingCommands, isSet, requestedScales } from './compose-arguments.ts'
import type { LocalProject } from './local-project.ts'
import { Preparation } from './preparation.ts'

/** A project whose containers Compose may create. */
export interface PlacedProject {
  preparation: Preparation
  /** More options for Compose. */
  scales: string[]
  standbys: UnitChoice[]
}

/** Places the project, and tells the proxy what to do before Compose changes a container. @throws Refusal */
export async function placeAndAnnounce(
  context: ProxyContext,
  deployment: ProjectWithRevisions,
  local: LocalProject,
  parsed: ComposeArguments,
): Promise<PlacedProject> {
  await deployment.planner.countContainers(local)
  const scales = scaleOptions(parsed, local)
  const keepsContainers = parsed.command === 'scale' || isSet(parsed, 'no-recreate')
  const announced = { ...local, words: parsed.words, ...(keepsContainers && { requiresBackup: false }) }
  const model = { ...announced, isOneOff: parsed.command === 'run' }
  const { placed, standbys } = await checkedPlacement(context, deployment, model, parsed.command)
  const hosts = hostsOf(placed, local.services)
  const preparation = new Preparation(context, model, parsed, hosts)
  await preparation.check(deployment)
  await deployment.revisions.storeFirst()
  context.deployments.announcement = { ...announced, hosts, prepare: () => preparation.run({ withImages: true }) }
  return { preparation, scales, standbys }
}

/** @throws Refusal with all obstacles to the placement, the backups and the failover */
async function checkedPlacement(
  context: ProxyContext,
  deployment: LockedProject,
  local: LocalProject,
  command: string,
): Promise<{ placed: Record<string, ServicePlacement>; standbys: UnitChoice[] }> {
  const { state, recovery } = deployment
  if (command === 'up')
    for (const warning of ignoredSettingWarnings(withContinuedBackups(local, state.record)))
      deployment.warnEachTime(warning)
  const obstacles: string[] = []
  const placed = await deployment.place(local, local.services).catch((error) => {
    if (!(error instanceof Refusal)) throw error
    obstacles.push(error.message)
    return {}
  })
  const names = command === 'run' ? [] : local.services
  const selected = Object.fromEntries(Object.entries<ServicePlacement>(placed).filter(([name]) => names.includes(name)))
  const standbys = await plannedStandbys(context, recovery, deployment, local, names, placed)
  obstacles.push(...(await backupObstacles(context, recovery, local, selected)), ...obstaclesIn(standbys))
  const plan = { model: local, hosts: hostsOf(placed, names) }
  obstacles.push(...(await safetyObstacles(context, deployment, plan)))
  for (const [service, { host }] of Object.entries(selected))
    if (
      hasSchedule(local.project.services[service]?.labels) &&
      !(await recovery.capable()).some(({ name }) => name === host)
    )
      obstacles.push(unableJobHost(service, host))
  if (obstacles.length > 0) {
    const advice = await refusedSiteAdvice(context, deployment, local)
    throw new Refusal([...obstacles, ...(advice ? ['', advice] : [])].join('\n'))
  }
  if (command !== 'up') return { placed, standbys }
  for (const warning of failoverWarnings(state, local, standbys)) deployment.warn(warning)
  for (const warning of newPortWarnings(local, state.containers)) deployment.warn(warning)
  for (const warning of sharedDataWarnings(local, Object.keys(selected))) deployment.warnEachTime(warning)
  for (const warning of await shareWarnings(deployment.planner, local, standbys, placed)) deployment.warn(warning)
  context.images.composeLabels.outdatedIds = outdatedContainers(state, local).map(({ container }) => container.Id)
  return { placed, standbys }
}

/** The options that tell Compose the counts of global services. @throws Refusal if Compose would reduce such a service to one container */
export function scaleOptions(parsed: ComposeArguments, { project, services }: LocalProject): string[] {
  const { command, operands } = parsed
  const isScaled = (name: string): boolean => requestedScales(parsed).some(([service]) => service === name)
  const global = Object.entries(project.services).flatMap(([name, { deploy, scale }]): [string, number][] =>
    deploy?.mode === 'global' && scale !== undefined && services.includes(name) && !isScaled(name)
      ? [[name, scale]]
      : [],
  )
  if (command === 'up' || command === 'create') return global.map(([name, count]) => `--scale=${name}=${count}`)
  const [name] = global.find(([name]) => command !== 'run' || name !== operands[0]) ?? []
  if (name === undefined) return []
  const advice = command === 'watch' ? 'Run "up --watch" instead.' : 'Start the project with "up", then add --no-deps.'
  throw new Refusal(`"${command}" would leave only one container of the global service ${name}. ${advice}`)
}

export async function requireChangeable(
  context: ProxyContext,
  deployment: LockedProject,
  local: LocalProject,
  parsed: ComposeArguments,
): Promise<void> {
  const { command, operands } = parsed
  if (creatingCommands.includes(command)) refuseIsolatedClone(deployment.state)
  // Compose would delete the volumes of its file, whichever project has created them.
  if (command === 'down' && (isSet(parsed, 'volumes') || isSet(parsed, 'v'))) {
    const obstacles = await foreignVolumeObstacles(context, deployment.state, local.project)
    if (obstacles.length > 0) throw new Refusal(obstacles.join('\n'))
  }
  const removesOrphans = local.removesOrphans && [...creatingCommands, 'down', 'kill'].includes(command)
  const services = removesOrphans || (command === 'down' && operands.length === 0) ? undefined : local.services
  await deployment.requireHostsOf(services)
  deployment.requireUnambiguous(services)
  // Compose removes the volumes last.
  const removesVolumes =
    command === 'down' && services === undefined && (isSet(parsed, 'volumes') || isSet(parsed, 'v'))
  for (const { name, external } of removesVolumes ? Object.values(local.project.volumes ?? {}) : [])
    if (name && !external)
      await context.volumes.planRemoval(name, { isNamed: false, isPerHost: isPerHostVolume(context, deployment, name) })
  if (['start', 'restart'].includes(command))
    await deployment.requireDataOf(({ Labels }) => {
      const identity = composeIdentity(Labels)
      return identity?.isOneOff === false && local.services.includes(identity.service)
    })
}

export const hostsOf = (
  placements: Record<string, { replicas: object; host: string }>,
  services: string[],
): Record<string, string[]> =>
  Object.fromEntries(
    Object.entries(placements)
      .filter(([name]) => services.includes(name))
      .map(([name, { replicas, host }]) => [name, [...new Set([host, ...Object.values(replicas)])]]),
  )
