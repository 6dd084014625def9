/** Measures the processor time of one piece of asynchronous work, without the work that this process does in between. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { promiseHooks } from 'node:v8'
import type { Millis } from 'registry/model'

const meters = new AsyncLocalStorage<CpuMeter>()

export class CpuMeter {
  /** Leaves out other threads and other programs. */
  total: Millis = 0

  /** The hooks slow down all promises, so they last only as long as the work. */
  async measure<T>(work: () => Promise<T>): Promise<T> {
    let start: Millis | undefined
    const before = (): void => {
      if (meters.getStore() === this) start = threadTime()
    }
    const after = (): void => {
      if (start !== undefined) this.total += threadTime() - start
      start = undefined
    }
    const removeHooks = promiseHooks.createHook({ before, after })
    try {
      return await meters.run(this, () => Promise.resolve().then(work))
    } finally {
      removeHooks()
    }
  }
}

function threadTime(): Millis {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1000
}
