/**
 * What the loss of each host means for the projects and sites, by the rules of `what-if.ts`. Every service of a project counts,
 * because not all dependencies are known. Unreachable hosts count as lost already.
 */
import { catalogSpelling } from '../../api/container-reports.ts'
import { entryMeta, entryNotices, entryService } from '../../api/entry-point.ts'
import type { HostLossShape, LossEffect } from '../../api/overview.ts'
import type { Millis } from '../../model.ts'
import type { ClusterApi, ClusterState, HostState } from '../cluster-state.ts'
import { isTakenOver, successorOf, takeoversWithout } from '../projects/expected-takeovers.ts'
import { recoveryTime, staysStopped } from '../projects/failover-units.ts'
import { isPresent, type ProjectService, projectServices, runsOn } from '../projects/project-state.ts'
import {
  entryHosts,
  entryWithout,
  floatingAddressOf,
  holdsAddress,
  hostNames,
  instanceOn,
  noticeOn,
  projectsOf,
  type Site,
} from '../sites.ts'
import { canServe, readyHosts, serversWithout } from '../what-if.ts'
import { serviceLoss, stops, uncertain } from './service-loss.ts'

export function hostLosses(api: ClusterApi, state: ClusterState, sites: readonly Site[], now: Millis): HostLossShape[] {
  const services = projectServices(state.projects)
  const substitutes = substituteHosts(state, services)
  const placements = services.flatMap((service) => hostsOf(service, state).map((host) => ({ host, service })))
  const byHost = Map.groupBy(placements, ({ host }) => host)
  const byProject = Map.groupBy(services, ({ project }) => project)
  const routed = entryHosts(state).length === 0 ? [] : sites.filter(({ backends }) => backends.length > 0)
  const proxied = new Set(routed.flatMap((site) => site.services))

  function serviceEffects(host: HostState, hasQuorum: boolean): LossEffect[] {
    const { name } = host.node
    const own = byHost.get(name)
    if (own === undefined) return []
    const takeovers = hasQuorum ? takeoversWithout(state, [host]) : []
    // Replicas that wait for the takeover of a dependency are not lost.
    const isRecovering = host.isSilent && isTakenOver(host, state)
    return own.map(({ service }) => {
      const { qualifiedName, project } = service
      const takeover = takeovers.find((each) => each.service === service)
      const loss = serviceLoss(service, {
        host,
        hasReplica:
          substitutes.get(service)?.some((each) => each !== name) === true || (isRecovering && isPresent(service)),
        standby: takeover && state.hosts.find(({ node }) => node.name === takeover.standby),
        members: takeovers.flatMap((each) => (each.service.ownership === service.ownership ? each.service : [])),
        downtime: takeover ? recoveryTime(service, byProject.get(project) ?? []) : 0,
        isProxied: proxied.has(service),
        now,
      })
      return { Kind: 'service', Subject: qualifiedName, Projects: [project], ...loss }
    })
  }

  return state.hosts.flatMap((host) => {
    const quorum = quorumEffects(api, state, host)
    const own = serviceEffects(host, quorum.length === 0)
    const Effects = [
      ...quorum,
      ...relayEffects(state, host),
      ...proxyEffects(state, host, routed),
      ...own,
      ...routed.flatMap((site) => siteEffects(site, host, own)),
    ]
    if (host.role === 'external' && Effects.length === 0) return []
    return { Host: host.node.name, Unreachable: host.isSilent, Effects }
  })
}

/** During a takeover, a service depends on a host that has no container of the service yet. */
function nextOwner(service: ProjectService, state: ClusterState): string | undefined {
  const { owner, isStarting } = service.ownership ?? {}
  if (staysStopped(service)) return undefined
  if (owner === undefined || isStarting) return owner
  const lost = state.hosts.find(({ node, isSilent }) => isSilent && node.name === owner)
  return lost && successorOf(service, lost, state)
}

function hostsOf(service: ProjectService, state: ClusterState): string[] {
  const wanted = service.containers.filter((each) => runsOn({ ...service, containers: [each] }, [each.host]))
  return [...new Set([...wanted.map(({ host }) => host), nextOwner(service, state)])].flatMap((host) => host ?? [])
}

