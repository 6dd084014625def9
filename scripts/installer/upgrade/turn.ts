/** Servers are upgraded one at a time, and only while the other servers have a quorum. */
import { askCluster } from '../host/agent.ts'
import type { Installation } from '../host/installation.ts'
import { say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { Ask, LockExemption } from '../lib/questions.ts'
import { TurnLock } from '../lib/turn-lock.ts'
import { pause, stopwatch } from '../lib/waiting.ts'

const timeoutSeconds = 600
const lockSeconds = 900

const warnings: Partial<Record<LockExemption, string>> = {
  'too-few-voters':
    'the cluster has fewer than three voters, so writes will fail on all hosts while this agent is being replaced. The non-voting servers keep answering DNS queries',
  'too-few':
    'a cluster with fewer than three servers cannot tolerate a failure, so writes will fail while this agent is being replaced',
}

export class Turn {
  readonly #hostName: string
  readonly #ask: Ask
  readonly #lock: TurnLock

  constructor(host: Installation) {
    this.#hostName = host.name
    this.#ask = (question, args) => askCluster(host.container('registry'), question, args)
    this.#lock = new TurnLock(this.#ask, { host: host.name, purpose: 'upgrade', seconds: lockSeconds })
  }

  async take(): Promise<void> {
    const elapsed = stopwatch()
    let silence: (() => number) | undefined
    // Most obstacles are gone within seconds.
    for (let nextReport = 3; ; await pause(1)) {
      const turn = await this.#ask('await-turn', { host: this.#hostName, purpose: 'upgrade' })
      if (turn?.state === 'needs-no-lock') {
        const warning = warnings[turn.reason]
        if (warning) say(warning)
        return
      }
      if (turn?.state === 'needs-lock' && (await this.#lock.acquire())) return
      // An agent that stays silent is already lost to the cluster. One failed request does not show that.
      silence = turn ? undefined : (silence ?? stopwatch())
      if (silence && silence() >= 10) return
      let obstacle = 'the agent on this host is not responding'
      if (turn) obstacle = turn.state === 'blocked' ? turn.obstacle : 'cannot acquire the upgrade lock'
      if (elapsed() >= timeoutSeconds)
        fail(
          `stopped waiting after ${elapsed()} s: ${obstacle}. Nothing was changed on this host. Try again later, or run scripts/upgrade.sh --now to upgrade without waiting`,
        )
      if (elapsed() < nextReport) continue
      say(`waiting: ${obstacle}`)
      nextReport = elapsed() + 30
    }
  }

  release(): Promise<void> {
    return this.#lock.release()
  }
}
