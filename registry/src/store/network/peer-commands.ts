/** The commands that change the table of network peers (`api/network-peers.ts`). All functions throw BadRequest. */
import {
  type DeviceRequest,
  deviceRange,
  isOutsideEndpoint,
  isPort,
  isSubnetText,
  isWireGuardKey,
  networkRange,
  type TunnelHostRequest,
} from '../../api/network-peers.ts'
import { BadRequest } from '../../errors.ts'
import { parseSubnet } from '../../lib/subnet.ts'
import type { NodeName } from '../../model.ts'
import { excerpt, expectBoolean, expectRecord, expectText, expectUuid, type Fields } from '../command-validation.ts'

export type NetworkPeerCommand =
  | { type: 'network.host.set'; name: NodeName; host: TunnelHostRequest }
  /** Takes one use of the join token and sets the row, or does neither. `value` is false if the token has no use left. */
  | { type: 'network.host.admit'; name: NodeName; host: TunnelHostRequest; joinToken: string }
  /** A host needs the tunnel to leave the cluster. The host therefore marks itself, and the leader deletes the row afterwards. */
  | { type: 'network.host.leave'; name: NodeName; isLeaving: boolean }
  /**
   * Also deletes the host's devices. `value` is false if nothing was deleted. `onlyIfLeaving` spares a host that was admitted again
   * after the leader decided to delete the row.
   */
  | { type: 'network.host.delete'; name: NodeName; onlyIfLeaving?: boolean }
  | { type: 'network.device.add'; name: string; device: DeviceRequest }
  | { type: 'network.device.delete'; name: string }

const avoidedRangesMax = 1000

export const networkPeerShapes: Readonly<Record<NetworkPeerCommand['type'], (command: Fields) => void>> = {
  'network.host.set': ({ name, host }) => validateTunnelHost(name, expectRecord(host, 'host')),
  'network.host.admit': ({ name, host, joinToken }) => {
    validateTunnelHost(name, expectRecord(host, 'host'))
    expectUuid(joinToken)
  },
  'network.host.leave': ({ name, isLeaving }) => {
    expectText(name, 'name')
    expectBoolean(isLeaving, 'isLeaving')
  },
  'network.host.delete': ({ name, onlyIfLeaving = false }) => {
    expectText(name, 'name')
    expectBoolean(onlyIfLeaving, 'onlyIfLeaving')
  },
  'network.device.add': ({ name, device }) => validateDevice(name, expectRecord(device, 'device')),
  'network.device.delete': ({ name }) => void expectText(name, 'name'),
}

type Unchecked<Shape> = { [Field in keyof Shape]?: unknown }

export function validateTunnelHost(name: unknown, host: Unchecked<TunnelHostRequest>): void {
  const { PublicKey, Port, Endpoint, Subnet, Avoid = [] } = host
  expectName(name, 'host name', 128)
  expectKey(PublicKey)
  if (!isPort(Port)) throw invalid('port', Port, 'a number from 1 to 65535')
  if (Endpoint !== '' && !isOutsideEndpoint(Endpoint)) {
    const expected = `an IP address outside ${networkRange} and a port, such as 203.0.113.10:51820, or no endpoint for a host behind NAT`
    throw invalid('endpoint', Endpoint, expected)
  }
  if (Subnet !== undefined && (!isSubnetText(Subnet) || Subnet === deviceRange)) {
    throw invalid('subnet', Subnet, `a /24 subnet of ${networkRange} other than ${deviceRange}, such as 10.210.2.0/24`)
  }
  if (!Array.isArray(Avoid) || Avoid.length > avoidedRangesMax) {
    throw new BadRequest(`expected a list of at most ${avoidedRangesMax} address ranges to avoid`)
  }
  for (const range of Avoid) {
    if (typeof range !== 'string' || parseSubnet(range) === undefined) {
      throw invalid('range to avoid', range, 'a range of IPv4 addresses, such as 10.210.8.0/22')
    }
  }
}

export function validateDevice(name: unknown, { PublicKey, Host }: Unchecked<DeviceRequest>): void {
  expectName(name, 'device name', 63)
  expectKey(PublicKey)
  if (typeof Host !== 'string' || Host === '' || Host.length > 255) {
    throw invalid('host', Host, 'the name of a host in the private network')
  }
}

function expectName(name: unknown, what: string, lengthMax: number): void {
  if (typeof name === 'string' && name.length <= lengthMax && /^[A-Za-z0-9][\w.-]*$/.test(name)) return
  throw invalid(
    what,
    name,
    `at most ${lengthMax} letters, digits, dots, dashes and underscores, starting with a letter or digit`,
  )
}

function expectKey(key: unknown): void {
  if (!isWireGuardKey(key)) throw invalid('public key', key, 'a WireGuard key of 44 characters, as "wg pubkey" prints')
}

function invalid(what: string, received: unknown, expected: string): BadRequest {
  return new BadRequest(`invalid ${what} ${excerpt(received)}: expected ${expected}`)
}
