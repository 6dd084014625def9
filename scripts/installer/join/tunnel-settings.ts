/** Decides whether and how this host runs inside the tunnel (docs/guides/nat.md), and changes nothing. */
import { askCluster, savedState } from '../host/agent.ts'
import type { Installation } from '../host/installation.ts'
import { networkVolume } from '../host/network-container.ts'
import { canAsk, say } from '../host/terminal.ts'
import { familyOf, isInternetAddress } from '../lib/addresses.ts'
import { fail } from '../lib/errors.ts'
import { chooseAddresses, chooseDnsAddress, isAddress, resolveMembers } from './addresses.ts'
import { listed } from './options.ts'
import { type Addresses, confirm, type HostDescription, type JoinRequest, type Tunnel } from './plan.ts'

export const isTunnelAddress = (address: string): boolean => /^10\.21[01]\./.test(address)

type TunnelAddresses = Addresses & { tunnel: Tunnel }

/** @returns the role, which is undefined outside the tunnel, and the member from the command line if this host is to join that member */
export async function chooseTunnelRole({
  host,
  options,
}: JoinRequest): Promise<{ role: Tunnel['role'] | undefined; joinIp: string }> {
  const { joinIp } = options
  if (host.isInTunnel) return { role: 'stays', joinIp }
  if (!options.tunnel) return { role: undefined, joinIp }
  if (!savedState(host.agent).cluster) return { role: 'enters', joinIp }
  if (!options.joinToken) return { role: 'moves', joinIp }
  if (!(await askCluster(host.agent, 'has-leader', {}))) return { role: 'enters', joinIp }
  // The join command also upgrades members, and must not move them.
  say(
    'this host is already a member, outside the tunnel. To move the host into the tunnel, run scripts/join.sh --tunnel without an address',
  )
  return { role: undefined, joinIp: '' }
}

function refuseIpv6(...addresses: string[]): void {
  if (/:[^ ,]*:/.test(addresses.join()))
    fail(
      'the tunnel requires IPv4 between the hosts. Pass IPv4 addresses, or use --secure --network instead of --tunnel',
    )
}

export function chooseTunnelAddresses({ host, options }: JoinRequest, role: Tunnel['role']): TunnelAddresses {
  const { joinIp, publicIp: given = '' } = options
  refuseIpv6(given, joinIp, host.publicIp)
  if (given && (!isAddress(given) || isTunnelAddress(given) || /^(127|0)\./.test(given)))
    fail(
      `--public-ip: expected the IPv4 address at which other hosts reach this host from outside the tunnel, received "${given}"`,
    )
  const tunnel: Tunnel = { role, endpoint: given || host.endpointAddress, contact: '' }
  chooseDnsAddress(host)
  return role === 'stays' ? keepAddresses(host, joinIp, tunnel) : chooseOuterAddresses(host, joinIp, tunnel)
}

function chooseOuterAddresses(host: Installation, given: string, tunnel: Tunnel): TunnelAddresses {
  if (tunnel.role === 'enters' && isTunnelAddress(given))
    fail(
      `${given} is an address inside the tunnel, which this host cannot reach yet; pass the public address of the host on which you ran scripts/join.sh --hand-out`,
    )
  const { joinIp, members, candidates } = chooseAddresses(host, { joinIp: given })
  refuseIpv6(host.publicIp)
  if (tunnel.role === 'enters' && joinIp)
    return { joinIp, members, candidates, tunnel: { ...tunnel, contact: listed(joinIp)[0] ?? '' } }
  return { joinIp, members, candidates, tunnel: { ...tunnel, endpoint: tunnel.endpoint || host.publicIp } }
}

