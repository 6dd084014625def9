/** Published ports that two containers cannot have on the same host. Pure. */
import { hasSchedule } from '../jobs/job-labels.ts'
import type { ComposeService } from './compose-project.ts'
import { boundAddressOf, isFollowing } from './following-ports.ts'
import type { HostFacts } from './placement-shapes.ts'

export type PublishedPort = HostFacts['usedPorts'][number]

/** Leaves out ranges, ports that Docker chooses, and the ports of a scheduled job. @param container the owner's name in messages */
export function fixedPortsOf(service: ComposeService | undefined, container: string): PublishedPort[] {
  if (service?.network_mode === 'host' || hasSchedule(service?.labels)) return []
  return (service?.ports ?? [])
    .map(({ published, protocol = 'tcp', host_ip = '' }) => ({
      port: Number(published),
      protocol,
      address: boundAddressOf(service?.labels, { port: Number(published), protocol }, host_ip),
      container,
    }))
    .filter(({ port }) => port > 0)
}

/** The fixed ports that answer only on the host of their container. */
export const hostBoundPortsOf = (service: ComposeService | undefined, container: string): PublishedPort[] =>
  fixedPortsOf(service, container).filter((port) => !isFollowing(service?.labels, port))

/** The first used port that prevents publishing one of the wanted ports. */
export function clashOf(wanted: readonly PublishedPort[], used: readonly PublishedPort[]): PublishedPort | undefined {
  return used.find((a) =>
    wanted.some((b) => a.port === b.port && a.protocol === b.protocol && (covers(a, b) || covers(b, a))),
  )
}

const covers = ({ address }: PublishedPort, other: PublishedPort): boolean =>
  address === '' || address === other.address || address === (other.address.includes(':') ? '::' : '0.0.0.0')
