/**
 * The notices of an agent about itself: tokens of its own that do not exist, writes that the catalog refuses, and a
 * slow disk. Their words are in `diagnosis/problems/registration-problems.ts` and `disk-problems.ts`.
 */

import type { Notice } from '../api/notices.ts'
import { AclNotFound, NoTokensYet } from '../errors.ts'
import type { Clock } from '../io/io.ts'
import type { Tally } from '../lib/counters.ts'
import type { Millis } from '../model.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { AgentTokenKind } from './acl/agent-tokens.ts'
import type { RefusedWrite } from './local/registration-tokens.ts'
import { SlowDisk } from './metrics/slow-disk.ts'
import type { NoticesSurface } from './surface.ts'

interface OwnNoticesOptions {
  clock: Clock
  notices: Pick<NoticesSurface, 'tell'>
  acl: Pick<AccessControl, 'enabled' | 'tokens' | 'agentAccess'>
  refusedWrites: () => readonly RefusedWrite[]
  /** The times of disk writes; none on a non-server agent. */
  diskWrites: readonly Tally[]
}

type Observation = Omit<Notice, 'since'>

const lookEvery: Millis = 5_000
/** The delay before a problem becomes a notice: tokens arrive some seconds after a start, and are recreated after a restore. */
const patience: Millis = 30_000
const watchedTokens = ['agent', 'dns', 'default'] as const satisfies readonly AgentTokenKind[]
export type WatchedToken = (typeof watchedTokens)[number]

export class OwnNotices {
  readonly #options: OwnNoticesOptions
  readonly #disk: SlowDisk
  /** When each observation that still lasts was first made. */
  #firstSeen = new Map<string, { now: Millis; wall: Millis }>()
  #nextLook: Millis = Number.NEGATIVE_INFINITY

  constructor(options: OwnNoticesOptions) {
    this.#options = options
    this.#disk = new SlowDisk(options.diskWrites, options.clock.now())
  }

  tick(now: Millis): void {
    if (now < this.#nextLook) return
    this.#nextLook = now + lookEvery
    this.#disk.tick(now)
    const { clock, notices } = this.#options
    const before = this.#firstSeen
    this.#firstSeen = new Map()
    const lasting = this.#observations().flatMap((observation): Notice[] => {
      const key = `${observation.kind} ${observation.subject}`
      const first = before.get(key) ?? { now, wall: clock.wall() }
      this.#firstSeen.set(key, first)
      return now - first.now < patience ? [] : [{ ...observation, since: first.wall }]
    })
    notices.tell('agent', lasting)
  }

  /** The current observations; those of the whole host come first, since a long list is cut. */
  #observations(): Observation[] {
    const ofHost = (kind: string, facts: Notice['facts']) => ({ kind, subject: '', service: '', reason: '', facts })
    const { writeTime } = this.#disk
    const missing = watchedTokens.filter((kind) => this.#isMissing(kind))
    // Skip refusals that the missing token causes.
    const refused = this.#options
      .refusedWrites()
      .filter(({ origin }) => origin !== 'agent' || !missing.includes('agent'))
    return [
      ...(writeTime === undefined ? [] : [ofHost('slow-disk', { millis: String(Math.round(writeTime)) })]),
      ...(missing.length === 0 ? [] : [ofHost('missing-token', { kinds: missing.join() })]),
      ...refused.map(({ subject, service, ...facts }) => ({
        kind: 'refused-write',
        subject,
        service,
        reason: '',
        facts,
      })),
    ]
  }

  #isMissing(kind: WatchedToken): boolean {
    const { acl } = this.#options
    if (!acl.enabled || acl.tokens.get(kind) === '') return false
    try {
      // A token that has expired is found, and throws here.
      void acl.agentAccess(kind).authorizer
      return false
    } catch (error) {
      if (!(error instanceof AclNotFound)) throw error
      return !(error instanceof NoTokensYet)
    }
  }
}
