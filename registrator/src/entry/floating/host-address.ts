/** The floating address in this host's network: where it belongs, whether it is free, and how this host gives it up. Needs NET_ADMIN. */
import { execFile } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Client } from 'registry/client'
import { floatingMeta, floatingService } from 'registry/entry-point'
import { parseIpv4 } from 'registry/ip'
import type { Millis } from 'registry/model'
import { addressIn, contains, parseSubnet, subnetText } from '../../subnet.ts'
import type { FloatingPlace } from './keepalived-config.ts'

type Interfaces = Record<string, Pick<NetworkInterfaceInfo, 'address' | 'cidr'>[] | undefined>

const drainTable = 'ip rollcall_floating'
const drainTimeout: Millis = 2_000
const discardPort = 9
/** Linux sends three ARP requests, a second apart. */
const arpTimeout: Millis = 2_500

const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { maxBuffer: Number.POSITIVE_INFINITY })).stdout

/** @throws Error if the address cannot float on this host */
export function placeOf(address: string, interfaces: Interfaces = networkInterfaces()): FloatingPlace {
  if (parseIpv4(address) === undefined)
    throw new Error(`expected an IPv4 address such as 192.168.1.50, received "${address}"`)
  const networks = Object.entries(interfaces)
    .filter(([device]) => !/^(lo$|docker0$|br-[0-9a-f]{12}$|rollcall)/.test(device))
    .flatMap(([device, addresses = []]) =>
      addresses.flatMap(({ address: ownAddress, cidr }) => {
        const subnet = parseSubnet(cidr ?? '')
        return subnet && subnet.bits < 31 ? { device: device.replace(/:.*/, ''), ownAddress, subnet } : []
      }),
    )
  if (networks.some(({ ownAddress }) => ownAddress === address))
    throw new Error(`${address} is this host's own address; choose an unused address in the same subnet`)
  const found = networks.find(({ subnet }) => contains(subnet, address))
  if (found === undefined) {
    const subnets = networks.map(({ subnet }) => subnetText(subnet)).join(', ') || 'none'
    throw new Error(
      `${address} is in none of this host's subnets (${subnets}). Choose an unused address there, or move an address of your provider with --entry-hook`,
    )
  }
  const { subnet, ...place } = found
  if ([0, 2 ** (32 - subnet.bits) - 1].some((at) => addressIn(subnet, at) === address))
    throw new Error(
      `${address} is the first or last address of ${subnetText(subnet)}, which no host can use; choose another address`,
    )
  return { address, ...place }
}

/** Reads the addresses with `ip`, because Node leaves out an interface without a carrier. */
async function deviceWith(address: string): Promise<string | undefined> {
  const shown = await run('ip', '-oneline', '-4', 'address', 'show', 'to', `${address}/32`)
  return /^\d+: (\S+) +inet [\d.]+\/32 /.exec(shown)?.[1]
}

/** @throws Error if the address is unsuitable, or if a machine outside the cluster has it */
export async function checkAddress({ catalog }: Pick<Client, 'catalog'>, address: string): Promise<void> {
  const { device } = placeOf(address)
  const { value: instances } = await catalog.service(floatingService, { stale: true })
  if (instances.some(({ ServiceMeta }) => ServiceMeta?.[floatingMeta.address] === address)) return
  if (await deviceWith(address))
    throw new Error(
      `${address} is already an address of this host; remove it from the host's network settings, or choose another address`,
    )
  // A machine answers ARP even if its firewall drops the datagram.
  await run('ip', 'neighbour', 'flush', 'to', address)
  const socket = createSocket('udp4')
  socket.send('', discardPort, address, () => socket.close())
  await pause(arpTimeout)
  const [, mac] = /lladdr (\S+)/.exec(await run('ip', 'neighbour', 'show', address, 'dev', device)) ?? []
  if (mac !== undefined)
    throw new Error(`${address} is in use by the machine ${mac}; choose an unused address outside your DHCP range`)
}

export const drainCommands = (address: string): string[] => [
  `add table ${drainTable}`,
  `add chain ${drainTable} drain { type filter hook prerouting priority -300; }`,
  `add rule ${drainTable} drain ip daddr ${address} tcp flags & (syn | ack) == syn drop`,
]

/** Lets the open requests finish. New clients repeat their SYN until the next host has the address. */
export async function drainAddress(address: string): Promise<void> {
  await run('nft', drainCommands(address).join('; '))
  for (const deadline = performance.now() + drainTimeout; performance.now() < deadline; await pause(100))
    if (!/ (ESTABLISHED|SYN_RECV) /.test(await run('conntrack', '-L', '-p', 'tcp', '--orig-dst', address))) return
}

/** A killed keepalived leaves the address behind. */
export async function releaseAddress(address: string): Promise<void> {
  const device = await deviceWith(address)
  if (device !== undefined) await run('ip', 'address', 'delete', `${address}/32`, 'dev', device)
  await run('nft', `delete table ${drainTable}`).catch(() => {})
}
