/** Waits until the cluster has accepted this host, or has too few servers to elect a leader. */
import { askCluster, registryCommand } from '../host/agent.ts'
import { keepsRestarting, showLog } from '../host/engine.ts'
import { say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import { pause, stopwatch } from '../lib/waiting.ts'
import { failUnreached, seemsBehindNat } from './reachability.ts'
import type { Joining } from './state.ts'

/** In seconds: for the whole join, for a refusal to be final, for a leader despite too few servers, and for contact through NAT. */
const timeouts = { member: 90, refusal: 15, leader: 5, nat: 20 }

export async function awaitMembership(run: Joining): Promise<void> {
  const { agent, joinIp, host } = run
  const elapsed = stopwatch()
  let sinceContact: (() => number) | undefined
  run.expectedServers = Number(run.servers) || (joinIp ? 3 : 1)
  for (let nextReport = 10; ; await pause(0.3)) {
    const answer = await askCluster(agent, 'await-member', {
      host: host.name,
      joins: joinIp !== '',
      expectedServers: run.expectedServers,
      wasConnected: sinceContact !== undefined,
    })
    const state = answer?.state
    run.hasLeader = state === 'member'
    run.serverCount = answer?.servers ?? 0
    run.expectedServers = answer?.expectedServers ?? run.expectedServers
    // The last member of a cluster may still have the address of a removed host in JOIN_IP.
    if (state === 'alone' && run.hasData && !run.options.joinIp)
      run.hasLeader = (await askCluster(agent, 'has-leader', {})) === true
    if (run.hasLeader) break
    if (state === 'connected' || state === 'unreached') sinceContact ??= stopwatch()
    if (keepsRestarting(agent)) {
      showLog(agent)
      fail(`the agent on ${host.name} exits immediately after it starts; see its log above`)
    }
    const waited = elapsed()
    const known = sinceContact?.() ?? 0
    const reason = joinIp && lastRefusal(agent)
    if (isRefused(run, reason, waited >= timeouts.refusal)) {
      // A refused agent sees the members too.
    } else if (state === 'unreached' && (waited >= timeouts.member || (seemsBehindNat(run) && known >= timeouts.nat)))
      await failUnreached(run, waited)
    else if (state === 'connected' && run.serverCount < run.expectedServers && known >= timeouts.leader) break
    if (waited >= timeouts.member) failAfterTimeout(run, waited, reason, sinceContact !== undefined)
    if (waited < nextReport) continue
    say(`waiting for the cluster (${waited} s)${reason && `: ${reason}`}`)
    nextReport = waited + 10
  }
  if (!run.isForPlugin) run.memberTable = registryCommand(agent, 'members').text()
}

const lastRefusal = (agent: string): string =>
  [...docker`logs --tail 50 ${agent}`.run().all.matchAll(/Join failed: .*\* (Failed to join .*), retrying in /g)].at(
    -1,
  )?.[1] ?? ''

function isRefused({ joinIp }: Joining, reason: string, isFinal: boolean): boolean {
  // Agents up to 0.5.0 send no code.
  const isNameTaken = /\[name-taken | is taken/.test(reason)
  const isSecured = reason.includes('encryption is not configured')
  if (isFinal && isNameTaken)
    fail(`the cluster rejected this host: ${reason}. Choose another name with scripts/join.sh --name NAME`)
  if (isFinal && isSecured)
    fail(
      `the cluster at ${joinIp} is secured and requires a join token. Create a token on that host with "registry secure join-token -token-only", then run scripts/join.sh --secure ${joinIp} TOKEN here`,
    )
  return isNameTaken || isSecured
}

function failAfterTimeout(
  { agent, joinIp, host: { name, publicIp } }: Joining,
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
