/** The websites that Rollcall's own proxies serve, and those proxies. A cluster without such a proxy has no sites. */
import {
  entryMeta,
  entryNotices,
  entryService,
  floatingMeta,
  floatingService,
  siteName,
  sitesInTags,
} from '../api/entry-point.ts'
import type { Notice } from '../api/notices.ts'
import { shortened } from '../lib/counts.ts'
import type { ClusterState, HostState, InstanceState } from './cluster-state.ts'
import { type ProjectService, projectServices } from './projects/project-state.ts'

export interface Site {
  name: string
  url: string
  /** The registered instances that have the site's Traefik rule. */
  backends: { host: HostState; instance: InstanceState }[]
  /** The services of projects that have the rule, also while their containers are stopped. */
  services: ProjectService[]
}

export const instanceOn = ({ instances }: HostState, name: string): InstanceState | undefined =>
  instances.find(({ service }) => service.name === name)

export const isPassingOn = (host: HostState, name: string): boolean => instanceOn(host, name)?.isLeftOut === false

export const noticeOn = ({ notices }: HostState, kind: string, subject = ''): Notice | undefined =>
  notices.find((each) => each.kind === kind && each.subject === subject)

export const entryHosts = ({ hosts }: ClusterState): HostState[] =>
  hosts.filter((host) => instanceOn(host, entryService))

export const hasWorkingProxy = ({ isSilent, notices }: HostState): boolean =>
  !isSilent && !notices.some(({ kind }) => kind === entryNotices.proxy)

export const floatingAddressOf = (host: HostState): string | undefined =>
  instanceOn(host, floatingService)?.service.meta?.[floatingMeta.address]

export function holdsAddress(host: HostState): boolean {
  const instance = instanceOn(host, floatingService)
  return !host.isSilent && instance?.isLeftOut === false && instance.service.meta?.[floatingMeta.isHeld] !== undefined
}

export const hostNames = (hosts: readonly HostState[]): string => shortened(hosts.map(({ node }) => node.name))

export const projectsOf = (sites: readonly Site[]): string[] => [
  ...new Set(sites.flatMap(({ services }) => services.map(({ project }) => project))),
]

export const sitesOf = (state: ClusterState): Site[] => (entryHosts(state).length === 0 ? [] : declaredSites(state))

/** The sites of all Traefik rules, whichever proxy serves them. Sorted by name. */
export function declaredSites(state: ClusterState): Site[] {
  const sites = new Map<string, Site>()
  const siteAt = (url: string): Site => {
    const name = siteName(url)
    if (!sites.has(name)) sites.set(name, { name, url, backends: [], services: [] })
    return sites.get(name) as Site
  }
  for (const host of state.hosts)
    for (const instance of host.instances)
      for (const url of sitesInTags(instance.service.tags ?? [])) siteAt(url).backends.push({ host, instance })
  for (const service of projectServices(state.projects))
    for (const url of new Set(service.containers.flatMap(({ urls }) => urls))) siteAt(url).services.push(service)
  return [...sites.values()].sort((one, other) => (one.name < other.name ? -1 : 1))
}

/**
 * What the loss of these hosts means for the entry point. Undefined if none of them has a proxy.
 * - `none`: no proxy remains.
 * - `moves`: a floating address or an entry hook leads the visitors to a remaining proxy.
 * - `stays`: a proxy remains, but only the user's DNS or load balancer can lead the visitors there.
 */
export function entryWithout(
  state: ClusterState,
  gone: readonly HostState[],
): { outcome: 'none' | 'moves' | 'stays'; lost: HostState[]; remaining: HostState[] } | undefined {
  const all = entryHosts(state)
  const lost = all.filter((host) => gone.includes(host))
  if (lost.length === 0) return undefined
  const remaining = all.filter((host) => !gone.includes(host) && hasWorkingProxy(host))
  const meansOf = (host: HostState) =>
    floatingAddressOf(host) ?? instanceOn(host, entryService)?.service.meta?.[entryMeta.hasHook]
  const successors = remaining.filter((host) =>
    floatingAddressOf(host)
      ? isPassingOn(host, floatingService)
      : isPassingOn(host, entryService) && !noticeOn(host, entryNotices.hook),
  )
  const moves = lost.every((host) => meansOf(host) && successors.some((other) => meansOf(other) === meansOf(host)))
  return { outcome: remaining.length === 0 ? 'none' : moves ? 'moves' : 'stays', lost, remaining }
}
