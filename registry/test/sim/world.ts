/**
 * A world in one process: a clock that jumps from event to event, and for each node an `Io` with a disk and a network
 * that fail. Equal seeds give equal runs, because neither this code nor the nodes have another source of time or random
 * numbers.
 */
import type { Channel, Io, LogLevel, Network, ProbeOutcome, ProbeRequest } from '../../src/io/io.ts'
import { aesGcm } from '../../src/io/node-cipher.ts'
import { Random } from '../../src/io/random.ts'
import type { Address, Millis } from '../../src/model.ts'
import { type DiskOperation, SimulatedDisk } from './disk.ts'
import { SimulatedNetwork } from './network.ts'

interface Event {
  at: Millis
  order: number
  run: () => void
}

export interface DiskFaults {
  /** The duration of a write or a sync. */
  delayMin: Millis
  delayMax: Millis
  /** The probability that an operation that changes something fails with EIO; the node must halt. */
  failure: number
  /** The probability that a read fails. */
  readFailure?: number
}

export const quickDisk: DiskFaults = { delayMin: 0.05, delayMax: 0.5, failure: 0 }

export interface NodePlace {
  name: string
  disk: SimulatedDisk
  diskFaults: DiskFaults
  addresses: Partial<Record<Channel, Address>>
  /** The rate of its clock from now on; the offset is random. */
  rate: number
  /** Its monotonic clock, without the offset that each start chooses. */
  readonly local: Millis
  wallOffset: Millis
  /** The process stands still until then, as in a stopped virtual machine or a garbage collection. May be extended meanwhile. */
  pausedUntil: Millis
  /** Events that wait for the end of the pause, in order. */
  held: (() => void)[]
  /** The number of bytes that arrived during a pause. */
  backlog: number
  alive: boolean
  halted: Error | undefined
  life: number
  /** Called once, within the next operation that changes the disk. */
  atDisk: (() => void) | undefined
}

export class World {
  now: Millis = 0
  readonly random: Random
  readonly network: SimulatedNetwork
  readonly nodes = new Map<string, NodePlace>()
  readonly lines: string[] = []
  /** The results of checks, for tests. */
  probe: (node: string, request: ProbeRequest) => ProbeOutcome = () => ({ status: 'passing', output: '' })
  /** Called when a node halts itself. Default: nothing happens, and the node is down. */
  onHalt: (node: string, reason: Error) => void = () => {}
  /** Keeps the log lines. */
  logging: boolean
  /** A hash of all events and their times: equal for equal seeds. */
  fingerprint = 0

  readonly #events: Event[] = []
  #order = 0

  constructor(seed: number, options: { logging?: boolean } = {}) {
    this.random = new Random(seed)
    this.logging = options.logging ?? false
    this.network = new SimulatedNetwork({
      now: () => this.now,
      at: (time, run) => this.at(time, run),
      random: new Random(this.random.word()),
    })
  }

  /** Creates a machine with a disk and addresses, without a process. */
  place(name: string, addresses: NodePlace['addresses']): NodePlace {
    const world = this
    let [rate, since, local] = [1, this.now, 0]
    let pausedUntil = 0
    const place: NodePlace = {
      name,
      disk: new SimulatedDisk(new Random(this.random.word())),
      diskFaults: quickDisk,
      addresses,
      get rate() {
        return rate
      },
      set rate(wanted: number) {
        local = place.local
        since = world.now
        rate = wanted
      },
      get local() {
        return local + (world.now - since) * rate
      },
      wallOffset: 0,
      get pausedUntil() {
        return pausedUntil
      },
      set pausedUntil(wanted: Millis) {
        pausedUntil = wanted
        if (wanted <= world.now) world.#wake(place)
      },
      held: [],
      backlog: 0,
      alive: false,
      halted: undefined,
      life: 0,
      atDisk: undefined,
    }
    this.nodes.set(name, place)
    return place
  }

