/**
 * The faults of its host that a registrator meets: it cannot use Docker, or a firewall keeps containers from the agent's DNS. Their words are in
 * `registry/src/diagnosis/problems/docker-host-problems.ts`.
 */
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import { type Engine, EngineTimeout } from '../docker/engine.ts'

export interface WatchedEngine {
  /** The engine's name; '' if it is the only one. */
  name: string
  engine: Pick<Engine, 'list' | 'setUp'>
  /** A reconciliation has just succeeded, so the engine need not be asked. */
  isInSync(): boolean
}

/** Docker may be unreachable this long without a notice, as during its upgrade. */
const engineGrace: Millis = 120_000

export async function engineProblems({ name, engine, isInSync }: WatchedEngine): Promise<Condition[]> {
  try {
    if (!isInSync()) await engine.list()
    return []
  } catch (error) {
    // The engine of a busy host is slow.
    if (error instanceof EngineTimeout) return []
    return [{ kind: 'engine-unusable', subject: name, reason: (error as Error).message, gracePeriod: engineGrace }]
  }
}

interface FirewallProbes {
  /** The address at which containers ask for names. */
  address: string
  engine: Pick<Engine, 'setUp'>
  reachesDns(): Promise<boolean>
  /** Whether the agent answers HTTP, within the network of both. */
  reachesAgent(): Promise<boolean>
}

/** From this release on, packets to a port that another network has published pass no rules for incoming traffic, but the registrator's do. */
const forwardingRelease = 29

export async function firewallProblems(probes: FirewallProbes): Promise<Condition[]> {
  const { address, engine, reachesDns, reachesAgent } = probes
  if ((await reachesDns()) || !(await reachesAgent())) return []
  const { release = forwardingRelease } = await engine.setUp()
  return release < forwardingRelease ? [{ kind: 'dns-blocked', subject: address }] : []
}
