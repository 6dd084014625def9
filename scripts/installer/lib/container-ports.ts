/**
 * The fixed ports at which containers need their host. The network process opens the ports that come and go with containers; see
 * registrator/src/network/firewall/host-port-rules.ts.
 */
import type { Values } from './env-file.ts'

/** The standby answers DNS queries at these ports during an upgrade. */
const standbyPorts = ['8653', '8655']
const apiPorts = ['8500', '8501']
/** The other hosts test the private network at this port. */
const probePort = '33434'

/** @returns a list with commas for each protocol */
export function containerPorts({ NETWORK_DNS_PORT, NETWORK_LISTENER_PORT }: Values): Record<'tcp' | 'udp', string> {
  const dnsPorts = ['53', NETWORK_DNS_PORT || '8654', NETWORK_LISTENER_PORT || '8656', ...standbyPorts]
  const listOf = (ports: string[]): string => [...new Set(ports.map(Number))].sort((one, other) => one - other).join()
  return { tcp: listOf([...dnsPorts, ...apiPorts]), udp: listOf([...dnsPorts, probePort]) }
}
