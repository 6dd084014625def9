/** Decides whether and how this host runs inside the tunnel (docs/guides/nat.md), and changes nothing. */
import { askCluster, savedState } from '../host/agent.ts'
import { checkRequirements } from '../host/engine.ts'
import { networkVolume } from '../host/network-container.ts'
import { canAsk, say } from '../host/terminal.ts'
import { familyOf, isInternetAddress } from '../lib/addresses.ts'
import { fail } from '../lib/errors.ts'
import { chooseAddresses, chooseDnsAddress, isAddress, resolveMembers } from './addresses.ts'
import { implyTunnelOptions, listed } from './options.ts'
import type { Joining } from './state.ts'

export const isTunnelAddress = (address: string): boolean => /^10\.21[01]\./.test(address)

export async function chooseTunnelRole(run: Joining): Promise<Joining['tunnel']> {
  if (run.host.isInTunnel) return 'stays'
  if (!run.options.tunnel) return undefined
  if (!savedState(run.agent).cluster) return 'enters'
  if (!run.options.joinToken) return 'moves'
  if (!(await askCluster(run.agent, 'has-leader', {}))) return 'enters'
  // The join command also upgrades members, and must not move them.
  say(
    'this host is already a member, outside the tunnel. To move the host into the tunnel, run scripts/join.sh --tunnel without an address',
  )
  run.joinIp = ''
  return undefined
}

function refuseIpv6(...addresses: string[]): void {
  if (/:[^ ,]*:/.test(addresses.join()))
    fail(
      'the tunnel requires IPv4 between the hosts. Pass IPv4 addresses, or use --secure --network instead of --tunnel',
    )
}

export function chooseTunnelAddresses(run: Joining): void {
  const {
    host,
    options: { publicIp: given = '' },
  } = run
  refuseIpv6(given, run.joinIp, host.publicIp)
  if (given && (!isAddress(given) || isTunnelAddress(given) || /^(127|0)\./.test(given)))
    fail(
      `--public-ip: expected the IPv4 address at which other hosts reach this host from outside the tunnel, received "${given}"`,
    )
  run.endpoint = given || host.endpointAddress
  chooseDnsAddress(host)
  if (run.tunnel === 'stays') keepAddresses(run)
  else chooseOuterAddresses(run)
}

function chooseOuterAddresses(run: Joining): void {
  if (run.tunnel === 'enters' && isTunnelAddress(run.joinIp))
    fail(
      `${run.joinIp} is an address inside the tunnel, which this host cannot reach yet; pass the public address of the host on which you ran scripts/join.sh --hand-out`,
    )
  chooseAddresses(run)
  refuseIpv6(run.host.publicIp)
  if (run.tunnel === 'enters' && run.joinIp) run.contact = listed(run.joinIp)[0] ?? ''
  else run.endpoint ||= run.host.publicIp
}

function keepAddresses(run: Joining): void {
  const { host } = run
  if (run.endpoint && !isAddress(run.endpoint))
    fail(
      `NETWORK_ENDPOINT in compose/.env: expected ADDRESS:PORT, or nothing for a host behind NAT, received "${host.setting('NETWORK_ENDPOINT')}"`,
    )
  if (run.joinIp) resolveMembers(run, 4)
  if (!isTunnelAddress(run.joinIp)) {
    run.contact = listed(run.joinIp)[0] ?? ''
    run.joinIp = host.setting('JOIN_IP')
  }
  if (['', '0.0.0.0', host.dnsBind].includes(host.setting('HTTP_BIND')))
    fail(
      `HTTP_BIND=${host.setting('HTTP_BIND')} in compose/.env conflicts with port 8500 at ${host.dnsBind}, which a host in the tunnel always publishes; set HTTP_BIND=${host.publicIp}`,
    )
}

/** For a new cluster at a public address. */
export function offerTunnel(run: Joining): void {
  const { host, options } = run
  const isPossible =
    familyOf(host.publicIp) === 4 &&
    options.network !== false &&
    !run.profiles.includes('socket-proxy') &&
    options.targets.length === 0 &&
    !host.usesHostNetwork
  if (options.isConfirmed || !canAsk() || !isPossible || !isInternetAddress(host.publicIp)) return
  say(
    `${host.publicIp} is a public address. With --tunnel, the cluster is secured and runs inside WireGuard: it needs only one open UDP port,`,
  )
  say(
    'and hosts behind NAT can join. Only hosts and devices of the cluster can then reach the API and the web UI (docs/guides/nat.md)',
  )
  if (!run.agrees('use the tunnel?')) return
  run.tunnel = 'enters'
  run.endpoint = host.publicIp
  implyTunnelOptions(options)
  checkRequirements(true)
}

export async function checkTunnel(run: Joining): Promise<void> {
  const { host, options, tunnel } = run
  if (options.network === false)
    fail(
      '--no-network: the agent on this host runs inside the tunnel, and would lose the cluster. To remove the host, run scripts/leave.sh',
    )
  if (host.usesHostNetwork)
    fail(
      "--tunnel does not work with compose/host-network.yml, which this host needs for IPv6 or because Docker's userland proxy is disabled. Enable the userland proxy or upgrade to Docker 29, and remove host-network.yml from COMPOSE_FILE in compose/.env",
    )
  if (tunnel !== 'stays' && options.targets.length > 0)
    fail(
      '--tunnel cannot be combined with USER@HOST. Run scripts/join.sh --tunnel on each host: on a new host, use the join command that the first host prints',
    )
  if (host.name !== host.setting('NODE_NAME') && tunnel !== 'enters' && networkVolume(host, 'data'))
    fail(
      `--name: the tunnel knows this host as ${host.setting('NODE_NAME')}. To rename the host, run scripts/leave.sh --purge, and add the host again with --name ${host.name}`,
    )
  if (tunnel !== 'moves') return
  if (!host.isSecure)
    fail(
      '--tunnel requires a secured cluster. First run scripts/join.sh --secure --network on each host. Nothing was changed',
    )
  const verdict = await askCluster(run.agent, 'tunnel-obstacle', {})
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
  if (!run.agrees(`move ${host.name} into the tunnel?`)) fail('cancelled; nothing was changed')
  options.isConfirmed = true
}
