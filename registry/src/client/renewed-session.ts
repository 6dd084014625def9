/** A session that is renewed until it is destroyed, and that reports when it may have expired. */

import type { SessionRequest } from '../api/shapes.ts'
import type { Millis } from '../model.ts'
import type { Client } from './client.ts'
import { UnexpectedAnswer } from './request.ts'

export interface Timing {
  /** The monotonic clock. */
  now(): Millis
  /** Rejects when `signal` fires. */
  pause(wait: Millis, signal?: AbortSignal): Promise<unknown>
}

/** Consul's TTL for locks and remote execution. */
const ttl: Millis = 15_000
const retryDelay: Millis = 1_000
const renewalTimedOut = `its session could not be renewed for ${ttl / 1000}s`

/**
 * This agent is no node of the other datacenter. As in Consul's `exec`, the session is bound to one of the servers
 * there, without health checks: only its TTL ends it.
 */
async function createInOtherDatacenter(client: Client, wanted: SessionRequest, error: unknown): Promise<string> {
  if (!(error instanceof UnexpectedAnswer && error.message.includes('Missing node registration'))) throw error
  const { value: servers } = await client.health.service('consul', { passing: true })
  const node = servers[0]?.Node.Node
  if (node === undefined) throw error
  return client.session.create({ ...wanted, Node: node, NodeChecks: [] })
}

export class RenewedSession {
  readonly id: string
  /**
   * Resolves to the reason when the session has expired, or may have because it could not be renewed. Never after
   * `destroy`.
   */
  readonly expired: Promise<string>
  readonly #client: Client
  readonly #timing: Timing
  readonly #ending = new AbortController()

  private constructor(client: Client, timing: Timing, id: string, begun: Millis) {
    this.#client = client
    this.#timing = timing
    this.id = id
    this.expired = this.#renewUntilDestroyed(begun)
  }

  /** @throws Unreachable, UnexpectedAnswer */
  static async create(client: Client, timing: Timing, name: string, behavior?: 'delete'): Promise<RenewedSession> {
    const begun = timing.now()
    const wanted = { Name: name, TTL: `${ttl / 1000}s`, ...(behavior === undefined ? {} : { Behavior: behavior }) }
    const id = await client.session.create(wanted).catch((error) => createInOtherDatacenter(client, wanted, error))
    return new RenewedSession(client, timing, id, begun)
  }

  /**
   * Releases or deletes the keys that it holds. @throws Unreachable, UnexpectedAnswer: then the session ends with its
   * TTL
   */
  async destroy(): Promise<void> {
    this.#ending.abort()
    await this.#client.session.destroy(this.id)
  }

  async #renewUntilDestroyed(begun: Millis): Promise<string> {
    const { signal } = this.#ending
    const { now, pause } = this.#timing
    let renewed = begun
    let wait = ttl / 3
    while (!signal.aborted) {
      // Measured from when the renewal was sent, since the agent may have applied it right then. Never pause beyond the
      // expiry.
      const left = () => renewed + ttl - now()
      await pause(Math.min(wait, left()), signal).catch(() => {})
      if (signal.aborted) break
      if (left() <= 0) return renewalTimedOut
      const asked = now()
      const answer = await this.#renewOnce(left())
      if (signal.aborted) break
      if (answer === 'over') return 'its session expired or was destroyed'
      if (answer === 'late') return renewalTimedOut
      if (answer === 'renewed') renewed = asked
      wait = answer === 'renewed' ? ttl / 3 : retryDelay
    }
    return new Promise(() => {})
  }

  /** One renewal. An agent that does not answer must not delay the expiry: 'late' after `within`. */
  async #renewOnce(within: Millis): Promise<'renewed' | 'over' | 'failed' | 'late'> {
    const attempt = new AbortController()
    const signal = AbortSignal.any([this.#ending.signal, attempt.signal])
    const renewal = this.#client.session.renew(this.id, signal).then(
      (session) => (session === undefined ? 'over' : 'renewed'),
      () => 'failed' as const,
    )
    const expired = this.#timing.pause(within, signal).then(
      () => 'late' as const,
      () => 'failed' as const,
    )
    const answer = await Promise.race([renewal, expired])
    attempt.abort()
    return answer
  }
}
