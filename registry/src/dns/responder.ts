/**
 * The way of a DNS query from its packet to the reply. Each stage calls the next:
 *
 *   rate-limiter.ts      over a client's rate: "come again over TCP" (`server.ts` puts it in front when a rate is set)
 *   forwarding-stage.ts  what is not ours: the recursors' reply
 *   counting-stage.ts    metrics, and names that nobody has (`missing-names.ts`)
 *   staleness-stage.ts   store too old: the leader first (when `max_stale` is set)
 *   answering-stage.ts   cache, else parse (`query.ts`) → resolve (`resolver.ts`, `answer.ts`) → fit (`reply.ts`)
 *
 * How long clients may cache the answer is decided in `ttl.ts`.
 */
import type { Transport } from '../formats/dns/message.ts'
import type { Clock } from '../io/io.ts'
import type { Query } from './query.ts'
import type { ResolverOptions } from './resolver.ts'
import { AnsweringStage } from './stages/answering-stage.ts'
import { type Counters, CountingStage } from './stages/counting-stage.ts'
import { ForwardingStage } from './stages/forwarding-stage.ts'
import { type LeaderContact, StalenessStage, unlimitedStaleness } from './stages/staleness-stage.ts'

/** The reply's packet; undefined: nothing is to be sent. */
export type Reply = Uint8Array | undefined

/** Never throws or rejects, whatever the packet is. Replies at once unless the leader, a recursor or another datacenter has to be asked. */
export interface Responder {
  /** @param client its IP address; '' when it is not known */
  respond(packet: Uint8Array, transport: Transport, client?: string): Reply | Promise<Reply>
}

/** A query comes back when only a recursor can answer it. */
export type StageReply = Reply | Query

export interface Stage {
  respond(packet: Uint8Array, transport: Transport, client: string): StageReply | Promise<StageReply>
}

export interface ResponderOptions extends ResolverOptions {
  /** Undefined: nothing is counted. */
  counting?: (Counters & { clock: Clock }) | undefined
  /** Undefined: the store may be of any age. */
  leader?: LeaderContact | undefined
}

export function dnsResponder(options: ResponderOptions): Responder {
  const { counting, leader, recursors, settings } = options
  const answering = new AnsweringStage(options)
  let stage: Stage = answering
  if (leader !== undefined && settings.maxStale < unlimitedStaleness) {
    stage = new StalenessStage(answering, leader, settings.maxStale)
  }
  if (counting !== undefined) stage = new CountingStage(stage, counting, counting.clock)
  return new ForwardingStage(stage, recursors)
}
