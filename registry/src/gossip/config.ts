/**
 * The settings of a gossip pool, with Consul's values, and the formulas that scale them with the size of the pool. The
 * size counts the alive and suspect members, this one included.
 */
import type { Millis } from '../model.ts'

export interface GossipConfig {
  /** One member is probed per interval (SWIM's protocol period); the whole probe, indirect part included, fits in it. */
  probeInterval: Millis
  /** The time to wait for the answer to a direct ping before other members are asked to ping. */
  probeTimeout: Millis
  /** The number of members that are asked to ping a member that did not answer (SWIM's k). */
  indirectProbes: number
  /** The interval at which queued broadcasts are sent, besides riding on pings and acks. */
  gossipInterval: Millis
  /** How many random members get each batch of gossip. */
  gossipNodes: number
  /** How long a failed member still gets gossip, so that it hears of its failure and can refute it. */
  gossipToFailed: Millis
  /** The full state is exchanged with one random member this often (in pools of up to 32; see `pushPullScaled`). */
  pushPullInterval: Millis
  /** The timeout of a join or a state exchange. */
  exchangeTimeout: Millis
  /** The shortest suspicion lasts suspicionMult * log10(size) probe intervals. */
  suspicionMult: number
  /** The longest suspicion, as a multiple of the shortest (Lifeguard). */
  suspicionMaxTimeoutMult: number
  /** Each broadcast is sent retransmitMult * log10(size + 1) times. */
  retransmitMult: number
  /** The local health score stays below this (Lifeguard's saturation limit S, plus one). */
  awarenessMax: number
  /** The interval between attempts to reconnect to a failed member. */
  reconnectInterval: Millis
  /** Failed members are forgotten after this time. */
  failedReapTimeout: Millis
  /** Members that left are forgotten after this time. */
  leftReapTimeout: Millis
  /** The most members in the table: a misconfigured or hostile member could fill the memory. */
  membersMax: number
  /** A leave without any acknowledgement ends after this long. */
  leaveTimeout: Millis
}

const hour = 3_600_000

/**
 * Consul's LAN pool: memberlist's DefaultLANConfig with Consul's multipliers, Serf's timings for the rest, and Consul's
 * 72 hours for failed members. Consul 1.8.7 shows the same values under DebugConfig of /v1/agent/self.
 */
export const lanConfig: GossipConfig = {
  probeInterval: 1_000,
  probeTimeout: 500,
  indirectProbes: 3,
  gossipInterval: 200,
  gossipNodes: 3,
  gossipToFailed: 30_000,
  pushPullInterval: 30_000,
  exchangeTimeout: 10_000,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  retransmitMult: 4,
  awarenessMax: 8,
  reconnectInterval: 30_000,
  failedReapTimeout: 72 * hour,
  leftReapTimeout: 24 * hour,
  membersMax: 20_000,
  leaveTimeout: 5_000,
}

/** Consul's WAN pool: slower probes, longer suspicion, time for round trips between continents. */
export const wanConfig: GossipConfig = {
  ...lanConfig,
  probeInterval: 5_000,
  probeTimeout: 3_000,
  gossipInterval: 500,
  gossipToFailed: 60_000,
  pushPullInterval: 60_000,
  exchangeTimeout: 30_000,
  suspicionMult: 6,
}

/**
 * Settings for members that all run on one machine (memberlist's DefaultLocalConfig), as with `-dev`: no datagram is
 * lost, and a member that is silent for a fifth of a second is down. Consul itself probes ten times a second then.
 */
export const localConfig: GossipConfig = {
  ...lanConfig,
  probeTimeout: 200,
  indirectProbes: 1,
  gossipInterval: 100,
  gossipToFailed: 15_000,
  pushPullInterval: 15_000,
  exchangeTimeout: 5_000,
  suspicionMult: 3,
  retransmitMult: 2,
}

/** The number of transmissions per broadcast: enough to reach every member with high probability (SWIM §4.1). */
export function transmitLimit(retransmitMult: number, size: number): number {
  return retransmitMult * Math.ceil(Math.log10(size + 1))
}

/**
 * The shortest time that a suspect has to refute. It grows with the time that a broadcast needs to cross the pool (SWIM
 * §4.2).
 */
export function suspicionTimeout(config: GossipConfig, size: number): Millis {
  return config.suspicionMult * Math.max(1, Math.log10(Math.max(1, size))) * config.probeInterval
}

/** The interval of full state exchanges. It grows with each doubling above 32 members, because large tables cost more. */
export function pushPullScaled(interval: Millis, size: number): Millis {
  return size <= 32 ? interval : interval * (Math.ceil(Math.log2(size / 32)) + 1)
}
