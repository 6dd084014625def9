/** The ports of this host at which containers offer a service, from Docker's lists. Pure. */
import { isLoopback } from 'registry/ip'
import { parseSubnet } from '../../subnet.ts'
import { bridgeOf, type ListedNetwork } from './local-containers.ts'

export interface HostPorts {
  /** The bridges of the networks whose containers may reach the host. */
  bridges: string[]
  ranges: PortRange[]
}

interface PortRange {
  /** Undefined for all of the host's addresses. */
  address: string | undefined
  protocol: string
  first: number
  last: number
}

export interface ListedPorts {
  State: string
  Labels?: Record<string, string> | null
  HostConfig?: { NetworkMode?: string }
  Ports?: { IP?: string; PublicPort?: number; Type: string }[] | null
}

const sitePortLabel = /^traefik\.(http|tcp|udp)\.services\.[^.]+\.loadbalancer\.server\.port$/i

/** The published ports, and the ports that Traefik's labels name for containers in the host's network. */
export function hostPortsOf(containers: readonly ListedPorts[], networks: readonly ListedNetwork[]): HostPorts {
  const ports = containers.filter(({ State }) => State === 'running').flatMap(portsOf)
  return { bridges: networks.flatMap((network) => bridgeOf(network) ?? []).sort(), ranges: merged(ports) }
}

function portsOf({ Labels, HostConfig, Ports }: ListedPorts): PortRange[] {
  if (HostConfig?.NetworkMode === 'host')
    return Object.entries(Labels ?? {}).flatMap(([key, value]) => {
      const kind = sitePortLabel.exec(key)?.[1]?.toLowerCase()
      const port = Number(value)
      if (kind === undefined || !Number.isInteger(port) || port < 1 || port > 65535) return []
      return { address: undefined, protocol: kind === 'udp' ? 'udp' : 'tcp', first: port, last: port }
    })
  return (Ports ?? []).flatMap(({ IP = '', PublicPort, Type }) =>
    PublicPort && parseSubnet(IP) && !isLoopback(IP) && ['tcp', 'udp'].includes(Type)
      ? { address: IP === '0.0.0.0' ? undefined : IP, protocol: Type, first: PublicPort, last: PublicPort }
      : [],
  )
}

/** Docker lists each port of a published range, which may have thousands of ports. */
function merged(ports: readonly PortRange[]): PortRange[] {
  const groupOf = ({ address = '', protocol }: PortRange): string => `${address} ${protocol}`
  const sorted = ports.toSorted((one, other) => groupOf(one).localeCompare(groupOf(other)) || one.first - other.first)
  const ranges: PortRange[] = []
  for (const port of sorted) {
    const previous = ranges.at(-1)
    if (previous && groupOf(previous) === groupOf(port) && port.first <= previous.last + 1) previous.last = port.last
    else ranges.push({ ...port })
  }
  return ranges
}
