/** What to tell a user whose service publishes port 80 or 443, which Rollcall's Traefik uses on the entry hosts. Pure. */
import { proxyContainer } from 'registry/entry-point'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import type { Group } from 'rollcall-core/model/placement/groups'
import type { HostFacts, Placement, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { clashOf, fixedPortsOf, type PublishedPort } from 'rollcall-core/model/placement/ports'
import { likelyHttpPort } from './http-ports.ts'
import { roleOf } from './service-roles.ts'
import { isSite, siteTargetsOf } from './site-labels.ts'
import { type NetworkFacts, portKeysOf } from './unpublished-ports.ts'

export const isHeldByTraefik = ({ container }: PublishedPort): boolean => container === proxyContainer

const isEntryHost = ({ usedPorts }: HostFacts): boolean => usedPorts.some(isHeldByTraefik)

/** The first port that both the service and Traefik publish. */
export const clashWithTraefik = ({ project, hosts }: NetworkFacts, name: string): PublishedPort | undefined =>
  clashOf(
    fixedPortsOf(project.services[name], name),
    hosts.flatMap(({ usedPorts }) => usedPorts).filter(isHeldByTraefik),
  )

export function traefikPortRemedy(facts: NetworkFacts, name: string): string {
  const service = facts.project.services[name] as ComposeService
  const isTraefik = roleOf(name, service) === 'traefik'
  const sitePort = Number(siteTargetsOf(service.labels)[0]?.port) || likelyHttpPort(service, [])
  const keys = portKeysOf(facts, name, isTraefik ? undefined : sitePort).map((key) => `\`${key}\``)
  const additions = isTraefik || isSite(service) ? keys : [...keys, "Traefik's labels"]
  const remedy = `To serve the site through Rollcall's Traefik, give ${name} ${listOf(additions)} in an override file.`
  return [remedy, ...ownProxyNotes(name, service)].join(' ')
}

/** What else must change when a proxy of the project no longer gets the visitors directly. */
export function ownProxyNotes(name: string, service: ComposeService): string[] {
  const role = roleOf(name, service)
  if (role === 'traefik')
    return [
      `Rollcall's Traefik can also replace ${name}, but has its own entry points and certificate resolver. Remove ${name}, give each site the label traefik.enable=true, and run "docker rollcall plan", which names the labels to change.`,
    ]
  if (role === 'caddy')
    return [
      `Traefik provides HTTPS, so write each address in the Caddyfile of ${name} with http://. Otherwise Caddy redirects in a loop.`,
    ]
  const servesTls = service.ports?.some(({ published }) => published === '443')
  return servesTls ? [`Traefik provides HTTPS, so ${name} must serve plain HTTP, and must not redirect to HTTPS.`] : []
}

/** A user who has chosen the service's hosts knows where the service runs. */
export function displacementWarnings(
  input: PlacementInput,
  groups: readonly Group[],
  placed: Placement['services'],
): string[] {
  const entryHosts = input.hosts.filter(isEntryHost).map(({ name }) => name)
  const unchosen = groups.filter(({ requirements }) => requirements.every(({ kind }) => kind !== 'choice'))
  return unchosen
    .flatMap(({ services }) => services)
    .flatMap((name) => {
      const clash = clashWithTraefik(input, name)
      const hosts = union(Object.values(placed[name]?.replicas ?? {})).sort()
      if (clash === undefined || hosts.length === 0) return []
      return [
        `${name} runs on ${listOf(hosts)}, because Traefik uses port ${clash.port} on ${listOf(entryHosts)}.`,
        `Names that point to ${listOf(entryHosts)} do not lead to that port of ${name}.`,
        traefikPortRemedy(input, name),
        `To keep the port without this warning, add the label rollcall.host=${hosts.join(',')}.`,
      ].join(' ')
    })
}
