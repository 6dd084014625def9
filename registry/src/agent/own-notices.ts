/**
 * The notices of an agent about itself: configured tokens that do not exist, rejected catalog writes, auth methods
 * without keys, and a slow disk. Their messages are in `diagnosis/problems/registration-problems.ts`, `login-problems.ts` and `disk-problems.ts`.
 */

import { type Condition, NoticeDebouncer } from '../api/notice-debouncer.ts'
import { AclNotFound, NoTokensYet } from '../errors.ts'
import type { Clock } from '../io/io.ts'
import type { Summary } from '../lib/counters.ts'
import type { Millis } from '../model.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { AgentTokenKind } from './acl/agent-tokens.ts'
import type { Logins } from './acl/logins.ts'
import type { NoticesApi } from './agent-api.ts'
import type { RefusedWrite } from './local/registration-tokens.ts'
import { SlowDisk } from './metrics/slow-disk.ts'

interface OwnNoticesOptions {
  clock: Clock
  notices: Pick<NoticesApi, 'report'>
  acl: Pick<AccessControl, 'enabled' | 'tokens' | 'agentAccess'>
  logins: Pick<Logins, 'tick' | 'conditions'>
  refusedWrites: () => readonly RefusedWrite[]
  /** The times of disk writes; none on a non-server agent. */
  diskWrites: readonly Summary[]
}

const pollInterval: Millis = 5_000
/** The delay before a problem becomes a notice: tokens arrive some seconds after a start, and are recreated after a restore. */
const gracePeriod: Millis = 30_000
const watchedTokens = ['agent', 'dns', 'default'] as const satisfies readonly AgentTokenKind[]
export type WatchedToken = (typeof watchedTokens)[number]

export class OwnNotices {
  readonly #options: OwnNoticesOptions
  readonly #disk: SlowDisk
  readonly #debouncer = new NoticeDebouncer(gracePeriod)
  #nextPoll: Millis = Number.NEGATIVE_INFINITY

  constructor(options: OwnNoticesOptions) {
    this.#options = options
    this.#disk = new SlowDisk(options.diskWrites, options.clock.now())
  }

  tick(now: Millis): void {
    if (now < this.#nextPoll) return
    this.#nextPoll = now + pollInterval
    this.#disk.tick(now)
    const { clock, notices, logins } = this.#options
    void logins.tick(now)
    notices.report('agent', this.#debouncer.update(this.#conditions(), now, clock.wall()))
  }

  /** Conditions of the whole host come first, because a long list is truncated. */
  #conditions(): Condition[] {
    const { writeTime } = this.#disk
    const missing = watchedTokens.filter((kind) => this.#isMissing(kind))
    // Skip refusals that the missing token causes.
    const refused = this.#options
      .refusedWrites()
      .filter(({ origin }) => origin !== 'agent' || !missing.includes('agent'))
    return [
      ...(writeTime === undefined ? [] : [{ kind: 'slow-disk', facts: { millis: String(Math.round(writeTime)) } }]),
      ...(missing.length === 0 ? [] : [{ kind: 'missing-token', facts: { kinds: missing.join() } }]),
      ...this.#options.logins.conditions(),
      ...refused.map(({ subject, service, ...facts }) => ({ kind: 'refused-write', subject, service, facts })),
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
