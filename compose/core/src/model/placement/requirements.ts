/** The hosts that a service can use, apart from ports and from the services that share its host. Pure. */

import { listOf } from '../lists.ts'
import type { ComposeService } from './compose-project.ts'
import { architectureOf, isRoleConstraint, parseConstraint } from './constraints.ts'
import type { HostFacts, PlacementInput } from './placement-shapes.ts'
import type { Mount } from './project-data.ts'
import { networksOf } from './project-networks.ts'
import { describeData } from './wording.ts'

export interface Requirement {
  /** `choice` is the user's label or constraint. `files` is a read-only path of the host, which the user can copy to further hosts. */
  kind: 'choice' | 'data' | 'files' | 'other'
  /** For data, this includes hosts that have left the cluster. */
  hosts: string[]
  /** A clause that follows "because". */
  reason: string
  /** What to do if the requirement is part of a conflict. */
  remedy: string
}

/** What to do about hosts without the private network: nothing, keep services off these hosts, or keep each network on one host. */
export type TunnelPolicy = 'ignore' | 'avoid' | 'tie'

/** @param mounts the service's data that exists only once in the cluster */
export function requirementsOf(
  input: PlacementInput,
  name: string,
  mounts: readonly Mount[],
  policy: TunnelPolicy,
): Requirement[] {
  const service = input.project.services[name] as ComposeService
  const requirements: Requirement[] = []
  const add = (kind: Requirement['kind'], hosts: string[], reason: string, remedy = '') =>
    requirements.push({ kind, hosts, reason, remedy })
  const hostsWhere = (test: (host: HostFacts) => boolean) => input.hosts.filter(test).map((host) => host.name)
  const hostsUnlessKnown = (test: (host: HostFacts) => boolean) => hostsWhere((host) => !host.isReachable || test(host))

  const labelled = labelledHostsOf(service)
  if (labelled.length > 0) {
    const hosts = hostsWhere((host) => labelled.includes(host.name))
    const remedy =
      hosts.length > 0 ? 'Change the label rollcall.host.' : `Use one of the hosts ${listOf(hostsWhere(() => true))}.`
    add('choice', hosts, `${name} has the label rollcall.host=${labelled.join(',')}`, remedy)
  }
  for (const constraint of service.deploy?.placement?.constraints ?? []) {
    const test = parseConstraint(constraint)
    if (!test || isRoleConstraint(constraint)) continue
    const hosts = hostsWhere(test)
    const reason = `the constraint "${constraint}" of ${name} matches ${listOf(hosts) || 'no host'}`
    add('choice', hosts, reason, 'Change deploy.placement.constraints.')
  }

  for (const mount of mounts) {
    const hosts = input.data[mount.key] ?? []
    const kind = input.networkData?.includes(mount.key) ? 'other' : 'data'
    if (hosts.length > 0) add(kind, hosts, `${describeData(mount)} is on ${listOf(hosts)}`, moveAdvice(input, name))
  }
  // Whether an unreachable or removed host has the data is unknown, so assume that it has.
  const silent = [...new Set(Object.values(input.previous[name] ?? {}))].filter(
    (previous) => !input.hosts.some((host) => host.name === previous && host.isReachable),
  )
  if (mounts.length > 0 && silent.length > 0)
    add('data', silent, `${name} ran with its data on ${listOf(silent)}`, moveAdvice(input, name))

  const hostFiles = input.hostFiles?.filter((each) => each.service === name) ?? []
  for (const { path, lackingHosts, formerHosts, mayStay } of hostFiles) {
    const excluded = lackingHosts.filter((host) => !(mayStay && formerHosts.includes(host)))
    if (excluded.length > 0)
      add(
        'files',
        hostsWhere((host) => !excluded.includes(host.name)),
        `${name} mounts ${path}, which is missing or empty on ${listOf(excluded)}`,
        `Copy ${path} to each host that should run ${name}, or remove the mount.`,
      )
  }

  for (const container of foreignContainersOf(input, service)) {
    const host = input.containers[container]
    if (host) add('other', [host], `${name} uses the container ${container} on ${host}`)
  }

  const architectures = architecturesOf(input, name)
  const native = (host: HostFacts) => !host.architecture || !!architectures?.includes(host.architecture)
  // If no host has the architecture, the user relies on emulation.
  if (architectures && input.hosts.some((host) => host.isReachable && native(host)))
    add('other', hostsUnlessKnown(native), `${name} needs the architecture ${architectures.join(' or ')}`)

  for (const { name: network, services, existing, isExternal, isNew, localKey } of networksOf(input)) {
    if (!services.includes(name)) continue
    if (existing?.spansHosts === false)
      add(
        'other',
        hostsUnlessKnown((host) => existing.hosts.includes(host.name)),
        `the network ${network} exists only on ${listOf(existing.hosts)} and does not span hosts`,
        isExternal
          ? 'Remove the network, and create it again in the context rollcall.'
          : 'To recreate the network, run "docker rollcall compose down", which keeps volumes, and then "up" again.',
      )
    else if (existing || (isNew && !localKey && policy === 'avoid')) {
      const hosts = hostsUnlessKnown((host) => host.hasPrivateNetwork)
      const reason = `the network ${network} needs the private network, which is on ${listOf(hosts) || 'no host'}`
      add('other', hosts, reason, 'Set up the private network on the other hosts.')
    }
  }
  return requirements
}

export const pinLabel = 'rollcall.host'

export const labelledHostsOf = ({ labels }: ComposeService): string[] => labels?.[pinLabel]?.match(/[^,\s]+/g) ?? []

export function architecturesOf({ project, architectures }: PlacementInput, name: string): string[] | undefined {
  const platform = project.services[name]?.platform?.split('/')[1]
  if (platform) return [architectureOf(platform)]
  return architectures[name]?.length ? architectures[name] : undefined
}

/** The keys with which a service uses the namespaces or volumes of a `service:NAME` or `container:NAME`. */
export function referencesOf(service: ComposeService): { key: string; kind: string; name: string }[] {
  const values = [
    ...(['network_mode', 'pid', 'ipc'] as const).map((key) => [key, service[key]]),
    ...(service.volumes_from ?? []).map((from) => [
      'volumes_from',
      from.replace(/^(?!container:|service:)/, 'service:'),
    ]),
    // On Docker's default bridge, a link is an entry in /etc/hosts.
    ...(service.network_mode === 'bridge' ? (service.links ?? []) : []).map((link) => ['links', `service:${link}`]),
  ]
  return values.flatMap(([key = '', value = '']) => {
    const [kind = '', name] = value.split(':')
    return name ? [{ key, kind, name }] : []
  })
}

/** The service of the project that a container name belongs to. */
export function serviceOfContainer(
  { project }: Pick<PlacementInput, 'project'>,
  container: string,
): string | undefined {
  return Object.entries(project.services).find(([name, { container_name }]) =>
    container_name ? container_name === container : container.replace(/-\d+$/, '') === `${project.name}-${name}`,
  )?.[0]
}

export const foreignContainersOf = (input: PlacementInput, service: ComposeService): string[] =>
  referencesOf(service)
    .filter(({ kind, name }) => kind === 'container' && !serviceOfContainer(input, name))
    .map(({ name }) => name)

const moveAdvice = ({ project }: PlacementInput, name: string): string =>
  // A container of `docker run` has no project.
  project.name === ''
    ? 'Data does not move with a container.'
    : `Data does not move with a service. To move ${name} with its data, run "docker rollcall move ${project.name} ${name} HOST".`
