/** The units that a project's containers form at the end of a deployment. Changes nothing. */
import { dataUnit } from 'registry/ownership'
import type { StartConditions } from 'rollcall-core/model/failover/failover-plan'
import { asksForOwnFailover, failoverLabel, isInUnit } from 'rollcall-core/model/failover/failover-policy'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { defaultSettings, settingsKey } from 'rollcall-core/model/failover/project-settings'
import { listOf, union } from 'rollcall-core/model/lists'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import { splitDataObstacle } from 'rollcall-core/model/placement/candidates'
import { fixedPortsOf, type PublishedPort } from 'rollcall-core/model/placement/ports'
import { inStartOrder } from 'rollcall-core/model/start-order'
import type { ServiceDefaults } from '../../model/failover/service-defaults.ts'
import { startConditionsOf } from '../../model/failover/unit-members.ts'
import type { Resources } from '../../resources/resources.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'
import { modelOf } from '../relocation/container-model.ts'
import { withMemoryVolumes } from '../relocation/memory-volumes.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import { currentInput } from '../relocation/suitability.ts'
import { standbyChoices, type UnitChoice } from './standby-choices.ts'

export interface RunningUnit extends UnitChoice {
  /** On one host, in the order of their start. */
  originals: [Original, ...Original[]]
  conditions: StartConditions
  /** The other units that start first. */
  dependencies: string[]
  ports: PublishedPort[]
}

const upAdvice = 'Run "docker rollcall compose up -d"'

/** Each container with a permit is in one of the units, because only a unit's plan lets the container start after a reboot. */
export async function runningUnits(
  resources: Resources,
  deployment: LockedProject,
  targets: ReadonlyMap<string, string>,
): Promise<RunningUnit[]> {
  const { state, recovery } = deployment
  const { record } = state
  const services = askingServices(state)
  if (services.size === 0) return []
  const inspected = await inspectProject(resources, state)
  const input = await currentInput(deployment, await withMemoryVolumes(modelOf(state, inspected), inspected))
  for (const [name, service] of Object.entries(input.project.services))
    service.scale = record.containers.filter((each) => serviceOf(each) === name).length
  const conditions = startConditionsOf(
    input.project,
    record.containers.map(({ Labels }) => Labels),
  )
  const all = inStartOrder(
    inspected.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    ({ identity }) => inspected.filter((other) => conditions[identity.service]?.[other.identity.service]),
  )
  const choices = await standbyChoices(resources, recovery, state, input, services, targets)
  const unitOf = (choice: UnitChoice, reason?: string): RunningUnit => {
    const { service, members } = choice
    const own = all.filter(({ identity }) => members.includes(identity.service))
    const { host } = own.find(({ summary }) => isInUnit(summary.Labels)) ?? (own[0] as Original)
    const obstacles = reason ? [{ subject: unitTitle(members), reason }] : choice.obstacles
    return {
      ...choice,
      ...(reason && { obstacles, standby: '', spare: '' }),
      originals: own.filter((each) => each.host === host) as RunningUnit['originals'],
      conditions: Object.fromEntries(members.map((name) => [name, conditions[name] ?? {}])),
      dependencies: choices.flatMap((other) =>
        other.members.some((name) => conditions[service]?.[name]) ? other.service : [],
      ),
      ports: members.flatMap((name) => fixedPortsOf(input.project.services[name], name)),
    }
  }
  return choices.flatMap((choice) => {
    const { service, members } = choice
    const own = all.filter(({ identity }) => members.includes(identity.service))
    const recorded = union(members, record.failovers?.[service]?.members)
    const unobserved = record.containers.find(
      (each) => recorded.includes(serviceOf(each)) && state.unobservedHosts.includes(each.host),
    )
    if (service === dataUnit && (unobserved || union(own.map(({ host }) => host)).length > 1)) {
      const { reason, remedy } = unobserved
        ? {
            reason: `${serviceOf(unobserved)} is still on ${unobserved.host}`,
            remedy: `Start ${unobserved.host} again, or run "docker rollcall abandon --restore ${unobserved.host}"`,
          }
        : splitDataObstacle(
            state.name,
            own.map(({ identity, host }) => [identity.service, host.name]),
          )
      return members.map((name) =>
        unitOf({ ...choice, service: name, members: [name] }, `${reason}. ${remedy.replace(/\.$/, '')}`),
      )
    }
    const unmarked = union(
      own.flatMap(({ summary, identity }) => (choice.isGroup && !isInUnit(summary.Labels) ? identity.service : [])),
    )
    if (unmarked.length > 0)
      return unitOf(choice, `${listOf(unmarked)} must be recreated for ${settingsKey}. ${upAdvice}`)
    const isUnfinished = union(own.map(({ identity }) => `${identity.service} ${identity.number}`)).length < own.length
    return unitOf(choice, isUnfinished ? `its last update was interrupted. ${upAdvice}` : undefined)
  })
}

function askingServices(state: ProjectState): Map<string, ServiceDefaults> {
  const services = new Map<string, ServiceDefaults>()
  for (const [service, containers] of Map.groupBy(containersOf(state), ({ container }) => serviceOf(container))) {
    const record = serviceRecordIn(state.record, service)
    const labels = containers.map(({ container }) => container.Labels)
    // A rollback can bring back labels or replicas.
    const isExempt =
      labels.some((each) => failoverLabel in each) || (labels.length > 1 && !record.failoverSettings?.isMember)
    const failoverSettings = labels.some(isInUnit)
      ? (record.failoverSettings ?? { ...defaultSettings, isMember: false })
      : isExempt
        ? undefined
        : record.failoverSettings
    if (failoverSettings || labels.some((each) => asksForOwnFailover(each, record.defaultFailover)))
      services.set(service, { ...record, failoverSettings })
  }
  return services
}
