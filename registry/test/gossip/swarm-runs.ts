/**
 * Measurements on a large pool, and the theoretical bounds: how soon nearly all members know of a crash, whether live
 * members are declared failed, and how much a member sends. CI runs them with a hundred members, `test/bench/swarm.ts`
 * with thousands.
 */
import { suspicionTimeout, transmitLimit } from '../../src/gossip/config.ts'
import type { GossipConfig } from '../../src/gossip/gossip.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { nameOf, Swarm, type SwarmOptions } from './swarm.ts'

/** Each second, one member in this many is paused. */
const pausedEach = 500

export interface PeaceOptions extends SwarmOptions {
  span: Millis
  /** The longest random pause of a member. Default 0: none. */
  pauseMax?: Millis
  /** The loss changes from one of these to the next every five minutes. */
  losses?: readonly number[]
  onMinute?: (minute: number, soFar: Peace) => void
}

/** The result of a run without crashes. */
export interface Peace {
  /** The number of false failures, and the first few: accuser, member, time. */
  falseDeaths: number
  first: string[]
  pauses: number
  /** The number of suspicions in all members together. */
  suspicions: number
  /** The number of datagrams per member and second. */
  datagrams: number
  datagramBytes: number
  frames: number
  frameBytes: number
  largestDatagram: number
}

/** Runs a pool in which no member crashes. */
export function peace(options: PeaceOptions): Peace {
  const { nodes, seed, span, pauseMax = 0, losses = [options.loss ?? 0] } = options
  const random = new Random(seed + 1)
  const swarm = new Swarm(options)
  const began = swarm.now
  const first: string[] = []
  let [falseDeaths, pauses, suspicions] = [0, 0, 0]
  swarm.onEvent = (event, of, now) => {
    if (event.type === 'suspect') suspicions++
    if (event.type !== 'failed') return
    falseDeaths++
    if (first.length < 5) first.push(`${nameOf(of)} took ${event.member.name} for dead after ${now - began} ms`)
  }
  // The join messages of all members have spread by now.
  swarm.run(20_000)
  const before = { ...swarm.traffic }
  const started = swarm.now
  const result = (): Peace => {
    const memberSeconds = (nodes * Math.max(1, swarm.now - started)) / 1_000
    return {
      falseDeaths,
      first,
      pauses,
      suspicions,
      datagrams: (swarm.traffic.datagrams - before.datagrams) / memberSeconds,
      datagramBytes: (swarm.traffic.datagramBytes - before.datagramBytes) / memberSeconds,
      frames: (swarm.traffic.frames - before.frames) / memberSeconds,
      frameBytes: (swarm.traffic.frameBytes - before.frameBytes) / memberSeconds,
      largestDatagram: swarm.largestDatagram,
    }
  }
  for (let second = 0; second * 1_000 < span; second++) {
    swarm.loss = losses[Math.floor(second / 300) % losses.length] as number
    if (pauseMax > 0) {
      const expected = nodes / pausedEach
      const count = Math.floor(expected) + (random.chance(expected % 1) ? 1 : 0)
      for (let pause = 0; pause < count; pause++) {
        if (swarm.pause(random.between(0, nodes - 1), random.between(1, pauseMax))) pauses++
      }
    }
    swarm.run(1_000)
    if (second % 60 === 59) options.onMinute?.((second + 1) / 60, result())
  }
  return result()
}

/** For each user event, the time until 99 % of the members and until all had received it. */
export interface Spread {
  most: Millis[]
  all: Millis[]
  /** Events that a member reported twice. */
  twice: number
  largestDatagram: number
}

/** Members fire user events, one after the other. @throws Error when one has not reached all members within ten minutes */
export function spread(options: SwarmOptions & { events: number }): Spread {
  const { nodes, seed } = options
  const random = new Random(seed + 1)
  const swarm = new Swarm(options)
  const result: Spread = { most: [], all: [], twice: 0, largestDatagram: 0 }
  const heard = new Map<string, Millis[]>()
  const reported = new Set<string>()
  swarm.onEvent = (event, of, now) => {
    if (event.type !== 'userEvent') return
    const { id } = event.event
    if (reported.has(`${of} ${id}`)) result.twice++
    reported.add(`${of} ${id}`)
    heard.get(id)?.push(now)
  }
  swarm.run(20_000)
  for (let event = 0; event < options.events; event++) {
    swarm.run(random.between(1, 1_000))
    const id = String(event)
    const times: Millis[] = []
    heard.set(id, times)
    const began = swarm.now
    const filters = { nodeFilter: '', serviceFilter: '', tagFilter: '' }
    swarm.fire(random.between(0, nodes - 1), { id, name: 'deploy', payload: new Uint8Array(100), ...filters })
    while (times.length < nodes) {
      if (swarm.now - began > 600_000) throw new Error(`event ${id} reached ${times.length} of ${nodes} in ten minutes`)
      swarm.run(100)
    }
    const sorted = times.toSorted((a, b) => a - b)
    result.most.push((sorted[Math.ceil(0.99 * nodes) - 1] as Millis) - began)
    result.all.push((sorted.at(-1) as Millis) - began)
  }
  result.largestDatagram = swarm.largestDatagram
  return result
}

