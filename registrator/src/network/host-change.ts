/**
 * Notices, mostly within half a second, that an interface or an address of this host is gone, back or new: after a cut cable, with another address, or without
 * the tunnel. This file is a door.
 */
import { networkInterfaces } from 'node:os'
import type { Millis } from 'registry/model'

const lookEvery: Millis = 500
/** A look takes longer with each container, so a host with hundreds looks less often. */
const coreShareMax = 0.002
const lookEveryMax: Millis = 15_000

export class HostChange {
  #before = addressesText()
  #change = new AbortController()

  /** Looks until the process ends. */
  constructor() {
    setTimeout(() => this.#look(), lookEvery)
  }

  #look(): void {
    const before = process.cpuUsage()
    const now = addressesText()
    const { user, system } = process.cpuUsage(before)
    if (now !== this.#before) this.#change.abort()
    this.#before = now
    setTimeout(() => this.#look(), Math.min(lookEveryMax, Math.max(lookEvery, (user + system) / 1000 / coreShareMax)))
  }

  /** Fires at the next change. */
  get signal(): AbortSignal {
    return this.#change.signal
  }

  /** For a change that somebody else has noticed. */
  tell(): void {
    this.#change.abort()
  }

  /** Whether there was one since the last call. */
  isDue(): boolean {
    const isDue = this.#change.signal.aborted
    if (isDue) this.#change = new AbortController()
    return isDue
  }
}

/** Of interfaces that are up and have a carrier. Those of single containers come and go. */
function addressesText(): string {
  return Object.entries(networkInterfaces())
    .filter(([name]) => !name.startsWith('veth'))
    .map(([name, addresses]) => `${name} ${addresses?.map(({ address }) => address).join(' ')}`)
    .join('\n')
}
