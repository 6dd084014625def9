/** Finds out that the cluster cannot reach this host, or will not admit this host. */
import { rmSync, writeFileSync } from 'node:fs'
import { askCluster, closedTcpPorts, probe } from '../host/agent.ts'
import { removePlugin } from '../host/docker-plugin.ts'
import { removeCommands } from '../host/host-commands.ts'
import { hasDockerNetwork } from '../host/network-container.ts'
import { endNetwork } from '../host/network-removal.ts'
import { say } from '../host/terminal.ts'
import { isInternetAddress, urlHost } from '../lib/addresses.ts'
import { command, docker, showErrors } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { filesPort } from './hand-out.ts'
import { isSecured, type JoinPlan } from './plan.ts'
import { failWithoutJoinToken } from './security.ts'

export const natRemedies =
  'To connect hosts through NAT, run scripts/join.sh --tunnel on the members, then add --tunnel to the join command on this host (docs/guides/nat.md). Alternatively, run the cluster over a VPN such as Tailscale (docs/guides/vpn.md)'

export const seemsBehindNat = ({ host, members: [member = ''] }: JoinPlan): boolean =>
  !isInternetAddress(host.publicIp) && isInternetAddress(member)

/**
 * Only a member that serves the installation files reports a client's address. The members may have another route to a private
 * address, so the join itself tests an address that the user has chosen.
 */
export async function refuseBehindNat(plan: JoinPlan): Promise<void> {
  const {
    host,
    options,
    members: [member = ''],
  } = plan
  if (options.publicIp || host.setting('PUBLIC_IP') || plan.hasData || !seemsBehindNat(plan)) return
  const url = `http://${urlHost(member)}`
  const urls = { filesUrl: `${url}:${filesPort(host)}`, apiUrl: `${url}:8500` }
  const { seen = '', leader } = (await probe({ image: 'registry', network: 'host' }, 'translated-address', urls)) ?? {}
  // A leader with a private address may be in this host's network.
  if (isInternetAddress(seen) && (leader === undefined || isInternetAddress(leader)))
    fail(
      `this host is behind NAT: its address is ${host.publicIp}, but ${member} sees it as ${seen}, so the cluster cannot connect to it. Nothing was started${options.joinToken && ', and the join token was not used'}. ${natRemedies}. If the members do have a route to ${host.publicIp}, add --public-ip ${host.publicIp}`,
    )
}

/** A member with one unusual port has others, too. */
const hasUnusualPort = ({ joinIp }: JoinPlan): boolean => /(\]|\.\d+):/.test(joinIp)

/** For a new host without a join token. A silent member is no failure, because hosts may start in any order. */
export async function refuseWithoutAdmission(plan: JoinPlan): Promise<void> {
  const {
    host: { publicIp },
    members: [member = ''],
  } = plan
  if (isSecured(plan) || !plan.isAgentNew || hasUnusualPort(plan)) return
  const target = { address: member, httpPort: 8500, httpsPort: 8501 }
  const admission = await probe({ image: 'registry', network: 'host' }, 'admission', target)
  if (admission === 'needs-token') failWithoutJoinToken(member)
  if (admission !== 'refuses-source') return
  if (seemsBehindNat(plan))
    fail(
      `${member} refuses the public address from which this host connects. This host has the private address ${publicIp}, so it is behind NAT. Nothing was started. ${natRemedies}. If the members do have a route to ${publicIp}, allow the router's public address with scripts/join.sh --allow-from on ${member}`,
    )
  fail(`${member} does not allow requests from ${publicIp}. Nothing was started.
  - If the cluster is unsecured, run this on ${member}, and append the addresses that ALLOW_FROM in its compose/.env already has: scripts/join.sh --allow-from ${publicIp}
    Then run this script again.
  - If the cluster is secured, allow this host to reach port 8501 of ${member}, and pass a join token: scripts/join.sh ${member} TOKEN`)
}

