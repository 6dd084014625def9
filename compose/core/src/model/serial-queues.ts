/** Runs the work for each key one at a time, in the order of the calls. */
export class SerialQueues {
  readonly #last = new Map<unknown, Promise<unknown>>()

  run<T>(key: unknown, work: () => Promise<T>): Promise<T> {
    const result = (this.#last.get(key) ?? Promise.resolve()).then(work)
    const finished = result.catch(() => {})
    this.#last.set(key, finished)
    void finished.then(() => this.#last.get(key) === finished && this.#last.delete(key))
    return result
  }
}
