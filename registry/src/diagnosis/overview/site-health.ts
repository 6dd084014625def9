/** Whether each site is up. Proxies report only failures, so a site is up only if a working proxy is known to check the site. */
import { entryNotices, entryService, siteCheckKey } from '../../api/entry-point.ts'
import type { Answer, SiteShape } from '../../api/overview.ts'
import { typedTruth } from '../../formats/typed-values.ts'
import { count, shortened } from '../../lib/counts.ts'
import type { NodeName } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { downSites, type Problem } from '../problems/problem.ts'
import { isServing } from '../projects/container-conditions.ts'
import { projectServices, runsOn } from '../projects/project-state.ts'
import {
  entryHosts,
  entryWithout,
  hasWorkingProxy,
  hostNames,
  isPassingOn,
  noticeOn,
  projectsOf,
  type Site,
} from '../sites.ts'

/** @param isCertain the state is current and complete */
export function siteHealth(
  state: ClusterState,
  sites: readonly Site[],
  problems: readonly Problem[],
  isCertain: boolean,
): SiteShape[] {
  const down = downSites(problems)
  const proxies = entryHosts(state)
  const checking = proxies.filter((host) => hasWorkingProxy(host) && isPassingOn(host, entryService))
  const entryFault = entryFaultOf(state, problems)
  const hosts = state.hosts.map(({ node }) => node.name)
  const missing = projectServices(state.projects).filter(
    (service) => !service.containers.some(isServing) && runsOn(service, hosts),
  )

  function healthOf(site: Site): Answer {
    const { name, backends } = site
    const lacking = missing.filter(({ project }) => projectsOf([site]).includes(project))
    const cause =
      isCertain &&
      lacking.length > 0 &&
      `${shortened(lacking.map((each) => each.qualifiedName))} ${lacking.length === 1 ? 'is' : 'are'} unavailable`
    if (down.includes(name)) return { Status: 'critical', Text: cause ? `down; ${cause}` : 'down' }
    if (!isCertain) return { Status: 'unknown', Text: 'unknown' }
    if (isStopped(site, hosts)) return { Status: '', Text: 'stopped' }
    const reported = (kind: string, text: string): string | false => {
      const reporting = proxies.filter((host) => noticeOn(host, kind, name))
      return reporting.length > 0 && `${text} on ${hostNames(reporting)}`
    }
    const isWaiting = backends.length > 0 && backends.every(({ host, instance }) => host.isSilent || instance.isLeftOut)
    const fault =
      cause ||
      reported(entryNotices.site, 'fails through Traefik') ||
      reported(entryNotices.certificate, 'certificate problem') ||
      entryFault ||
      (isWaiting && 'no container is ready')
    if (fault) return { Status: 'warning', Text: `degraded; ${fault}` }
    const obstacle =
      (proxies.length === 0 && "no host runs Rollcall's Traefik") ||
      (checking.length === 0 && `${entryService} does not report`) ||
      (backends.length === 0 && 'no registered service has the route') ||
      (proxies.some((host) => noticeOn(host, entryNotices.route, name)) &&
        'status 404 may mean a missing route; set SERVICE_SITE_CHECK=/PATH') ||
      (backends.some(
        ({ instance }) => typedTruth(instance.service.meta?.[siteCheckKey]?.trim() ?? '').value === false,
      ) &&
        'the check is turned off')
    if (obstacle) return { Status: 'unknown', Text: `not checked, because ${obstacle}` }
    return { Status: 'passing', Text: `up, checked through ${count(checking.length, 'proxy', 'proxies')}` }
  }

  return sites.map((site) => ({ Name: site.name, URL: site.url, Projects: projectsOf([site]), ...healthOf(site) }))
}

/** For a few seconds after a stop, a container counts as changing, and its instance as draining. */
function isStopped({ backends, services }: Site, hosts: readonly NodeName[]): boolean {
  const containers = services.flatMap((each) => each.containers)
  const wasStopped =
    containers.length > 0 && containers.every(({ end, condition }) => end === 'stopped' && condition !== 'unknown')
  if (wasStopped && backends.every(({ instance }) => instance.isLeftOut)) return true
  return backends.length === 0 && !services.some((each) => runsOn(each, hosts))
}

/** Why some visitors may not reach a working proxy. */
function entryFaultOf(state: ClusterState, problems: readonly Problem[]): string | false {
  const broken = entryHosts(state).filter((host) => !hasWorkingProxy(host))
  if (broken.length > 0 && entryWithout(state, broken)?.outcome !== 'moves')
    return `no response at the address of ${hostNames(broken)}`
  return problems.some(({ id }) => /^(floating\/|entry-)/.test(id)) && 'the address may lead to the wrong host'
}
