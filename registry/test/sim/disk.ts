/**
 * A disk in memory that fails as real disks do. Written bytes are in the page cache until `sync`. After a crash, each
 * unsynced sector has the old bytes, the new ones, a part of them, or garbage. Only bytes that a write changes are at
 * risk (SQLite calls this "powersafe overwrite"; journaling file systems rely on it too).
 *
 * Names: the creation, renaming or removal of a file may be undone by a crash unless its folder was synced. The
 * guarantee is that of fsync(2) on a folder, and no more. All names in it are durable as they are then. So a rename
 * into another folder is durable when either of the two was synced, and no old name returns in place of a durable one.
 * A journal (ext4, XFS) also makes all earlier changes in other folders durable; this disk does not, because not every
 * file system does.
 */
import type { Disk } from '../../src/io/io.ts'
import type { Random } from '../../src/io/random.ts'
import { decodeBatch, decodeSegmentHeader, segmentHeaderLength } from '../../src/replica/wal-records.ts'

const sectorBytes = 512

interface Sector {
  /** The durable contents. */
  old: Buffer
  /** The range written since. */
  from: number
  to: number
}

interface Inode {
  content: Buffer
  size: number
  durableSize: number
  dirty: Map<number, Sector>
  /** Ranges whose sync failed: clean in the page cache, with the old bytes on disk (Rebello et al., ATC 2020). */
  forgotten: Map<number, Sector>
}

interface NameChange {
  /** A rename changes two names. */
  folders: string[]
  undo(): void
}

export type DiskOperation =
  'list' | 'read' | 'write' | 'sync' | 'syncFolder' | 'truncate' | 'rename' | 'remove' | 'lock'

/** How the world treats an operation: it may delay it, or throw the system's error. */
export type Turn = (operation: DiskOperation, file: string) => Promise<void>

export class SimulatedDisk {
  readonly #random: Random
  #files = new Map<string, Inode>()
  #nameChanges: NameChange[] = []
  #life = 0
  /** Sectors may contain garbage after a crash, not only old or new bytes. */
  garbage = true
  /** The remaining space for larger files. A write that needs more is cut short and gets ENOSPC. */
  room = Number.POSITIVE_INFINITY
  /** Changes are written to new places, as on btrfs and ZFS: a full disk allows no changes either. */
  copiesOnWrite = false
  /** A lying disk: it confirms syncs without doing them. Everything else here relies on syncs being done. */
  lies = false

  constructor(random: Random) {
    this.#random = random
  }

