/** Counts the events of both gossip pools: joins, leaves, failures, suspicions and user events. */
import type { GossipEvent } from '../../gossip/gossip.ts'
import type { Millis } from '../../model.ts'
import type { Pool } from '../agent-api.ts'

/** Serf's FlapTimeout: a member that fails and rejoins within this has flapped. */
const flapWithin: Millis = 60_000

export class MemberCounts {
  join = 0
  leave = 0
  failed = 0
  update = 0
  flap = 0
  /** The number of suspicions. `refuted` counts those that were refuted. */
  suspect = 0
  refuted = 0
  /** User events by name. */
  readonly events = new Map<string, number>()
  readonly #failedAt = new Map<string, Millis>()

  record(pool: Pool, event: GossipEvent, now: Millis): void {
    switch (event.type) {
      case 'join':
      case 'leave':
      case 'failed':
      case 'update':
        this[event.type]++
        this.#countFlap(`${pool} ${event.member.name}`, event.type, now)
        return
      case 'suspect':
      case 'refuted':
        this[event.type]++
        return
      case 'reap':
        this.#failedAt.delete(`${pool} ${event.member.name}`)
        return
      case 'userEvent': {
        const { name } = event.event
        // Bounds the memory: any client can invent names.
        if (this.events.has(name) || this.events.size < eventNamesMax) {
          this.events.set(name, (this.events.get(name) ?? 0) + 1)
        }
      }
    }
  }

  #countFlap(member: string, type: 'join' | 'leave' | 'failed' | 'update', now: Millis): void {
    if (type === 'update') return
    const failedAt = this.#failedAt.get(member)
    if (type === 'failed') this.#failedAt.set(member, now)
    else this.#failedAt.delete(member)
    if (type === 'join' && failedAt !== undefined && now - failedAt < flapWithin) this.flap++
  }
}

const eventNamesMax = 100
