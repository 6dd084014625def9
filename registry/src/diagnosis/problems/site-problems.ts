/** What the visitors of the websites see, with the cause and the way back. These problems come before all others. */
import { isStarting } from '../../api/container-meta.ts'
import {
  entryMeta,
  entryNotices,
  entryService,
  floatingService,
  proxyContainer,
  retriedOrderFact,
} from '../../api/entry-point.ts'
import type { Notice } from '../../api/notices.ts'
import { labelsOfTags, settingOf, traefikElements } from '../../api/traefik/labels.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState, HostState } from '../cluster-state.ts'
import { address, hostAddress, serviceAddress } from '../links.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { isServing } from '../projects/container-conditions.ts'
import { isTakenOver } from '../projects/expected-takeovers.ts'
import { isPresent, projectServices, runsOn } from '../projects/project-state.ts'
import {
  entryHosts,
  floatingAddressOf,
  hasWorkingProxy,
  holdsAddress,
  hostNames,
  instanceOn,
  noticeOn,
  projectsOf,
  type Site,
  sitesOf,
} from '../sites.ts'
import { hasLostDeployedService, hostStep } from './host-problems.ts'
import { collapseAbove, type NextStep, type Problem } from './problem.ts'
import { restoreAdvice } from './project-problems.ts'
import { type RouterProblem, routerProblems } from './router-problems.ts'

type Explanation = Pick<Problem, 'detail' | 'next' | 'lostHost' | 'brief'>

/** @param others the cluster's other problems, which may be the cause */
export function siteProblems(state: ClusterState, others: readonly Problem[]): Problem[] {
  const sites = sitesOf(state)
  const proxies = entryHosts(state).filter(hasWorkingProxy)
  const entryFault = entryFaultOf(state, proxies)
  const routers = routerProblems(state, proxies)
  const routerOf = ({ name }: Site) => routers.find((each) => each.sites.includes(name))
  const outages = sites.flatMap(
    (site) =>
      (!entryFault && routerOutage(site, routerOf(site), proxies)) ||
      (outageOf(site, state, proxies, entryFault, others) ?? []),
  )
  const rejections = routers.flatMap(({ problem }) =>
    outages.some(({ next }) => next === problem.next) ? [] : problem,
  )
  const certificates = sites.flatMap((site) => (routerOf(site) ? [] : (certificateProblem(site, proxies) ?? [])))
  const entryProblems = [...sharedAddresses(state), ...missingHttps(proxies), ...proxies.flatMap(hookProblem)]
  return [
    ...collapseAbove(outages, (each) => each, many('sites', 'are down or failing')),
    ...rejections,
    ...collapseAbove(certificates, (each) => each, many('site-certificates', 'lack a valid certificate')),
    ...entryProblems.map((problem) => ({ ...problem, affectedProjects: projectsOf(sites) })),
  ]
}

const stepOn = ({ node }: HostState, command: string): NextStep => ({
  address: hostAddress(node.name),
  label: 'View host',
  command,
  on: node.name,
})

/** Why no visitor reaches any site. */
function entryFaultOf(state: ClusterState, proxies: readonly HostState[]): Explanation | undefined {
  const all = entryHosts(state)
  const [first] = all
  if (first === undefined) return undefined
  const stopped = all.filter(({ isSilent }) => !isSilent)
  if (proxies.length === 0 && stopped[0] !== undefined)
    return {
      detail: phrase`Traefik does not respond on ${hostNames(stopped)}. See ${code(`docker logs ${proxyContainer}`)} there, then start Traefik again.`,
      next: stepOn(stopped[0], `docker restart ${proxyContainer}`),
    }
  if (proxies.length === 0)
    return {
      detail: phrase`Traefik runs only on ${hostNames(all)}, which ${all.length === 1 ? 'is' : 'are'} unreachable. Start ${first.node.name} again, or run ${code('docker rollcall init --https EMAIL USER@HOST')} for another host and point the domain to that host.`,
      next: hostStep(first, 'View host'),
    }
  const standby = proxies.find(floatingAddressOf)
  // Without a leader, the catalog does not learn of a new holder.
  if (standby === undefined || !state.hasLeader || all.some(holdsAddress)) return undefined
  return {
    detail: `No host holds the floating address ${floatingAddressOf(standby)}. Another host usually takes the address within five seconds.`,
    next: stepOn(standby, `docker logs --tail 20 ${floatingService}`),
  }
}

/** Undefined while another router serves the site. */
function routerOutage(
  site: Site,
  router: RouterProblem | undefined,
  proxies: readonly HostState[],
): Problem | undefined {
  const { name } = site
  const isUnrouted = (host: HostState) =>
    noticeOn(host, entryNotices.route, name) ?? noticeOn(host, entryNotices.site, name)
  if (router === undefined || !proxies.every(isUnrouted)) return undefined
  const { problem } = router
  const detail = phrase`${problem.title}. ${problem.detail}`
  return { ...problem, id: `${problem.id}/${name}`, title: `${name} is down`, downSite: name, detail }
}

