/** Measures the processor time of one piece of asynchronous work, without the work that this process does in between. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { promiseHooks } from 'node:v8'
import type { Millis } from 'registry/model'

const meters = new AsyncLocalStorage<CpuMeter>()

export class CpuMeter {
  /** Leaves out other threads and other programs. */
  total: Millis = 0
  /** Set while the work is running. */
  #start: Millis | undefined

  /** The hook slows down all promises, so it lasts only as long as the work. */
  async measure<T>(work: () => Promise<T>): Promise<T> {
    const removeHook = promiseHooks.onBefore(() => (meters.getStore() === this ? this.#resume() : this.#stop()))
    try {
      return await meters.run(this, () => Promise.resolve().then(work))
    } finally {
      removeHook()
      this.#stop()
    }
  }

  /** A reading is a system call, so one interval covers all promise callbacks in a row. The next tick follows the last callback. */
  #resume(): void {
    if (this.#start !== undefined) return
    this.#start = threadTime()
    process.nextTick(() => this.#stop())
  }

  #stop(): void {
    if (this.#start !== undefined) this.total += threadTime() - this.#start
    this.#start = undefined
  }
}

function threadTime(): Millis {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}
