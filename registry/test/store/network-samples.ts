/** Commands for the table of network peers. */
import * as fc from 'fast-check'
import type { TunnelHostRequest } from '../../src/api/network-peers.ts'
import { privateNetworkService, type ServiceDefinition } from '../../src/model.ts'
import type { Command } from '../../src/store/command.ts'

export function wireGuardKey(number: number): string {
  const bytes = Buffer.alloc(32, 0x5a)
  bytes.writeUInt32BE(number)
  return bytes.toString('base64')
}

export function tunnelHost(key: number, changes: Partial<TunnelHostRequest> = {}): TunnelHostRequest {
  return { PublicKey: wireGuardKey(key), Port: 51820, Endpoint: '', ...changes }
}

export function setHost(name: string, key: number, changes: Partial<TunnelHostRequest> = {}): Command {
  return { type: 'network.host.set', name, host: tunnelHost(key, changes) }
}

export function addDevice(name: string, key: number, Host: string): Command {
  return { type: 'network.device.add', name, device: { PublicKey: wireGuardKey(key), Host } }
}

/** A host's catalog entry, as `registrator network` registers it. @param network for example 10.210.1.0 */
export function networkEntry(network: string, key: number, address = '192.0.2.7'): ServiceDefinition {
  return {
    id: `${privateNetworkService}-${network}`,
    name: privateNetworkService,
    tags: [],
    address,
    port: 51821,
    taggedAddresses: null,
    meta: { 'public-key': wireGuardKey(key) },
    weights: { passing: 1, warning: 1 },
    enableTagOverride: false,
  }
}

const name = fc.constantFrom('n1', 'N1', 'n2', 'vps')
const key = fc.nat(6)

export const networkCommand: fc.Arbitrary<Command> = fc.oneof(
  fc.tuple(name, key).map(([host, number]) => setHost(host, number)),
  fc
    .tuple(name, key, fc.constantFrom('10.210.1.0/24', '10.211.255.0/24'))
    .map(([host, number, Subnet]) => setHost(host, number, { Subnet, Endpoint: '[2001:db8::1]:4500' })),
  fc.tuple(fc.constantFrom('laptop', 'Laptop', 'phone'), key, name).map((given) => addDevice(...given)),
  fc.record({ type: fc.constant('network.host.leave' as const), name, isLeaving: fc.boolean() }),
  fc.record({ type: fc.constant('network.host.delete' as const), name }),
  fc.record({ type: fc.constant('network.device.delete' as const), name: fc.constantFrom('laptop', 'phone') }),
)
