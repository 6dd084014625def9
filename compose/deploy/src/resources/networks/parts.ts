/** Groups the Docker networks of all hosts, the parts, into the networks that clients see. Pure. */

import { createHash } from 'node:crypto'
import { divided, parseSubnet, type Subnet, subnetText, widened } from 'registrator/subnet'
import { partLabels, sliceBits, subnetBits } from 'registry/spanning-networks'
import type { Host } from 'rollcall-core/engine/hosts'
import type { NetworkDetails, NetworkRequest } from 'rollcall-core/model/docker-shapes'
import { isolatingOptionOf } from 'rollcall-core/model/network-options'
import { dynamicRangeOf, gatewayOf } from './addresses.ts'
import { type SubnetEntry, type SubnetTable, sliceOf } from './subnet-table.ts'

export interface Part {
  host: Host
  details: NetworkDetails
  /** The network's ID for clients. */
  id: string
  /** Undefined for an ordinary network. */
  slice: Subnet | undefined
}

export interface Network {
  name: string
  id: string
  /** The network has one subnet, with a slice on each host. */
  isSpanning: boolean
  parts: [Part, ...Part[]]
}

interface AddressSettings {
  EnableIPv4?: boolean
  ConfigOnly?: boolean
  ConfigFrom?: { Network?: string } | null
}

/** The fields of an inspection that are not settings. */
const stateFields = ['Id', 'Created', 'Scope', 'Containers', 'Peers', 'Services', 'Status']

export const predefinedNames = ['bridge', 'host', 'none']
const mtuOption = 'com.docker.network.driver.mtu'
const ipv6Option = 'com.docker.network.enable_ipv6'

/** Ordinary networks of the same name count as one network, whose ID follows from the name. */
export const ordinaryId = (name: string): string => createHash('sha256').update(`network ${name}`).digest('hex')

export function partOf(host: Host, details: NetworkDetails): Part {
  const id = details.Labels?.[partLabels.id]
  const slice = id ? parseSubnet(details.Labels?.[partLabels.slice] ?? '') : undefined
  return { host, details, slice, id: id && slice ? id : ordinaryId(details.Name) }
}

/** One network for each name. A host that was down may have kept the part of a removed network: `table` tells which ID is current. */
export function networksOf(all: readonly Part[], table: SubnetTable): Network[] {
  return [...Map.groupBy(all, ({ details }) => details.Name)].map(([name, named]) => {
    const current = table.findLast((entry) => entry.name === name && named.some(({ id }) => id === entry.id))
    const { id } = current ?? named.find(({ slice }) => slice) ?? (named[0] as Part)
    const parts = named.filter((each) => each.id === id) as Network['parts']
    return { name, id, parts, isSpanning: parts[0].slice !== undefined }
  })
}

/** The network as its parts show it, for a table that has lost its entry. */
export function entryOf({ name, id, parts }: Network): SubnetEntry {
  const subnet = widened(parts[0].slice as Subnet, subnetBits)
  const hosts = divided(subnet, sliceBits).map(
    ({ first }) => parts.find(({ slice }) => slice?.first === first)?.host.name ?? '',
  )
  return { name, id, subnet: subnetText(subnet), isInternal: parts[0].details.Internal === true, hosts }
}

/** Whether the plugin may choose the addresses of this network, and connect its containers across hosts. */
export function canSpan(request: NetworkRequest & AddressSettings): boolean {
  const { Driver, EnableIPv4, EnableIPv6, ConfigOnly, ConfigFrom, IPAM, Options } = request
  if (EnableIPv4 === false || ConfigOnly || ConfigFrom?.Network) return false
  const hasOwnAddresses =
    (IPAM?.Driver || 'default') !== 'default' || IPAM?.Config?.some((each) => Object.values(each).some(Boolean))
  const isIsolating = isolatingOptionOf(Options) !== undefined
  return (Driver || 'bridge') === 'bridge' && !EnableIPv6 && !hasOwnAddresses && !isIsolating
}

export function partRequest(request: NetworkRequest, entry: SubnetEntry, host: string, mtu: number): NetworkRequest {
  const slice = sliceOf(entry, host)
  return {
    ...request,
    // Docker would otherwise follow each daemon's `default-network-opts`.
    ...(request.Options?.[ipv6Option] === undefined && { EnableIPv6: request.EnableIPv6 ?? false }),
    IPAM: {
      ...request.IPAM,
      Driver: 'default',
      Config: [{ Subnet: entry.subnet, IPRange: dynamicRangeOf(slice), Gateway: gatewayOf(slice) }],
    },
    Options: { ...request.Options, [mtuOption]: `${Math.min(mtu, Number(request.Options?.[mtuOption]) || mtu)}` },
    Labels: { ...request.Labels, [partLabels.id]: entry.id, [partLabels.slice]: subnetText(slice) },
  }
}

/** The request that creates this network on another host. */
export function requestOf({ parts: [{ details, slice }] }: Network): NetworkRequest {
  // Docker rejects other settings together with `ConfigFrom`, and the inspection includes the settings that `ConfigFrom` has supplied.
  const settings = Object.entries(details).filter(([field]) => ![...stateFields, 'ConfigFrom'].includes(field))
  const { [partLabels.id]: _id, [partLabels.slice]: _slice, ...Labels } = details.Labels ?? {}
  return {
    ...Object.fromEntries(settings),
    Name: details.Name,
    Labels,
    ...(slice && { IPAM: { ...details.IPAM, Config: [] } }),
  }
}

export function clientDetails(network: Network): NetworkDetails {
  const { id, parts } = network
  const [{ details, slice }] = parts
  const Containers = Object.assign({}, ...parts.map((part) => part.details.Containers))
  const IPAM = slice && { ...details.IPAM, Config: [{ Subnet: entryOf(network).subnet, Gateway: gatewayOf(slice) }] }
  return { ...details, Id: id, Labels: requestOf(network).Labels ?? {}, Containers, ...(IPAM && { IPAM }) }
}
