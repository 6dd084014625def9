/** Clients of a single node, on its clock, each with a connection that can fail. */
import { setImmediate as turn } from 'node:timers/promises'
import { until } from '../../../test/until.ts'
import { Client, type Fetch } from '../../src/client/client.ts'
import type { Timing } from '../../src/client/renewed-session.ts'
import type { Millis } from '../../src/model.ts'
import { SingleNode } from './single-node.ts'

/** The connection works, is refused, gets no answer, or loses the answer after the agent has acted. */
export interface ClientLink {
  is: 'there' | 'gone' | 'silent' | 'deaf'
}

export class SimulatedClients {
  readonly node = new SingleNode()
  /** When the agent last renewed each session. */
  readonly renewed = new Map<string, Millis>()
  #pauses: { until: Millis; done: () => void }[] = []

  readonly timing: Timing = {
    now: () => this.node.now,
    pause: (wait, signal) =>
      new Promise((resolve, reject) => {
        this.#pauses.push({ until: this.node.now + wait, done: () => resolve(undefined) })
        signal?.addEventListener('abort', () => reject(signal.reason))
      }),
  }

  client(link: ClientLink = { is: 'there' }): Client {
    const fetch: Fetch = async (url, init) => {
      if (link.is === 'gone') throw new Error('connection refused')
      const vanished = new Promise<never>((_, reject) =>
        init.signal?.addEventListener('abort', () => reject(new Error('aborted'))),
      )
      if (link.is === 'silent') return vanished
      const answer = await Promise.race([vanished, this.node.fetch(url, init)])
      const [, id] = /session\/renew\/(.*)$/.exec(url) ?? []
      if (id !== undefined && answer.status === 200) this.renewed.set(id, this.node.now)
      return link.is === 'there' ? answer : vanished
    }
    const expire = (after: Millis) => {
      const expiry = new AbortController()
      void this.timing.pause(after).then(() => expiry.abort())
      return expiry.signal
    }
    return new Client({ base: 'http://agent', fetch, timeout: 10_000, expire })
  }

  async advance(by: Millis): Promise<void> {
    await this.node.advance(by)
    const due = this.#pauses.filter((pause) => pause.until <= this.node.now)
    this.#pauses = this.#pauses.filter((pause) => !due.includes(pause))
    for (const { done } of due) done()
    await turn()
  }

  /** Advances the clock until the promise settles. */
  async advanceUntil<T>(promise: Promise<T>): Promise<T> {
    let over = false
    const end = () => {
      over = true
    }
    promise.then(end, end)
    await until('it to settle', async () => {
      await this.advance(500)
      return over
    })
    return promise
  }
}
