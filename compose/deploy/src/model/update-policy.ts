/** Decides how the containers of each service are replaced. Pure. */

import { parseDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { Refusal } from 'rollcall-core/model/errors'
import { isExclusive } from 'rollcall-core/model/failover/failover-policy'
import { settingsKey } from 'rollcall-core/model/failover/project-settings'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { dataMountsOf, type Mount, sharesData } from 'rollcall-core/model/placement/project-data'
import { referencesOf } from 'rollcall-core/model/placement/requirements'
import { describeData } from 'rollcall-core/model/placement/wording'
import { isJobIn } from './failover/unit-members.ts'

export interface UpdatePolicy {
  /** With `recreate`, Compose stops all containers of the service before it starts any container of the project. */
  order: 'start-first' | 'stop-first' | 'recreate'
  /** Why the order is not `start-first`. Follows "because it". */
  reason?: string | undefined
  hasData: boolean
  parallelism: number
  delay: Millis
  monitor: Millis | undefined
  failureAction: string | undefined
}

interface PolicyInput {
  project: ComposeProject
  directory: string
  /** `x-rollcall.rolling` or ROLLCALL_ROLLING asks for rolling updates of all services. */
  isRolling: boolean
  /** The services whose containers have anonymous volumes. */
  anonymousVolumes: readonly string[]
}

/** Has the services for which the user has asked for rolling updates. @throws Refusal for an invalid `update_config` */
export function updatePolicies(input: PolicyInput): Record<string, UpdatePolicy> {
  const { project, directory, isRolling, anonymousVolumes } = input
  const mounts = dataMountsOf(project, directory)
  const entries = Object.entries(project.services).flatMap(([name, service]): [string, UpdatePolicy][] => {
    const { order, parallelism = 1, delay = '0', monitor, failure_action } = service.deploy?.update_config ?? {}
    if (isJobIn(project, name) || (order !== 'start-first' && !isRolling)) return []
    if (![undefined, 'rollback', 'pause', 'continue'].includes(failure_action))
      throw new Refusal(
        `services.${name}.deploy.update_config.failure_action is "${failure_action}"; expected rollback, pause or continue`,
      )
    const written = mounts.find((mount) => mount.service === name && mount.isWritable)
    // The containers then share their data as replicas do, and a failed successor is rolled back.
    const mayOverlap =
      order === 'start-first' && written !== undefined && allowsSharedWrites(project) && !exclusionOf(service)
    const data = mayOverlap
      ? undefined
      : written
        ? describeData(written)
        : anonymousVolumes.includes(name)
          ? 'an anonymous volume'
          : undefined
    const hook = data && service.pre_start?.length ? `shares ${data} with its pre_start hook` : undefined
    const entanglement = entanglementOf(project, name, mayOverlap ? [] : mounts) ?? hook
    const exclusion = data ? `writes to ${data}` : order === 'stop-first' ? 'asks for that' : exclusionOf(service)
    const policy: UpdatePolicy = {
      order: entanglement ? 'recreate' : exclusion ? 'stop-first' : 'start-first',
      reason: entanglement ?? exclusion,
      hasData: data !== undefined,
      parallelism: parallelism || Infinity,
      delay: parseDuration(delay),
      monitor: monitor === undefined ? undefined : parseDuration(monitor),
      failureAction: failure_action,
    }
    return [[name, policy]]
  })
  return Object.fromEntries(entries)
}

/** Whether the previous container may start again after its successor has failed under `stop-first`. */
export function mayRollBack({ hasData, failureAction }: UpdatePolicy, isSuccessorRunning: boolean): boolean {
  // A container that runs but is not ready may be converting its data.
  return !hasData || (failureAction === undefined ? !isSuccessorRunning : failureAction === 'rollback')
}

/** Whether the project has `x-rollcall`. The key `rolling` alone does not count, because that key only stands for ROLLCALL_ROLLING. */
const allowsSharedWrites = (project: ComposeProject): boolean =>
  settingsKey in project && Object.keys(project[settingsKey] ?? {}).join() !== 'rolling'

/** Why two containers of the service cannot run on one host. */
function exclusionOf(service: ComposeService): string | undefined {
  const { ports = [], network_mode, devices = [], gpus, deploy, networks = {}, mac_address } = service
  const port = ports.find(({ published = '0' }) => !/^0?$/.test(published))
  if (isExclusive(service.labels)) return 'is exclusive'
  if (network_mode === 'host') return "uses the host's network"
  if (port !== undefined) return `publishes the fixed port ${port.published}`
  if (devices.length > 0 || gpus || deploy?.resources?.reservations?.devices?.length) return 'uses devices'
  const hasAddress = Object.values(networks).some(
    (each) => each?.ipv4_address || each?.ipv6_address || each?.mac_address,
  )
  return hasAddress || mac_address ? 'has a fixed address' : undefined
}

/** Why the previous container cannot keep running until its successor starts. */
function entanglementOf({ services }: ComposeProject, name: string, mounts: readonly Mount[]): string | undefined {
  const service = services[name] as ComposeService
  const [reference] = referencesOf(service)
  if (reference !== undefined) return `refers to ${reference.name} with ${reference.key}`
  const names = [name, service.container_name]
  for (const [other, definition] of Object.entries(services)) {
    const use = referencesOf(definition).find((each) => names.includes(each.name))
    if (use !== undefined) return `is named in ${use.key} of ${other}`
  }
  if (service.pre_stop?.length) return 'has a pre_stop hook'
  const own = mounts.filter((mount) => mount.service === name && mount.isWritable)
  const job = mounts.find(
    (mount) =>
      mount.isWritable &&
      mount.service in (service.depends_on ?? {}) &&
      isJobIn({ services }, mount.service) &&
      own.some((each) => sharesData(each, mount)),
  )
  return job && `shares ${describeData(job)} with ${job.service}`
}
