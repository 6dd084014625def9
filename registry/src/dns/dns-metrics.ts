/** Metrics of DNS: replies about our domain and about reverse names, their durations and rcodes. Names as in Consul. */

import { rcodes } from '../formats/dns/message.ts'
import { type Metric, Summary } from '../lib/counters.ts'
import type { Millis } from '../model.ts'

/** As in Consul, a reply is stale when the leader was last heard longer ago than this. */
const staleAfter: Millis = 5_000

export class DnsMetrics {
  readonly #node: string
  readonly #lastContact: () => Millis
  readonly #domain = new Summary()
  readonly #reverse = new Summary()
  readonly #rcodes = new Uint32Array(16)
  #stale = 0
  /** The number of queries above a client's limit. */
  rateLimited = 0

  /**
   * @param node this agent's name, a label of the durations as in Consul
   * @param lastContact time since the leader was heard; called for each reply
   */
  constructor(node: string, lastContact: () => Millis) {
    this.#node = node
    this.#lastContact = lastContact
  }

  recordReply(reply: Uint8Array, took: Millis): void {
    const summary = isReverse(reply) ? this.#reverse : this.#domain
    summary.add(took)
    this.#rcodes[(reply[3] as number) & 15]!++
    if (this.#lastContact() > staleAfter) this.#stale++
  }

  *readings(): Generator<Metric> {
    const labels = { node: this.#node }
    yield { type: 'sample', name: 'dns.domain_query', labels, summary: this.#domain }
    yield { type: 'sample', name: 'dns.ptr_query', labels, summary: this.#reverse }
    yield { type: 'counter', name: 'dns.stale_queries', total: this.#stale }
    // Consul has no such metric.
    if (this.rateLimited > 0) yield { type: 'counter', name: 'dns.limited', total: this.rateLimited }
    for (const [rcode, number] of Object.entries(rcodes)) {
      const total = this.#rcodes[number] ?? 0
      if (total > 0) yield { type: 'counter', name: 'dns.answers', labels: { rcode }, total }
    }
  }
}

/** Whether the first question is below `arpa`. */
function isReverse(packet: Uint8Array): boolean {
  let last = 0
  for (let at = 12; (packet[at] ?? 0) > 0; at += 1 + packet[at]!) last = at
  // Compares case-insensitively.
  return (
    last > 0 &&
    packet[last] === 4 &&
    (packet[last + 1]! | 32) === 0x61 &&
    (packet[last + 2]! | 32) === 0x72 &&
    (packet[last + 3]! | 32) === 0x70 &&
    (packet[last + 4]! | 32) === 0x61
  )
}
