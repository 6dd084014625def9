/** Reads a directory tree of the host without following links. Looks at each path once. */
import { createHash } from 'node:crypto'
import {
  type BigIntStats,
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
} from 'node:fs'
import { parentOf, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { type Attributes, type Entry, stampOf } from 'rollcall-core/protocol/file-sync'
import type { Copy } from './manifest.ts'

export interface HostEntry extends Attributes {
  type: Entry['type'] | 'other'
  size: number
  stamp: string
}

export class Tree {
  readonly #root: string
  readonly #entries = new Map<string, HostEntry | undefined>()
  readonly #hashes = new Map<string, string>()

  constructor(root: string) {
    this.#root = toBytes(root)
  }

  file(path: string): Buffer {
    return toBuffer(`${this.#root}/${path}`)
  }

  /** Undefined also if a parent is a link. */
  entry(path: string): HostEntry | undefined {
    if (!this.#entries.has(path)) {
      const isReachable = path === '' || this.entry(parentOf(path))?.type === 'directory'
      this.#entries.set(path, isReachable ? this.currentEntry(path) : undefined)
    }
    return this.#entries.get(path)
  }

  /** Looks again. The caller must have checked the parents. */
  currentEntry(path: string): HostEntry | undefined {
    const stats = lstatSync(this.file(path), { bigint: true, throwIfNoEntry: false })
    return stats && entryOf(stats)
  }

  children(path: string): string[] {
    if (this.entry(path)?.type !== 'directory') return []
    return readdirSync(this.file(path), 'latin1').map((name) => `${path}/${name}`)
  }

  /** Whether the path has the type and the content of `expected`. @param copy saves reading a file that has not changed */
  has(path: string, expected: Entry, copy: Copy | undefined): boolean {
    const entry = this.entry(path)
    if (entry?.type !== expected.type) return false
    if (entry.type === 'directory') return true
    if (entry.type === 'link') return readlinkSync(this.file(path), 'latin1') === expected.content
    if (entry.size !== expected.size) return false
    return (entry.stamp === copy?.stamp ? copy.content : this.hash(path)) === expected.content
  }

  hash(path: string): string {
    return this.#hashes.getOrInsertComputed(path, () => hashOf(this.file(path)))
  }
}

function entryOf(stats: BigIntStats): HostEntry {
  return {
    type: stats.isFile() ? 'file' : stats.isDirectory() ? 'directory' : stats.isSymbolicLink() ? 'link' : 'other',
    size: Number(stats.size),
    stamp: stampOf(stats),
    mode: Number(stats.mode) & 0o7777,
    uid: Number(stats.uid),
    gid: Number(stats.gid),
  }
}

export function hashOf(file: Buffer | string, size = Number.POSITIVE_INFINITY): string {
  const hash = createHash('sha256')
  readChunks(file, size, (chunk) => hash.update(chunk))
  return hash.digest('base64')
}

/** Passes at most `size` bytes to `use`, in a buffer that it reuses. */
export function readChunks(file: Buffer | string, size: number, use: (chunk: Buffer) => void): void {
  const buffer = Buffer.allocUnsafe(1 << 16)
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    for (let left = size; left > 0;) {
      const count = readSync(descriptor, buffer, 0, Math.min(buffer.length, left), null)
      if (count === 0) return
      use(buffer.subarray(0, count))
      left -= count
    }
  } finally {
    closeSync(descriptor)
  }
}
