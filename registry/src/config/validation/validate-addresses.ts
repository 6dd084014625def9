/** The addresses and ports to listen on and to advertise. */
import {
  advertiseAddress,
  defaultBind,
  oneAddress,
  reachableAddresses,
  rejectUnspecified,
  reportAdvertiseAddress,
  severalAddresses,
} from '../addresses/agent-addresses.ts'
import type { AgentConfig } from '../agent-config.ts'
import { allowedNetworks } from '../allowed-sources.ts'
import type { OptionReader } from '../option-reader.ts'
import type { OptionKey } from '../option-table.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateAddresses(
  { has, text, list }: OptionReader,
  { host, errors, warnings }: ValidationContext,
  notes: string[],
) {
  const one = (key: OptionKey) => oneAddress(key, text(key), host, errors)
  const givenBind = has('bind_addr') ? one('bind_addr') : undefined
  const advertise = advertiseAddress(text('advertise_addr'), givenBind ?? '0.0.0.0', host, errors)
  const advertiseWan = has('advertise_addr_wan') ? one('advertise_addr_wan') : advertise
  rejectUnspecified('advertise_addr_wan', advertiseWan, errors)
  const lanBind = givenBind ?? defaultBind(advertise, host)
  // Servers of other datacenters use the server port too, and one socket cannot listen on two addresses.
  const bind = givenBind ?? (advertiseWan === advertise ? lanBind : '0.0.0.0')
  const offline = !has('advertise_addr') && advertise !== givenBind && reachableAddresses(host).length === 0
  reportAdvertiseAddress({ bind, advertise, host, warnings, notes })
  const context = { host, errors, warnings }
  const clients = severalAddresses('client_addr', text('client_addr'), context)
  if (clients.length === 0) errors.push('client_addr cannot be empty')
  const web = (key: 'addresses.http' | 'addresses.https') =>
    has(key) ? severalAddresses(key, text(key), { ...context, sockets: true }) : clients
  const listen = {
    http: web('addresses.http'),
    https: web('addresses.https'),
    dns: has('addresses.dns')
      ? severalAddresses('addresses.dns', text('addresses.dns'), { ...context, interfaces: true })
      : clients,
    serfLan: has('serf_lan') ? one('serf_lan') : lanBind,
    serfWan: has('serf_wan') ? one('serf_wan') : bind,
  }
  const mode = text('unix_sockets.mode')
  if (!/^[0-7]{0,4}$/.test(mode)) {
    errors.push(`unix_sockets.mode: expected octal digits such as "0660", received "${mode}"`)
  }
  const sockets = {
    user: text('unix_sockets.user') || undefined,
    group: text('unix_sockets.group') || undefined,
    mode: mode === '' ? undefined : Number.parseInt(mode, 8),
  }
  const allowFrom = allowedNetworks(list('allow_from'), errors)
  return { bind, advertise, advertiseWan, allowFrom, offline, clients, listen, sockets }
}

export function validatePorts(
  { number }: OptionReader,
  { explicitPorts, asConsul, errors }: ValidationContext,
): AgentConfig['ports'] {
  const ports = {
    dns: explicitPorts.dns ? number('ports.dns') : number('ports.dns_default') || number('ports.dns'),
    dnsNetwork: number('ports.dns_network'),
    http: number('ports.http'),
    https: number('ports.https') || -1,
    rpc: explicitPorts.rpc ? number('ports.rpc') : asConsul ? -1 : 8400,
    server: number('ports.server'),
    serfLan: number('ports.serf_lan'),
    serfWan: number('ports.serf_wan'),
  }
  checkPorts(ports, errors)
  return ports
}

function checkPorts(ports: AgentConfig['ports'], errors: string[]): void {
  const needed: [string, number][] = [
    ['ports.server', ports.server],
    ['ports.serf_lan', ports.serfLan],
    ['ports.serf_wan', ports.serfWan],
  ]
  const named: [string, number][] = [
    ['ports.dns', ports.dns],
    ['ports.dns_network', ports.dnsNetwork],
    ['ports.http', ports.http],
    ['ports.https', ports.https],
    ['ports.rpc', ports.rpc],
    ...needed,
  ]
  for (const [key, port] of named) {
    if (port > 65535) errors.push(`${key}: expected a port up to 65535, received ${port}`)
  }
  for (const [key, port] of needed) {
    if (port < 0) errors.push(`${key} cannot be disabled, received ${port}`)
  }
  // No two ports may have the same number, even on different addresses.
  const taken = new Map<number, string>()
  for (const [key, port] of named) {
    if (port <= 0) continue
    const other = taken.get(port)
    if (other !== undefined) errors.push(`${key} and ${other} are both ${port}; use a different port for each`)
    else taken.set(port, key)
  }
}
