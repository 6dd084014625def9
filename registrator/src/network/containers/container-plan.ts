/** The addresses, Meta, rules and names that follow from the containers of all hosts. Pure. */
import { proxyContainer } from 'registry/entry-point'
import { withReplicas } from 'registry/replicas'
import { networksMeta, withEndpoints } from 'registry/spanning-networks'
import type { Subnet } from '../../subnet.ts'
import { rangesOf } from '../address-ranges.ts'
import { type ContainerRules, mergedRules } from '../firewall/chain.ts'
import { forwardRules } from '../firewall/forward-rules.ts'
import type { Ingress } from '../firewall/fragmentation.ts'
import { type ListenerTarget, listenerRules } from '../firewall/listener-rules.ts'
import { memberRules } from '../firewall/member-rules.ts'
import { detourChain, detourRules, type OutageRules, outageRules } from '../firewall/outage-rules.ts'
import { proxySources, siteRules } from '../firewall/site-rules.ts'
import { spanningRules } from '../firewall/spanning-rules.ts'
import type { HostEntry } from '../host-entries.ts'
import { bridge, type Route } from '../kernel-state.ts'
import type { OutageStages } from '../outages/outage.ts'
import { withPortOwners } from '../ports/following-ports.ts'
import type { Forward } from '../spanning/forwards.ts'
import { planSpanning, type SpanningPlan } from '../spanning/spanning-plan.ts'
import type { ContainerObservation } from './container-observer.ts'
import type { HostPorts } from './host-ports.ts'
import type { ProjectPlan } from './listed-projects.ts'
import { readMembers, withMembers } from './member-meta.ts'
import { MemberNames } from './member-names.ts'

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

export interface ContainerPlan {
  rules: ContainerRules
  outages: OutageRules
  ingresses: Ingress[]
  hostPorts: HostPorts
  /** The address blocks of the hosts that share a project with this host, including its own. */
  blocks: ReadonlyMap<string, Subnet>
  meta: Readonly<Record<string, string>>
  projects: ProjectPlan
  memberNames: MemberNames
  spanning: SpanningPlan | undefined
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
  const { docker, resolver, listener } = input
  const cacheKey = {
    docker,
    rest: JSON.stringify([own.host, own.subnet, others, routes, hasDns, vacated, listener, reservedPairs, [...stages]]),
  }
  if (previous?.cacheKey.docker === docker && previous.cacheKey.rest === cacheKey.rest) return previous
  const { containers, members, bridges } = docker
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
  const projects = input.projectPlanner.planProjects({
    projects: input.projects,
    containers,
    resolver,
    slots: previous?.projects.slots ?? input.savedSlots,
    own,
    others,
    routes,
    otherMeta: { ...networks, ...reserved },
  })
  const { meta, local, blocks } = projects
  const replicas = spanning?.containers.flatMap(({ replica }) => replica ?? []) ?? []
  const allMeta = withReplicas(
    withMembers(withEndpoints({ ...networks, ...meta, ...reserved }, endpoints), members),
    replicas,
  )
  const remoteMembers = others.flatMap((entry) => readMembers(entry).map((each) => ({ ...each, host: entry.host })))
  const clients = [...local, ...members].flatMap(({ attachments }) => attachments)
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
      projects.rules,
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
    hostPorts: docker.hostPorts,
    memberNames: new MemberNames(members, remoteMembers),
    warnings: [...projects.warnings, ...warningsOf(input)],
    projects,
    blocks,
    spanning,
    cacheKey,
  }
}

function warningsOf({ projects, docker }: ContainerInput): string[] {
  const warnings: string[] = []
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
