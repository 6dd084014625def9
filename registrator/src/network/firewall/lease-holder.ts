/** Renews the lease (`chain.ts`) for as long as this process runs. */
import { writeFileSync } from 'node:fs'
import type { Millis } from 'registry/model'
import { lease } from './chain.ts'

const renewEvery: Millis = 500
const leaseFile = `/proc/net/xt_recent/${lease.name}`

export class LeaseHolder {
  #renewal: NodeJS.Timeout | undefined
  #error: string | undefined
  #isReleased = false

  /** Sentences for the health check. */
  get warnings(): string[] {
    return this.#error ? [`containers cannot resolve the names of containers on other hosts: ${this.#error}`] : []
  }

  /** To be called when the rules exist, because they create the list. */
  hold(): void {
    if (this.#isReleased) return
    this.#write('+')
    this.#renewal ??= setInterval(() => this.#write('+'), renewEvery)
  }

  /** After this call, `hold` has no effect. */
  release(): void {
    if (this.#renewal !== undefined) this.#write('-')
    clearInterval(this.#renewal)
    this.#isReleased = true
  }

  #write(verb: '+' | '-'): void {
    try {
      writeFileSync(leaseFile, `${verb}0.0.0.0\n`)
      this.#error = undefined
    } catch (error) {
      this.#error = (error as Error).message
    }
  }
}