export interface CrashOptions extends SwarmOptions {
  crashes: number
}

/** For each crash, the time until the first member and until 99 % of the others knew that the member had failed. */
export interface Crashes {
  first: Millis[]
  most: Millis[]
  falseDeaths: number
  largestDatagram: number
}

/** Members crash one after the other. @throws Error when a failure is not known within ten times the bound */
export function crashes(options: CrashOptions): Crashes {
  const { nodes, seed } = options
  const random = new Random(seed + 1)
  const swarm = new Swarm(options)
  const dead = new Set<string>()
  let falseDeaths = 0
  let victim = ''
  const heard: Millis[] = []
  swarm.onEvent = (event, _of, now) => {
    if (event.type !== 'failed') return
    if (event.member.name === victim) heard.push(now)
    if (!dead.has(event.member.name)) falseDeaths++
  }
  swarm.run(20_000)
  const result: Crashes = { first: [], most: [], falseDeaths: 0, largestDatagram: 0 }
  const bound = crashBound(swarm.config, nodes, swarm.loss).bound
  for (const place of random.shuffle(swarm.processes.map((_, place) => place)).slice(0, options.crashes)) {
    // At a random moment of a probe round.
    swarm.run(random.between(0, 2_000))
    heard.length = 0
    victim = nameOf(place)
    dead.add(victim)
    swarm.stop(place)
    const crashed = swarm.now
    const wanted = Math.ceil(0.99 * (nodes - dead.size))
    while (heard.length < wanted) {
      if (swarm.now - crashed > 10 * bound) throw new Error(`${victim} is known dead to ${heard.length} of ${nodes}`)
      swarm.run(100)
    }
    result.first.push((heard[0] as Millis) - crashed)
    result.most.push((heard[wanted - 1] as Millis) - crashed)
  }
  result.falseDeaths = falseDeaths
  result.largestDatagram = swarm.largestDatagram
  return result
}

/** The delay of each step compared with theory: it waits for a tick and travels. */
const stepSlack: Millis = 105

/**
 * The time by which 99 % of the members should know that a member has failed.
 *
 * - *Probe.* In a period T each of n members probes one other. The probability that none probes the crashed one is (1 -
 *   1/(n-1))^(n-1), nearly 1/e. So the first probe comes after 1/(1 - 1/e) periods on average (SWIM §3.1), and with 99
 *   % certainty within ln 100 = 4.6 of them. It takes one period to fail.
 * - *Suspicion.* suspicionMult - 2 others confirm it, on average one more each period. That is long before the shortest
 *   timeout, suspicionMult * log10(n) * T, which therefore applies (Lifeguard §IV-B).
 * - *Spread.* A member that knows tells gossipNodes others per gossip interval, and a share p of the messages is lost.
 *   All know after log n / log(1 + f(1-p)) + ln n / (f(1-p)) intervals almost surely (Pittel 1987). That is within the
 *   retransmitMult * log10(n+1) transmissions of each member. Most members began to suspect at the same time and need
 *   no message.
 */
export function crashBound(
  config: GossipConfig,
  nodes: number,
  loss: number,
): { mean: Millis; bound: Millis; parts: Record<string, Millis> } {
  const told = config.gossipNodes * (1 - loss)
  const rounds = Math.log(nodes) / Math.log(1 + told) + Math.log(nodes) / told
  const tellings = transmitLimit(config.retransmitMult, nodes) / config.gossipNodes
  const parts = {
    probeMean: config.probeInterval / (1 - 1 / Math.E),
    probe99: Math.log(100) * config.probeInterval,
    failing: config.probeInterval,
    suspicion: suspicionTimeout(config, nodes),
    spread: Math.max(rounds, tellings) * config.gossipInterval,
    slack: 4 * stepSlack,
  }
  const rest = parts.failing + parts.suspicion + parts.spread + parts.slack
  return { mean: parts.probeMean + rest, bound: parts.probe99 + rest, parts }
}
