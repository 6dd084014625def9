/**
 * Records the outcomes of gossip joins, to decide whether this server may bootstrap a cluster alone. An agent that answers, even
 * with a refusal, may belong to a cluster that this server was part of before it lost its disk. A silent one gets a minute:
 * after a power failure hosts come back at different times.
 */
import { addressText } from '../../io/address.ts'
import { hasCode } from '../../lib/message-codes.ts'
import type { Address, Millis } from '../../model.ts'
import type { Pool } from '../agent-api.ts'
import { JoinRefused } from '../members/gossip-pool.ts'
import { UnknownHost } from '../members/join-targets.ts'

/**
 * How long a join target may be silent before this server bootstraps a cluster without it. An attempt must have failed after this
 * time, too, since the target may have come back after the last one; but for that this server waits only as long again.
 */
export const silenceTimeout: Millis = 60_000

type Outcome =
  /** `asked`: the first attempt has not ended yet. */
  | { type: 'asked'; since: Millis }
  /** `triedAt`: the last attempt. Infinite for a failed member, which gossip goes on trying. */
  | { type: 'silent'; since: Millis; triedAt: Millis }
  | { type: 'refused'; reason: string }
  | { type: 'joined' }

/** A refusal by another datacenter proves nothing about a cluster of ours. */
const isElsewhere = (reason: string) => hasCode(reason, 'other-datacenter')

export class JoinAttempts {
  readonly #now: () => Millis
  /** The outcome of the latest attempt, by target: `host:port`, or a name that is not resolved yet. */
  readonly #outcomes = new Map<string, Outcome>()

  constructor(now: () => Millis) {
    this.#now = now
  }

  /** Records that these targets are being joined. The result wraps the steps of the join and records their outcomes. */
  begin(pool: Pool, texts: readonly string[]) {
    const key = (text: string) => (pool === 'wan' ? `${text} (WAN)` : text)
    const ask = (target: string) => {
      if (!this.#outcomes.has(target)) this.#outcomes.set(target, { type: 'asked', since: this.#now() })
    }
    for (const text of texts) ask(key(text))
    return {
      /** Replaces names by their addresses. */
      resolved: async <T extends { targets: Address[]; failures: Error[] }>(resolving: Promise<T>): Promise<T> => {
        const result = await resolving.catch((error) => {
          for (const text of texts) this.#outcomes.delete(key(text))
          throw error
        })
        const unknown = result.failures.flatMap((failure) => (failure instanceof UnknownHost ? [failure.text] : []))
        const addresses = result.targets.map(addressText)
        for (const text of texts) {
          if (unknown.includes(text)) this.#recordOutcome(pool, key(text), 'silent')
          else if (!addresses.includes(text)) this.#outcomes.delete(key(text))
        }
        return result
      },
      joining: async (address: Address, joining: Promise<number>): Promise<number> => {
        const target = key(addressText(address))
        ask(target)
        try {
          const members = await joining
          this.#recordOutcome(pool, target, undefined)
          return members
        } catch (error) {
          this.#recordOutcome(pool, target, error instanceof JoinRefused ? error : 'silent')
          throw error
        }
      },
    }
  }

  /** @param result undefined when the join succeeded */
  #recordOutcome(pool: Pool, target: string, result: JoinRefused | 'silent' | undefined): void {
    const before = this.#outcomes.get(target)
    // Silent targets of the WAN pool may be in another datacenter, so they do not delay the bootstrap.
    if (result === undefined || pool === 'wan') this.#outcomes.set(target, { type: 'joined' })
    else if (result === 'silent') {
      const triedAt = this.#now()
      const since = before !== undefined && 'since' in before ? before.since : triedAt
      this.#outcomes.set(target, { type: 'silent', since, triedAt })
    } else if (isElsewhere(result.reason)) this.#outcomes.set(target, { type: 'joined' })
    else this.#outcomes.set(target, { type: 'refused', reason: result.reason })
  }

  /**
   * Why the bootstrap has to wait, for the log; undefined when it does not.
   * @param present addresses of live members
   * @param failed addresses of failed servers
   */
  blocker(present: readonly string[], failed: readonly string[]): string | undefined {
    const now = this.#now()
    for (const target of failed) {
      if (this.#outcomes.get(target)?.type === 'silent') continue
      this.#outcomes.set(target, { type: 'silent', since: now, triedAt: Number.POSITIVE_INFINITY })
    }
    const asked: string[] = []
    const silent: string[] = []
    for (const [target, outcome] of this.#outcomes) {
      if (present.includes(target)) continue
      if (outcome.type === 'refused') {
        return `${target} is running but rejects this server, so a cluster may already exist: ${outcome.reason}`
      }
      if (outcome.type === 'asked') asked.push(target)
      if (outcome.type === 'silent' && mayAnswer(outcome, now)) silent.push(target)
    }
    if (asked.length > 0) return `waiting for the first response from ${asked.join(', ')}`
    if (silent.length === 0) return undefined
    return (
      `no response from ${silent.join(', ')}, where a cluster may already exist. This server will ` +
      `create a new cluster after ${silenceTimeout / 1000} s without a response; to create it ` +
      'immediately, start the server without -join and -retry-join'
    )
  }
}

function mayAnswer({ since, triedAt }: Extract<Outcome, { type: 'silent' }>, now: Millis): boolean {
  const wasTried = triedAt - since >= silenceTimeout
  return now - since < (wasTried ? silenceTimeout : 2 * silenceTimeout)
}
