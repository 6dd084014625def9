/** Conventions about port numbers: which port is a container's main one, and which protocols a port does not speak. */
import type { Container, ExposedPort } from '../docker/container.ts'
import { traefikPorts } from './traefik-labels.ts'

/** Secondary ports of applications, besides the one that people mean. All below 80, such as SSH and DNS, count too. */
const sidePorts = new Set([
  ...[110, 143, 465, 587, 993, 995, 1025, 1110, 4190], // mail
  ...[500, 853, 1194, 1514, 1935, 2022, 2222, 3389, 5900], // VPN, DNS over TLS, syslog, streaming, SSH, remote desktops
  ...[3005, 6881, 8324, 22000, 51413], // peers and companions of media servers
  ...[4369, 5671], // Erlang's port mapper, AMQP over TLS
])
/** Metrics, debuggers and profilers. */
const diagnosticPorts = new Set([2019, 6060, 9153, 9229, 9230])
export const databasePorts = new Set([1883, 3306, 5432, 5672, 6379, 11211, 27017, 33060])
const tlsPorts = new Set([443, 8443, 9443])
const plainPorts = new Set([80, 8080])

const isSidePort = (port: number) => port < 80 || sidePorts.has(port)

/**
 * The port to which the plain name leads: the one that labels for a reverse proxy name, else the lowest that is no side port.
 * @param ports sorted by number
 * @param hasOtherName ports that somebody gave a name of their own yield to the others
 */
export function mainPort<Port extends ExposedPort>(
  { labels, env }: Container,
  ports: readonly Port[],
  hasOtherName: (port: Port) => boolean,
): number | undefined {
  const proxied = new Set(traefikPorts(labels).flatMap((port) => (port.protocol === 'tcp' ? port.containerPort : [])))
  // The variable of nginx-proxy.
  proxied.add(Number(env.find((line) => line.startsWith('VIRTUAL_PORT='))?.split('=')[1]))
  const scraped = Number(labels['prometheus.io/port'])
  const rank = (each: Port) => {
    const { containerPort, protocol } = each
    if (containerPort === scraped || diagnosticPorts.has(containerPort)) return proxied.has(containerPort) ? 0 : 5
    if (protocol !== 'tcp') return 4
    if (isSidePort(containerPort) && !proxied.has(containerPort)) return 3
    return hasOtherName(each) ? 2 : proxied.has(containerPort) ? 0 : 1
  }
  return ports.toSorted((one, other) => rank(one) - rank(other))[0]?.containerPort
}

/** Whether a port of TCP is known for another protocol than this one. */
export function isOfOtherProtocol(port: number, kind: 'http' | 'https' | 'grpc'): boolean {
  if (isSidePort(port) || databasePorts.has(port)) return true
  return kind === 'http' ? tlsPorts.has(port) : kind === 'https' && plainPorts.has(port)
}

/** Each run of at least this many neighbouring ports of one protocol, sorted. */
export function portRanges<Port extends ExposedPort>(sorted: readonly Port[], lengthMin: number): Port[][] {
  if (sorted.length < lengthMin) return []
  const runs: Port[][] = []
  for (const ports of Map.groupBy(sorted, ({ protocol }) => protocol).values()) {
    for (const [at, each] of ports.entries()) {
      if (at > 0 && each.containerPort <= (ports[at - 1] as Port).containerPort + 1) runs.at(-1)?.push(each)
      else runs.push([each])
    }
  }
  return runs.filter((run) => (run.at(-1) as Port).containerPort - (run[0] as Port).containerPort + 1 >= lengthMin)
}

/** Why the ports of a range are no services. @param example one of them */
export function rangeReason(range: readonly ExposedPort[], prefix: string, example = range[0]): string {
  return `the port is part of the range ${range[0]?.containerPort}-${range.at(-1)?.containerPort}; to register a port of a range, give it a name, for example with ${prefix}${example?.containerPort}_NAME`
}
