/**
 * Counts questions for names in our domain that were answered with NXDOMAIN, and reports them as notices
 * (`diagnosis/missing-names.ts` reads those). `record` is on the path of every reply and only counts; `tick` looks at the catalog.
 * Memory, time and the rate at which the reported list changes are bounded whatever clients ask, so counts are lower bounds.
 */
import type { Notice } from '../../api/notices.ts'
import { decodeQuestions } from '../../formats/dns/codec.ts'
import { headerLength, type Name, ownQueryId, rcodes, types } from '../../formats/dns/message.ts'
import type { Clock } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { DnsSettings } from '../dns-options.ts'
import { type Absence, type AbsenceSources, absenceJudge } from './name-absence.ts'

/** The interval between two calls of `tick`. */
export const missingNamesRound: Millis = 5_000
/** A name is persistent after this time and `persistentRounds` rounds with questions, with no pause above `pauseMax`. */
const persistentAfter: Millis = 180_000
const persistentRounds = 8
/** The longest pause within a streak of questions. Docker restarts a crashing container once a minute. */
const pauseMax: Millis = 120_000
const forgottenAfter: Millis = 3_600_000
/** The most names reported. As many again are tracked as candidates. */
const reportedMax = 50
/** The most new names in one round. */
const newMax = 200
const clientsMax = 3
/** Beyond this many negative replies in a round, one in `sampledOf` is read: a prime, as clients alternate types. */
const exactMax = 1_000
const sampledOf = 61
/** The interval between reports after the first `changesAtOnce`: each is a write to the cluster. */
const changeInterval: Millis = 60_000
const changesAtOnce = 5

interface AskedName {
  name: Name
  /** When the name was first asked for, by the wall clock. */
  since: Millis
  times: number
  clients: Set<string>
  /** The number of questions in this round. */
  recent: number
  /** Rounds with questions since the last long pause, and the ends of the first and the last of them. */
  streak: { rounds: number; first: Millis; last: Millis }
}

export class MissingNames {
  readonly #sources: AbsenceSources
  readonly #settings: DnsSettings
  readonly #clock: Clock
  readonly #report: (notices: Notice[]) => void
  /** The names asked for, by their octets in lower case. */
  #asked = new Map<string, AskedName>()
  #replies = 0
  #new = 0
  #reported = '[]'
  #nextChange: Millis = Number.NEGATIVE_INFINITY

  constructor(sources: AbsenceSources, settings: DnsSettings, clock: Clock, report: (notices: Notice[]) => void) {
    this.#sources = sources
    this.#settings = settings
    this.#clock = clock
    this.#report = report
  }

  /** @param reply this agent's reply to any query */
  record(reply: Uint8Array, client: string): void {
    if (((reply[3] as number) & 15) !== rcodes.NXDOMAIN) return
    if (++this.#replies > exactMax && this.#replies % sampledOf !== 0) return
    const packet = Buffer.from(reply.buffer, reply.byteOffset, reply.length)
    let end = headerLength
    while ((packet[end] ?? 0) > 0) end += 1 + (packet[end] as number)
    // AAAA comes beside A, and also for names whose A the client has from its own /etc/hosts.
    const type = packet[end + 1] === 0 ? packet[end + 2] : undefined
    if ((type !== types.A && type !== types.SRV) || packet.readUInt16BE(0) === ownQueryId) return
    const key = packet.toString('latin1', headerLength, end).toLowerCase()
    const asked = this.#asked.get(key) ?? this.#add(key, packet)
    if (asked === undefined) return
    asked.recent++
    if (client !== '' && asked.clients.size < clientsMax) asked.clients.add(client)
  }

  /** Ends a round: forgets names that exist or do not count, and reports the rest if it has changed. */
  tick(): void {
    const now = this.#clock.now()
    this.#replies = 0
    this.#new = 0
    const absenceOf = absenceJudge(this.#sources, this.#settings)
    const missing = [...this.#asked].flatMap(([key, asked]) => {
      endRound(asked, now)
      const absence = now - asked.streak.last < forgottenAfter ? absenceOf(asked.name) : undefined
      return absence === undefined ? [] : [{ key, asked, absence }]
    })
    // Random names come in one round each, and give way to those that come again.
    const weight = ({ streak }: AskedName) => (now - streak.last > pauseMax ? 0 : streak.rounds)
    missing.sort((one, other) => weight(other.asked) - weight(one.asked) || other.asked.times - one.asked.times)
    this.#asked = new Map(missing.slice(0, 2 * reportedMax).map(({ key, asked }) => [key, asked]))
    const notices = missing.slice(0, reportedMax).map(({ asked, absence }) => noticeOf(asked, absence, now))
    notices.sort((one, other) => (one.subject < other.subject ? -1 : 1))
    const text = JSON.stringify(notices)
    if (text === this.#reported || now < this.#nextChange) return
    this.#reported = text
    this.#nextChange = Math.max(this.#nextChange, now - changesAtOnce * changeInterval) + changeInterval
    this.#report(notices)
  }

  #add(key: string, reply: Uint8Array): AskedName | undefined {
    const name = this.#new++ < newMax ? decodeQuestions(reply)?.questions[0]?.name : undefined
    if (name === undefined) return undefined
    const streak = { rounds: 0, first: 0, last: Number.NEGATIVE_INFINITY }
    const asked = { name, since: this.#clock.wall(), times: 0, clients: new Set<string>(), recent: 0, streak }
    this.#asked.set(key, asked)
    return asked
  }
}

function endRound(asked: AskedName, now: Millis): void {
  if (asked.recent === 0) return
  const { rounds, first, last } = asked.streak
  asked.streak = now - last > pauseMax ? { rounds: 1, first: now, last: now } : { rounds: rounds + 1, first, last: now }
  asked.times += asked.recent
  asked.recent = 0
}

function noticeOf({ name, since, times, clients, streak }: AskedName, absence: Absence, now: Millis): Notice {
  const { rounds, first, last } = streak
  const isPersistent = rounds >= persistentRounds && last - first >= persistentAfter && now - last <= pauseMax
  return {
    kind: 'missing-name',
    subject: name.map(harmless).join('.'),
    service: harmless(absence.wanted),
    reason: '',
    since,
    facts: {
      lacking: absence.lacking,
      tag: (absence.tag ?? '').split('.').map(harmless).join('.'),
      domain: absence.domain,
      // Rounded down to 1, 10, 100, so that the notice seldom changes.
      times: '1'.padEnd(String(times).length, '0'),
      clients: [...clients].sort().join(' '),
      persistent: String(isPersistent),
    },
  }
}

/** A label may have any octets, and it ends up in terminals, commands and messages. */
const harmless = (label: string) => label.replace(/[^\w-]/g, '?').toLowerCase()
