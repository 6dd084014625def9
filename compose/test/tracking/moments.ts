/** Runs `moments.py`, which remembers the original at some times of the hosts' clocks. */
import type { Millis } from 'registry/model'
import { PythonProcess } from '../mirrors/python-process.ts'

export class Moments {
  /** How many writes were in flight at all moments together. */
  writesInFlight = 0
  readonly #process: PythonProcess
  readonly #root: string
  readonly #paths: readonly string[]

  /** @param base gets the pipes @param root of the owner @param queueList see `ConcurrentWriter` */
  constructor(base: string, root: string, paths: readonly string[], queueList: string) {
    this.#process = new PythonProcess('../tracking/moments.py', [queueList], base)
    this.#root = root
    this.#paths = paths
  }

  /** Call while the writer is frozen or halted. */
  remember(time: Millis): void {
    const tops = this.#paths.map((path) => this.#root + path)
    this.writesInFlight += this.#process.call<number>('remember', time, tops)
  }

  knows(time: Millis): boolean {
    return this.#process.call('knows', time)
  }

  forgetBefore(time: Millis): void {
    this.#process.call('forget_before', time)
  }

  /** @param placeOf gives the copy of a path */
  differences(time: Millis, placeOf: (path: string) => string): string[] {
    return this.#paths.flatMap((path) =>
      this.#process
        .call<string[]>('differences', time, this.#root + path, placeOf(path))
        .map((line) => `${path}: ${line}`),
    )
  }

  close(): Promise<void> {
    return this.#process.close()
  }
}
