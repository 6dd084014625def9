/**
 * Finds the guarded ports that a new container would open to strangers without consent. A port is not new if a container of the same
 * service already has the port on a public address, on any host. Of a container on a lost host, only the ports in `rollcall.publish`
 * count, because any other port gets a new address.
 */
import { valuesOfSetting } from 'registrator/service-settings'
import { proxyContainer } from 'registry/entry-point'
import { type GuardedPort, guardedPortsOf, hasConsent, isPublicPort, type Program } from 'registry/guarded-ports'
import { isWildcard } from 'registry/ip'
import { listedPortsOf, requestedPortsOf } from 'registry/running-ports'
import type { ContainerRequest, Labels } from 'rollcall-core/model/docker-shapes'
import { asksForOwnFailover } from 'rollcall-core/model/failover/failover-policy'
import { hasSchedule } from 'rollcall-core/model/jobs/job-labels'
import { union } from 'rollcall-core/model/lists'
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { labelledHostsOf } from 'rollcall-core/model/placement/requirements'
import { newService } from 'rollcall-core/model/requested-project'
import { HostAddresses } from '../../engine/host-addresses.ts'
import { settingsOfService } from '../../model/claims/container-claims.ts'
import { exposedPortsOf, tcpPortsIn } from '../../model/sites/http-ports.ts'
import { imagesOfService } from '../../resources/images/project-images.ts'
import type { ImageDetails } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import { containersOf, type ProjectState } from '../projects/project-state.ts'

interface PlannedService {
  /** Has the service and its networks. */
  project: ComposeProject
  name: string
  /** The hosts on which the service can run without another command. */
  hosts: readonly string[]
}

export interface AddedPort extends GuardedPort {
  /** The hosts on which the port would answer at a public address. */
  publicHosts: string[]
}

/** A port of an existing container, with the hosts on which the port can answer. */
type PresentPort = GuardedPort & { hosts: readonly string[] }

export async function addedPublicPorts(
  resources: Resources,
  state: ProjectState,
  planned: PlannedService,
): Promise<AddedPort[]> {
  const service = planned.project.services[planned.name] as ComposeService
  if (hasSchedule(service.labels)) return []
  const program = programOf(service)
  const hostsOf = (port: GuardedPort, hosts: readonly string[]): readonly string[] =>
    port.isOnEveryHost ? resources.hosts.all.map(({ name }) => name) : hosts
  const containers = containersOf(state, planned.name)
  const presentPortsOf = ({ host, container }: HostContainer, facts: Partial<Program>): PresentPort[] => {
    const { Labels: labels, Command: command = program.command } = container
    const hosts = union([host], recordedTakeoverHosts(resources, state, planned.name, labels))
    const ports = guardedPortsOf({ ...program, labels, command, ...facts })
    return ports.map((port) => ({ ...port, hosts: hostsOf(port, hosts) }))
  }
  const addedTo = (present: readonly PresentPort[]): GuardedPort[] =>
    guardedPortsOf(program).filter(
      (port) =>
        !hasConsent(port, program.labels) && !present.some((each) => covers(each, port, hostsOf(port, planned.hosts))),
    )

  const present = containers.flatMap((each) => presentPortsOf(each, listedFacts(each)))
  if (addedTo(present).length === 0) return []
  // The list lacks the ports of a stopped container, and does not tell which ports Docker has chosen.
  for (const each of containers) present.push(...presentPortsOf(each, await inspectedFacts(resources, each)))
  const candidates = addedTo(present)
  if (candidates.length === 0) return []

  const addresses = await HostAddresses.read(resources)
  const added: AddedPort[] = []
  for (const port of candidates) {
    const publicHosts = hostsOf(port, planned.hosts).filter((host) => isPublicPort(port, addresses.of([host])))
    const wasPublic = present.some((each) => isSamePort(each, port) && isPublicPort(each, addresses.of(each.hosts)))
    if (wasPublic || (port.kind !== 'relay' && publicHosts.length === 0)) continue
    if (containers.length === 0 && (await isAnnounced(resources, state, port))) continue
    if (port.kind === 'site' && !(await isPrivateRoute(resources, state, planned, port))) continue
    added.push({ ...port, publicHosts })
  }
  return added
}

/** The project of a single container. */
export function projectOfRequest(project: string, name: string, request: ContainerRequest): ComposeProject {
  const { Entrypoint, Cmd, ExposedPorts } = request as ContainerRequest & ProgramSettings
  const result: ComposeProject = { name: project, services: {} }
  result.services[name] = {
    ...newService(result, request),
    labels: request.Labels,
    environment: Object.fromEntries((request.Env ?? []).map((line) => line.split(/=(.*)/s))),
    command: [Entrypoint ?? [], Cmd ?? []].flat(),
    expose: Object.keys(ExposedPorts ?? {}),
  }
  return result
}

interface ProgramSettings {
  Entrypoint?: string[] | string | null
  Cmd?: string[] | string | null
}

