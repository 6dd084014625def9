import type { NodeName } from '../model.js'
import { type Meta } from './meta-text.js'
export declare const subnetBits = 21
export declare const sliceBits = 25
export declare const partLabels: {
  readonly id: 'rollcall.network.id'
  readonly slice: 'rollcall.network.slice'
}
export declare const nameserversLabel = 'rollcall.dns'
export declare const replicaSuffix = '.rollcall-replica'
export declare const clientAlias: (alias: string) => string
export interface NetworkPart {
  id: string
  localId: string
  name: string
  slice: string
}
export interface NetworkEndpoint {
  network: string
  address: string
  id: string
  name: string
  project: string
  aliases: readonly string[]
  isWithdrawn?: true
}
export interface AddressClaim {
  network: string
  container: string
  generation: number
  target: string
  addresses: readonly string[]
}
export interface HostNetworks {
  mtu: number
  nameservers: readonly string[]
  ranges: readonly string[]
  projects: readonly string[]
  forwardsPorts?: true
  parts: readonly NetworkPart[]
  routed: readonly string[]
  claims: readonly AddressClaim[]
  forwarded: readonly string[]
}
export declare const claimKey: ({ container, generation, target, addresses }: AddressClaim) => string
export declare const routeKey: ({ id, slice }: Pick<NetworkPart, 'id' | 'slice'>) => string
export declare function networksMeta(networks: HostNetworks): Meta
export declare const withoutRouted: (meta: Meta) => Meta
export declare function readNetworks(meta: Meta | null | undefined): HostNetworks | undefined
export declare function withEndpoints(meta: Meta, endpoints: readonly NetworkEndpoint[]): Meta
export declare const endpointLine: ({
  network,
  address,
  id,
  name,
  project,
  aliases,
  isWithdrawn,
}: NetworkEndpoint) => string
export declare function parseEndpoints(text: string): NetworkEndpoint[]
export declare const readEndpoints: (meta: Meta | null | undefined) => NetworkEndpoint[]
export interface NetworkOverview {
  name: string
  hosts: {
    host: NodeName
    slice: string
    endpoints: NetworkEndpoint[]
    claims: AddressClaim[]
  }[]
}
export declare function networkOverviews(
  hosts: readonly {
    host: NodeName
    meta: Meta | null
  }[],
): NetworkOverview[]
