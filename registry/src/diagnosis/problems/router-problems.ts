/** The routers that Rollcall's Traefik rejects, with Traefik's reason. */
import { containerMarks } from '../../api/container-meta.ts'
import {
  droppedRouterProblem,
  entryNotices,
  isTraefikImage,
  proxyContainer,
  routerFacts,
  siteName,
  sitesInTags,
} from '../../api/entry-point.ts'
import type { Notice } from '../../api/notices.ts'
import { labelsOfTags, traefikElements } from '../../api/traefik/labels.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState, HostState, InstanceState } from '../cluster-state.ts'
import { hostAddress, serviceAddress } from '../links.ts'
import { code, type Phrase, phrase } from '../phrase.ts'
import { projectServices } from '../projects/project-state.ts'
import type { Problem } from './problem.ts'

export interface RouterProblem {
  problem: Problem
  /** The names of the router's sites. */
  sites: string[]
}

export function routerProblems(state: ClusterState, proxies: readonly HostState[]): RouterProblem[] {
  const reports = proxies.flatMap((host) =>
    host.notices.flatMap((notice) => (notice.kind === entryNotices.router ? { host, notice } : [])),
  )
  return [...Map.groupBy(reports, ({ notice }) => notice.subject).values()].flatMap(
    ([first]) => (first && routerProblem(state, first.host, first.notice)) ?? [],
  )
}

const instancesOf = ({ hosts }: ClusterState): InstanceState[] => hosts.flatMap(({ instances }) => instances)

const defines = ({ service }: InstanceState, kind: string, name: string): boolean =>
  traefikElements(labelsOfTags(service.tags ?? [])).some((each) => each.kind === kind && each.name === name)

function routerProblem(state: ClusterState, host: HostState, notice: Notice): RouterProblem | undefined {
  const { subject: router, service, since, facts } = notice
  const instances = instancesOf(state).filter((each) => defines(each, 'routers', router))
  const projects = projectsWith(state, instances)
  if (instances.length === 0 || projects.some((project) => hasOwnTraefik(state, project))) return undefined
  const isDropped = facts[routerFacts.isDropped] !== undefined
  const isOwnTag = (tag: string): boolean =>
    tag === 'traefik.enable=true' || tag.toLowerCase().startsWith(`traefik.http.routers.${router}.`)
  const log = `docker logs --tail 1000 ${proxyContainer} 2>&1 | grep -i -e ${shellWord(router)} -e ${shellWord(service)}`
  return {
    sites: instances.flatMap((each) => sitesInTags((each.service.tags ?? []).filter(isOwnTag)).map(siteName)),
    problem: {
      id: `${isDropped ? droppedRouterProblem : 'rejected-router'}/${router}/${service}`,
      topic: 'services',
      tone: 'bad',
      since,
      service,
      ...(projects.length > 0 && { affectedProjects: projects }),
      title: `Traefik cannot use the router ${router} of ${service}`,
      detail: detailOf(state, notice),
      next: isDropped
        ? { address: hostAddress(host.node.name), label: 'View host', command: log, on: host.node.name }
        : {
            address: serviceAddress(service),
            label: 'View service',
            command: projects[0] ? 'docker rollcall compose up -d' : `registry services ${shellWord(service)}`,
          },
    },
  }
}

function projectsWith(state: ClusterState, instances: readonly InstanceState[]): string[] {
  const ids = instances.flatMap(({ service }) => service.meta?.[containerMarks.container]?.slice(0, 12) ?? [])
  const services = projectServices(state.projects).filter((each) => each.containers.some(({ id }) => ids.includes(id)))
  return [...new Set(services.map(({ project }) => project))]
}

/** The labels of such a project are meant for its own Traefik. */
const hasOwnTraefik = (state: ClusterState, project: string): boolean =>
  projectServices(state.projects).some(
    (each) => each.project === project && each.containers.some(({ image }) => isTraefikImage(image)),
  )

const httpsAdvice = phrase`Remove the router's labels for TLS, or run ${code('docker rollcall init --https EMAIL USER@HOST...')} with your hosts.`

function detailOf(state: ClusterState, { subject: router, reason, facts }: Notice): Phrase {
  const labelOf = (property: string, value: string) => code(`traefik.http.routers.${router}.${property}=${value}`)
  if (facts[routerFacts.isDropped])
    return 'Traefik drops all routers of a container that has an invalid label, and a router that two containers define differently.'
  if (facts[routerFacts.lackingScheme] === 'http')
    return phrase`The router has only the entry point web, which redirects to HTTPS. Set the label ${labelOf('entrypoints', 'websecure')}.`
  if (facts[routerFacts.lackingScheme] === 'https')
    return phrase`The router needs HTTPS, which Traefik does not serve. ${httpsAdvice}`
  const resolver = facts[routerFacts.unknownResolver]
  const [known] = facts[routerFacts.resolvers]?.split(', ') ?? []
  if (resolver !== undefined) {
    const advice = known ? phrase`Set the label ${labelOf('tls.certresolver', known)}.` : httpsAdvice
    return phrase`The router uses the nonexistent certificate resolver ${resolver}, so Traefik orders no certificate. ${advice}`
  }
  const rule = facts[routerFacts.correctRule]
  const advice = rule ? phrase`Set the label ${labelOf('rule', rule)}.` : 'Correct the labels, and deploy them.'
  if (facts[routerFacts.ruleFault]) return phrase`The rule ${facts[routerFacts.ruleFault]}. ${advice}`
  const [, middleware] = /^middleware "(.+)@consulcatalog" does not exist/.exec(reason) ?? []
  if (middleware === undefined) return phrase`Traefik reports: ${reason}. ${advice}`
  const definer = instancesOf(state).find((each) => defines(each, 'middlewares', middleware.toLowerCase()))
  return definer
    ? `Traefik reports: ${reason}. ${definer.service.name} defines that middleware, but has no ready container.`
    : `Traefik reports: ${reason}. Start the service whose labels define ${middleware}, or correct the name in the router's labels.`
}
