/**
 * This host's copy of the cluster's table of peers, and the hosts that follow from the table and the catalog together. The table decides the
 * key, the subnet and the endpoint of a host inside the tunnel. The catalog adds its containers, and has the hosts outside the tunnel. Pure.
 */
import type { CatalogServiceShape } from 'registry/client'
import { parseIp } from 'registry/ip'
import {
  type DeviceShape,
  isPort,
  isSubnetText,
  isWireGuardKey,
  type NetworkPeersShape,
  parseEndpoint,
  type TunnelHostShape,
} from 'registry/network-peers'
import { parseSubnet, type Subnet } from '../../subnet.ts'
import { type HostEntry, type Hosts, readHostEntries } from '../host-entries.ts'

/** Saved for the next boot: field names must stay. */
export interface PeerTable extends NetworkPeersShape {
  /** The index at which the table was read. Undefined for the rows that the installer has provided. */
  Index?: number | undefined
  /** The index of the first table that had this host's row. */
  ListedAt?: number | undefined
  /** The cluster's table lacks this host's row, which only this copy has. */
  IsUnlisted?: boolean | undefined
}

export const emptyTable: PeerTable = { Hosts: [], Devices: [] }

/** Whether a copy that no leader has confirmed may replace the saved table. A new agent's copy is empty, and a lagging agent's copy is old. */
export function isNewer(index: number, saved: PeerTable): boolean {
  return saved.Index === undefined ? saved.Hosts.length === 0 : index > saved.Index
}

/**
 * The table to save after a read. A host whose row is missing keeps its saved peers, because they are its only way to the cluster.
 * @param tunnelHost this host's name, if its agent runs inside the tunnel
 */
export function updatedTable(
  saved: PeerTable,
  { index, value }: { index: number; value: NetworkPeersShape },
  tunnelHost: string | undefined,
): PeerTable {
  const hosts = value.Hosts.filter((row) => !rowFault(row))
  const table = { Hosts: hosts, Devices: value.Devices.filter(isDevice), Index: index }
  if (tunnelHost === undefined) return table
  // A lower index belongs to another history, such as a new cluster, which has not removed this host.
  const listedAt = index < (saved.Index ?? 0) ? undefined : saved.ListedAt
  if (hosts.some(({ Name }) => Name === tunnelHost)) return { ...table, ListedAt: listedAt ?? index }
  const kept = saved.Hosts.filter((row) => row.Name === tunnelHost || !hosts.some((other) => collide(row, other)))
  return { ...table, Hosts: [...hosts, ...kept], ListedAt: listedAt, IsUnlisted: true }
}

const collide = (one: TunnelHostShape, other: TunnelHostShape): boolean =>
  one.Name === other.Name || one.Subnet === other.Subnet || one.PublicKey === other.PublicKey

/** Whether someone has removed this host's row. The host must not write the row again. */
export const wasRemoved = ({ IsUnlisted, ListedAt }: PeerTable): boolean =>
  IsUnlisted === true && ListedAt !== undefined

/** Marks the catalog entry of a host inside the tunnel, so that the entry does not keep the host connected after its row is removed. */
export const listingKey = 'tunnel-since'

export const listingMeta = ({ ListedAt }: PeerTable): Record<string, string> =>
  ListedAt === undefined ? {} : { [listingKey]: `${ListedAt}` }

export function mergedHosts(ownName: string, instances: readonly CatalogServiceShape[], table: PeerTable): Hosts {
  const rows = table.Hosts.map((row) => hostOfRow(row, instances))
  const keys = new Set([...table.Hosts, ...table.Devices].map(({ PublicKey }) => PublicKey))
  const outside = readHostEntries(instances.filter(({ Node }) => !rows.some(({ host }) => host === Node)))
    .filter(({ subnet, publicKey }) => !keys.has(publicKey) && !rows.some((row) => row.subnet.first === subnet.first))
    // A table that is older than the mark has not received the row yet.
    .filter(({ meta }) => !(Number(meta?.[listingKey]) <= (table.Index ?? 0)))
  const entries = [...outside, ...rows]
  const own = entries.find(({ host }) => host === ownName)
  const isDistinct = ({ publicKey, subnet }: HostEntry) =>
    own?.tunnel === undefined || (publicKey !== own.publicKey && subnet.first !== own.subnet.first)
  const devices = table.Devices.filter(
    ({ Host, PublicKey }) => Host === ownName && !entries.some(({ publicKey }) => publicKey === PublicKey),
  )
  return { own, others: entries.filter((entry) => entry !== own && isDistinct(entry)), devices }
}

function hostOfRow(row: TunnelHostShape, instances: readonly CatalogServiceShape[]): HostEntry {
  const subnet = parseSubnet(row.Subnet) as Subnet
  const entry = instances
    .flatMap((each) => (each.Node === row.Name ? readHostEntries([each]) : []))
    .find((each) => each.subnet.first === subnet.first)
  return {
    host: row.Name,
    subnet,
    publicKey: row.PublicKey,
    port: row.Port,
    meta: entry?.meta,
    address: parseEndpoint(row.Endpoint)?.address ?? entry?.address ?? '',
    tunnel: { endpoint: row.Endpoint || undefined },
    ...(entry === undefined && { isUnregistered: true }),
  }
}

/** What is wrong with a row, if anything. */
export function rowFault({ Name, PublicKey, Subnet, Port, Endpoint }: TunnelHostShape): string | undefined {
  const fault = (field: string, expected: string, value: unknown) =>
    `${field}: expected ${expected}, received ${JSON.stringify(value) ?? 'nothing'}`
  if (typeof Name !== 'string' || Name === '') return fault('Name', 'a host name', Name)
  if (!isWireGuardKey(PublicKey)) return fault('PublicKey', 'a WireGuard key in Base64', PublicKey)
  if (!isSubnetText(Subnet)) return fault('Subnet', 'a /24 in 10.210.0.0/15', Subnet)
  if (!isPort(Port)) return fault('Port', 'a number from 1 to 65535', Port)
  if (Endpoint !== '' && parseEndpoint(Endpoint) === undefined)
    return fault('Endpoint', 'ADDRESS:PORT or an empty string', Endpoint)
  return undefined
}

export const isDevice = ({ PublicKey, Address }: DeviceShape): boolean =>
  isWireGuardKey(PublicKey) && /^10\.210\.0\.\d+$/.test(Address) && parseIp(Address) !== undefined
