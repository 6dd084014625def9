/**
 * One gossip pool on one network channel: sends what the protocol core (`gossip/`) puts out, feeds it what arrives, and reports
 * its events. Members are identified by node name in the LAN pool, and by `node.datacenter` in the WAN pool.
 */

import { Refused } from '../../errors.ts'
import type { Gossip, GossipEvent } from '../../gossip/gossip.ts'
import { addressText } from '../../io/address.ts'
import type { Io, Reply } from '../../io/io.ts'
import type { Address, Member, Millis, UserEvent } from '../../model.ts'
import { isLive } from '../../model.ts'
import type { TickSchedule } from '../tick-schedule.ts'
import { Refusals } from './refusals.ts'

/** The agent at that address refuses to let this one join its pool. */
export class JoinRefused extends Refused {
  override name = 'JoinRefused'
  /** The reason as the refusing agent gave it. */
  readonly reason: string
  constructor(address: Address, reason: string) {
    super(`Failed to join ${addressText(address)}: ${reason}`)
    this.reason = reason
  }
}

export class GossipPool {
  readonly gossip: Gossip
  /** Bytes sent and received since the start, without encryption. */
  readonly traffic = { datagramsSent: 0, datagramsReceived: 0, framesSent: 0 }
  readonly refusals: Refusals
  readonly #io: Io
  readonly #channel: 'lan' | 'wan'
  readonly #onEvent: (event: GossipEvent) => void
  readonly #pendingJoins = new Map<number, { resolve(members: number): void; reject(reason: Error): void }>()
  #lastJoinId = 0
  #schedule: TickSchedule | undefined
  #onLeft: (() => void) | undefined
  #onAck: ((name: string) => void) | undefined

