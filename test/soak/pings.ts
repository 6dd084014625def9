/** Sends 20 pings per second from a machine of the NAT layout, and records the replies. Times are in seconds since 1970. */
import { createInterface } from 'node:readline'
import type { Internet, Machine } from '../docker/nat/internet.ts'
import { until } from '../until.ts'

export const now = (): number => Date.now() / 1000

type Reply = { sequence: number; sentAt: number; receivedAt: number }

export class Pings {
  readonly name: string
  readonly #replies: Reply[] = []
  readonly #child: ReturnType<Internet['spawn']>

  constructor(internet: Internet, from: Machine, address: string) {
    this.name = `${from} to ${address}`
    this.#child = internet.spawn(from, `exec ping -n -D -i 0.05 ${address} 2>&1`)
    createInterface(this.#child.stdout).on('line', (line) => {
      const match = /^\[([\d.]+)\] \d+ bytes from .* icmp_seq=(\d+) .* time=([\d.]+) ms$/.exec(line)
      if (match === null) return
      const receivedAt = Number(match[1])
      this.#replies.push({ sequence: Number(match[2]), sentAt: receivedAt - Number(match[3]) / 1000, receivedAt })
    })
  }

  /** Waits for a reply to a ping that is sent from now on. @returns the time of that reply */
  async nextReply(): Promise<number> {
    const since = now()
    const reply = await until(`a reply, from ${this.name}`, () => this.#replies.find(({ sentAt }) => sentAt > since))
    return reply.receivedAt
  }

  get lastReply(): number {
    return this.#replies.at(-1)?.receivedAt ?? Number.NaN
  }

  /** The longest time without a reply, from `since` until now. */
  longestGap(since: number): number {
    const times = [since, ...this.#replies.map(({ receivedAt }) => receivedAt).filter((time) => time > since), now()]
    return times.reduce((longest, time, index) => Math.max(longest, time - (times[index - 1] ?? time)), 0)
  }

  /** Counts up to the latest ping that has a reply. */
  get counts(): { sent: number; lost: number } {
    // The sequence number has 16 bits, and replies may be out of order.
    let [sent, previous] = [0, 0]
    for (const { sequence } of this.#replies) {
      previous += ((sequence - previous) << 16) >> 16
      sent = Math.max(sent, previous)
    }
    return { sent, lost: sent - this.#replies.length }
  }

  stop(): void {
    this.#child.kill()
    // Inside a host, ping is a grandchild, and ends at its next write.
    this.#child.stdout.destroy()
  }
}
