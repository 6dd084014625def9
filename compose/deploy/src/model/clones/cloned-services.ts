/** Decides which services of a project a clone can run without reaching beyond itself. Pure. */

import { posix } from 'node:path'
import { dependenciesOf } from 'rollcall-core/model/backups/backed-up-containers'
import { isSystemPath } from 'rollcall-core/model/data-places'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { hostState } from 'rollcall-core/model/placement/drained-hosts'
import { requestedMounts, sharedContainers } from 'rollcall-core/model/requested-project'
import { type ContainerSpecification, identityOfSpecification, isJob } from 'rollcall-core/model/revision'
import { inStartOrder } from 'rollcall-core/model/start-order'

/** One container for each service, by the name of the service. */
export type Specifications = ReadonlyMap<string, ContainerSpecification>

interface ServiceChoice {
  /** In the order in which they start. */
  services: string[]
  /** A sentence for each service that is left out. */
  omissions: string[]
}

interface HostAccess {
  Privileged?: boolean
  CapAdd?: string[] | null
  DeviceCgroupRules?: string[] | null
}

/** A container can neither change the host nor reach a program through these paths, if it mounts them read-only. */
const staticPaths =
  /^\/(dev\/(null|zero|u?random)|etc\/(localtime|timezone|machine-id|os-release|passwd|group))$|^\/usr\/(share\/zoneinfo|(local\/)?(s?bin|lib))(\/|$)/
/** Programs of the host keep their sockets here, and a read-only mount does not prevent a connection. */
const socketDirectories = /^\/(tmp|var\/(tmp|spool|lib\/(mysql|postgresql|redis)))(\/|$)/
/** With these, a container can leave its network. */
const escapingCapabilities = /^(CAP_)?(ALL|NET_ADMIN|SYS_ADMIN|SYS_MODULE|SYS_RAWIO)$/i

export const isStaticPath = (path: string): boolean => staticPaths.test(path)

/** The mounts of the host's own paths, as opposed to volumes and the files of the project. */
export function hostMountsOf(specification: ContainerSpecification): ReturnType<typeof requestedMounts> {
  const { directory } = identityOfSpecification(specification)
  const ownPaths = specification.projectMounts.map(({ path }) => posix.resolve(directory, path))
  return requestedMounts(specification.request).filter(
    ({ type, source }) => type === 'bind' && !ownPaths.includes(source),
  )
}

/** What the container needs from its host, such as "its host's network". Undefined for nothing. */
function hostNeedOf(specification: ContainerSpecification): string | undefined {
  const settings: ContainerRequest['HostConfig'] & HostAccess = specification.request.HostConfig
  const { NetworkMode, PidMode, IpcMode, UTSMode, Devices, DeviceRequests, DeviceCgroupRules, CapAdd } = settings
  if (NetworkMode === 'host') return "its host's network"
  if ([PidMode, IpcMode, UTSMode].includes('host')) return 'a namespace of its host'
  if (settings.Privileged) return 'the privileges of its host'
  if (Devices?.length || DeviceRequests?.length || DeviceCgroupRules?.length) return 'devices of its host'
  const capability = CapAdd?.find((each) => escapingCapabilities.test(each))
  if (capability !== undefined) return `the capability ${capability}`
  const mount = hostMountsOf(specification).find(({ source, read_only }) => {
    const path = posix.resolve(source)
    const mayHaveSockets = read_only && (hostState.test(path) || socketDirectories.test(path))
    return !isStaticPath(path) && (isSystemPath(path) || mayHaveSockets)
  })
  return mount && `${mount.source} of its host`
}

/** @param named empty for all services @throws PluginError if a named service is unknown or cannot run, or if no service can */
export function chooseServices(project: string, all: Specifications, named: readonly string[]): ServiceChoice {
  const unknown = named.find((name) => !all.has(name))
  if (unknown !== undefined)
    throw new PluginError(
      404,
      `project ${project} had no service ${JSON.stringify(unknown)} at that time. Its services: ${listOf([...all.keys()])}`,
    )
  const labels = [...all.values()].map(({ request }) => request.Labels)
  const specificationOf = (service: string): ContainerSpecification => all.get(service) as ContainerSpecification
  const serviceNamed = (container: string): string | undefined =>
    [...all].find(([, { name }]) => name === container)?.[0]
  const needsOf = (service: string): string[] => {
    const { request } = specificationOf(service)
    const companions = sharedContainers(request).flatMap((name) => serviceNamed(name) ?? [])
    return union(dependenciesOf(request.Labels), companions).filter((name) => all.has(name))
  }
  const ordered = inStartOrder(named.length > 0 ? named : [...all.keys()].sort(), needsOf)
  const services: string[] = []
  const omissions: string[] = []
  for (const service of ordered) {
    const specification = specificationOf(service)
    const companion = sharedContainers(specification.request).find(
      (name) => !services.includes(serviceNamed(name) ?? ''),
    )
    const need = hostNeedOf(specification) ?? (companion && `the container ${companion}`)
    const reason = isJob(service, labels) ? 'is a job' : need && `needs ${need}`
    if (reason && named.includes(service))
      throw new Refusal(`a clone cannot run ${service}, because the service ${reason}. Name only other services.`)
    if (reason) omissions.push(`Leave out ${service}, which ${reason}.`)
    else services.push(service)
  }
  if (services.length === 0)
    throw new Refusal([`a clone can run no service of ${project}:`, ...omissions].join('\n  - '))
  return { services, omissions }
}
