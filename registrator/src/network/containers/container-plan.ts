/** The addresses, Meta, rules and names that follow from the containers of all hosts. Pure. */
import { proxyContainer } from 'registry/entry-point'
import { nameFaultTexts } from 'registry/project-words'
import { type ProjectContainer, projectMeta, publishedName, readProjects } from 'registry/projects'
import { withReplicas } from 'registry/replicas'
import { networksMeta, withEndpoints } from 'registry/spanning-networks'
import { addressIn, type Subnet } from '../../subnet.ts'
import { type ContainerRules, mergedRules } from '../firewall/chain.ts'
import { forwardRules } from '../firewall/forward-rules.ts'
import type { Ingress } from '../firewall/fragmentation.ts'
import { type ListenerTarget, listenerRules } from '../firewall/listener-rules.ts'
import { memberRules } from '../firewall/member-rules.ts'
import { detourChain, detourRules, type OutageRules, outageRules } from '../firewall/outage-rules.ts'
import { proxySources, siteRules } from '../firewall/site-rules.ts'
import { spanningRules } from '../firewall/spanning-rules.ts'
import { Neighbourhood, remoteContainers } from '../host-by-host/neighbourhood.ts'
import { projectRules } from '../host-by-host/project-rules.ts'
import { addressCount, assignSlots, blockOf, rangesOf, type Slots } from '../host-by-host/tunnel-addresses.ts'
import type { HostEntry } from '../host-entries.ts'
import { bridge, type Route } from '../kernel-state.ts'
import { pairDigest } from '../names/listener-protocol.ts'
import type { OutageStages } from '../outages/outage.ts'
import { withPortOwners } from '../ports/following-ports.ts'
import type { Forward } from '../spanning/forwards.ts'
import { planSpanning, type SpanningPlan } from '../spanning/spanning-plan.ts'
import type { ContainerObservation } from './container-observer.ts'
import { isNdots, type LocalContainer } from './local-containers.ts'
import { readMembers, withMembers } from './member-meta.ts'

/** `listener`: undefined if this host has no DNS listener. */
export type ContainerInput = ContainerObservation & { listener: ListenerTarget | undefined }

/** The rest of the cluster and of this host. */
interface Surroundings {
  own: HostEntry
  others: readonly HostEntry[]
  routes: readonly Route[]
  /** Whether the agent is responding to DNS queries. */
  hasDns: boolean
  /** Addresses in the network `rollcall` that containers have given up. */
  vacated: readonly string[]
  /** The forwards of inherited addresses that this host has applied. */
  forwards: readonly Forward[]
  /** The MTU of the tunnel. Undefined if this host may not join networks that span hosts. */
  spanningMtu: number | undefined
  /** The number of Meta pairs to leave for the tunnel's paths and devices. */
  reservedPairs: number
  stages: OutageStages
}

/** Another host that lists projects, its address in the tunnel, and what the two hosts know of each other. */
export interface PeerDigest {
  host: string
  address: string
  projects: readonly string[]
  digest: string
}

export interface ContainerPlan {
  rules: ContainerRules
  outages: OutageRules
  ingresses: Ingress[]
  /** The address blocks of the hosts that share a project with this host, including its own. */
  blocks: ReadonlyMap<string, Subnet>
  meta: Readonly<Record<string, string>>
  neighbourhood: Neighbourhood
  spanning: SpanningPlan | undefined
  digests: PeerDigest[]
  slots: Slots
  /** Sentences for the health check of this host. */
  warnings: string[]
  /** The input of this plan. The same input reuses the plan, which may have thousands of rules. */
  cacheKey: { docker: ContainerObservation['docker']; rest: string }
}