function outageOf(
  site: Site,
  state: ClusterState,
  proxies: readonly HostState[],
  entryFault: Explanation | undefined,
  others: readonly Problem[],
): Problem | undefined {
  const { name, backends, services } = site
  const isMeantToRun =
    backends.length > 0 || services.some(({ fault }) => fault !== undefined && fault.kind !== 'suspect')
  if (!isMeantToRun) return undefined
  const about = {
    id: `site/${name}`,
    topic: 'services',
    tone: 'bad',
    ...(services[0] && { project: services[0].project, affectedProjects: projectsOf([site]) }),
  } as const
  const down = { ...about, title: `${name} is down`, downSite: name }
  if (entryFault !== undefined) return { ...down, ...entryFault }
  const failing = proxies.filter((host) => noticeOn(host, entryNotices.site, name))
  const notice = failing[0] && noticeOn(failing[0], entryNotices.site, name)
  if (notice === undefined && hasBackend(site)) return undefined
  const symptom = notice === undefined ? 'No container serves the site.' : `The site ${notice.reason}.`
  const cause = causeOf(site, state, others)
  if (notice === undefined || failing.length === proxies.length)
    return {
      ...down,
      ...cause,
      since: notice?.since,
      detail: [symptom, ' ', cause.detail],
      sharedTitle: { subject: name, one: 'is down', many: 'are down' },
    }
  return {
    ...about,
    since: notice.since,
    title: `${name} fails through the proxy on ${hostNames(failing)}`,
    detail: `${symptom} It works through ${hostNames(proxies.filter((host) => !failing.includes(host)))}.`,
    next: stepOn(failing[0] as HostState, `docker logs --tail 20 ${proxyContainer}`),
    // The proxies check at different moments, so they notice the beginning and the end of an outage one by one.
    lostHost: cause.lostHost,
  }
}

/** A container that is starting or being replaced counts. */
const hasBackend = ({ backends, services }: Site): boolean =>
  backends.some(({ host, instance }) => !host.isSilent && (!instance.isLeftOut || instance.checks.some(isStarting))) ||
  services.some(({ containers }) => containers.some(({ condition }) => ['starting', 'changing'].includes(condition))) ||
  (backends.length === 0 && services.some(({ containers }) => containers.some(isServing)))

/** A silent host that had the only container of a service in the site's project, or else the first problem of that project. */
function causeOf({ backends, services }: Site, state: ClusterState, others: readonly Problem[]): Explanation {
  const projects = services.map(({ project }) => project)
  const missing = projectServices(state.projects).filter((each) => projects.includes(each.project) && !isPresent(each))
  const lostOn = ({ node }: HostState) => missing.filter((each) => runsOn(each, [node.name]))
  const hasAllBackends = (host: HostState) => backends.length > 0 && backends.every((each) => each.host === host)
  const host = state.hosts.find((each) => each.isSilent && (lostOn(each).length > 0 || hasAllBackends(each)))
  const service = backends[0]?.instance.service.name ?? services[0]?.qualifiedName ?? ''
  if (host !== undefined) {
    const lost = lostOn(host).map(({ qualifiedName }) => qualifiedName)
    const advice: Phrase = isTakenOver(host, state)
      ? 'Wait for the takeover.'
      : lost.length === 0
        ? `Start ${host.node.name} again.`
        : restoreAdvice(host.node.name)
    const detail = phrase`${host.node.name} is unreachable, and no other host runs ${shortened(lost) || service}. ${advice}`
    const isAdvised = isTakenOver(host, state) || hasLostDeployedService(host, state)
    return { detail, next: hostStep(host, 'View host'), lostHost: host.node.name, brief: !isAdvised && advice }
  }
  const lostHost = projectServices(state.projects).find(
    ({ project, ownership }) => projects.includes(project) && ownership?.isStarting,
  )?.ownership?.standby
  const cause = others
    .flatMap((each) => each.parts?.() ?? each)
    .find((each) => projects.includes(each.project ?? '') || each.service === service)
  if (cause !== undefined) return { detail: phrase`${cause.title}.`, next: cause.next, lostHost }
  const command = projects[0]
    ? `docker rollcall compose -p ${projects[0]} logs --tail 20`
    : `registry services ${shellWord(service)}`
  return {
    detail: "See the logs of the site's containers.",
    lostHost,
    next: { address: serviceAddress(service), label: 'View service', command },
  }
}

