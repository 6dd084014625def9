/** Restarts an agent that started without a network: it advertises loopback, and cannot change that while it runs. */
import { reachableAddresses } from '../config/addresses/agent-addresses.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import type { ConfigureResult } from '../config/configure.ts'
import type { HostSystem } from '../config/host-system.ts'
import type { Log } from '../io/io.ts'
import type { Millis } from '../model.ts'

interface UntilOnlineOptions {
  host: Pick<HostSystem, 'addresses'>
  /** Reads the configuration again, as a start would now. */
  configure(): ConfigureResult
  log: Log
  every?: Millis
}

/**
 * Resolves once a restart would find an address that others can reach. At boot the agent often starts before the network.
 * Undefined if the agent has or was given such an address, or would lose its state (`-dev`).
 */
export function untilOnline(
  { offline, dataDir, advertise }: Pick<AgentConfig, 'offline' | 'dataDir' | 'advertise'>,
  { host, configure, log, every = 1_000 }: UntilOnlineOptions,
): Promise<'restart'> | undefined {
  if (!offline || dataDir === undefined) return undefined
  let known = ''
  return new Promise((resolve) => {
    const looking = setInterval(() => {
      const found = reachableAddresses(host)
        .map(({ address }) => address)
        .join(' ')
      if (found === known) return
      known = found
      const configured = configure()
      if ('errors' in configured) {
        // The agent still serves this host; after a restart it would not run at all.
        const reasons = configured.errors.join('; ')
        log('warn', 'agent', `this agent continues to advertise ${advertise}, because a restart would fail: ${reasons}`)
      } else if ('config' in configured && !configured.config.offline) {
        clearInterval(looking)
        const next = configured.config.advertise
        log('warn', 'agent', `the network is now available; restarting to advertise ${next} instead of ${advertise}`)
        resolve('restart')
      }
    }, every).unref()
  })
}
