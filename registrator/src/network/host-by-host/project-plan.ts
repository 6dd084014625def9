/** The addresses, Meta and rules that follow from the containers of the listed projects on all hosts. Pure. */
import { crc32 } from 'node:zlib'
import { textInMeta } from 'registry/meta-text'
import { nameFaultTexts } from 'registry/project-words'
import { type ProjectContainer, projectMeta, publishedName, readProjects } from 'registry/projects'
import { addressIn, overlaps, parseSubnet, type Subnet, subnetText } from '../../subnet.ts'
import { blockOf, projectPool } from '../address-ranges.ts'
import type { ProjectInput, ProjectPlan, ProjectPlanner } from '../containers/listed-projects.ts'
import type { HostEntry } from '../host-entries.ts'
import { type Route, tunnel } from '../kernel-state.ts'
import { isNdots, localContainers, projectBridges } from './project-containers.ts'
import { projectRules } from './project-rules.ts'
import { readSlots, withAddresses } from './tunnel-addresses.ts'

export const projectPlanner: ProjectPlanner = { readSlots, localContainers, projectBridges, planProjects }

function planProjects(input: ProjectInput): ProjectPlan {
  const { projects, containers, own, others, routes, otherMeta } = input
  const { slots, addressed, unaddressed } = withAddresses(containers, own, input.slots)
  const runningFirst = addressed.toSorted((one, other) => Number(other.isRunning) - Number(one.isRunning))
  const { meta, leftOut } = projectMeta(projects, runningFirst, otherMeta)
  // Read the Meta back as other hosts do, so that both sides compare the same names.
  const published = new Map(readProjects(own.host, meta).containers.map((each) => [each.name, each]))
  const local = containers.flatMap(({ name, attachments, startedAt }) => {
    const container = published.get(name)
    const renamed = attachments.map((each) => ({ ...each, network: publishedName(each.network) }))
    return container === undefined ? [] : { ...container, attachments: renamed, startedAt }
  })
  const { remote, blocks, warnings } = remoteContainers(projects, others, routes)
  if (projects.length > 0) blocks.set(own.host, blockOf(own.subnet))
  const digests = others
    .filter(({ host }) => blocks.has(host))
    .map((other) => ({
      host: other.host,
      address: addressIn(other.subnet, 1),
      digest: pairDigest(meta, other.meta),
      projects: readProjects(other.host, other.meta).projects,
    }))
  return {
    meta,
    rules: projects.length > 0 ? projectRules(local, remote) : {},
    blocks,
    local,
    remote,
    digests,
    slots,
    warnings: [...warnings, ...warningsOf(input, Math.max(leftOut, unaddressed))],
  }
}

/** `blocks`: the address blocks of the hosts that share a project with this host. */
type RemoteContainers = { remote: ProjectContainer[]; blocks: Map<string, Subnet>; warnings: string[] }

function remoteContainers(
  names: readonly string[],
  others: readonly HostEntry[],
  routes: readonly Route[],
): RemoteContainers {
  const found: RemoteContainers = { remote: [], blocks: new Map(), warnings: [] }
  for (const { host, subnet, meta } of others) {
    const { projects, containers } = readProjects(host, meta)
    if (!projects.some((project) => names.includes(project))) continue
    const block = blockOf(subnet)
    const conflict = routes.find(
      (route) => route.device !== tunnel && route.subnet.bits >= projectPool.bits && overlaps(route.subnet, block),
    )
    if (conflict !== undefined) {
      found.warnings.push(
        `the project containers on ${host} (${subnetText(block)}) are unreachable: this host routes ${subnetText(conflict.subnet)} to ${conflict.device}`,
      )
      continue
    }
    found.blocks.set(host, block)
    // A host speaks for its own addresses alone.
    const isOfHost = ({ address = '' }: { address?: string }) =>
      address === '' || overlaps(parseSubnet(address) as Subnet, block)
    found.remote.push(
      ...containers.filter((each) => names.includes(each.project) && [each, ...each.networks].every(isOfHost)),
    )
  }
  return found
}

/** A short text that is the same on two hosts if each knows the other's current projects. Only accidental collisions matter. */
function pairDigest(one: HostEntry['meta'], other: HostEntry['meta']): string {
  return [one, other]
    .map((meta) => crc32(textInMeta('projects', meta)).toString(16))
    .sort()
    .join()
}

/** @param excess the number of containers that other hosts do not learn of */
function warningsOf({ containers, resolver }: ProjectInput, excess: number): string[] {
  const warnings: string[] = []
  if (resolver.options.some(isNdots) && containers.some(({ nameFault }) => nameFault === 'ndots'))
    warnings.push(`containers in multi-host projects inherit ndots from this host: ${nameFaultTexts.ndots}`)
  if (excess > 0)
    warnings.push(
      `${excess} project containers are not visible to other hosts: this host has too many. Remove some containers, or list fewer projects in --projects`,
    )
  return warnings
}
