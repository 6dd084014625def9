/** Faults during which every host stays alive. Each function starts a kind of fault, which lasts until the run ends it. */
import type { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import type { Agents } from './agents.ts'
import type { World } from './world.ts'

export interface FaultContext {
  world: World
  agents: Agents
  /** Only the faults draw from this source, so a seed has the same faults with every build. */
  random: Random
  /** Calls `act` at every interval until the faults end. */
  repeat(interval: Millis, act: () => void): void
}

export type Fault = (context: FaultContext) => void

const lossRate = 0.05
/** Linux's shortest retransmission timeout. TCP doubles the timeout after each further loss. */
const retransmissionTimeout: Millis = 200

/** Datagrams are lost. Streams wait for retransmissions, and a fifth of the connections is reset every five seconds. */
export const packetLoss: Fault = ({ world: { network }, repeat }) => {
  network.faults = { ...network.faults, loss: lossRate }
  repeat(5000, () => network.breakConnections(0.2))
}

/** 150 ms in each direction, with up to 20 ms of jitter. */
export const latency: Fault = ({ world: { network } }) => {
  network.faults = { ...network.faults, delayMin: 150, delayMax: 170 }
}

/** One direction of the link between two hosts is cut for up to 12 seconds. */
export const oneWayLinks: Fault = (context) => {
  const { world, random, repeat } = context
  repeat(15_000, () => {
    const [host, others] = victim(context)
    const other = random.pick(others)!
    if (random.chance(0.5)) world.network.cut(host, other)
    else world.network.cut(other, host)
    world.after(random.between(500, 12_000), () => world.network.heal())
  })
}

/** A host cannot send, or cannot receive, for up to two seconds. */
export const oneWayHosts: Fault = (context) => {
  const { world, random, repeat } = context
  repeat(7000, () => {
    const [host, others] = victim(context)
    const isMute = random.chance(0.5)
    for (const other of others) world.network.cut(isMute ? host : other, isMute ? other : host)
    world.after(random.between(200, 2000), () => world.network.heal())
  })
}

/** A process stops for one second. */
export const pauses: Fault = (context) => {
  const { world, random, repeat } = context
  repeat(3000, () => {
    const place = world.nodes.get(victim(context)[0])!
    world.after(random.fraction() * 1000, () => {
      place.pausedUntil = world.now + 1000
    })
  })
}

/** Delays frames by TCP's retransmissions while `packetLoss` is active. Call this function before the agents start. */
export function retransmitFrames({ network }: World, random: Random): void {
  let isDatagram = false
  const open = network.open.bind(network)
  network.open = (...args) => {
    const opened = open(...args)
    const datagram: typeof opened.datagram = (...packet) => {
      isDatagram = true
      opened.datagram(...packet)
      isDatagram = false
    }
    return { ...opened, datagram }
  }
  network.way = () => {
    const { loss, delayMin } = network.faults
    let losses = 0
    while (!isDatagram && loss > 0 && random.chance(loss)) losses++
    return (retransmissionTimeout + 2 * delayMin) * (2 ** losses - 1)
  }
}

/** A host and all other hosts. The host is the leader in half of the cases. */
function victim({ agents, random }: FaultContext): [string, string[]] {
  const names = [...agents.stations.keys()]
  const leader = agents.leader()?.name ?? names[0]!
  const follower = random.pick(names.filter((name) => name !== leader))!
  const host = random.chance(0.5) ? leader : follower
  return [host, names.filter((name) => name !== host)]
}
