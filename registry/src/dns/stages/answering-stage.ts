/** Answers from the cache, else from the catalog (`resolver.ts`). The last stage: only queries for recursors are returned. */
import { rcodes, type Transport } from '../../formats/dns/message.ts'
import type { Random } from '../../io/random.ts'
import type { StoreView } from '../../store/view.ts'
import { emptyResolution } from '../answer.ts'
import type { DnsSettings } from '../dns-options.ts'
import { parseQuery, type Query } from '../query.ts'
import { NegativeCache } from '../replies/negative-cache.ts'
import { cachedReply, encodeReply } from '../replies/reply.ts'
import { queryText, ReplyCache } from '../replies/reply-cache.ts'
import { type Answered, Resolver, type ResolverOptions } from '../resolver.ts'
import type { Stage, StageReply } from '../responder.ts'

export class AnsweringStage implements Stage {
  readonly #view: () => StoreView
  readonly #lacksToken: () => boolean
  readonly #random: Random
  readonly #settings: DnsSettings
  readonly #hasRecursors: boolean
  readonly #resolver: Resolver
  readonly #replies = new ReplyCache()
  readonly #negatives: NegativeCache
  readonly #suspects: ResolverOptions['suspects']
  /** The suspected hosts with which the cached replies were made. */
  #suspectedHosts: ReadonlySet<string> | undefined

  constructor(options: ResolverOptions) {
    this.#view = options.view
    this.#lacksToken = options.lacksToken ?? (() => false)
    this.#random = options.random
    this.#settings = options.settings
    this.#hasRecursors = options.recursors !== undefined
    this.#suspects = options.suspects
    this.#resolver = new Resolver(options)
    this.#negatives = new NegativeCache(options.settings)
  }

  respond(packet: Uint8Array, transport: Transport, client: string): StageReply | Promise<StageReply> {
    const view = this.#view()
    if (this.#suspects?.hosts !== this.#suspectedHosts) {
      // The negative cache stays: a suspicion never removes a name.
      this.#suspectedHosts = this.#suspects?.hosts
      this.#replies.clear()
    }
    const text = queryText(packet)
    const key = transport + text
    const cached = this.#replies.find(key, view) ?? this.#negatives.find(text, packet, view)
    if (cached !== undefined) {
      // Give the cached reply the id of this query.
      cached[0] = packet[0] as number
      cached[1] = packet[1] as number
      return cached
    }
    const query = parseQuery(packet, transport, client, this.#hasRecursors)
    if (query === undefined || query instanceof Uint8Array) return query
    const answered = this.#resolver.resolve(query)
    if (answered === 'forward') return query
    // Nothing is cached until the token is right. The client may ask another server.
    if (this.#lacksToken()) return this.#withoutToken(answered)
    if (answered instanceof Promise) return answered.then((late) => this.#encode(late))
    const reply = this.#encode(answered)
    this.#cache(key, text, answered, reply)
    return reply
  }

  /** The query, if its answer depends on the store. */
  queryOfStore(packet: Uint8Array, transport: Transport, client: string): Query | undefined {
    const query = parseQuery(packet, transport, client, this.#hasRecursors)
    if (query === undefined || query instanceof Uint8Array) return undefined
    return this.#resolver.dependsOnStore(query) ? query : undefined
  }

  async #withoutToken(answered: Answered | Promise<Answered>): Promise<Uint8Array> {
    const { query, resolution } = await answered
    return this.#encode(
      resolution.rcode === rcodes.NXDOMAIN
        ? { query, resolution: emptyResolution(rcodes.SERVFAIL) }
        : { query, resolution },
    )
  }

  #encode({ query, resolution }: Answered): Uint8Array {
    return encodeReply(query, resolution, this.#settings)
  }

  #cache(key: string, text: string, answered: Answered, reply: Uint8Array): void {
    const { query, resolution, topics } = answered
    if (topics === undefined) return
    if (resolution.rcode === rcodes.NXDOMAIN) this.#negatives.store(text, query.question, reply)
    this.#replies.store(key, topics, () => cachedReply(query, resolution, this.#settings, this.#random, reply))
  }
}