function certificateProblem(site: Site, proxies: readonly HostState[]): Problem | undefined {
  const { name } = site
  const hosts = proxies.filter((host) => noticeOn(host, entryNotices.certificate, name))
  const [first] = hosts
  if (first === undefined) return undefined
  const { reason, since, facts } = noticeOn(first, entryNotices.certificate, name) as Notice
  const problem = {
    id: `site-certificate/${name}`,
    topic: 'services',
    tone: 'bad',
    since,
    affectedProjects: projectsOf([site]),
    title: `${name} ${reason} on ${hostNames(hosts)}`,
  } as const
  const router = routerWithoutResolver(site)
  if (router !== undefined)
    return {
      ...problem,
      detail: phrase`The router ${router} has labels for TLS but no certificate resolver, so Traefik orders no certificate. Add the label ${code(`traefik.http.routers.${router}.tls.certresolver=letsencrypt`)}, and deploy it.`,
      next: { address: address('services'), label: 'View services', command: 'docker rollcall compose up -d' },
    }
  if (facts[retriedOrderFact])
    return {
      ...problem,
      detail: phrase`Browsers require the certificate. Point the domain to an entry host, and open port 80 of every entry host. The certificate then arrives within five minutes. If it does not, Traefik's log has the reason, and ${code(`docker restart ${entryService}`)} on ${first.node.name} orders the certificate again at once.`,
      next: stepOn(first, `docker logs --tail 20 ${proxyContainer}`),
    }
  return {
    ...problem,
    detail: phrase`Traefik cannot obtain or renew the certificate, which browsers require. Check that the domain leads to a proxy, and that port 80 of every proxy is reachable from the other hosts. ${code(`docker logs ${proxyContainer}`)} on ${first.node.name} has the reason. Traefik orders the certificate again when it restarts.`,
    next: stepOn(first, `docker restart ${proxyContainer}`),
  }
}

/** A router with its own labels for TLS does not get the resolver of the entry point. Undefined if any router of the site has a resolver. */
function routerWithoutResolver({ backends }: Site): string | undefined {
  const routers = backends
    .flatMap(({ instance }) => traefikElements(labelsOfTags(instance.service.tags ?? [])))
    .filter((each) => each.kind === 'routers' && settingOf(each, 'entrypoints') !== 'web')
  const lacksResolver = routers.every(
    (each) => settingOf(each, 'tls') === 'true' && !settingOf(each, 'tls.certresolver'),
  )
  return lacksResolver ? routers[0]?.name : undefined
}

function sharedAddresses(state: ClusterState): Problem[] {
  const holders = state.hasLeader ? state.hosts.filter(holdsAddress) : []
  return [...Map.groupBy(holders, floatingAddressOf)].flatMap(([floating, hosts]): Problem[] => {
    const [first, second] = hosts
    if (first === undefined || second === undefined) return []
    return [
      {
        id: `floating/${floating}`,
        topic: 'services',
        tone: 'bad',
        title: `${hostNames(hosts)} hold the floating address ${floating} at the same time`,
        detail:
          "Visitors' connections may break. Allow VRRP (IP protocol 112) between these hosts in the firewall of each host.",
        next: stepOn(first, `ufw allow proto vrrp from ${instanceOn(second, floatingService)?.service.address}`),
      },
    ]
  })
}

/** A proxy that can take over the address, but would refuse the visitors of port 443. */
function missingHttps(proxies: readonly HostState[]): Problem[] {
  const metaOf = (host: HostState) => instanceOn(host, entryService)?.service.meta ?? {}
  const sharing = proxies.filter((host) => floatingAddressOf(host) ?? metaOf(host)[entryMeta.hasHook])
  const plain = sharing.filter((host) => !metaOf(host)[entryMeta.hasHttps])
  if (plain[0] === undefined || plain.length === sharing.length) return []
  return [
    {
      id: 'entry-https',
      topic: 'services',
      tone: 'bad',
      title: `Traefik on ${hostNames(plain)} serves no HTTPS`,
      detail:
        'The other entry hosts serve HTTPS. The sites are down while their address leads to a host without HTTPS.',
      next: {
        address: hostAddress(plain[0].node.name),
        label: 'View host',
        command: 'docker rollcall init --https EMAIL USER@HOST...',
      },
    },
  ]
}

function hookProblem(host: HostState): Problem[] {
  const notice = noticeOn(host, entryNotices.hook)
  if (notice === undefined) return []
  const { name } = host.node
  return [
    {
      id: `entry-hook/${hostAddress(name)}`,
      topic: 'services',
      tone: 'bad',
      host: name,
      since: notice.since,
      title: `The entry hook fails on ${name}`,
      detail: phrase`The hook ${notice.reason}, so the address of the sites may lead to a failed host. Correct the hook, then run ${code('docker rollcall init --entry-hook FILE USER@HOST...')} with all entry hosts.`,
      next: stepOn(host, 'docker logs --tail 20 rollcall-entry'),
    },
  ]
}

const many =
  (id: string, text: string) =>
  (problems: readonly Problem[]): Problem => ({
    id,
    topic: 'services',
    tone: 'bad',
    title: `${count(problems.length, 'site')} ${text}`,
    detail: [problems.map(({ title }) => phrase`${title}. `), problems[0]?.detail],
    next: problems[0]?.next ?? { address: address('services'), label: 'View services' },
  })
