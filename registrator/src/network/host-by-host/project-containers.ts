/** This host's containers and bridges of the listed projects, from Docker's answers. Pure. */
import { cloneLabel } from 'registry/clones'
import type { NameFault } from 'registry/projects'
import { nameserversLabel } from 'registry/spanning-networks'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import type { LocalContainer } from '../containers/listed-projects.ts'
import {
  aliasesOf,
  attachedNetworks,
  attachmentsOf,
  bridgeOf,
  byName,
  type InspectedContainer,
  identityOf,
  type ListedNetwork,
  projectOf,
  spansHosts,
} from '../containers/local-containers.ts'
import type { ResolverSettings } from '../names/resolver-settings.ts'

/** Bridges of the networks that Compose has made for these projects. */
export function projectBridges(projects: readonly string[], networks: readonly ListedNetwork[]): string[] {
  return networks.flatMap((each) => (projects.includes(projectOf(each) ?? '') && bridgeOf(each)) || []).sort()
}

/** The containers of these projects, sorted by name. */
export function localContainers(
  projects: readonly string[],
  containers: readonly InspectedContainer[],
  networks: readonly ListedNetwork[],
  resolver: ResolverSettings,
): LocalContainer[] {
  const found = containers.flatMap((container): LocalContainer[] => {
    const { State, Config, HostConfig } = container
    const compose = composeServiceOf({ labels: Config.Labels ?? {} })
    if (compose === undefined || !projects.includes(compose.project)) return []
    // A clone can have the name of a listed project.
    if (Config.Labels?.[cloneLabel] !== undefined) return []
    const { project } = compose
    const attached = attachedNetworks(container, networks)
    const own = attached
      .filter(({ network }) => projectOf(network) === project && network.Driver === 'bridge')
      .map((each) => ({
        name: each.network.Name,
        aliases: aliasesOf(container, each),
        isInternal: each.network.Internal,
      }))
    if (own.length === 0 && attached.some(({ network }) => spansHosts(network))) return []
    const Dns = Config.Labels?.[nameserversLabel]?.split(',').filter(Boolean) ?? HostConfig.Dns ?? null
    return [
      {
        ...identityOf(container),
        project,
        isRunning: State.Running,
        networks: own,
        nameFault: nameProblemOf({ ...HostConfig, Dns }, resolver),
        attachments: State.Running ? attachmentsOf(attached, project) : [],
        startedAt: State.startedAt ?? 0,
      },
    ]
  })
  return found.sort(byName)
}

export const isNdots = (option: string): boolean => option.startsWith('ndots:')

function nameProblemOf(
  { Dns, DnsOptions, DnsSearch }: InspectedContainer['HostConfig'],
  resolver: ResolverSettings,
): NameFault | undefined {
  if (Dns?.[0] !== undefined && !resolver.servers.includes(Dns[0])) return 'own-dns'
  if ((DnsOptions?.length ? DnsOptions : resolver.options).some(isNdots)) return 'ndots'
  const domains = DnsSearch?.length ? DnsSearch : resolver.searchDomains
  return domains.some((domain) => /(^|\.)consul\.?$/i.test(domain)) ? 'search' : undefined
}
