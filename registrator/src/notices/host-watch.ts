/** Looks for the faults of `host-problems.ts` for as long as the registrator runs, and tells the agent of those that last. */
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import { engineProblems, firewallProblems, type WatchedEngine } from './host-problems.ts'
import { ProblemPoller } from './problem-poller.ts'

const firstPause: Millis = 5_000
const probeTimeout: Millis = 1_000

/** @param address at which containers ask for names, where the registrator is in a network like theirs; else '' */
export async function watchHost(client: Client, engines: readonly WatchedEngine[], address: string): Promise<never> {
  const { engine } = engines[0] as WatchedEngine
  const probes = {
    address,
    engine,
    reachesDns: () => reachesDns(address),
    reachesAgent: () => succeeds(client.status.leader()),
  }
  const poller = new ProblemPoller({
    find: async () => [
      ...(await Promise.all(engines.map(engineProblems))).flat(),
      ...(address === '' ? [] : await firewallProblems(probes)),
    ],
    report: (notices) => client.agent.tellNotices('registrator-host', notices),
    wall: Date.now,
  })
  for (let time = firstPause; ; time = await poller.poll()) await pause(time)
}

/** An empty connection first: the agent counts each query as a container's. A firewall may let in UDP alone, though. */
export async function reachesDns(address: string, port = 53): Promise<boolean> {
  const socket = connect(port, address)
  const isConnected = await succeeds(once(socket, 'connect', { signal: AbortSignal.timeout(probeTimeout) }))
  socket.destroy()
  if (isConnected) return true
  const resolver = new Resolver({ timeout: probeTimeout, tries: 1 })
  try {
    resolver.setServers([`${address}:${port}`])
    await resolver.resolve4('consul.service.consul')
    return true
  } catch (error) {
    return !['ETIMEOUT', 'ECONNREFUSED'].includes((error as NodeJS.ErrnoException).code ?? '')
  }
}

const succeeds = (attempt: Promise<unknown>): Promise<boolean> =>
  attempt.then(
    () => true,
    () => false,
  )
