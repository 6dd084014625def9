/**
 * Fuzzes a gossiping process with random bytes, random bytes with a valid checksum, and real packets that were
 * truncated, damaged or recombined. Those get a valid checksum, so that the decoder behind it is reached.
 */
import { Gossip, lanConfig } from '../../src/gossip/gossip.ts'
import { packet } from '../../src/gossip/message.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { damaged, noise } from '../damage.ts'
import { Pool, type Process } from './pool.ts'
import { addressOf } from './wire.ts'

const headerLength = 7
const lengthMax = 1_400

/** The messages of a small pool in which everything happens, by kind. */
export function realMessages(seed: number): Map<number, Uint8Array[]> {
  const pool = new Pool(seed, { weather: { loss: 0.2, delay: [1, 30] } })
  const messages = new Map<number, Uint8Array[]>()
  pool.onPacket = (bytes) => {
    for (const message of split(bytes.subarray(headerLength))) {
      const kind = message[0] as number
      messages.set(kind, [...(messages.get(kind) ?? []), message])
    }
  }
  const tags = (name: string) => ({ id: `${name}-1`, dc: 'dc1' })
  const refusalReason = (_: string, { dc }: Record<string, string>) => (dc === 'dc1' ? undefined : `it is of ${dc}`)
  const started = ['m1', 'm2', 'm3', 'm4', 'm5', 'm6'].map((name) =>
    pool.start(name, { tags: tags(name), refusalReason }),
  )
  const [first, second, third, fourth] = started as [Process, Process, Process, Process]
  for (const process of started.slice(1)) pool.join(process, first)
  pool.join(pool.start('stranger', { tags: { dc: 'dc2' } }), first)
  pool.run(20_000)
  pool.act(first, (gossip) => gossip.setTags({ ...gossip.self.tags, role: 'consul' }, pool.now))
  const event = { id: 'e-1', name: 'deploy', nodeFilter: 'm.', serviceFilter: '', tagFilter: '' }
  pool.act(second, (gossip) => gossip.fire({ ...event, payload: Uint8Array.of(1, 2, 3) }, pool.now))
  pool.stop(third)
  pool.run(30_000)
  pool.act(fourth, (gossip) => gossip.leave(pool.now))
  pool.act(first, (gossip) => gossip.forceLeave(third.name, true, pool.now))
  pool.run(60_000)
  return messages
}

function split(body: Uint8Array): Uint8Array[] {
  const messages: Uint8Array[] = []
  for (let begin = 0; begin < body.length;) {
    let at = begin + 1
    let length = 0
    for (let factor = 1; ; factor *= 128) {
      const byte = body[at++] as number
      length += (byte & 127) * factor
      if (byte < 128) break
    }
    messages.push(body.slice(begin, at + length))
    begin = at + length
  }
  return messages
}

export class Fuzz {
  readonly #random: Random
  readonly #messages: Map<number, Uint8Array[]>
  readonly #kinds: number[]

  constructor(seed: number) {
    this.#random = new Random(seed)
    this.#messages = realMessages(seed)
    this.#kinds = [...this.#messages.keys()]
  }

  /** One input. */
  next(): Uint8Array {
    const random = this.#random
    switch (random.between(0, 9)) {
      case 0:
        return noise(random.between(0, lengthMax), random)
      case 1:
        return packet([noise(random.between(0, 200), random)])
      case 2: {
        const message = this.#message()
        return packet([this.#message(), message.subarray(0, random.between(0, message.length))])
      }
      case 3: {
        const [one, other] = [this.#message(), this.#message()]
        const cut = one.subarray(0, random.between(0, one.length))
        return packet([cut, other.subarray(random.between(0, other.length))])
      }
      case 4:
        return packet([this.#message(), this.#message(), this.#message()])
      default:
        return packet([this.#message(), damaged(this.#message(), random)])
    }
  }

  #message(): Uint8Array {
    const kind = this.#random.pick(this.#kinds) as number
    return this.#random.pick(this.#messages.get(kind) as Uint8Array[]) as Uint8Array
  }
}

export interface FuzzResult {
  inputs: number
  /** The state of the process after all inputs. */
  members: number
  sent: number
  warnings: number
}

/**
 * Passes this many inputs to a running process, as datagrams and as frames. Throws what the process throws.
 * @param onSome called every 100,000 inputs
 */
export function fuzzGossip(seed: number, inputs: number, onSome: (done: number) => void = () => {}): FuzzResult {
  const fuzz = new Fuzz(seed)
  const random = new Random(seed + 1)
  let now: Millis = 1_000_000
  const minute = 60_000
  // Small limits and short timeouts, so that the pool goes through everything that usually takes days.
  const config = { ...lanConfig, membersMax: 200, failedReapTimeout: 5 * minute, leftReapTimeout: 5 * minute }
  const address = addressOf('m1')
  const gossip = new Gossip({ name: 'm1', address, tags: { id: 'm1-1' }, config, random }, now)
  let sent = 0
  let warnings = 0
  for (let done = 1; done <= inputs; done++) {
    gossip.receive(fuzz.next(), now, random.chance(0.3) ? 'connection' : undefined)
    if (done % 20 === 0) {
      now += 100
      gossip.tick(now)
    }
    const { datagrams, frames, events } = gossip.ready()
    for (const { bytes } of datagrams) {
      if (bytes.length > lengthMax - 32) throw new Error(`a datagram of ${bytes.length} bytes`)
    }
    sent += datagrams.length + frames.length
    for (const { type } of events) if (type === 'warning') warnings++
    if (done % 100_000 === 0) onSome(done)
  }
  return { inputs, members: gossip.members().length, sent, warnings }
}