  /** Starts a process on the node, and returns its I/O. */
  boot(name: string): Io {
    const place = this.#place(name)
    place.life++
    place.alive = true
    place.halted = undefined
    place.pausedUntil = 0
    place.backlog = 0
    place.atDisk = undefined
    const { life } = place
    const current = () => place.alive && place.life === life
    const offset = this.random.between(0, 1_000_000) - place.local
    return {
      clock: {
        now: () => offset + place.local,
        wall: () => 1_700_000_000_000 + place.wallOffset + this.now,
      },
      random: new Random(this.random.word()),
      cipher: aesGcm(chanceOf(offset)),
      disk: place.disk.open((operation) => this.#diskTurn(place, operation)),
      network: this.#afterPauses(name, this.network.open(name, place.addresses)),
      probe: async (request) => this.probe(name, request),
      log: (level: LogLevel, area, message, fields) => {
        if (!this.logging || level === 'trace') return
        const extra = fields === undefined ? '' : ` ${JSON.stringify(fields)}`
        this.lines.push(`${this.now.toFixed(1).padStart(9)} ${name} [${level}] ${area}: ${message}${extra}`)
      },
      turn: () => new Promise((resolve) => this.#nodeAt(place, this.now, resolve)),
      halt: (reason) => {
        if (!current()) return
        this.note(`${name} halted: ${reason.message}`)
        place.halted = reason
        this.crash(name, true)
        this.onHalt(name, reason)
      },
    }
  }

  /** Handles what arrives. During a pause it waits, in order. */
  #afterPauses(name: string, network: Network): Network {
    const place = this.#place(name)
    const later = (run: () => void) => {
      if (place.pausedUntil > this.now || place.backlog > 0) {
        place.backlog++
        this.#nodeAt(place, this.now, () => {
          place.backlog--
          run()
        })
      } else run()
    }
    return {
      ...network,
      onDatagram: (channel, receive) => network.onDatagram(channel, (bytes) => later(() => receive(bytes))),
      onFrame: (channel, receive) => network.onFrame(channel, (bytes, reply) => later(() => receive(bytes, reply))),
      onLost: (channel, lost) => network.onLost(channel, (to, reason) => later(() => lost(to, reason))),
      onDisconnect: (channel, ended) => network.onDisconnect?.(channel, (to, kind) => later(() => ended(to, kind))),
    }
  }

  /** The process crashes. `keepCache`: the machine goes on, and keeps what was written but not synced. */
  crash(name: string, keepCache: boolean): void {
    const place = this.#place(name)
    place.alive = false
    place.disk.crash(keepCache)
    this.network.close(name, keepCache)
  }

  /** Schedules a call, unless the process ends before. During a pause it waits for the end of the pause. */
  nodeAt(name: string, time: Millis, run: () => void): void {
    this.#nodeAt(this.#place(name), time, run)
  }

  #nodeAt(place: NodePlace, time: Millis, run: () => void): void {
    const { life } = place
    const step = () => {
      if (!place.alive || place.life !== life) return
      if (place.pausedUntil > this.now) this.#hold(place, step)
      else run()
    }
    this.at(time, step)
  }

  #hold(place: NodePlace, step: () => void): void {
    place.held.push(step)
    if (place.held.length === 1) this.at(place.pausedUntil, () => this.#wake(place))
  }

  /** The end of a pause, unless it was extended: runs the waiting events in order. */
  #wake(place: NodePlace): void {
    if (place.held.length === 0) return
    if (place.pausedUntil > this.now) {
      this.at(place.pausedUntil, () => this.#wake(place))
      return
    }
    const { held } = place
    place.held = []
    for (const step of held) this.at(this.now, step)
  }

  /** Ticks a node every `interval` of its own clock, until its process ends. */
  every(name: string, interval: Millis, tick: () => void): void {
    const place = this.#place(name)
    const next = () => {
      tick()
      this.#nodeAt(place, this.now + interval / place.rate, next)
    }
    this.#nodeAt(place, this.now + this.random.fraction() * interval, next)
  }

  at(time: Millis, run: () => void): void {
    push(this.#events, { at: Math.max(time, this.now), order: this.#order++, run })
  }

  after(delay: Millis, run: () => void): void {
    this.at(this.now + delay, run)
  }

  /** The number of scheduled events. */
  get pending(): number {
    return this.#events.length
  }

  /** Resolves after this much simulated time. */
  sleep(delay: Millis): Promise<void> {
    return new Promise((resolve) => this.after(delay, resolve))
  }

  note(line: string): void {
    if (this.logging) this.lines.push(`${this.now.toFixed(1).padStart(9)} ${line}`)
  }

  /** Runs all events up to `time`. */
  async runUntil(time: Millis): Promise<void> {
    const patience = Math.max(0, time - this.now)
    await this.runWhile(() => true, patience, patience)
  }

  runFor(duration: Millis): Promise<void> {
    return this.runUntil(this.now + duration)
  }

  /**
   * Advances the time while `condition` holds, at most for `patience`; checks it every `step`. Resolves to whether it
   * has ended. One call at a time.
   */
  runWhile(condition: () => boolean, patience: Millis, step: Millis = 10): Promise<boolean> {
    const end = this.now + patience
    return new Promise((resolve, reject) => {
      // In a turn of its own: within a chain of promises, the other chains would not go on.
      setImmediate(() => {
        try {
          while (condition()) {
            if (this.now >= end) {
              resolve(false)
              return
            }
            const next = Math.min(end, this.now + step)
            while (this.#happens(next)) settle()
          }
          resolve(true)
        } catch (error) {
          reject(error)
        }
      })
    })
  }

  /** Runs the next event up to `time`; false: there is none, and the time is now `time`. */
  #happens(time: Millis): boolean {
    const next = this.#events[0]
    if (next === undefined || next.at > time) {
      this.now = Math.max(this.now, time)
      return false
    }
    pop(this.#events)
    this.now = Math.max(this.now, next.at)
    this.fingerprint = Math.imul(this.fingerprint ^ Math.floor(this.now * 4096) ^ next.order, 0x01000193)
    next.run()
    return true
  }

  #diskTurn(place: NodePlace, operation: DiskOperation): Promise<void> {
    const { delayMin, delayMax } = place.diskFaults
    const modifies = operation !== 'read' && operation !== 'list' && operation !== 'lock'
    const delay = modifies ? delayMin + this.random.fraction() * (delayMax - delayMin) : 0.01
    if (modifies && place.atDisk !== undefined) {
      this.at(this.now + this.random.fraction() * delay, place.atDisk)
      place.atDisk = undefined
    }
    return new Promise<void>((resolve, reject) => {
      this.#nodeAt(place, this.now + delay, () => {
        // With the present state of the disk.
        const { failure, readFailure = 0 } = place.diskFaults
        if (this.#fails(modifies ? failure : operation === 'read' ? readFailure : 0)) {
          reject(Object.assign(new Error(`EIO: i/o error, ${operation}`), { code: 'EIO' }))
        } else resolve()
      })
    })
  }

  #fails(chance: number): boolean {
    return chance > 0 && this.random.chance(chance)
  }

  #place(name: string): NodePlace {
    const place = this.nodes.get(name)
    if (place === undefined) throw new Error(`no node is called ${name}`)
    return place
  }
}

