/** Servers are upgraded one at a time, and only while the other servers have a quorum. */
import { askCluster } from '../host/agent.ts'
import type { Installation } from '../host/installation.ts'
import { say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { Answer } from '../lib/programs.ts'
import { pause, stopwatch } from '../lib/waiting.ts'

const timeoutSeconds = 600

export class Turn {
  readonly #host: Installation
  /** Known before the session has the lock, so that an interruption at any time releases the lock. */
  #session = ''

  constructor(host: Installation) {
    this.#host = host
  }

  async take(): Promise<void> {
    const elapsed = stopwatch()
    let silence: (() => number) | undefined
    // Most obstacles are gone within seconds.
    for (let nextReport = 3; ; await pause(1)) {
      const { yes, no, text } = await this.#ask('await-turn', this.#host.name)
      if (text === 'too-few-voters')
        say(
          'the cluster has fewer than three voters, so writes will fail on all hosts while this agent is being replaced. The non-voting servers keep answering DNS queries',
        )
      if (text === 'too-few')
        say(
          'a cluster with fewer than three servers cannot tolerate a failure, so writes will fail while this agent is being replaced',
        )
      if (yes && (text !== 'lock' || (await this.#lock()))) return
      // An agent that stays silent is already lost to the cluster. One failed request does not show that.
      silence = yes || no ? undefined : (silence ?? stopwatch())
      if (silence && silence() >= 10) return
      const obstacle = yes ? 'cannot acquire the upgrade lock' : text || 'the agent on this host is not responding'
      if (elapsed() >= timeoutSeconds)
        fail(
          `stopped waiting after ${elapsed()} s: ${obstacle}. Nothing was changed on this host. Try again later, or run scripts/upgrade.sh --now to upgrade without waiting`,
        )
      if (elapsed() < nextReport) continue
      say(`waiting: ${obstacle}`)
      nextReport = elapsed() + 30
    }
  }

  async release(): Promise<void> {
    if (this.#session) await this.#ask('destroy-session', this.#session)
    this.#session = ''
  }

  async #lock(): Promise<boolean> {
    this.#session = (await this.#ask('create-session', this.#host.name)).text
    if (this.#session && (await this.#ask('lock', this.#host.name, this.#session)).yes) return true
    await this.release()
    return false
  }

  #ask(...args: string[]): Promise<Answer> {
    return askCluster(this.#host.container('registry'), args)
  }
}
