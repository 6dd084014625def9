/**
 * DNS questions that people ask on the web page. The port answers from the same sources and with the same settings; here nothing is
 * counted or limited, and instances come in the catalog's order, so that a page stays the same until its answer changes.
 *
 * `answer` asks no other server, and is quick enough for pages that follow each change. Where recursors or other datacenters are
 * needed, `ask` asks them once, and `answer` has the result from then on.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { type Message, type Question, queryMessage, type Transport } from '../../formats/dns/message.ts'
import type { Clock, Log } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { agentSources } from '../agent-sources.ts'
import type { DnsSettings } from '../dns-options.ts'
import { type Subject, subjectOf, textOf } from '../name.ts'
import type { RecursorLookup } from '../recursors/recursors.ts'
import { dnsResponder, type ResponderOptions } from '../responder.ts'
import { type InstanceReason, instanceReasons } from './instance-reasons.ts'
import { type CompleteAgent, LocalOnlyAgent } from './local-only-agent.ts'
import { messageLines, rcodeText, recordText, typeText } from './presentation.ts'
import { questionFrom } from './question.ts'

/** A question as people type it; see `questionFrom`. */
interface Inquiry {
  name: string
  /** The record type; '': A, or PTR for an address. */
  type: string
  transport: Transport
}

interface InquiryAnswer {
  /** The name that was asked for, with its final dot. */
  name: string
  type: string
  about: Subject
  /** The response; undefined when only other servers can answer. */
  response: InquiryResponse | undefined
  /** Other servers are needed for the whole answer, or for the addresses behind an alias. */
  needsOthers: boolean
  /** When other servers were asked for this answer, by the wall clock. */
  askedAt: number | undefined
  /** The instances of the service that the name is about. */
  instances: InstanceReason[]
}

interface InquiryResponse {
  rcode: string
  isTruncated: boolean
  /** The records of the answer section. */
  records: string[]
  /** All sections of the response, as text. */
  lines: string[]
}

interface InquiriesOptions {
  /** The agent, with the permissions of its DNS port. */
  agent: CompleteAgent
  leader: AgentApi['leader']
  settings: DnsSettings
  recursors: RecursorLookup | undefined
  clock: Clock
  log: Log
}

/** The most cached answers that needed other servers. */
const rememberedMax = 50

export class Inquiries {
  readonly #options: InquiriesOptions
  readonly #remembered = new Map<string, { message: Message; askedAt: number }>()

  constructor(options: InquiriesOptions) {
    this.#options = options
  }

  /** @returns the answer, or a string that says what is wrong with the question */
  async answer(inquiry: Inquiry): Promise<InquiryAnswer | string> {
    const { agent, leader, settings, recursors } = this.#options
    const question = questionFrom(inquiry.name, inquiry.type || undefined, settings.domain.replace(/\.$/, ''))
    if (typeof question === 'string') return question
    const alone = new LocalOnlyAgent(agent, leader)
    const sources = agentSources(alone, settings, recursors && alone.recursors, { random: unshuffled, log: () => {} })
    const own = await respond(sources, question, inquiry.transport)
    const needsOthers = alone.isHelpless || alone.isIncomplete
    const remembered = needsOthers ? this.#remembered.get(keyOf(question, inquiry.transport)) : undefined
    const message = remembered?.message ?? (alone.isHelpless ? undefined : own)
    const about = subjectOf(question.name, settings)
    return {
      name: textOf(question.name),
      type: typeText(question.type),
      about,
      response: message && {
        rcode: rcodeText(message.rcode),
        isTruncated: message.truncated,
        records: message.answers.map(recordText),
        lines: messageLines(message),
      },
      needsOthers,
      askedAt: remembered?.askedAt,
      instances: message === undefined ? [] : this.#reasons(about, question, message),
    }
  }

  /** Asks as a client of the port would, including any other servers that are needed. */
  async ask(inquiry: Inquiry): Promise<void> {
    const { agent, settings, recursors, log, clock } = this.#options
    const question = questionFrom(inquiry.name, inquiry.type || undefined, settings.domain.replace(/\.$/, ''))
    if (typeof question === 'string') return
    const sources = agentSources(agent, settings, recursors, { random: unshuffled, log })
    const message = await respond(sources, question, inquiry.transport)
    if (message === undefined) return
    const key = keyOf(question, inquiry.transport)
    this.#remembered.delete(key)
    this.#remembered.set(key, { message, askedAt: clock.wall() })
    const [oldest] = this.#remembered.keys()
    if (this.#remembered.size > rememberedMax && oldest !== undefined) this.#remembered.delete(oldest)
  }

  #reasons(about: Subject, { type }: Question, message: Message): InstanceReason[] {
    if (about.kind !== 'service' || about.datacenter !== undefined) return []
    const { agent, settings } = this.#options
    const instances = agent.view.instances(about.service).value
    const facts = { type, tag: about.tag, onlyPassing: settings.onlyPassing, suspectedHosts: agent.suspects?.hosts }
    return instanceReasons(instances, facts, message)
  }
}

/** A `Random` that leaves every list in its order. */
class Unshuffled extends Random {
  override word(): number {
    return 0xffff_ffff
  }
}

const unshuffled = new Unshuffled(0)

/** Asks without EDNS, as the resolvers of containers do. */
async function respond(
  sources: ResponderOptions,
  question: Question,
  transport: Transport,
): Promise<Message | undefined> {
  const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 0)
  const reply = await dnsResponder(sources).respond(encode(query), transport)
  return reply && decode(reply)
}

const keyOf = ({ name, type }: Question, transport: Transport) => JSON.stringify([name, type, transport])
