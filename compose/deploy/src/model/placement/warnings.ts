/** What a valid placement does differently from what the user may expect. Pure. */

import { listOf } from 'rollcall-core/model/lists'
import { isRoleConstraint } from 'rollcall-core/model/placement/constraints'
import { type Group, replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { Placement, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { architecturesOf, labelledHostsOf } from 'rollcall-core/model/placement/requirements'
import { describeData, readOnlyAdvice } from 'rollcall-core/model/placement/wording'

export function warningsOf(input: PlacementInput, groups: readonly Group[], placed: Placement['services']): string[] {
  const { project, hosts } = input
  const warnings = new Set<string>()
  const hostsOf = (names: string[]) => new Set(names.flatMap((name) => Object.values(placed[name]?.replicas ?? {})))
  const isSplit = (names: string[]) => hostsOf(names).size > 1

  for (const { services, ties } of groups) {
    const replicated = services.filter((name) => placed[name] && replicaCountOf(project.services[name]) > 1)
    if (replicated.length === 0 || hosts.length === 1) continue
    if (ties.some((tie) => tie.mount?.kind === 'volume' && replicated.every((name) => tie.services.includes(name))))
      continue
    for (const { mount } of ties)
      if (mount?.isWritable && mount.kind !== 'volume')
        warnings.add(
          `The replicas of ${listOf(replicated)} stay on one host, because ${describeData(mount)} is writable. ${readOnlyAdvice(mount)}`,
        )
  }

  for (const [name, service] of Object.entries(project.services)) {
    if (!placed[name]) continue
    const unknown = labelledHostsOf(service).filter((label) => !hosts.some((host) => host.name === label))
    if (unknown.length > 0)
      warnings.add(`The label rollcall.host of ${name} names ${listOf(unknown)}, which the cluster does not have.`)
    for (const constraint of service.deploy?.placement?.constraints?.filter(isRoleConstraint) ?? [])
      warnings.add(`The constraint "${constraint}" of ${name} is ignored, because hosts have no Swarm roles.`)
    const needed = architecturesOf(input, name)
    if (needed && hosts.every(({ architecture }) => architecture && !needed.includes(architecture)))
      warnings.add(
        `No host has the architecture ${needed.join(' or ')}, so ${name} needs emulation or a special runtime.`,
      )
    const usesSocket = service.use_api_socket || service.volumes?.some(({ source }) => source?.endsWith('/docker.sock'))
    if (usesSocket && isSplit(Object.keys(placed)))
      warnings.add(`${name} mounts Docker's socket, which shows only the containers of its own host.`)
    for (const { source = '', read_only } of service.volumes ?? [])
      if (!read_only && project.parentPaths?.includes(source))
        warnings.add(
          `${name} mounts ${source} from its host, because the path is writable and outside of the project directory. To copy the path from this machine, mount it with :ro.`,
        )
    for (const dependency of Object.keys(service.depends_on ?? {})) {
      const usesHostNetwork = [name, dependency].find((user) => project.services[user]?.network_mode === 'host')
      if (
        usesHostNetwork &&
        [...hostsOf([name])].some((host) => placed[dependency] && !hostsOf([dependency]).has(host))
      )
        warnings.add(
          `${name} runs on another host than its dependency ${dependency}. ${usesHostNetwork} uses the host's network, so they cannot connect through localhost or the service name.`,
        )
    }
  }

  for (const { name, services, existing } of networksOf(input))
    if (existing?.spansHosts === false && isSplit(services))
      warnings.add(`The network ${name} does not span hosts. It connects only the containers that share a host.`)
  return [...warnings]
}