export function planContainers(
  input: ContainerInput,
  { own, others, routes, hasDns, vacated, forwards, spanningMtu: mtu, reservedPairs, stages }: Surroundings,
  previous: ContainerPlan | undefined,
): ContainerPlan {
  const { projects, docker, resolver, savedSlots, listener } = input
  const cacheKey = {
    docker,
    rest: JSON.stringify([own.host, own.subnet, others, routes, hasDns, vacated, listener, reservedPairs, [...stages]]),
  }
  if (previous?.cacheKey.docker === docker && previous.cacheKey.rest === cacheKey.rest) return previous
  const { containers, members, bridges } = docker
  const { slots, addressed, unaddressed } = withAddresses(containers, own, previous?.slots ?? savedSlots)
  const runningFirst = addressed.toSorted((one, other) => Number(other.isRunning) - Number(one.isRunning))
  const proxy = members.find(({ name }) => name === proxyContainer)
  const spanning =
    mtu === undefined || docker.usesNftables
      ? undefined
      : planSpanning(docker.spanning, others, routes, previous?.spanning, forwards, stages, proxy !== undefined)
  const sources = proxySources(proxy, spanning?.networks ?? [])
  const nameservers = [...resolver.servers, ...resolver.fallbacks.filter((each) => !each.startsWith('127.'))].slice(
    0,
    2,
  )
  const announced = spanning && mtu && networksMeta({ ...spanning.announced, mtu, nameservers, forwardsPorts: true })
  const networks = announced ? withPortOwners(announced, docker.portOwners) : {}
  const endpoints = spanning?.containers.flatMap((each) => each.endpoints) ?? []
  const reserved = Object.fromEntries(Array.from({ length: reservedPairs }, (_, at) => [`reserved-${at}`, '']))
  const { meta, leftOut } = projectMeta(projects, runningFirst, { ...networks, ...reserved })
  const replicas = spanning?.containers.flatMap(({ replica }) => replica ?? []) ?? []
  const allMeta = withReplicas(
    withMembers(withEndpoints({ ...networks, ...meta, ...reserved }, endpoints), members),
    replicas,
  )
  // Read the Meta back as other hosts do, so that both sides compare the same names.
  const published = new Map(readProjects(own.host, meta).containers.map((each) => [each.name, each]))
  const local = containers.flatMap(({ name, attachments, startedAt }) => {
    const container = published.get(name)
    const renamed = attachments.map((each) => ({ ...each, network: publishedName(each.network) }))
    return container === undefined ? [] : { ...container, attachments: renamed, startedAt }
  })
  const { remote, blocks, warnings } = remoteContainers(projects, others, routes)
  if (projects.length > 0) blocks.set(own.host, blockOf(own.subnet))
  const remoteMembers = others.flatMap((entry) => readMembers(entry).map((each) => ({ ...each, host: entry.host })))
  const clients = [...local, ...members].flatMap(({ attachments }) => attachments)
  const digests = others
    .filter(({ host }) => blocks.has(host))
    .map((other) => ({
      ...{ host: other.host, address: addressIn(other.subnet, 1), digest: pairDigest(meta, other.meta) },
      projects: readProjects(other.host, other.meta).projects,
    }))
  const unavailable = others.flatMap((entry) => {
    const stage = stages.get(entry.host)
    return stage === undefined ? [] : { ...entry, stage, ranges: rangesOf(entry, { blocks, spanning }) }
  })
  return {
    outages: outageRules(unavailable, spanning?.networks ?? [], members),
    rules: mergedRules([
      { chains: detourChain(spanning?.networks ?? []) },
      ...(spanning?.networks.map(detourRules) ?? []),
      spanning ? siteRules(spanning, sources, own.subnet) : {},
      spanningRules(spanning?.networks ?? [], sources),
      ...(spanning?.networks.map(forwardRules) ?? []),
      ...(projects.length > 0 ? [projectRules(local, remote)] : []),
      memberRules(members, own.subnet, vacated),
      ...(listener
        ? [
            listenerRules(listener, {
              servers: resolver.servers,
              hasDns,
              subnet: own.subnet,
              bridges,
              clients,
              projects: local,
              spanning,
            }),
          ]
        : []),
    ]),
    // The network `rollcall` keeps the MTU with which it was created.
    ingresses: [...clients, ...(members.length > 0 ? [{ bridge }] : [])],
    meta: Object.fromEntries(Object.entries(allMeta).filter(([key]) => !(key in reserved))),
    neighbourhood: new Neighbourhood({ containers: local, members }, { containers: remote, members: remoteMembers }),
    warnings: [...warnings, ...warningsOf(input, Math.max(leftOut, unaddressed))],
    ...{ blocks, spanning, digests, slots, cacheKey },
  }
}

/** Gives each running container a tunnel address, and while addresses are left, a further address for each network after its first. */
function withAddresses(
  containers: readonly LocalContainer[],
  { host, subnet }: HostEntry,
  before: Slots,
): { slots: Slots; addressed: ProjectContainer[]; unaddressed: number } {
  const networksOf = ({ attachments }: LocalContainer) => attachments.filter(({ isOwn }) => isOwn)
  const first = containers.filter((each) => networksOf(each).length > 0).map(({ name }) => name)
  const further = containers.flatMap((each) =>
    networksOf(each)
      .slice(1)
      .map(({ network }) => `${each.name}/${network}`),
  )
  const wanted = new Set([...first, ...further.slice(0, Math.max(0, addressCount - first.length))])
  const slots = assignSlots([...wanted], before)
  const used = slots.filter(([name]) => wanted.has(name))
  const addresses = new Map(used.map(([name, slot]) => [name, addressIn(blockOf(subnet), slot)]))
  const addressed = containers.map((container) => ({
    ...{ ...container, host, address: addresses.get(container.name) ?? '' },
    networks: container.networks.map((network) => {
      const address = addresses.get(`${container.name}/${network.name}`)
      return address === undefined ? network : { ...network, address }
    }),
  }))
  return { slots, addressed, unaddressed: first.length - addressCount }
}

/** @param excess the number of containers that other hosts do not learn of */
function warningsOf({ projects, docker, resolver }: ContainerInput, excess: number): string[] {
  const warnings: string[] = []
  if (resolver.options.some(isNdots) && docker.containers.some(({ nameFault }) => nameFault === 'ndots'))
    warnings.push(`containers in multi-host projects inherit ndots from this host: ${nameFaultTexts.ndots}`)
  if (excess > 0)
    warnings.push(
      `${excess} project containers are not visible to other hosts: this host has too many. Remove some containers, or list fewer projects in --projects`,
    )
  if (
    docker.usesNftables &&
    (projects.length > 0 ||
      docker.spanning.parts.length > 0 ||
      docker.members.some(({ needsTranslation }) => needsTranslation))
  )
    warnings.push(
      `Docker's nftables backend blocks traffic between hosts: multi-host projects, and containers that are in "rollcall" and another network, require the iptables backend. Set "firewall-backend": "iptables" in /etc/docker/daemon.json, then run "systemctl restart docker", which restarts all containers`,
    )
  for (const { name, network } of docker.bypassing)
    warnings.push(
      `${name} bypasses the tunnel: its default route is in the network ${network}, so its packets for other hosts leave unencrypted and do not arrive. Disconnect it from ${network}, or give one of its bridge networks "gw_priority: 1", which requires Docker 28`,
    )
  return warnings
}