function keepAddresses(host: Installation, given: string, tunnel: Tunnel): TunnelAddresses {
  if (tunnel.endpoint && !isAddress(tunnel.endpoint))
    fail(
      `NETWORK_ENDPOINT in compose/.env: expected ADDRESS:PORT, or nothing for a host behind NAT, received "${host.setting('NETWORK_ENDPOINT')}"`,
    )
  const { joinIp, members } = given ? resolveMembers(host, given, 4) : { joinIp: '', members: [] }
  if (['', '0.0.0.0', host.dnsBind].includes(host.setting('HTTP_BIND')))
    fail(
      `HTTP_BIND=${host.setting('HTTP_BIND')} in compose/.env conflicts with port 8500 at ${host.dnsBind}, which a host in the tunnel always publishes; set HTTP_BIND=${host.publicIp}`,
    )
  if (isTunnelAddress(joinIp)) return { joinIp, members, candidates: [], tunnel }
  const contact = listed(joinIp)[0] ?? ''
  return { joinIp: host.setting('JOIN_IP'), members, candidates: [], tunnel: { ...tunnel, contact } }
}

/** For a new cluster at a public address. @returns whether the user wants the tunnel */
export function offerTunnel(request: JoinRequest, { profiles }: HostDescription): boolean {
  const { host, options } = request
  const isPossible =
    familyOf(host.publicIp) === 4 &&
    options.network !== false &&
    !profiles.includes('socket-proxy') &&
    options.targets.length === 0 &&
    !host.usesHostNetwork
  if (options.isConfirmed || !canAsk() || !isPossible || !isInternetAddress(host.publicIp)) return false
  say(
    `${host.publicIp} is a public address. With --tunnel, the cluster is secured and runs inside WireGuard: it needs only one open UDP port,`,
  )
  say(
    'and hosts behind NAT can join. Only hosts and devices of the cluster can then reach the API and the web UI (docs/guides/nat.md)',
  )
  return confirm(request, 'use the tunnel?') !== 'no'
}

export function checkTunnel({ host, options }: JoinRequest, { role }: Tunnel): void {
  if (options.network === false)
    fail(
      '--no-network: the agent on this host runs inside the tunnel, and would lose the cluster. To remove the host, run scripts/leave.sh',
    )
  if (host.usesHostNetwork)
    fail(
      "--tunnel does not work with compose/host-network.yml, which this host needs for IPv6 or because Docker's userland proxy is disabled. Enable the userland proxy or upgrade to Docker 29, and remove host-network.yml from COMPOSE_FILE in compose/.env",
    )
  if (role !== 'stays' && options.targets.length > 0)
    fail(
      '--tunnel cannot be combined with USER@HOST. Run scripts/join.sh --tunnel on each host: on a new host, use the join command that the first host prints',
    )
  if (host.name !== host.setting('NODE_NAME') && role !== 'enters' && networkVolume(host, 'data'))
    fail(
      `--name: the tunnel knows this host as ${host.setting('NODE_NAME')}. To rename the host, run scripts/leave.sh --purge, and add the host again with --name ${host.name}`,
    )
}

/** Fails unless the member can move into the tunnel, and the user agrees. */
export async function confirmMove(request: JoinRequest): Promise<void> {
  const { host } = request
  if (!host.isSecure)
    fail(
      '--tunnel requires a secured cluster. First run scripts/join.sh --secure --network on each host. Nothing was changed',
    )
  const verdict = await askCluster(host.agent, 'tunnel-obstacle', {})
  if (!verdict?.ok)
    fail(
      `cannot move ${host.name} into the tunnel: ${verdict?.obstacle ?? 'the agent is not responding, or the cluster has no leader'}. Nothing was changed`,
    )
  say(
    `warning: clients outside the cluster will lose access to ${host.name} through Rollcall. DNS will answer with the host's address in the tunnel`,
  )
  say(
    `instead of ${host.publicIp}, also for published ports, and ports 8300 to 8302, 8500 and 8501 will close at ${host.publicIp}.`,
  )
  say(
    'The agent restarts, and your own containers keep running. To undo the move, you must remove the host and add it again',
  )
  if (confirm(request, `move ${host.name} into the tunnel?`) === 'no') fail('cancelled; nothing was changed')
}
