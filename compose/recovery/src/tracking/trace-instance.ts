/**
 * A private instance of the kernel's tracing, which this process reads in binary form. The kernel's own files describe the layouts.
 * Each CPU has its own buffer, so the events of different CPUs arrive in no order, also from one drain to the next.
 *
 * Changes of the settings wait for the kernel's other CPUs, and are therefore asynchronous. The caller must not let them overlap.
 */
import fs from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { cpus } from 'node:os'

/** Reads one field of the event that starts at this offset of the current page. */
export type FieldReader = (event: number) => number

interface Field {
  offset: number
  size: number
  isSigned: boolean
}

interface CpuBuffer {
  pipe: number
  statistics: number
  lostEvents: number
}

const totalKilobytes = 16_384
const kilobytesPerCpuMin = 1024
/** The types of a record in the kernel's `header_event`. The types from 1 to 28 give the length of an event in words. */
const recordTypes = { longEvent: 0, padding: 29 }
/** The word that has the length of a page also has these bits. */
const missedEventsBit = 1 << 31
const lengthBits = 0xfffff

export class TraceInstance {
  /** The size of a page of memory. */
  readonly pageSize: number
  /** The size of each CPU's buffer. */
  readonly kilobytes: number
  readonly #path: string
  readonly #page: DataView
  readonly #lengthOffset: number
  readonly #dataOffset: number
  /** After this many pages, a drain has read all that a CPU's buffer had at the start of the drain. */
  readonly #pagesPerDrainMax: number
  readonly #handlers: ((event: number) => void)[] = []
  readonly #descriptors: number[] = []
  readonly #text = Buffer.alloc(1024)
  readonly #buffers: CpuBuffer[]
  readonly #switch: number
  readonly #onlineList: number
  #onlineCpus = ''
  /** Virtual machines announce hundreds of CPUs that they never have. */
  #existingBuffers = new Set<CpuBuffer>()

  static async create(path: string): Promise<TraceInstance> {
    const kilobytes = Math.max(kilobytesPerCpuMin, Math.floor(totalKilobytes / (cpus().length || 1)))
    await mkdir(path)
    try {
      await writeFile(`${path}/buffer_size_kb`, `${kilobytes}`)
      await writeFile(`${path}/options/disable_on_free`, '1')
      return new TraceInstance(path, kilobytes)
    } catch (error) {
      removeInstance(path)
      throw error
    }
  }

