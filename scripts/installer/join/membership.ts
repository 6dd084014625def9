/** Waits until the cluster has accepted this host, or has too few servers to elect a leader. */
import { askCluster, registryCommand } from '../host/agent.ts'
import { keepsRestarting, showLog } from '../host/engine.ts'
import { isForPlugin, say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { upgradeObstacle } from '../lib/upgrade-check.ts'
import { pause, stopwatch } from '../lib/waiting.ts'
import type { JoinPlan } from './plan.ts'
import { failUnreached, seemsBehindNat, undoInstallation } from './reachability.ts'
import { failWithoutJoinToken } from './security.ts'

/** In seconds: for the whole join, for a refusal to be final, for a leader despite too few servers, and for contact through NAT. */
const timeouts = { member: 90, refusal: 15, leader: 5, nat: 20 }

/** What this host's agent knows about the cluster. */
export interface ClusterView {
  readonly hasLeader: boolean
  /** The number of live servers that will vote. */
  readonly servers: number
  readonly expectedServers: number
  /** The output of `registry members`. Empty in a run for the plugin. */
  readonly memberTable: string
}

export async function awaitMembership(plan: JoinPlan): Promise<ClusterView> {
  const { joinIp, host } = plan
  const { agent } = host
  const elapsed = stopwatch()
  let sinceContact: (() => number) | undefined
  let expectedServers = Number(plan.servers) || (joinIp ? 3 : 1)
  const viewWith = (hasLeader: boolean, servers: number): ClusterView => {
    const memberTable = isForPlugin ? '' : registryCommand(agent, 'members').text()
    return { hasLeader, servers, expectedServers, memberTable }
  }
  for (let nextReport = 10; ; await pause(0.3)) {
    const answer = await askCluster(agent, 'await-member', {
      host: host.name,
      joins: joinIp !== '',
      expectedServers,
      wasConnected: sinceContact !== undefined,
    })
    const state = answer?.state
    const servers = answer?.servers ?? 0
    expectedServers = answer?.expectedServers ?? expectedServers
    if (state === 'member') return viewWith(true, servers)
    // The last member of a cluster may still have the address of a removed host in JOIN_IP.
    const mayBeLastMember = state === 'alone' && plan.hasData && !plan.options.joinIp
    if (mayBeLastMember && (await askCluster(agent, 'has-leader', {}))) return viewWith(true, servers)
    if (state === 'connected' || state === 'unreached') sinceContact ??= stopwatch()
    if (keepsRestarting(agent)) {
      showLog(agent)
      fail(`the agent on ${host.name} exits immediately after it starts; see its log above`)
    }
    const waited = elapsed()
    const known = sinceContact?.() ?? 0
    const reason = joinIp && lastRefusal(agent)
    if (isRefused(plan, reason, waited >= timeouts.refusal)) {
      // A refused agent sees the members too.
    } else if (state === 'unreached' && (waited >= timeouts.member || (seemsBehindNat(plan) && known >= timeouts.nat)))
      await failUnreached(plan, waited)
    else if (state === 'connected' && servers < expectedServers && known >= timeouts.leader)
      return viewWith(false, servers)
    if (waited >= timeouts.member) failAfterTimeout(plan, waited, reason, sinceContact !== undefined)
    if (waited < nextReport) continue
    say(`waiting for the cluster (${waited} s)${reason && `: ${reason}`}`)
    nextReport = waited + 10
  }
}

/** The upgrade's check for a new host. A cluster that requires tokens tells its releases only to a member. */
export async function leaveOutdatedCluster(plan: JoinPlan): Promise<void> {
  const { agent, name } = plan.host
  const cluster = await askCluster(agent, 'releases', {})
  if (cluster === undefined) return
  const obstacle = upgradeObstacle({ ...cluster, agents: cluster.agents.filter((each) => each.name !== name) }, name)
  if (obstacle === undefined) return
  // A former member may still have mirrors and other data, which the undo would delete.
  const isNew = plan.formerSettings === undefined
  const outcome =
    (isNew && (await undoInstallation(plan))) || 'To remove this host from the cluster, run scripts/leave.sh'
  fail(`${obstacle}.\n${outcome}`)
}

const lastRefusal = (agent: string): string =>
  [...docker`logs --tail 50 ${agent}`.run().all.matchAll(/Join failed: .*\* (Failed to join .*), retrying in /g)].at(
    -1,
  )?.[1] ?? ''

function isRefused({ members }: JoinPlan, reason: string, isFinal: boolean): boolean {
  const isNameTaken = reason.includes('[name-taken ')
  const isSecured = reason.includes('encryption is not configured')
  if (isFinal && isNameTaken)
    fail(`the cluster rejected this host: ${reason}. Choose another name with scripts/join.sh --name NAME`)
  if (isFinal && isSecured) failWithoutJoinToken(members[0] ?? '')
  return isNameTaken || isSecured
}

function failAfterTimeout(
  { joinIp, host: { agent, name, publicIp } }: JoinPlan,
  waited: number,
  reason: string,
  hadContact: boolean,
): never {
  showLog(agent)
  if (hadContact)
    fail(`the agent on ${name} is running, but has not found a leader after ${waited} s; see its log above`)
  if (!joinIp) fail(`the agent on ${name} is not responding after ${waited} s; see its log above`)
  fail(
    `${name} has not joined the cluster after ${waited} s${reason && `: ${reason}`}; see the agent's log above. The agent keeps trying to join ${joinIp}. Check that this host can reach ${joinIp} on ports 8300 (TCP) and 8301 (TCP and UDP), and that ${joinIp} can reach ${publicIp} on the same ports`,
  )
}