  constructor(io: Io, channel: 'lan' | 'wan', gossip: Gossip, onEvent: (event: GossipEvent) => void) {
    this.#io = io
    this.#channel = channel
    this.gossip = gossip
    this.refusals = new Refusals(() => io.clock.now())
    this.#onEvent = onEvent
    io.network.onDatagram(channel, (bytes) => {
      this.traffic.datagramsReceived += bytes.length
      this.#receive(bytes, undefined)
    })
    io.network.onFrame(channel, (bytes, reply) => this.#receive(bytes, reply))
  }

  members(): Member[] {
    return this.gossip.members()
  }

  /** Reports the events of this agent's own join. */
  start(): void {
    this.#flush()
  }

  /** From now on, each input that gives the pool an earlier deadline asks `schedule` for a tick. */
  reportDeadlinesTo(schedule: TickSchedule): void {
    this.#schedule = schedule
  }

  tick(): void {
    this.gossip.tick(this.#io.clock.now())
    this.#flush()
  }

  /** Resolves to the number of members learned from that agent. @throws Refused with the reason */
  join(address: Address): Promise<number> {
    const attempt = ++this.#lastJoinId
    return new Promise((resolve, reject) => {
      this.#pendingJoins.set(attempt, { resolve, reject })
      this.gossip.join(attempt, address, this.#io.clock.now())
      this.#flush()
    })
  }

  /** Resolves when the leave was broadcast. */
  leave(): Promise<void> {
    return new Promise((resolve) => {
      this.#onLeft = resolve
      this.gossip.leave(this.#io.clock.now())
      this.#flush()
    })
  }

  /** Returns false when there is no such member. */
  forceLeave(name: string, prune: boolean): boolean {
    const known = this.gossip.forceLeave(name, prune, this.#io.clock.now())
    this.#flush()
    return known
  }

  /** Reports the members that answer pings sent from now on. There is one listener at a time; undefined removes it. */
  watchAcks(onAck: ((name: string) => void) | undefined): void {
    this.#onAck = onAck
    this.gossip.watchAcks(onAck !== undefined)
  }

  ping(members: readonly Member[], via: 'datagram' | 'frame'): void {
    for (const member of members) this.gossip.ping(member, via)
    this.#flush()
  }

  isLive(name: string): boolean {
    const member = this.gossip.get(name)
    return member !== undefined && isLive(member)
  }

  /** Sets a tag; undefined removes it. Sends nothing unless it changes. */
  setTag(name: string, value: string | undefined): void {
    if (this.gossip.self.tags[name] === value) return
    const { [name]: _former, ...others } = this.gossip.self.tags
    this.gossip.setTags(value === undefined ? others : { ...others, [name]: value }, this.#io.clock.now())
    this.#flush()
  }

  addFailed(member: Pick<Member, 'name' | 'address' | 'tags'>): void {
    this.gossip.addFailed(member, this.#io.clock.now())
    this.#flush()
  }

  /** Fires a user event. This agent receives it before the call returns. @throws what `act` throws */
  fire(act: (gossip: Gossip, now: Millis) => UserEvent): UserEvent {
    const fired = act(this.gossip, this.#io.clock.now())
    this.#flush()
    return fired
  }

  #receive(bytes: Uint8Array, reply: Reply | undefined): void {
    try {
      this.gossip.receive(bytes, this.#io.clock.now(), reply)
    } catch (error) {
      this.#io.log('warn', 'serf', `dropped a malformed ${this.#channel} packet: ${(error as Error).message}`)
    }
    this.#flush()
  }

  #flush(): void {
    const { datagrams, frames, events } = this.gossip.ready()
    this.#schedule?.request(this.gossip.dueAt)
    for (const { to, bytes, from, ping } of datagrams) {
      this.traffic.datagramsSent += bytes.length
      this.#io.network.datagram(this.#channel, to, bytes, from)
      if (ping !== undefined) this.gossip.pingSent(ping, this.#io.clock.now())
    }
    for (const frame of frames) {
      const { to, bytes } = frame
      this.traffic.framesSent += bytes.length
      if (frame.replyTo !== undefined) (frame.replyTo as Reply)(bytes)
      else if (to !== undefined) {
        this.#io.network.frame(this.#channel, to, bytes, (reason) => {
          if (reason instanceof Refused) this.refusals.add(to, reason.message)
          else this.refusals.delete(to)
          this.gossip.frameFailed(to, this.#io.clock.now(), dialError(reason, to, this.#channel))
          this.#flush()
        })
      }
    }
    for (const event of events) {
      this.#noteRefusal(event)
      if (event.type === 'joined') this.#settleJoin(event.attempt, (attempt) => attempt.resolve(event.members))
      else if (event.type === 'joinFailed') {
        const { address, reason } = event
        this.#settleJoin(event.attempt, (attempt) =>
          attempt.reject(
            event.refused === true
              ? new JoinRefused(address, reason)
              : new Refused(`Failed to join ${addressText(address)}: ${reason}`),
          ),
        )
      } else if (event.type === 'left') this.#onLeft?.()
      else if (event.type === 'ack') this.#onAck?.(event.name)
      this.#onEvent(event)
    }
  }

  #noteRefusal(event: GossipEvent): void {
    if (event.type === 'joinFailed' && event.refused === true) this.refusals.add(event.address, event.reason)
    else if (event.type === 'joined') this.refusals.delete(event.address)
    else if (event.type === 'join' || event.type === 'failed') this.refusals.delete(event.member.address)
  }

  #settleJoin(
    attempt: number,
    act: (attempt: { resolve(members: number): void; reject(reason: Error): void }) => void,
  ) {
    const waiting = this.#pendingJoins.get(attempt)
    this.#pendingJoins.delete(attempt)
    if (waiting !== undefined) act(waiting)
  }
}

/** Advice for an address where something other than an agent answers. */
const gossipPort = {
  lan: "use an agent's gossip port, which is 8301 unless the agent sets -serf-lan-port",
  wan: "use a server's WAN gossip port, which is 8302 unless the server sets -serf-wan-port",
}

/** Worded as by Go's net package, which Consul's users know. */
function dialError(reason: Error, to: Address, channel: 'lan' | 'wan'): string {
  // The other agent gave the reason.
  if (reason instanceof Refused) return reason.message
  const where = `dial tcp ${addressText(to)}`
  switch ((reason as NodeJS.ErrnoException).code) {
    case 'ECONNREFUSED':
      return `${where}: connect: connection refused`
    case 'EHOSTUNREACH':
      return `${where}: connect: no route to host`
    case 'ENETUNREACH':
      return `${where}: connect: network is unreachable`
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `dial tcp: lookup ${to.host}: no such host`
    case 'ENOAGENT':
      return `${reason.message}; ${gossipPort[channel]}`
    default:
      return `${where}: ${reason.message}`
  }
}
