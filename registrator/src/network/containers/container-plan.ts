/** The addresses, Meta, rules and names of the Compose projects that span hosts. Pure. */
import { nameFaultTexts } from 'registry/project-words'
import { type ProjectContainer, projectMeta, readProjects } from 'registry/projects'
import { addressIn } from '../../subnet.ts'
import { projectRules } from '../firewall/project-rules.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Route } from '../kernel-state.ts'
import type { DesiredProjects } from '../network-plan.ts'
import type { ContainerObservation } from './container-observer.ts'
import { isNdots } from './local-containers.ts'
import { Neighbourhood, remoteContainers } from './neighbourhood.ts'
import { addressCount, assignSlots, blockOf, type Slots } from './tunnel-addresses.ts'

/** `ports`: those of the DNS listener, or why it has none. */
export type ProjectInput = ContainerObservation & { ports: { udp: number; tcp: number } | Error }

export interface ProjectPlan {
  rules: DesiredProjects
  meta: Readonly<Record<string, string>>
  neighbourhood: Neighbourhood
  slots: Slots
  /** Sentences for the health check of this host. */
  warnings: string[]
  /** The input of this plan. The same input reuses the plan, which may have thousands of rules. */
  cacheKey: { docker: object; rest: string }
}

export function planProjects(
  { names, docker, resolver, savedSlots, dnsAddress, ports }: ProjectInput,
  own: HostEntry,
  others: readonly HostEntry[],
  routes: readonly Route[],
  previous: ProjectPlan | undefined,
): ProjectPlan {
  const cacheKey = { docker, rest: JSON.stringify([own.host, own.subnet, others, routes, ports]) }
  if (previous?.cacheKey.docker === docker && previous.cacheKey.rest === cacheKey.rest) return previous
  const { containers, bridges } = docker
  const attached = containers.filter((each) => each.attachments.some(({ isOwn }) => isOwn)).map(({ name }) => name)
  const slots = assignSlots(attached, previous?.slots ?? savedSlots)
  const used = slots.filter(([name]) => attached.includes(name))
  const addresses = new Map(used.map(([name, slot]) => [name, addressIn(blockOf(own.subnet), slot)]))
  const runningFirst = containers
    .map((each) => ({ ...each, host: own.host, address: addresses.get(each.name) ?? '' }))
    .sort((one, other) => Number(other.isRunning) - Number(one.isRunning))
  const { meta, leftOut } = projectMeta(names, runningFirst)
  // Read the Meta back as other hosts do, so that both sides compare the same names.
  const published = new Map(readProjects(own.host, meta).containers.map((each) => [each.name, each]))
  const local = containers.flatMap(({ name, attachments }) =>
    published.has(name) ? { ...(published.get(name) as ProjectContainer), attachments } : [],
  )
  const { remote, blocks, warnings } = remoteContainers(names, others, routes)
  if (resolver.options.some(isNdots) && local.some(({ nameFault }) => nameFault === 'ndots'))
    warnings.push(`containers in multi-host projects inherit ndots from this host: ${nameFaultTexts.ndots}`)
  const excess = Math.max(leftOut, attached.length - addressCount)
  if (excess > 0)
    warnings.push(
      `${excess} project containers are not visible to other hosts: this host has too many. Remove some containers, or list fewer projects in --projects`,
    )
  const listener = ports instanceof Error ? undefined : { address: dnsAddress, ...ports, servers: resolver.servers }
  const rules = { ...projectRules(local, remote, bridges, listener), blocks }
  return { rules, meta, neighbourhood: new Neighbourhood(local, remote), slots, warnings, cacheKey }
}