  /** The disk for one run of a node. After `crash` its operations have no effect and never resolve. */
  open(turn: Turn = async () => {}): Disk {
    const life = this.#life
    const never = new Promise<never>(() => {})
    const step = async <T>(operation: DiskOperation, file: string, before: () => void, after: () => T): Promise<T> => {
      if (life !== this.#life) return never
      before()
      try {
        await turn(operation, file)
      } catch (error) {
        if (operation === 'sync' && life === this.#life) this.#failSync(file)
        throw error
      }
      if (life !== this.#life) return never
      return after()
    }
    const nothing = () => {}
    return {
      list: (folder) => step('list', folder, nothing, () => this.#list(folder)),
      read: (file, from = 0, length) => step('read', file, nothing, () => this.#read(file, from, length)),
      // In the cache at once, durable when the sync has returned: a crash in between leaves it torn.
      write: (file, at, chunks) => {
        let fits = true
        const write = () => {
          fits = this.#write(file, at, chunks)
        }
        return step('write', file, write, () => {
          if (!fits) throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' })
        })
      },
      sync: (file) => step('sync', file, nothing, () => this.#sync(file)),
      syncFolder: (folder) => step('syncFolder', folder, nothing, () => this.#syncFolder(folder)),
      truncate: (file, length) => step('truncate', file, () => this.#truncate(file, length), nothing),
      rename: (from, to) => step('rename', from, () => this.#rename(from, to), nothing),
      remove: (file) => step('remove', file, () => this.#remove(file), nothing),
      lock: () => step('lock', '', nothing, nothing),
    }
  }

  /** Power failure: unsynced bytes and names survive at random. `keep`: only the process dies, and nothing is lost. */
  crash(keep = false): void {
    this.#life++
    if (!keep) {
      // A journal keeps the order: the first name changes survive, the later ones do not.
      const kept = this.#random.between(0, this.#nameChanges.length)
      for (const change of this.#nameChanges.slice(kept).reverse()) change.undo()
      for (const inode of this.#files.values()) this.#tear(inode)
    }
    if (!keep) this.#nameChanges = []
  }

  /** Makes everything written durable, even after failed syncs. */
  settle(): void {
    for (const inode of this.#files.values()) {
      inode.dirty.clear()
      inode.forgotten.clear()
      inode.durableSize = inode.size
    }
    this.#nameChanges = []
  }

  /** Empties the disk. */
  wipe(): void {
    this.#life++
    this.#files = new Map()
    this.#nameChanges = []
  }

  files(): string[] {
    return [...this.#files.keys()].sort()
  }

  /** The present contents of a file, for tests. */
  peek(file: string): Buffer | undefined {
    const inode = this.#files.get(file)
    return inode && Buffer.from(inode.content.subarray(0, inode.size))
  }

  /** Writes durable bytes, for tests and for damage. */
  poke(file: string, bytes: Uint8Array): void {
    const content = Buffer.from(bytes)
    this.#files.set(file, {
      content,
      size: content.length,
      durableSize: content.length,
      dirty: new Map(),
      forgotten: new Map(),
    })
  }

  /**
   * Flips a bit, or (`sector`) fills a sector with data that belongs elsewhere. Chooses a place in the log or a
   * snapshot where the damage can be told from an unfinished write. Call it while no node uses this disk. Returns the
   * place; undefined: there is none.
   */
  rot(extent: 'bit' | 'sector' = 'bit'): { file: string; offset: number } | undefined {
    const random = this.#random
    const files = this.files().filter((file) => file.startsWith('raft/') && /\.(wal|snapshot)$/.test(file))
    const segments = files.filter(
      (file) => file.endsWith('.wal') && decodeSegmentHeader(this.peek(file)!) !== undefined,
    )
    const last = segments.at(-1)
    const places = files.flatMap((file) => {
      if (file.startsWith('raft/damaged/')) return []
      if (file.endsWith('.snapshot') || (segments.includes(file) && file !== last))
        return [{ file, end: this.peek(file)!.length }]
      return file === last ? [{ file, end: beforeLastBatch(this.peek(file)!) }] : []
    })
    const place = random.pick(places.filter(({ end }) => end > 0))
    if (place === undefined) return undefined
    const { content } = this.#files.get(place.file)!
    const offset = random.between(0, place.end - 1)
    if (extent === 'bit') content[offset]! ^= 1 << random.between(0, 7)
    else {
      const start = offset - (offset % sectorBytes)
      const stray = Buffer.from(Array.from({ length: sectorBytes }, () => random.word() & 0xff))
      stray.copy(content, start, 0, Math.min(sectorBytes, place.end - start))
    }
    return { file: place.file, offset }
  }

  #list(folder: string): string[] {
    const prefix = `${folder}/`
    const names = new Set<string>()
    for (const file of this.#files.keys()) {
      if (file.startsWith(prefix)) names.add(file.slice(prefix.length).split('/')[0]!)
    }
    return [...names].sort()
  }

  #read(file: string, from: number, length: number | undefined): Uint8Array | undefined {
    const inode = this.#files.get(file)
    if (inode === undefined) return undefined
    const end = length === undefined ? inode.size : Math.min(inode.size, from + length)
    return new Uint8Array(inode.content.subarray(Math.min(from, end), end))
  }

  /** Returns false when there was not enough space. */
  #write(file: string, at: number, chunks: readonly Uint8Array[]): boolean {
    let inode = this.#files.get(file)
    if (inode === undefined) {
      inode = { content: Buffer.alloc(0), size: 0, durableSize: 0, dirty: new Map(), forgotten: new Map() }
      this.#files.set(file, inode)
      this.#nameChanges.push({ folders: [folderOf(file)], undo: () => this.#files.delete(file) })
    }
    for (const chunk of chunks) {
      const end = this.copiesOnWrite && this.room === 0 ? at : Math.max(at, inode.size + this.room)
      const fitting = at + chunk.length > end ? chunk.subarray(0, end - at) : chunk
      if (fitting.length > 0) {
        this.room -= Math.max(0, at + fitting.length - inode.size)
        this.#change(inode, at, fitting)
      }
      if (fitting.length < chunk.length) return false
      at += chunk.length
    }
    return true
  }

  #change(inode: Inode, at: number, bytes: Uint8Array): void {
    const end = at + bytes.length
    this.#grow(inode, end)
    for (let sector = Math.floor(at / sectorBytes); sector * sectorBytes < end; sector++) {
      const start = sector * sectorBytes
      const from = Math.max(at, start) - start
      const to = Math.min(end, start + sectorBytes) - start
      const dirty = inode.dirty.get(sector)
      if (dirty === undefined) {
        // Beyond the end of the file there are no old bytes to keep.
        const old = Buffer.allocUnsafe(sectorBytes)
        inode.content.copy(old, 0, start, start + sectorBytes)
        inode.dirty.set(sector, { old, from, to })
      } else {
        dirty.from = Math.min(dirty.from, from)
        dirty.to = Math.max(dirty.to, to)
      }
    }
    inode.content.set(bytes, at)
    inode.size = Math.max(inode.size, end)
  }

  #grow(inode: Inode, length: number): void {
    if (inode.content.length >= length) return
    const content = Buffer.alloc(Math.max(length, inode.content.length * 2, 4096))
    inode.content.copy(content)
    inode.content = content
  }

  #sync(file: string): void {
    const inode = this.#files.get(file)
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: ${file}`), { code: 'ENOENT' })
    if (this.lies) return
    for (const sector of inode.dirty.keys()) inode.forgotten.delete(sector)
    inode.dirty.clear()
    inode.durableSize = inode.size
  }

  #failSync(file: string): void {
    const inode = this.#files.get(file)
    if (inode === undefined) return
    for (const [sector, dirty] of inode.dirty) if (!inode.forgotten.has(sector)) inode.forgotten.set(sector, dirty)
    inode.dirty.clear()
  }

  #syncFolder(folder: string): void {
    this.#nameChanges = this.#nameChanges.filter(({ folders }) => !folders.includes(folder))
  }

  #truncate(file: string, length: number): void {
    const inode = this.#files.get(file)
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: ${file}`), { code: 'ENOENT' })
    this.room = Math.max(0, this.room + inode.size - length)
    if (length < inode.size) this.#change(inode, length, new Uint8Array(inode.size - length))
    this.#grow(inode, length)
    inode.size = length
  }

  #rename(from: string, to: string): void {
    const inode = this.#files.get(from)
    if (inode === undefined) throw Object.assign(new Error(`ENOENT: ${from}`), { code: 'ENOENT' })
    const replaced = this.#files.get(to)
    this.#files.set(to, inode)
    this.#files.delete(from)
    this.#nameChanges.push({
      folders: [folderOf(from), folderOf(to)],
      undo: () => {
        this.#files.set(from, inode)
        if (replaced === undefined) this.#files.delete(to)
        else this.#files.set(to, replaced)
      },
    })
  }

