/**
 * Published ports that follow their service: the label `rollcall.publish` makes these ports answer on every host. The plugin checks
 * the label. Each host announces its containers with such ports in the Meta of its entry. Pure.
 */
import { type Meta, metaCapacity, textAsMeta, textInMeta } from 'registry/meta-text'
import { type Port, parsePorts, portText, publishLabel } from 'registry/port-lists'

export { type Port, parsePorts, portText, publishLabel }

/** Each port costs every host some firewall rules. */
export const followingPortsMax = 100

/** The ports of the agent, the join command and DNS, then those of the tunnel, its probes and its relays (docs/reference/ports.md). */
const clusterPorts = new Set(
  parsePorts(
    '8300-8302 8301-8302/udp 8400 8500-8501 8510 8653-8656 8653-8656/udp 51820/udp 33434/udp 52000-52511/udp',
  ).ports.map(portText),
)

export const isClusterPort = (port: Port): boolean => clusterPorts.has(portText(port))

/**
 * The address at which Docker binds a following port; '' for all addresses. The agent has port 53 at the address of docker0, so Docker
 * cannot bind that port on all addresses. An otherwise unused loopback address keeps the binding, which names the container's own port.
 */
export const bindingAddressOf = (port: number): string => (port === 53 ? '127.0.210.53' : '')

/** Whether a port with this address in `ports` can follow its service. */
export const canFollowAt = (address: string, port: number): boolean =>
  ['', '0.0.0.0', bindingAddressOf(port)].includes(address)

/** A container with following ports. */
export interface PortOwner {
  name: string
  /** '' for a container that Compose did not create. */
  project: string
  /** A container that takes over has the name of its predecessor, and a higher generation. */
  generation: number
  state: 'stopped' | 'unready' | 'ready'
  ports: readonly Port[]
}

/** Adds as many owners to the Meta as fit. */
export function withPortOwners(meta: Meta, owners: readonly PortOwner[]): Meta {
  const lines = owners.map(
    ({ name, project, generation, state, ports }) =>
      `${name} ${project} ${generation} ${state} ${ports.map(portText)};`,
  )
  const text = lines.join('').slice(0, metaCapacity(meta))
  return { ...meta, ...textAsMeta('ports', text.slice(0, text.lastIndexOf(';') + 1)) }
}

const ownerLine = /^([\w.-]+) ([\w.-]*) (\d+) (stopped|unready|ready) ([\da-z/,]+)( |$)/

/** Skips invalid lines, and the cluster's own ports. */
export function readPortOwners(meta: Meta | null | undefined): PortOwner[] {
  return textInMeta('ports', meta)
    .split(';')
    .flatMap((line) => {
      const [, name, project = '', generation, state, list = ''] = ownerLine.exec(line) ?? []
      if (name === undefined) return []
      const ports = parsePorts(list).ports.filter((port) => !isClusterPort(port))
      return { name, project, generation: Number(generation), state: state as PortOwner['state'], ports }
    })
}