/** A closed port is no failure, because hosts may start in any order. */
export async function sayClosedMemberPorts(plan: JoinPlan): Promise<void> {
  const { host, members } = plan
  if (host.agent || hasUnusualPort(plan)) return
  const ports = [8300, 8301, ...(isSecured(plan) ? [8501] : [])]
  const closed = await closedTcpPorts(members.flatMap((address) => ports.map((port) => ({ address, port }))))
  if (closed.length === 0) return
  say(`this host cannot reach ${closed.map(({ address, port }) => `${address} on port ${port}/tcp`).join(', ')}`)
  say(
    'if a member is running at that address, allow these ports and 8301/udp through the firewalls in both directions. If that cluster runs in the tunnel, add --tunnel. This host will keep trying to join',
  )
}

/** A running cluster has not contacted this host. */
export async function failUnreached(plan: JoinPlan, seconds: number): Promise<never> {
  const { name, publicIp } = plan.host
  const fact = `the cluster at ${plan.joinIp} is running, but has not connected to ${name} at ${publicIp} within ${seconds} s`
  const isBehindNat = !plan.tunnel && seemsBehindNat(plan)
  const outcome =
    (isBehindNat && !plan.hasData && (await undoInstallation(plan))) ||
    'The agent keeps waiting; to remove it, run scripts/leave.sh'
  if (plan.tunnel)
    fail(
      `${fact}. ${outcome}. Check the log of the network container on this host, and run "registry network" and "registry status" on a member`,
    )
  if (isBehindNat)
    fail(
      `${fact}. This host is probably behind NAT, because ${publicIp} is a private address and ${plan.members[0]} is a public address. ${outcome}.\n${natRemedies}`,
    )
  fail(`${fact}. ${outcome}. Check the following:
  - Firewalls allow the members to reach ${publicIp} on ports 8300 (TCP) and 8301 (TCP and UDP).
  - The members have a route to ${publicIp}. To choose another address of this host, use --public-ip ADDRESS.
  - "registry status" on a member shows a leader.
  - There is no NAT between the hosts. ${natRemedies}`)
}

/** Call only for a host that had no data before this run. @returns the outcome, or nothing after a failure */
export async function undoInstallation({ host, options, formerSettings }: JoinPlan): Promise<string> {
  const { agent } = host
  // The agent exits after it has left, and would join again if Docker restarted it.
  docker`update --restart=no ${agent}`.run(showErrors)
  // A secured agent without the log cannot check the token of this request.
  const hasLeft =
    (await askCluster(agent, 'leave', {}))?.ok !== false && command`timeout 30 docker wait ${agent}`.succeeds()
  if (host.hasNetwork) await endNetwork(host, 'down')
  if (!command`${host.inProject} down --volumes`.succeeds()) return ''
  // Compose keeps the volumes of disabled profiles.
  for (const volume of docker`volume ls -q --filter label=com.docker.compose.project=${host.project}`.lines())
    if (volume.endsWith('-credentials')) docker`volume rm ${volume}`.run(showErrors)
  removeCommands()
  removePlugin()
  if (formerSettings) writeFileSync(host.envPath, formerSettings, { flush: true })
  else rmSync(host.envPath, { force: true })
  const rest = hasLeft
    ? ''
    : `. The cluster still lists ${host.name}; to remove it, run "registry force-leave -prune ${host.name}" on a member`
  return `The installation was undone${options.joinToken && ', but it has consumed one use of the join token'}${rest}`
}

/** The flags and the MTU of the interface that has the host's address. */
function linkOf({ host, candidates }: JoinPlan): string {
  const device = candidates.find(({ address }) => address === host.publicIp)?.device
  return device ? command`ip -o link show dev ${device}`.text() : ''
}

/** A host that is in the private network keeps its MTU, because a change would affect its running containers. */
export function fitMtu(plan: JoinPlan): void {
  const { host } = plan
  const mtu = Number(/ mtu (\d+) /.exec(linkOf(plan))?.[1] ?? 0)
  const wireGuardOverhead = 80
  if (mtu === 0 || mtu >= 1500 || !host.hasNetwork || plan.tunnel || host.setting('NETWORK_MTU') || hasDockerNetwork())
    return
  host.write({ NETWORK_MTU: `${mtu - wireGuardOverhead}` })
  say(
    `wrote compose/.env: NETWORK_MTU=${mtu - wireGuardOverhead}, because ${host.publicIp} is on an interface with an MTU of ${mtu}`,
  )
}
