/**
 * Talks to `compose/image/thaw`, which thaws containers if this process hangs or is killed. The guard knows one list of files and one time.
 * So it gets the files of all current freezes and their earliest deadline, and each freeze notices if it has ended early.
 */
import type { Millis } from 'registry/model'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Helper } from 'rollcall-core/protocol/helper-container'

interface GuardedFreeze {
  files: readonly string[]
  deadline: Millis
}

/** The guard thaws this much later than the limit. */
const guardDelay: Millis = 500

export class ThawGuard {
  readonly #start: () => Promise<Helper>
  readonly #queues = new SerialQueues()
  readonly #freezes = new Set<GuardedFreeze>()
  /** Runs until this process ends. */
  #helper: Helper | undefined
  #isArmed = false

  constructor(start: () => Promise<Helper>) {
    this.#start = start
  }

  /** Begins the work when the guard has confirmed. @param files of the cgroups that the work freezes */
  async protect<T>(files: readonly string[], limit: Millis, work: () => Promise<T>): Promise<T> {
    const freeze = { files, deadline: Infinity }
    const arm = async (): Promise<void> => {
      this.#helper ??= await this.#start()
      freeze.deadline = performance.now() + limit + guardDelay
      this.#freezes.add(freeze)
      await this.#update()
    }
    try {
      // The second attempt replaces a guard that has ended, for example with a restart of Docker.
      await this.#queues.run('', () => arm().catch(arm))
      return await work()
    } finally {
      this.#freezes.delete(freeze)
      this.#queues.run('', () => this.#update()).catch(() => {})
    }
  }

  async #update(): Promise<void> {
    const freezes = [...this.#freezes]
    if (freezes.length > 0) this.#helper ??= await this.#start()
    const remaining = Math.min(...freezes.map(({ deadline }) => deadline)) - performance.now()
    const words = [Math.max(1, Math.round(remaining)) / 1000, ...freezes.flatMap(({ files }) => files)]
    // One write ends the former list and begins the next, so that no freeze is left without the guard.
    const text = (this.#isArmed ? '\n' : '') + (freezes.length > 0 ? `${words.join('\t')}\n` : '')
    try {
      await this.#helper?.converse(async (channel) => {
        if (text !== '') await channel.write(text)
        if (freezes.length > 0) await channel.receive()
      })
      this.#isArmed = freezes.length > 0
    } catch (error) {
      this.#helper = undefined
      this.#isArmed = false
      throw error
    }
  }
}
