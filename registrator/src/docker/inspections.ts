/**
 * Inspects containers with limited concurrency. An engine locks a container while it works on it, and attaching a volume or a
 * network may take long. So slow inspections continue in the background and do not delay the others. At most one inspection per
 * container is in flight. Uses no timers: `tick(now)` decides which inspections are slow.
 */
import type { Millis } from 'registry/model'
import type { Container } from './container.ts'

/** Limit of concurrent inspections: each takes milliseconds, and hundreds would slow the engine for other clients. */
const concurrencyMax = 8
/** Limit of inspections in flight, slow ones included, so that a slow engine does not get one for each container. */
const inFlightMax = 40

const slowAfter: Millis = 250

export interface InspectResults {
  /** The results by id; undefined if the container does not exist any more. */
  containers: Map<string, Container | undefined>
  /** Why an inspection failed, by container id. */
  failures: Map<string, Error>
}

export class Inspections {
  readonly #inspect: (id: string) => Promise<Container | undefined>
  readonly #onLateResult: () => void
  #queue: string[] = []
  /** Start of each inspection that is not slow yet; undefined: after the last tick. */
  readonly #active = new Map<string, { since: Millis | undefined }>()
  readonly #slow = new Set<string>()
  #results = noResults()
  #onProgress: () => void = () => {}

  /** @param onLateResult called when a slow inspection has ended; the next `inspectAll` returns its result */
  constructor(inspect: (id: string) => Promise<Container | undefined>, onLateResult: () => void) {
    this.#inspect = inspect
    this.#onLateResult = onLateResult
  }

  /** The inspection is in flight: its result may lack changes that happen now. */
  isPending(id: string): boolean {
    return this.#active.has(id) || this.#slow.has(id)
  }

  /**
   * Calls must not overlap.
   * @returns all results since the last call. Slow containers are missing; when there are many, so are containers still queued.
   */
  async inspectAll(ids: readonly string[]): Promise<InspectResults> {
    this.#queue = ids.filter((id) => !this.isPending(id))
    await new Promise<void>((resolve) => {
      this.#onProgress = () => {
        while (this.#queue.length > 0 && this.#hasRoom) void this.#inspectOne(this.#queue.pop() as string)
        if (this.#active.size === 0) resolve()
      }
      this.#onProgress()
    })
    this.#onProgress = () => {}
    const answers = this.#results
    this.#results = noResults()
    return answers
  }

  tick(now: Millis): void {
    for (const [id, question] of this.#active) {
      question.since ??= now
      if (now - question.since < slowAfter) continue
      this.#active.delete(id)
      this.#slow.add(id)
    }
    this.#onProgress()
  }

  get #hasRoom(): boolean {
    return this.#active.size < concurrencyMax && this.#active.size + this.#slow.size < inFlightMax
  }

  async #inspectOne(id: string): Promise<void> {
    this.#active.set(id, { since: undefined })
    try {
      const container = await this.#inspect(id)
      // Read `#results` after the await: by then it may belong to the next call.
      this.#results.containers.set(id, container)
    } catch (error) {
      this.#results.failures.set(id, error as Error)
    }
    this.#active.delete(id)
    if (this.#slow.delete(id)) this.#onLateResult()
    else this.#onProgress()
  }
}

function noResults(): InspectResults {
  return { containers: new Map(), failures: new Map() }
}
