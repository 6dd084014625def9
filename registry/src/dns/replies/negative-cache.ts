/**
 * Answers "no such service" (NXDOMAIN) to names that were never asked for before, as scanners and floods send them. Such replies
 * differ in the first label alone, so one of them serves as a template for all names with a first label of the same length and the
 * same rest. Relies on service names being that label; promises the reply that the catalog would have given.
 */
import type { Question } from '../../formats/dns/message.ts'
import { headerLength } from '../../formats/dns/message.ts'
import type { StoreView } from '../../store/view.ts'
import { type NameOptions, subjectOf } from '../name.ts'
import { unpooledCopy } from './reply-cache.ts'

/** The most templates: a client that varies type, flags and EDNS at random must not fill the memory. */
const templatesMax = 1024
/** Offset of the first label, after its length. */
const labelAt = headerLength + 1

export class NegativeCache {
  readonly #nameOptions: NameOptions
  /** The templates, by the octets of the query without its id and first label. */
  readonly #templates = new Map<string, Uint8Array>()
  #view: StoreView | undefined
  #index = 0

  constructor(options: NameOptions) {
    this.#nameOptions = options
  }

  /**
   * A copy of the reply, without the id of the query; undefined: not cached, or the service exists.
   * @param text the query, from `queryText`
   */
  find(text: string, packet: Uint8Array, view: StoreView): Uint8Array | undefined {
    // The replies show the serial of the zone, which moves with every change.
    if (view !== this.#view || view.index !== this.#index) {
      this.#templates.clear()
      this.#view = view
      this.#index = view.index
    }
    if (this.#templates.size === 0) return undefined
    const template = this.#templates.get(templateKey(text))
    if (template === undefined) return undefined
    const end = labelAt + packet[headerLength]!
    const service = text.slice(labelAt - 2, end - 2)
    // `_tcp` has names below it (RFC 2782), and so is no data instead of NXDOMAIN.
    if (!/^(?!_tcp$)[\w-]+$/i.test(service) || view.instances(service.toLowerCase()).value.length > 0) return undefined
    const reply = Buffer.from(template)
    for (let at = labelAt; at < end; at++) reply[at] = packet[at]!
    return reply
  }

  /**
   * To be called in the same turn in which the store was read.
   * @param reply an NXDOMAIN reply
   */
  store(text: string, { name }: Question, reply: Uint8Array): void {
    const subject = subjectOf(name, this.#nameOptions)
    // The first label has to be the whole name of the service: no tag, and no name of RFC 2782.
    if (subject.kind !== 'service' || subject.tag !== undefined || subject.datacenter !== undefined) return
    // Nor `_web.consul`: it has the same rest as `node.consul`, which has names below it.
    if (subject.onlySrv || subject.service !== name[0]?.toLowerCase()) return
    if (this.#templates.size >= templatesMax) this.#templates.clear()
    this.#templates.set(templateKey(text), unpooledCopy(reply))
  }
}

function templateKey(text: string): string {
  return text.slice(0, labelAt - 2) + text.slice(labelAt - 2 + text.charCodeAt(headerLength - 2))
}