/** The hosts replace a lost standby themselves, so each host counts that the label `rollcall.host` of all these services allows. */
export function takeoverHosts({ hosts }: Resources, services: readonly ComposeService[]): string[] {
  const choices = services.map(labelledHostsOf).filter(({ length }) => length > 0)
  return hosts.all.map(({ name }) => name).filter((name) => choices.every((choice) => choice.includes(name)))
}

/** Empty if the service's last deployment has asked for no failover. */
export function recordedTakeoverHosts(
  resources: Resources,
  state: ProjectState,
  name: string,
  labels: Labels,
): string[] {
  const { services } = state.record
  const { failoverSettings, defaultFailover } = services[name] ?? {}
  if (failoverSettings === undefined && !asksForOwnFailover(labels, defaultFailover)) return []
  const companions = Object.keys(services)
    .filter((other) => other !== name && failoverSettings?.isMember && services[other]?.failoverSettings?.isMember)
    .flatMap((other) => containersOf(state, other).map(({ container }) => ({ labels: container.Labels })))
  return takeoverHosts(resources, [{ labels }, ...companions])
}

/** Assumes a network that spans hosts, which `isPrivateRoute` checks. */
function programOf(service: ComposeService): Program {
  const { image = '', command, labels = {}, network_mode, ports = [] } = service
  const { entrypoint } = service as { entrypoint?: string[] | null }
  return {
    image,
    command: [...(entrypoint ?? []), ...(command ?? [])].join(' '),
    labels,
    usesHostNetwork: network_mode === 'host',
    publishedPorts: ports.map(({ host_ip = '', published = '', target, protocol = 'tcp' }) => ({
      address: host_ip,
      hostPort: published,
      containerPort: target,
      protocol,
    })),
    exposedPorts: exposedPortsOf(service),
    isInSpanningNetwork: true,
  }
}

const listedFacts = ({ container }: HostContainer): Partial<Program> => ({
  usesHostNetwork: container.HostConfig?.NetworkMode === 'host',
  publishedPorts: listedPortsOf(container),
})

/** Compose may have removed the container since the command began. */
async function inspectedFacts({ hosts }: Resources, present: HostContainer): Promise<Partial<Program>> {
  const host = hosts.all.find(({ name }) => name === present.host)
  const details = await host?.engine.containers.find(present.container.Id)
  if (details === undefined) return listedFacts(present)
  const { NetworkMode, PortBindings } = details.HostConfig
  return { usesHostNetwork: NetworkMode === 'host', publishedPorts: requestedPortsOf(PortBindings) }
}

const isSamePort = (one: GuardedPort, other: GuardedPort): boolean =>
  one.kind === other.kind &&
  one.hostPort === other.hostPort &&
  one.containerPort === other.containerPort &&
  one.protocol === other.protocol

/** Whether the existing port answers wherever the new port would. */
const covers = (present: PresentPort, port: GuardedPort, hosts: readonly string[]): boolean =>
  isSamePort(present, port) &&
  (port.kind === 'relay' || present.address === '' || isWildcard(present.address)) &&
  hosts.every((host) => present.hosts.includes(host))

/** Whether the port already follows a container of the project. The announcement outlasts a failed host. */
async function isAnnounced({ networks }: Resources, { name }: ProjectState, port: GuardedPort): Promise<boolean> {
  if (!port.isOnEveryHost || name === '') return false
  const owners = (await networks.survey()).portOwners.filter(({ project }) => project === name)
  return owners.some(({ ports }) =>
    ports.some((each) => `${each.port}` === port.hostPort && each.protocol === port.protocol),
  )
}

/** Whether Rollcall's Traefik would reach this port of the container without the published port. */
async function isPrivateRoute(
  resources: Resources,
  { otherContainers }: ProjectState,
  { project, name, hosts }: PlannedService,
  port: GuardedPort,
): Promise<boolean> {
  const hasTraefik = otherContainers.some(({ value }) => value.Names.includes(`/${proxyContainer}`))
  const hasOwnAddress = valuesOfSetting(settingsOfService(project.services[name] ?? {}), 'ip').length > 0
  if (!hasTraefik || hasOwnAddress) return false
  const { networks, privateNetworkHosts } = await resources.networks.survey()
  const isSpanning = networksOf({ project, networks }).some(
    ({ services, existing, localKey }) => services.includes(name) && (existing?.spansHosts ?? localKey === undefined),
  )
  if (!isSpanning || !hosts.some((host) => privateNetworkHosts.includes(host))) return false
  // Without a label for the port, Traefik prefers a lower port of the image.
  const [image] = imagesOfService(project, name)
  const copies = await resources.hosts.collect<ImageDetails>(`/images/${image}/json`).catch(() => [])
  const imagePorts = copies.flatMap(({ value }) => tcpPortsIn(Object.keys(value.Config?.ExposedPorts ?? {})))
  const program = programOf(project.services[name] as ComposeService)
  const exposedPorts = [...program.exposedPorts, ...imagePorts]
  return guardedPortsOf({ ...program, exposedPorts }).some((each) => isSamePort(each, port))
}
