/** Decides when the network's keeper starts, and when it looks up a name. The network works even if it fails. */
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'
import type { Subnet } from '../subnet.ts'
import type { NetworkKeeper } from './placeholder-container.ts'

interface KeeperWatchOptions {
  log: Log
  now: () => Millis
  /** Whether the registry has the name that the keeper looks for, where containers are meant to ask. */
  registryFinds: () => Promise<boolean>
}

const startRetry: Millis = 30_000
const lookupPauses = { found: 600_000, missed: 10_000, lacking: 60_000 }
/** This many lookups must miss before names count as lacking: a single one may meet a restart of the registry. */
const missesMin = 2

export class KeeperWatch {
  readonly #keeper: Pick<NetworkKeeper, 'expect' | 'findsNames'>
  readonly #options: KeeperWatchOptions
  #startAt: Millis = 0
  #startFailure = ''
  #lookupAt: Millis = 0
  #misses = 0

  constructor(keeper: Pick<NetworkKeeper, 'expect' | 'findsNames'>, options: KeeperWatchOptions) {
    this.#keeper = keeper
    this.#options = options
  }

  /** Containers of the network do not ask the registry. */
  get lacksNames(): boolean {
    return this.#misses >= missesMin
  }

  /** To be called while the registry answers. Does not wait for a lookup. @throws Error when Docker is away */
  async tend(subnet: Subnet): Promise<void> {
    const { log, now } = this.#options
    if (now() < this.#startAt) return
    try {
      await this.#keeper.expect(subnet)
    } catch (error) {
      const { message, syscall } = error as NodeJS.ErrnoException
      if (syscall === 'connect') throw error
      if (message !== this.#startFailure) log('warn', `"docker network prune" may remove the network: ${message}`)
      this.#startFailure = message
      this.#startAt = now() + startRetry
      return
    }
    if (now() >= this.#lookupAt) void this.#lookUp()
  }

  async #lookUp(): Promise<void> {
    this.#lookupAt = Number.POSITIVE_INFINITY
    const canBeFound = await this.#options.registryFinds()
    const isFound = canBeFound ? await this.#keeper.findsNames().catch(() => undefined) : undefined
    if (isFound !== undefined) this.#misses = isFound ? 0 : this.#misses + 1
    this.#lookupAt =
      this.#options.now() + lookupPauses[isFound === true ? 'found' : this.lacksNames ? 'lacking' : 'missed']
  }
}
