/** A project's containers as their hosts describe them. `move` and `drain` have no Compose files, and work from this description. */

import { posix } from 'node:path'
import { splitPhase } from 'registry/replacements'
import type { Host } from '../../engine/hosts.ts'
import type { ContainerDetails, ContainerSummary } from '../../model/docker-shapes.ts'
import { hidePermit } from '../../model/failover/failover-plan.ts'
import { pathOnHost } from '../../model/host-paths.ts'
import { type ComposeIdentity, composeIdentity, mountsInLabels, mountsLabel } from '../../model/labels.ts'
import { contains, type ProjectMount } from '../../model/placement/project-data.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'

export interface Original {
  host: Host
  /** Without Docker's leading slash. */
  name: string
  identity: ComposeIdentity
  summary: ContainerSummary
  /** As the client asked for the container: without the aliases and name servers that the plugin has added. */
  details: ContainerDetails
  /** `source` is the absolute path on the host. */
  projectMounts: (ProjectMount & { source: string })[]
}

/** The containers on the reachable hosts in the order of their numbers, without one-off containers. */
export async function inspectProject({ hosts, networks }: Resources, state: ProjectState): Promise<Original[]> {
  const inspections = state.containers.map(async ({ host: hostName, container: summary }): Promise<Original[]> => {
    const host = hosts.all.find(({ name }) => name === hostName)
    const identity = composeIdentity(summary.Labels)
    if (host === undefined || identity === undefined || identity.isOneOff) return []
    const details = await host.engine.containers.inspect(summary.Id)
    await networks.present([details])
    for (const each of [details, details.HostConfig]) hidePermit(each)
    const projectMounts = projectMountsOn(state, hostName, summary, identity.directory)
    return [{ host, name: splitPhase(details.Name).name, identity, summary, details, projectMounts }]
  })
  return (await Promise.all(inspections)).flat().sort((a, b) => a.identity.number - b.identity.number)
}

function projectMountsOn(
  { name: project, record, containers }: ProjectState,
  host: string,
  container: ContainerSummary,
  directory: string,
): Original['projectMounts'] {
  const place = { project, adoptedDirectory: record.adoptedDirectories[host] }
  if (mountsLabel in container.Labels)
    return mountsInLabels(container.Labels).map((mount) => ({ ...mount, source: pathOnHost(place, mount) }))
  // Plain Compose has mounted the files of a project directory on the host.
  const bindsOf = ({ Mounts }: ContainerSummary) => (Mounts ?? []).filter(({ Type }) => Type === 'bind')
  const written = containers.flatMap((each) => bindsOf(each.container)).filter(({ RW }) => RW)
  return bindsOf(container)
    .filter(({ Source }) => directory !== '' && contains(directory, Source))
    .map(({ Source: source }) => ({
      path: posix.relative(directory, source) || '.',
      isData: written.some(({ Source }) => contains(Source, source) || contains(source, Source)),
      source,
    }))
}
