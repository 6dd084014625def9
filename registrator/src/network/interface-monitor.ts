/**
 * Notices, mostly within half a second, that an interface or an address of this host is gone, back or new: after a cut cable, with another address, or without
 * the tunnel. It polls only after `ip monitor` has printed something, and all the time if that program does not run.
 */
import { spawn } from 'node:child_process'
import { networkInterfaces } from 'node:os'
import type { Millis } from 'registry/model'

const pollIntervalMin: Millis = 500
/** Polling takes at most this share of a core, so a host with hundreds of containers is polled less often. */
const coreShareMax = 0.002
const pollIntervalMax: Millis = 15_000

export class InterfaceMonitor {
  #before = addressesText()
  #change = new AbortController()
  #pollInterval = pollIntervalMin
  #timer: NodeJS.Timeout | undefined
  #isMonitored = true

  /** Watches until the process ends. */
  constructor() {
    const monitor = spawn('ip', ['monitor', 'link', 'address'], { stdio: ['ignore', 'pipe', 'ignore'] })
    process.on('exit', () => monitor.kill())
    monitor.stdout.on('data', () => this.#schedulePoll())
    monitor
      .on('error', () => {})
      .on('close', () => {
        this.#isMonitored = false
        this.#schedulePoll()
      })
    // For changes before the monitor listens.
    this.#schedulePoll()
  }

  #schedulePoll(): void {
    this.#timer ??= setTimeout(() => this.#poll(), this.#pollInterval)
  }

  #poll(): void {
    this.#timer = undefined
    const before = process.cpuUsage()
    const now = addressesText()
    const { user, system } = process.cpuUsage(before)
    if (now !== this.#before) this.#change.abort()
    this.#before = now
    this.#pollInterval = Math.min(pollIntervalMax, Math.max(pollIntervalMin, (user + system) / 1000 / coreShareMax))
    if (!this.#isMonitored) this.#schedulePoll()
  }

  /** Fires at the next change. */
  get signal(): AbortSignal {
    return this.#change.signal
  }

  /** Fires the signal for a change that was noticed elsewhere. */
  notify(): void {
    this.#change.abort()
  }

  /** Renews the signal if it has fired. @returns whether there was a change since the last call */
  takeChange(): boolean {
    const hasChanged = this.#change.signal.aborted
    if (hasChanged) this.#change = new AbortController()
    return hasChanged
  }
}

/** Addresses of the interfaces that are up and have a carrier, except those of single containers, which come and go. */
function addressesText(): string {
  return Object.entries(networkInterfaces())
    .filter(([name]) => !name.startsWith('veth'))
    .map(([name, addresses]) => `${name} ${addresses?.map(({ address }) => address).join(' ')}`)
    .join('\n')
}
