/** Decides when the network's placeholder starts, and when it looks up a name. The network works even if it fails. */
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'
import type { Subnet } from '../subnet.ts'
import type { PlaceholderContainer } from './placeholder-container.ts'

interface PlaceholderMonitorOptions {
  log: Log
  now: () => Millis
  /** Whether the registry has the name that the placeholder looks for, where containers are meant to ask. */
  registryResolves: () => Promise<boolean>
}

const startRetry: Millis = 30_000
const lookupPauses = { found: 600_000, missed: 10_000, lacking: 60_000 }
/** This many lookups must miss before names count as lacking: a single one may meet a restart of the registry. */
const missesMin = 2

export class PlaceholderMonitor {
  readonly #placeholder: Pick<PlaceholderContainer, 'ensure' | 'resolvesNames'>
  readonly #options: PlaceholderMonitorOptions
  #startAt: Millis = 0
  #startFailure = ''
  #lookupAt: Millis = 0
  #misses = 0

  constructor(placeholder: Pick<PlaceholderContainer, 'ensure' | 'resolvesNames'>, options: PlaceholderMonitorOptions) {
    this.#placeholder = placeholder
    this.#options = options
  }

  /** Containers of the network do not ask the registry. */
  get lacksNames(): boolean {
    return this.#misses >= missesMin
  }

  /** To be called while the registry answers. Does not wait for a lookup. @throws Error when Docker is away */
  async ensureRunning(subnet: Subnet): Promise<void> {
    const { log, now } = this.#options
    if (now() < this.#startAt) return
    try {
      await this.#placeholder.ensure(subnet)
    } catch (error) {
      const { message, syscall } = error as NodeJS.ErrnoException
      if (syscall === 'connect') throw error
      if (message !== this.#startFailure)
        log(
          'warn',
          `cannot start the placeholder container, so "docker network prune" could remove the network: ${message}`,
        )
      this.#startFailure = message
      this.#startAt = now() + startRetry
      return
    }
    if (now() >= this.#lookupAt) void this.#lookUp()
  }

  async #lookUp(): Promise<void> {
    this.#lookupAt = Number.POSITIVE_INFINITY
    const canBeFound = await this.#options.registryResolves()
    const isFound = canBeFound ? await this.#placeholder.resolvesNames().catch(() => undefined) : undefined
    if (isFound !== undefined) this.#misses = isFound ? 0 : this.#misses + 1
    this.#lookupAt =
      this.#options.now() + lookupPauses[isFound === true ? 'found' : this.lacksNames ? 'lacking' : 'missed']
  }
}
