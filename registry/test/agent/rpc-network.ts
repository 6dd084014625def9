/** RPC channels of several agents, connected in memory, with a clock that the test advances. */
import { randomFillSync } from 'node:crypto'
import { setImmediate as turn } from 'node:timers/promises'
import { Deadlines } from '../../src/agent/deadlines.ts'
import { RpcChannel } from '../../src/agent/rpc/rpc-channel.ts'
import { addressText } from '../../src/io/address.ts'
import type { Io, LogLevel, Reply } from '../../src/io/io.ts'
import { aesGcm } from '../../src/io/node-cipher.ts'
import { Random } from '../../src/io/random.ts'
import type { Address, Millis } from '../../src/model.ts'

export interface RpcEndpoint {
  address: Address
  io: Io
  deadlines: Deadlines
  rpc: RpcChannel
  logged: { level: LogLevel; message: string }[]
}

export class RpcNetwork {
  now: Millis = 0
  readonly #endpoints = new Map<string, RpcEndpoint>()
  /** Addresses that refuse connections. */
  readonly down = new Set<string>()
  /** Addresses from and to which all frames are lost. */
  readonly silent = new Set<string>()

  endpoint(address: Address): RpcEndpoint {
    const logged: RpcEndpoint['logged'] = []
    const io = {
      clock: { now: () => this.now, wall: () => 0 },
      random: new Random(this.#endpoints.size + 1),
      cipher: aesGcm(randomFillSync),
      log: (level: LogLevel, _area: string, message: string) => logged.push({ level, message }),
      network: {
        frame: (_channel: string, to: Address, bytes: Uint8Array, onFailed: (reason: Error) => void) =>
          this.#frame(address, to, bytes, onFailed),
      },
    } as unknown as Io
    const deadlines = new Deadlines()
    const endpoint: RpcEndpoint = { address, io, deadlines, rpc: new RpcChannel(io, deadlines), logged }
    this.#endpoints.set(addressText(address), endpoint)
    return endpoint
  }

  /** Advances the clock tick by tick, and lets promises settle after each. */
  async pass(time: Millis): Promise<void> {
    await settle()
    for (const until = this.now + time; this.now < until;) {
      this.now += Math.min(100, until - this.now)
      for (const { deadlines } of this.#endpoints.values()) deadlines.tick(this.now)
      await settle()
    }
  }

  /** Advances the clock until the promise has settled. Resolves to how long that took. */
  async passUntil(promise: Promise<unknown>, limit: Millis = 60_000): Promise<Millis> {
    const began = this.now
    let over = false
    const done = () => {
      over = true
    }
    promise.then(done, done)
    for (await settle(); !over && this.now - began < limit;) await this.pass(100)
    return this.now - began
  }

  #frame(from: Address, to: Address, bytes: Uint8Array, onFailed: (reason: Error) => void): void {
    const [here, there] = [addressText(from), addressText(to)]
    const target = this.#endpoints.get(there)
    queueMicrotask(() => {
      if (this.#isLost(here, there)) return
      if (target === undefined || this.down.has(there)) {
        onFailed(Object.assign(new Error(`connect ECONNREFUSED ${there}`), { code: 'ECONNREFUSED' }))
        return
      }
      const reply: Reply = (answer) => {
        if (this.#isLost(here, there) || this.down.has(there)) return
        queueMicrotask(() => this.#endpoints.get(here)?.rpc.receive(answer, () => {}))
      }
      target.rpc.receive(bytes, reply)
    })
  }

  #isLost(here: string, there: string): boolean {
    return this.silent.has(here) || this.silent.has(there)
  }
}

export async function settle(): Promise<void> {
  for (let turns = 0; turns < 3; turns++) await turn()
}
