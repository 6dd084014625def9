/**
 * The master process: starts one process per worker and restarts it when it exits, with exponential back-off. Forwards a stop to
 * the workers, and exits when they have exited or after a timeout.
 */
import { type ChildProcess, spawn } from 'node:child_process'

interface MasterOptions {
  workers: number
  /** Environment variable that holds the worker's number. */
  variable: string
  log: (line: string) => void
  /** Called when a worker has ended by itself; `how` is its signal or exit code. */
  onLost: (number: number, how: string) => void
  /** Called once, when the last worker has ended after `stop`. */
  onStopped: () => void
}

const restartMin = 100
const restartMax = 5000
/** A worker that ran this long resets its back-off. */
const steadyAfter = 10_000
/** Time for workers to deregister; the whole stop takes less than two seconds. */
const stopWithin = 1600

export class Master {
  readonly #options: MasterOptions
  readonly #running = new Map<number, ChildProcess>()
  readonly #waiting = new Map<number, NodeJS.Timeout>()
  #stopping = false

  constructor(options: MasterOptions) {
    this.#options = options
  }

  start(): void {
    for (let number = 1; number <= this.#options.workers; number++) this.#start(number, restartMin)
  }

  stop(): void {
    if (this.#stopping) return
    this.#stopping = true
    for (const timer of this.#waiting.values()) clearTimeout(timer)
    for (const child of this.#running.values()) child.kill('SIGTERM')
    setTimeout(() => {
      // Their registrations expire with their TTL.
      for (const child of this.#running.values()) child.kill('SIGKILL')
    }, stopWithin).unref()
    if (this.#running.size === 0) this.#options.onStopped()
  }

  /** @param wait back-off before the next restart if this worker exits soon */
  #start(number: number, wait: number): void {
    const startedAt = performance.now()
    const program = process.argv[1]
    if (program === undefined) throw new Error('cannot determine which script to start as a worker')
    // The IPC channel closes when the master is gone, even after a SIGKILL, and workers stop then.
    const child = spawn(process.execPath, [...process.execArgv, program, ...process.argv.slice(2)], {
      env: { ...process.env, [this.#options.variable]: String(number) },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.#running.set(number, child)
    let ended = false
    const end = (how: string) => {
      if (ended) return
      ended = true
      this.#running.delete(number)
      if (this.#stopping) {
        if (this.#running.size === 0) this.#options.onStopped()
        return
      }
      this.#options.onLost(number, how)
      const steady = performance.now() - startedAt >= steadyAfter
      const next = steady ? restartMin : wait
      this.#options.log(`[master] worker ${number} exited (${how}), restarting it in ${next} ms`)
      const timer = setTimeout(() => {
        this.#waiting.delete(number)
        this.#start(number, Math.min(next * 2, restartMax))
      }, next)
      this.#waiting.set(number, timer)
    }
    child.on('exit', (code, signal) => end(signal ?? `exit ${code}`))
    child.on('error', (error) => end(error.message))
  }
}
