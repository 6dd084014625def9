/** The labels by which a container inherits the addresses of its predecessor. Pure. */

import { addressLabels, inheritanceIn, isFixedAddress } from 'registrator/address-claims'
import { contains } from 'registrator/subnet'
import { generationLabel, generationOf } from 'registry/replacements'
import type { HostNetworks, NetworkEndpoint } from 'registry/spanning-networks'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import type { Network } from './parts.ts'

export type Predecessor = Pick<ContainerSummary, 'Labels' | 'NetworkSettings'>

/** Covers all networks of the predecessor, because Compose may connect the successor to some of them after its creation. */
export function successorLabels(
  host: Host,
  networks: readonly Network[],
  predecessor: Predecessor | undefined,
  overlapsPredecessor: boolean,
): Labels {
  const own: string[] = []
  const inherited: string[] = []
  let changesAddress = overlapsPredecessor
  for (const { name, parts } of networks) {
    const [{ slice }] = parts
    const endpoint = predecessor?.NetworkSettings?.Networks?.[name]
    if (slice === undefined || endpoint === undefined) continue
    const address = endpoint.IPAMConfig?.IPv4Address ?? ''
    if (isFixedAddress(address, slice)) own.push(address)
    inherited.push(...inheritanceIn(predecessor?.Labels, slice).inherited)
    changesAddress ||= !parts.some((part) => part.host === host && part.slice && contains(part.slice, address))
  }
  const generation = generationOf(predecessor?.Labels) + Number(changesAddress)
  return {
    ...(generation > 0 && { [generationLabel]: `${generation}` }),
    ...(overlapsPredecessor && { [addressLabels.predecessor]: `${own}` }),
    // Even an empty value overrides a label of the image.
    [addressLabels.inherited]: `${[...new Set([...own, ...inherited])]}`,
  }
}

/** A request that was copied from a container has that container's labels. */
export function withoutSuccessorLabels(labels: Labels): Labels {
  const keys: string[] = [generationLabel, ...Object.values(addressLabels)]
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !keys.includes(key)))
}

/** By the name of the container. */
export function announcedContainers({
  networks,
  endpoints = [],
}: {
  networks?: HostNetworks | undefined
  endpoints?: readonly NetworkEndpoint[]
} = {}): Map<string, Predecessor> {
  const entries = [...Map.groupBy(endpoints, ({ name }) => name)].map(([name, own]): [string, Predecessor] => {
    const claims = networks?.claims.filter(({ container }) => container === own[0]?.id) ?? []
    const Labels = {
      [generationLabel]: `${Math.max(0, ...claims.map(({ generation }) => generation))}`,
      [addressLabels.inherited]: `${claims.flatMap(({ addresses }) => addresses)}`,
    }
    const Networks = own.map(({ network, address: IPv4Address }) => [
      networks?.parts.find(({ id }) => id === network)?.name,
      { IPAMConfig: { IPv4Address } },
    ])
    return [name, { Labels, NetworkSettings: { Networks: Object.fromEntries(Networks) } }]
  })
  return new Map(entries)
}