  #remove(file: string): void {
    const inode = this.#files.get(file)
    if (inode === undefined) return
    this.room += inode.size
    this.#files.delete(file)
    this.#nameChanges.push({ folders: [folderOf(file)], undo: () => this.#files.set(file, inode) })
  }

  #tear(inode: Inode): void {
    const random = this.#random
    for (const [sector, { old }] of inode.forgotten) {
      if (!inode.dirty.has(sector)) old.copy(inode.content, sector * sectorBytes)
    }
    inode.forgotten.clear()
    for (const [sector, { old, from, to }] of inode.dirty) {
      const start = sector * sectorBytes
      const choice = random.fraction()
      if (choice < 0.4) continue
      const cut = choice < 0.8 ? from : random.between(from, to)
      for (let at = cut; at < to; at++) {
        if (inode.content[start + at] === old[at]) continue
        inode.content[start + at] = choice < 0.9 || !this.garbage ? old[at]! : random.word() & 0xff
      }
    }
    if (inode.size !== inode.durableSize && random.chance(0.5)) {
      inode.size = random.between(Math.min(inode.size, inode.durableSize), Math.max(inode.size, inode.durableSize))
    }
    inode.content.fill(0, inode.size)
    inode.dirty.clear()
    inode.durableSize = inode.size
  }
}

/** The start of the last valid batch: damage before it has an intact successor. */
function beforeLastBatch(segment: Buffer): number {
  const { logId, firstBatch } = decodeSegmentHeader(segment)!
  let start = 0
  for (let at = segmentHeaderLength, number = firstBatch; ; number++) {
    const batch = decodeBatch(segment, at, logId, number)
    if (batch === undefined) return start
    start = at
    at = batch.end
  }
}

function folderOf(file: string): string {
  return file.slice(0, Math.max(0, file.lastIndexOf('/')))
}
