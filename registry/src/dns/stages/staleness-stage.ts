/**
 * Consul's `dns_config.max_stale` (and `allow_stale`): when the leader was last heard longer ago than that, it is asked before the
 * next stage answers from the store. Without a leader the reply is SERVFAIL: the client may ask another server.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import { encode } from '../../formats/dns/codec.ts'
import { rcodes, type Transport } from '../../formats/dns/message.ts'
import type { Millis } from '../../model.ts'
import { emptyReply, type Query } from '../query.ts'
import type { Stage, StageReply } from '../responder.ts'
import type { AnsweringStage } from './answering-stage.ts'

/** Consul's default, which is no limit: an agent that starts and finds no leader answers from its disk. */
export const unlimitedStaleness: Millis = 87_600 * 3_600_000
/** How long a query waits for the leader: shorter than resolvers wait, and longer than most elections take. */
const catchUpTimeout: Millis = 2_000
/** The most queries that wait for the leader; further ones get SERVFAIL at once. */
const waitingMax = 10_000

export type LeaderContact = Pick<AgentApi, 'read' | 'waitForChange'> & {
  /** Time since the leader was heard. */
  readonly lastContactAtTick: Millis
}

/** False for a store without a cluster, as tests have it. */
export function hasLeaderContact(api: Partial<LeaderContact>): api is LeaderContact {
  return api.read !== undefined
}

export class StalenessStage implements Stage {
  readonly #next: AnsweringStage
  readonly #leader: LeaderContact
  readonly #maxStale: Millis
  #waiting = 0

  /** @param maxStale negative: the leader is asked for each query */
  constructor(next: AnsweringStage, leader: LeaderContact, maxStale: Millis) {
    this.#next = next
    this.#leader = leader
    this.#maxStale = maxStale
  }

  respond(packet: Uint8Array, transport: Transport, client: string): StageReply | Promise<StageReply> {
    if (this.#leader.lastContactAtTick > this.#maxStale) {
      const query = this.#next.queryOfStore(packet, transport, client)
      if (query !== undefined) return this.#respondFresh(query, packet)
    }
    return this.#next.respond(packet, transport, client)
  }

  async #respondFresh(query: Query, packet: Uint8Array): Promise<StageReply> {
    if (await this.#catchUp()) return this.#next.respond(packet, query.transport, query.client)
    return encode(emptyReply(query, rcodes.SERVFAIL))
  }

  /** Whether the store is now as new as the leader's was at the call. Never rejects. */
  async #catchUp(): Promise<boolean> {
    if (this.#waiting >= waitingMax) return false
    this.#waiting++
    const over = new AbortController()
    try {
      const read = this.#leader.read('default').then(() => true)
      return await Promise.race([read, this.#leader.waitForChange([], catchUpTimeout, over.signal).then(() => false)])
    } catch {
      return false
    } finally {
      this.#waiting--
      over.abort()
    }
  }
}
