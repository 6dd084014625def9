/** The last lines of join.sh: the state of the cluster, and what to do next. */
import { probe, registryCommand } from '../host/agent.ts'
import { commandFor } from '../host/host-commands.ts'
import { isForPlugin, print, printError, say } from '../host/terminal.ts'
import { familyOf, isInternetAddress, urlHost } from '../lib/addresses.ts'
import { linesOf, wordsOf } from '../lib/text.ts'
import { sayFirewallRules } from './firewall-advice.ts'
import { handOut, handsOutUnasked, isHandingOut, sayNextHost } from './hand-out.ts'
import { type ManagementToken, sayTokenUse } from './management-token.ts'
import type { ClusterView } from './membership.ts'
import type { JoinPlan } from './plan.ts'
import { natRemedies, seemsBehindNat } from './reachability.ts'
import { awaitVotes, sayVotes, withAgentToken } from './votes.ts'

/** What the phases have found out. */
export interface JoinResult {
  /** The plan after the changes of the phases. */
  readonly plan: JoinPlan
  readonly cluster: ClusterView
  /** Undefined unless this run has created the token, or has required the token from the user. */
  readonly token: ManagementToken | undefined
  /** A firewall keeps the containers from reaching the agent. */
  readonly isFirewalled: boolean
}

export async function report(result: JoinResult, isAgentNew: boolean): Promise<void> {
  const { plan, cluster, token, isFirewalled } = result
  const { host } = plan
  const votes = await awaitVotes(plan, cluster.hasLeader)
  sayMembership(plan, cluster)
  sayVotes(plan, votes)
  if ((await isHandingOut(host)) || (!plan.joinIp && plan.others.length === 0 && isAgentNew && handsOutUnasked(host)))
    await handOut(host).catch(({ message }: Error) => {
      printError(`scripts/join.sh: ${message}`)
      say('other hosts cannot download the installation files from this host; see the error above')
    })
  if (plan.others.length === 0) await sayNextHost(host, token, plan.projects)
  sayCommands(plan, cluster)
  await testDns(result)
  saySecurity(plan)
  if (isFirewalled) {
    say(
      `a firewall blocks the containers on this host from reaching ${host.dnsBind}:53, so they cannot resolve names through the agent, and health checks of published ports might fail`,
    )
    sayFirewallRules(host)
    if (host.hasNetwork)
      say('then run this script again, which checks whether containers in the private network resolve names')
  }
  if (host.isSecure) sayTokenUse(host, token)
}

/** The machine on which the user types reports the votes and the next steps. */
export async function reportOverSsh(result: JoinResult): Promise<void> {
  const { plan, isFirewalled } = result
  await testDns(result)
  if (!isFirewalled) return
  say(
    `${isForPlugin ? 'warning: ' : ''}a firewall blocks the containers on this host from reaching ${plan.host.dnsBind}:53, so they cannot resolve names`,
  )
  sayFirewallRules(plan.host)
}

function sayMembership(plan: JoinPlan, cluster: ClusterView): void {
  const { name, publicIp } = plan.host
  say(
    cluster.hasLeader ? `${name} is a member of the cluster:` : `${name} is ready, but the cluster has no leader yet:`,
  )
  print(cluster.memberTable.replaceAll(/^/gm, '  '))
  if (cluster.hasLeader) return
  if (plan.joinIp)
    say(
      `servers so far: ${cluster.servers}. A new cluster starts when it has as many servers as its first host expects (SERVERS in that host's compose/.env)`,
    )
  else
    say(
      `${cluster.servers} of ${cluster.expectedServers} servers have joined; the cluster will start when all of them have joined`,
    )
  say('until then, service names do not resolve and writes fail')
  if (!plan.tunnel && seemsBehindNat(plan))
    say(
      `warning: ${publicIp} is a private address and ${plan.members[0]} is a public address. If this host is behind NAT, the cluster will not be able to connect to it. ${natRemedies}`,
    )
}

function sayCommands({ host, profiles }: JoinPlan, { hasLeader }: ClusterView): void {
  const page = urlHost(host.setting('HTTP_BIND').replace(/^(0\.0\.0\.0)?$/, host.publicIp))
  say(`commands to try on this host${hasLeader ? '' : ', after the cluster has started'}:`)
  print(`  dig @${host.dnsBind} consul.service.consul`)
  print(`  ${withAgentToken(host, 'members')}`)
  const pageNote = isInternetAddress(host.publicIp) ? ', for the addresses of --allow-from' : ''
  if (!host.isSecure)
    print(`  http://${page}:8500/ui/            (web UI: services, problems and recent events${pageNote})`)
  print(
    `  ${commandFor(host, 'registrator')} explain ${host.containerName('registry')}            (shows why a container is or is not registered)`,
  )
  if (profiles.includes('client')) print(`  docker logs -f ${host.containerName('distributed_client')}`)
  if (host.isInTunnel)
    say(
      `${host.publicIp} is reachable only from the cluster's hosts. To open the web UI on another machine, run "docker rollcall ui" there, or add that machine with "registry network add-device NAME"`,
    )
}

async function testDns({ plan, cluster, isFirewalled }: JoinResult): Promise<void> {
  const { name, dnsBind, publicIp } = plan.host
  const { memberTable, hasLeader } = cluster
  const [other] =
    linesOf(memberTable)
      .map(wordsOf)
      .find(([member, , status]) => status === 'alive' && member !== name) ?? []
  if (!other || !hasLeader || isFirewalled) return
  const query = { server: dnsBind, name: `${other}.node.consul`, family: familyOf(publicIp) }
  const [address] = (await probe({ image: 'registrator', network: 'bridge' }, 'resolve', query)) ?? []
  if (address) say(`DNS works: a container on ${name} resolved ${other}.node.consul to ${address}`)
  else
    say(
      `DNS test failed: a container on ${name} could not resolve ${other}.node.consul through ${dnsBind}; run "registry doctor" to find the cause`,
    )
}

function saySecurity({ host, allowFrom }: JoinPlan): void {
  const visitors = `any machine that reaches this host from a private address${allowFrom && ` or from ${allowFrom}`}`
  if (!host.isSecure) {
    say(
      `warning: this cluster is unsecured, so ${visitors} can read and change all of its data. Run scripts/join.sh --secure to secure it without downtime`,
    )
    if (isInternetAddress(host.publicIp))
      say(`warning: ${host.publicIp} is a public address, so the cluster's traffic crosses the internet unencrypted`)
  } else if (registryCommand(host.agent, 'status', '-format=json').text().includes('"still-open"'))
    say(
      'warning: requests without an ACL token are still allowed. To reject them, run "registry secure -require-tokens" with the management token',
    )
}