/** The hosts with a ready container of each service. A registered service must also pass its checks there. */
function substituteHosts({ hosts }: ClusterState, services: readonly ProjectService[]): Map<ProjectService, string[]> {
  const names = new Set(services.map(({ qualifiedName }) => catalogSpelling(qualifiedName)))
  const instances = hosts.flatMap((host) => host.instances.filter(({ service }) => names.has(service.name)))
  const byName = Map.groupBy(instances, ({ service }) => service.name)
  return new Map(
    services.map((service) => {
      const registered = byName.get(catalogSpelling(service.qualifiedName))
      const serving = registered && new Set(registered.filter(canServe).map((each) => each.service.node))
      return [service, [...readyHosts(service)].filter((host) => serving?.has(host) !== false)]
    }),
  )
}

function quorumEffects(api: ClusterApi, state: ClusterState, { node, role }: HostState): LossEffect[] {
  if (role !== 'leader' && role !== 'server') return []
  const { Answering, Needed, Voters } = serversWithout(api, api.members('lan'), state, [node.name])
  if (Answering >= Needed) return []
  const Text = 'will have no quorum for failover and deployments'
  const advice = Voters < 3 && { Advice: 'Use three voting servers to keep a quorum. The third can be a tiny witness.' }
  return [{ Kind: 'cluster', Subject: 'the cluster', Projects: [], Outcome: 'stops', Text, ...advice }]
}

function relayEffects({ network: { running } }: ClusterState, { node }: HostState): LossEffect[] {
  if (running.some(({ name, endpoint }) => endpoint !== undefined && name !== node.name)) return []
  const paths = running.flatMap((each) => [...each.paths.values()])
  if (!paths.some((path) => path.kind === 'relay' && path.relay === node.name)) return []
  return [
    { Kind: 'cluster', Subject: 'the private network', Projects: [], Outcome: 'stops', Text: 'will have no relay' },
  ]
}

function proxyEffects(state: ClusterState, host: HostState, sites: readonly Site[]): LossEffect[] {
  const entry = sites.length > 0 && instanceOn(host, entryService) && entryWithout(state, [host])
  if (!entry) return []
  const about = { Kind: 'proxy' as const, Subject: 'Traefik', Projects: projectsOf(sites) }
  if (entry.outcome === 'none') {
    const advice = entryHosts(state).length === 1 && {
      Advice:
        'To run Traefik on more hosts, run "docker rollcall init --floating-ip ADDRESS USER@HOST...", or use --entry-hook or --load-balancer.',
    }
    return [{ ...about, Outcome: 'stops', Text: 'will run on no host', ...advice }]
  }
  if (entry.outcome === 'stays') {
    const Advice =
      'Unless you have a load balancer, run "docker rollcall init USER@HOST..." with a working --floating-ip or --entry-hook.'
    return [{ ...about, Outcome: 'uncertain', Text: 'will be reachable only at the addresses of other hosts', Advice }]
  }
  const floating = floatingAddressOf(host)
  const holders = state.hosts.filter((each) => holdsAddress(each) && floatingAddressOf(each) === floating)
  if (floating !== undefined && holders.length !== 1)
    return [{ ...about, ...uncertain(`${holders.length} hosts hold ${floating}`) }]
  const hasHttps = (each: HostState): boolean => !!instanceOn(each, entryService)?.service.meta?.[entryMeta.hasHttps]
  // Any of the remaining hosts may get the address.
  const plain = entry.remaining.filter((other) => hasHttps(host) && !hasHttps(other))
  if (plain.length > 0) return [{ ...about, Outcome: 'uncertain', Text: `will serve no HTTPS on ${hostNames(plain)}` }]
  const isFaulty = ({ name }: Site): boolean =>
    entry.remaining.some(
      (other) => noticeOn(other, entryNotices.site, name) ?? noticeOn(other, entryNotices.certificate, name),
    )
  return sites
    .filter(isFaulty)
    .map((site) => ({ ...aboutSite(site), ...uncertain('it fails its check on another host') }))
}

const aboutSite = (site: Site): Pick<LossEffect, 'Kind' | 'Subject' | 'Projects'> => ({
  Kind: 'site',
  Subject: site.name,
  Projects: projectsOf([site]),
})

/** A site can belong to no project, and a running replica can lack the site's route. */
function siteEffects(site: Site, host: HostState, known: readonly LossEffect[]): LossEffect[] {
  const { backends, services } = site
  if (!backends.some((each) => each.host === host)) return []
  if (backends.some((each) => each.host !== host && !each.host.isSilent && canServe(each.instance))) return []
  const isExplained = ({ Subject, Outcome }: LossEffect): boolean =>
    services.some((each) => each.qualifiedName === Subject && (Outcome === 'stops' || each.ownership !== undefined))
  if (known.some(isExplained)) return []
  return [{ ...aboutSite(site), ...stops('no container on another host') }]
}
