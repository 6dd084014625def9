/** Joins other agents at the start: once (`-join`), or until one of them answers (`-retry-join`). */
import type { Agent } from '../agent/agent.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import type { Log } from '../io/io.ts'
import { timerDelay } from '../io/timer-delay.ts'
import { isLive, type Millis } from '../model.ts'

/** Runs `-join` and `-join-wan`. Resolves to exit code 1 when no address answers and no former member is known. */
export async function joinAtStart(
  config: AgentConfig,
  agent: Agent,
  { log, banner }: { log: Log; banner: (line: string) => void },
): Promise<1 | undefined> {
  const known = agent.formerMemberCount
  void agent.rejoin()
  if (config.join.length > 0) {
    banner('==> Joining cluster...')
    try {
      const joined = await agent.join(config.join, 'lan')
      banner(`    Join completed. Synced with ${joined} initial agents`)
    } catch (error) {
      const reason = (error as Error).message.trimEnd()
      if (known === 0) {
        console.error(`==> ${reason}`)
        console.error(
          '==> Exiting: could not join any -join address, and no other members are known. Use -retry-join to keep trying',
        )
        return 1
      }
      log('warn', 'agent', `join failed, continuing with ${known} previously known members: ${reason}`)
    }
  }
  if (config.joinWan.length > 0) {
    banner('==> Joining -wan cluster...')
    try {
      const joined = await agent.join(config.joinWan, 'wan')
      banner(`    Join -wan completed. Synced with ${joined} initial agents`)
    } catch (error) {
      const reason = (error as Error).message.trimEnd()
      if (known === 0) {
        console.error(`==> ${reason}`)
        console.error(
          '==> No -join-wan address responded. Check that a server is running there and that its WAN port is reachable',
        )
        return 1
      }
      log('warn', 'agent', `join -wan failed, continuing with previously known servers: ${reason}`)
    }
  }
  if (config.retryJoin.length === 0) agent.allowBootstrap()
  return undefined
}

/** Runs `-retry-join` and `-retry-join-wan`. Each promise resolves only when its pool gives up, to exit code 1. */
export function retryJoins(config: AgentConfig, agent: Agent, log: Log): Promise<number>[] {
  const { retryJoin, retryInterval, retryMax, retryJoinWan, retryIntervalWan, retryMaxWan } = config
  // Only a server with a cluster can be told from one of another cluster with its datacenter's name. One that may begin a cluster alone
  // does not wait: the WAN pool may tell it that its cluster exists.
  const untilCluster = async () => {
    const waits = retryJoinWan.length > 0 && config.bootstrapExpect > 1
    while (waits && agent.identity.cluster === '') await pause(200)
  }
  return [
    joinWithRetries({ pool: 'lan', addresses: retryJoin, interval: retryInterval, attemptsMax: retryMax }, agent, log),
    untilCluster().then(() =>
      joinWithRetries(
        { pool: 'wan', addresses: retryJoinWan, interval: retryIntervalWan, attemptsMax: retryMaxWan },
        agent,
        log,
      ),
    ),
  ]
}

interface RetryPolicy {
  pool: 'lan' | 'wan'
  addresses: string[]
  interval: Millis
  /** Limit of join attempts; 0: no limit. */
  attemptsMax: number
}

async function joinWithRetries(
  { pool, addresses, interval, attemptsMax }: RetryPolicy,
  agent: Agent,
  log: Log,
): Promise<number> {
  const cluster = pool === 'lan' ? 'cluster' : 'WAN cluster'
  const attempted = () => {
    if (pool === 'lan') agent.allowBootstrap()
  }
  let onlySelf = false
  for (let attempt = 1; addresses.length > 0; attempt++) {
    try {
      if (attempt === 1) log('info', 'agent', `Joining ${cluster}...`)
      const joined = await agent.join(addresses, pool)
      attempted()
      const message = `Join ${pool === 'lan' ? '' : '-wan '}completed. Synced with ${joined} initial agents`
      // The same list is often given to every host, and then this agent always answers itself.
      const hasOthers = agent.members(pool).filter(isLive).length > 1
      if (hasOthers || !onlySelf)
        log(
          'info',
          'agent',
          hasOthers ? message : `${message}, but found only this agent; still looking for other agents`,
        )
      if (hasOthers || (attemptsMax > 0 && attempt >= attemptsMax)) break
      onlySelf = true
      await pause(interval)
    } catch (error) {
      attempted()
      const reason = (error as Error).message.trimEnd()
      if (attemptsMax > 0 && attempt >= attemptsMax) {
        log('error', 'agent', `max join retry exhausted, exiting: ${reason}`)
        return 1
      }
      // Hosts are often started together, so the first attempts follow one another quickly.
      const wait = Math.min(interval, 1000 * 2 ** Math.min(attempt - 1, 20))
      log('warn', 'agent', `Join ${pool === 'lan' ? '' : '-wan '}failed: ${reason}, retrying in ${wait / 1000}s`)
      await pause(wait)
    }
  }
  return new Promise(() => {})
}

const pause = (wait: Millis) => new Promise((resolve) => setTimeout(resolve, timerDelay(wait)).unref())
