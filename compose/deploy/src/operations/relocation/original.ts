/** A project's containers as their hosts describe them. `move` and `drain` have no Compose files, and work from this description. */

import { splitPhase } from 'registry/replacements'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails, ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { hidePermit } from 'rollcall-core/model/failover/failover-plan'
import { type ComposeIdentity, composeIdentity } from 'rollcall-core/model/labels'
import { type HostMount, projectMountsOn } from 'rollcall-core/model/mounted-project'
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
  projectMounts: HostMount[]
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
    const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[hostName] }
    const projectMounts = projectMountsOn(
      place,
      summary,
      state.containers.map(({ container }) => container),
    )
    return [{ host, name: splitPhase(details.Name).name, identity, summary, details, projectMounts }]
  })
  return (await Promise.all(inspections)).flat().sort((a, b) => a.identity.number - b.identity.number)
}
