/**
 * Finds the claims of everything in the cluster. The containers of the reachable hosts show their labels. The catalog adds the tags from
 * variables, the services without a container, and the containers of hosts that are down.
 */
import { markOf } from 'registry/container-marks'
import { type Claim, claimsOf, sharingLabel, sharingTag } from 'registry/traefik-claims'
import { labelsOfTags } from 'registry/traefik-labels'
import type { ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import { composeIdentity, mountsLabel } from 'rollcall-core/model/labels'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Resources } from '../../resources/resources.ts'

/** `project` is '' outside of all projects. */
type HeldClaim = Claim & { project: string; holder: string }

interface Holder {
  project: string
  holder: string
  /** Only the projects of the plugin keep a name of the catalog for themselves. Other containers with one name are one service. */
  isDeployed: boolean
  /** Undefined if the host of the container is down. */
  labels?: Labels
}

/** @param catalogNames the names of the catalog whose holders are of interest */
export async function surveyClaims(resources: Resources, catalogNames: readonly string[]): Promise<HeldClaim[]> {
  const [holders, instances] = await Promise.all([readHolders(resources), readInstances(resources, catalogNames)])
  const held = (claims: Claim[], { project, holder }: Omit<Holder, 'isDeployed'>): HeldClaim[] =>
    claims.map((claim) => ({ ...claim, project, holder }))
  const labelled = [...holders.values()].flatMap((each) => held(claimsOf(each.labels ?? {}), each))
  const registered = instances.flatMap(({ Service: name, Tags, Meta: meta }) => {
    const tags = Tags ?? []
    const id = markOf({ meta }, 'container')
    if (id === undefined) {
      // A service without a container has no label, so the label of the project is enough.
      const claims = claimsOf({ ...labelsOfTags(tags), [sharingLabel]: 'true' })
      return held(claims, { project: '', holder: `the catalog's service ${name}` })
    }
    const holder = holders.get(id.slice(0, 12))
    if (holder === undefined) return []
    const sharing = holder.labels?.[sharingLabel] ?? `${tags.includes(sharingTag)}`
    return held(claimsOf({ ...labelsOfTags(tags), [sharingLabel]: sharing }, holder.isDeployed ? [name] : []), holder)
  })
  return [...labelled, ...registered]
}

/** By the short ID of the container. A stopped container of a deployed project keeps its claims, because `start` is never refused. */
async function readHolders({ hosts, records }: Resources): Promise<Map<string, Holder>> {
  const [lists, projects] = await Promise.all([
    hosts.collect<ContainerSummary[]>('/containers/json?all=1'),
    records.projects(),
  ])
  const recordOf = new Map<string, ProjectRecord>(projects)
  const holders = new Map<string, Holder>()
  const downHosts = hosts.all.filter((host) => !lists.some((list) => list.host === host)).map(({ name }) => name)
  for (const [project, { containers }] of recordOf)
    for (const { Id } of containers.filter(({ host }) => downHosts.includes(host)))
      holders.set(Id.slice(0, 12), { project, holder: `project ${project}`, isDeployed: true })
  for (const { Id, Names, State, Labels: labels } of lists.flatMap(({ value }) => value)) {
    const { project = '', isOneOff = false } = composeIdentity(labels) ?? {}
    const { outdatedContainers = {}, replacedContainers = {} } = recordOf.get(project) ?? {}
    const isDeployed = project !== '' && (recordOf.has(project) || mountsLabel in labels)
    if (isOneOff || Id in outdatedContainers || Id in replacedContainers) continue
    const holder = project === '' ? `container ${Names[0]?.slice(1)}` : `project ${project}`
    if (isDeployed || !['created', 'exited', 'dead'].includes(State))
      holders.set(Id.slice(0, 12), { project, holder, isDeployed, labels })
  }
  return holders
}

function readInstances({ registry: { catalog, health } }: Resources, catalogNames: readonly string[]) {
  return inRegistry(async () => {
    const { value: allTags } = await catalog.services({ stale: true })
    const wanted = Object.entries(allTags).filter(
      ([name, tags]) =>
        catalogNames.includes(name.toLowerCase()) || tags.some((tag) => /^traefik\.(http|tcp|udp)\./i.test(tag)),
    )
    const services = await Promise.all(wanted.map(([name]) => health.service(name, { stale: true })))
    return services.flatMap(({ value }) => value.map(({ Service }) => Service))
  })
}
