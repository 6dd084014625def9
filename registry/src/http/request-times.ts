/** Durations of requests by endpoint and verb, until the response is ready. Blocking queries count with their whole wait. */

import type { Clock } from '../io/io.ts'
import { type Metric, Summary } from '../lib/counters.ts'
import type { Millis } from '../model.ts'

export class RequestTimes {
  readonly #clock: Clock
  /** The durations by the endpoint's path, then verb. */
  readonly #summaries = new Map<string, Map<string, Summary>>()

  readonly #accesses = new Summary()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  now(): Millis {
    return this.#clock.now()
  }

  /** @param path the endpoint's, not the request's: their number is limited */
  record(path: string, verb: string, since: Millis): void {
    let verbs = this.#summaries.get(path)
    if (verbs === undefined) {
      verbs = new Map()
      this.#summaries.set(path, verbs)
    }
    let summary = verbs.get(verb)
    if (summary === undefined) {
      summary = new Summary()
      verbs.set(verb, summary)
    }
    summary.add(this.#clock.now() - since)
  }

  /** Records how long it took to resolve the token of a request. */
  recordAccess(since: Millis): void {
    this.#accesses.add(this.#clock.now() - since)
  }

  /** Yields each duration under two names: Consul 1.8 has verb and path in the name, later versions as labels. */
  *metrics(): Generator<Metric> {
    yield { type: 'sample', name: 'acl.ResolveToken', summary: this.#accesses }
    for (const [path, verbs] of this.#summaries) {
      const label = path.slice(1).replaceAll('/', '.').replace(/\.$/, '._')
      for (const [method, summary] of verbs) {
        yield { type: 'sample', name: `http.${method}.${label}`, summary }
        yield { type: 'sample', name: 'api.http', labels: { method, path: label }, summary }
      }
    }
  }
}