  private constructor(path: string, kilobytes: number) {
    const header = fs.readFileSync(`${path}/events/header_page`, 'latin1')
    const data = fieldOf(header, 'data')
    this.#path = path
    this.kilobytes = kilobytes
    this.pageSize = data.offset + data.size
    this.#page = new DataView(new ArrayBuffer(this.pageSize))
    this.#lengthOffset = fieldOf(header, 'commit').offset
    this.#dataOffset = data.offset
    this.#pagesPerDrainMax = Math.ceil((kilobytes * 1024) / data.size) + 4
    try {
      // If this process is killed, the closing of this file stops the tracing and frees the buffers.
      this.#open(`${path}/free_buffer`, fs.constants.O_WRONLY)
      this.#switch = this.#open(`${path}/tracing_on`, fs.constants.O_RDWR)
      this.#onlineList = this.#open('/sys/devices/system/cpu/online')
      this.#buffers = fs.readdirSync(`${path}/per_cpu`).map((cpu) => ({
        pipe: this.#open(`${path}/per_cpu/${cpu}/trace_pipe_raw`, fs.constants.O_NONBLOCK),
        statistics: this.#open(`${path}/per_cpu/${cpu}/stats`),
        lostEvents: 0,
      }))
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** @param event such as `ext4/ext4_write_end` */
  has(event: string): boolean {
    return fs.existsSync(`${this.#path}/events/${event}`)
  }

  /** A text field must have the form `MAJOR:MINOR`, and is read as the kernel's number for that device. */
  readerOf(event: string, name: string): FieldReader {
    const { offset, size, isSigned } = fieldOf(this.#formatOf(event), name)
    const page = this.#page
    const word: FieldReader = isSigned ? (at) => page.getInt32(at, true) : (at) => page.getUint32(at, true)
    if (size === 4) return (at) => word(at + offset)
    if (size === 8) return (at) => page.getUint32(at + offset, true) + word(at + offset + 4) * 2 ** 32
    if (size > 8) return (at) => deviceNamedAt(page, at + offset)
    throw new Error(`the field ${name} of the trace event ${event} has the unexpected size ${size}`)
  }

  /** The event stays off until `enable`. */
  handle(event: string, handler: (event: number) => void): void {
    this.#handlers[Number(/^ID: (\d+)/m.exec(this.#formatOf(event))?.[1])] = handler
  }

  /** Replaces the filter of an enabled event without a gap. */
  async enable(event: string, filter: string): Promise<void> {
    await writeFile(`${this.#path}/events/${event}/filter`, filter)
    await writeFile(`${this.#path}/events/${event}/enable`, '1')
  }

  async disable(event: string): Promise<void> {
    await writeFile(`${this.#path}/events/${event}/enable`, '0')
  }

  /** Calls the handlers for all events until now. `isComplete` is false if an event since the previous drain may be missing. */
  drain(): { pages: number; isComplete: boolean } {
    const onlineCpus = this.#textOf(this.#onlineList)
    if (onlineCpus !== this.#onlineCpus) this.#existingBuffers = new Set(this.#buffers)
    this.#onlineCpus = onlineCpus
    let pages = 0
    let isComplete = true
    for (const buffer of this.#existingBuffers) {
      let count = 0
      for (; count < this.#pagesPerDrainMax && this.#readPage(buffer); count++) {
        const length = this.#page.getInt32(this.#lengthOffset, true)
        if (length & missedEventsBit) isComplete = false
        this.#handlePage(this.#dataOffset + (length & lengthBits))
      }
      // Only a buffer with events can have been full.
      if (count > 0 && this.#hasLostEvents(buffer)) isComplete = false
      pages += count
    }
    if (this.#textOf(this.#switch) === '1\n') return { pages, isComplete }
    fs.writeSync(this.#switch, '1')
    return { pages, isComplete: false }
  }

  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) fs.closeSync(descriptor)
    removeInstance(this.#path)
  }

  #open(path: string, flags: number = fs.constants.O_RDONLY): number {
    const descriptor = fs.openSync(path, flags)
    this.#descriptors.push(descriptor)
    return descriptor
  }

  #formatOf(event: string): string {
    return fs.readFileSync(`${this.#path}/events/${event}/format`, 'latin1')
  }

  #textOf(descriptor: number): string {
    return this.#text.toString('latin1', 0, fs.readSync(descriptor, this.#text, 0, this.#text.length, 0))
  }

  #hasLostEvents(buffer: CpuBuffer): boolean {
    const before = buffer.lostEvents
    const counters = this.#textOf(buffer.statistics).matchAll(/(?:overrun|dropped events): (\d+)/g)
    buffer.lostEvents = counters.reduce((sum, [, count]) => sum + Number(count), 0)
    return buffer.lostEvents !== before
  }

  #readPage(buffer: CpuBuffer): boolean {
    // Each drain ends with an error for each CPU, and the stack trace would be most of its cost.
    const { stackTraceLimit } = Error
    Error.stackTraceLimit = 0
    try {
      return fs.readSync(buffer.pipe, this.#page, 0, this.pageSize, null) > 0
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENODEV') this.#existingBuffers.delete(buffer)
      else if (code !== 'EAGAIN') throw error
      return false
    } finally {
      Error.stackTraceLimit = stackTraceLimit
    }
  }

  #handlePage(end: number): void {
    const page = this.#page
    for (let at = this.#dataOffset; at < end;) {
      const header = page.getUint32(at, true)
      const type = header & 31
      if (type > recordTypes.padding) at += 8
      else if (type === recordTypes.padding) at = header >>> 5 === 0 ? end : at + 4 + page.getUint32(at + 4, true)
      else {
        const isLong = type === recordTypes.longEvent
        const event = at + (isLong ? 8 : 4)
        this.#handlers[page.getUint16(event, true)]?.(event)
        at += 4 + (isLong ? page.getUint32(at + 4, true) : type * 4)
      }
    }
  }
}

/** Does nothing if the instance is missing, or if a process has one of its files open. */
export function removeInstance(path: string): void {
  try {
    fs.rmdirSync(path)
  } catch {}
}

/** How the kernel writes the number of a device in its events. */
export const kernelDeviceOf = (major: number, minor: number): number => major * 2 ** 20 + minor

function fieldOf(format: string, name: string): Field {
  const found = new RegExp(`[ *]${name}(?:\\[\\d+])?;\\s+offset:(\\d+);\\s+size:(\\d+);\\s+signed:(\\d)`).exec(format)
  if (!found) throw new Error(`${/^name: (.*)/.exec(format)?.[1] ?? 'a page of events'} has no field ${name}`)
  return { offset: Number(found[1]), size: Number(found[2]), isSigned: found[3] === '1' }
}

function deviceNamedAt(page: DataView, start: number): number {
  const colon = 0x3a
  const zero = 0x30
  let major = 0
  let number = 0
  for (let at = start; page.getUint8(at) !== 0; at++) {
    const character = page.getUint8(at)
    if (character === colon) major = number
    number = character === colon ? 0 : number * 10 + character - zero
  }
  return kernelDeviceOf(major, number)
}