/**
 * Runs every chain of promises to its next event, as Node does between two of its own events, but without waiting for
 * one, because a turn of the event loop takes ten times as long. Has no effect within such a chain.
 */
const settle = (process as typeof process & { _tickCallback(): void })._tickCallback

/** The real cipher, with nonces from a random source of its own: encryption does not change the rest of the run. */
function chanceOf(seed: number): (bytes: Uint8Array) => void {
  const random = new Random(seed)
  return (bytes) => {
    for (let at = 0; at < bytes.length; at++) bytes[at] = random.word()
  }
}

function before(one: Event, other: Event): boolean {
  return one.at < other.at || (one.at === other.at && one.order < other.order)
}

function push(heap: Event[], event: Event): void {
  let at = heap.length
  heap.push(event)
  while (at > 0) {
    const parent = (at - 1) >> 1
    if (!before(event, heap[parent]!)) break
    heap[at] = heap[parent]!
    at = parent
  }
  heap[at] = event
}

function pop(heap: Event[]): Event | undefined {
  const first = heap[0]
  const last = heap.pop()
  if (first === undefined || last === undefined || heap.length === 0) return first
  let at = 0
  for (;;) {
    let child = 2 * at + 1
    if (child >= heap.length) break
    if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++
    if (!before(heap[child]!, last)) break
    heap[at] = heap[child]!
    at = child
  }
  heap[at] = last
  return first
}
