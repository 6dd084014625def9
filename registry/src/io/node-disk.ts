/** The data directory on the real disk: files by relative path, and the lock of the directory. */
import { randomUUID } from 'node:crypto'
import { constants, fdatasync, writevSync } from 'node:fs'
import {
  access,
  type FileHandle,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  stat,
  unlink,
  writeFile,
} from 'node:fs/promises'
import { connect, createServer, type Server } from 'node:net'
import { hostname } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { BadRequest } from '../errors.ts'
import type { Disk } from './io.ts'

const handlesMax = 32
/** The maximum number of buffers in one writev on Linux. */
const piecesMax = 1024
/** Up to this size, a synchronous write to the page cache is quicker than a round trip through the thread pool. */
const smallWriteMax = 256 * 1024
/** How long the holder of a lock may take to identify itself. */
const introductionWait = 1000
const attemptsMax = 20

interface OpenFile {
  handle: FileHandle
  /** Written since the last sync. The handle must stay open: only it receives the error of a failed writeback. */
  dirty: boolean
}

export class NodeDisk implements Disk {
  readonly #root: string
  readonly #openFiles = new Map<string, OpenFile>()
  /** The last pending operation of each file: operations on the same file run one after the other. */
  readonly #operations = new Map<string, Promise<unknown>>()
  #lock: { release(): Promise<void> } | undefined

  private constructor(root: string) {
    this.#root = root
  }

  /** @throws BadRequest when the directory cannot be created, read or written */
  static async open(folder: string): Promise<NodeDisk> {
    const root = resolve(folder)
    try {
      await makeFolders(root)
      await access(root, constants.R_OK | constants.W_OK | constants.X_OK)
      await readdir(root)
    } catch (error) {
      throw new BadRequest(
        `the data directory ${root} must be readable and writable by this user: ${reasonOf(error)}`,
        { cause: error },
      )
    }
    return new NodeDisk(root)
  }

  async list(folder: string): Promise<string[]> {
    try {
      return (await readdir(this.#path(folder))).sort()
    } catch (error) {
      if (isMissing(error)) return []
      throw error
    }
  }

  read(file: string, from = 0, length?: number): Promise<Uint8Array | undefined> {
    return this.#enqueue(file, async () => {
      let handle: FileHandle
      try {
        handle = await open(this.#path(file), 'r')
      } catch (error) {
        if (isMissing(error)) return undefined
        throw error
      }
      try {
        const { size } = await handle.stat()
        const wanted = Math.max(0, Math.min(length ?? size, size - from))
        const bytes = Buffer.allocUnsafeSlow(wanted)
        let filled = 0
        while (filled < wanted) {
          const { bytesRead } = await handle.read(bytes, filled, wanted - filled, from + filled)
          if (bytesRead === 0) break
          filled += bytesRead
        }
        return bytes.subarray(0, filled)
      } finally {
        await handle.close()
      }
    })
  }

  write(file: string, at: number, chunks: Uint8Array[]): Promise<void> {
    const opened = this.#openFiles.get(file)
    // Only while no other write is pending: under heavy load the kernel blocks writers until the disk catches up.
    if (opened !== undefined && this.#operations.size === 0 && isSmall(chunks)) {
      opened.dirty = true
      return writeNow(file, opened.handle.fd, at, chunks)
    }
    return this.#enqueue(file, async () => {
      const opened = await this.#open(file)
      opened.dirty = true
      let pieces = chunks.length > piecesMax ? [Buffer.concat(chunks)] : chunks.filter((chunk) => chunk.length > 0)
      let position = at
      while (pieces.length > 0) {
        const { bytesWritten } = await opened.handle.writev(pieces, position)
        position += bytesWritten
        pieces = remainingPieces(pieces, bytesWritten)
      }
    })
  }

  sync(file: string): Promise<void> {
    return this.#enqueue(file, async () => {
      const opened = await this.#open(file)
      await syncData(opened.handle.fd)
      opened.dirty = false
      await this.#closeOldest()
    })
  }

  syncFolder(folder: string): Promise<void> {
    return syncFolder(this.#path(folder))
  }

  truncate(file: string, length: number): Promise<void> {
    return this.#enqueue(file, async () => {
      const opened = await this.#open(file)
      opened.dirty = true
      await opened.handle.truncate(length)
    })
  }

  rename(from: string, to: string): Promise<void> {
    return this.#enqueue([from, to], async () => {
      await this.#close(from)
      await this.#close(to)
      await makeFolders(dirname(this.#path(to)))
      await rename(this.#path(from), this.#path(to))
    })
  }

  remove(file: string): Promise<void> {
    return this.#enqueue(file, async () => {
      await this.#close(file)
      try {
        await unlink(this.#path(file))
      } catch (error) {
        if (!isMissing(error)) throw error
      }
    })
  }

  /**
   * Locks the directory until `close` or the end of the process. The lock is a Unix socket in the directory, which the kernel
   * closes with its process. A contender connects to it to find out whether the holder is alive. So a reused pid does not
   * matter, nor that every container has a pid 1, and containers that share a volume see each other.
   * @throws BadRequest naming the holder
   */
  async lock(): Promise<void> {
    this.#lock ??= await lockFolder(this.#root)
  }

  /** Waits for pending operations, closes all files and releases the lock. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#operations.values())
    for (const file of [...this.#openFiles.keys()]) await this.#close(file)
    await this.#lock?.release()
    this.#lock = undefined
  }

  #path(file: string): string {
    return join(this.#root, file)
  }

  /** Runs the operation after all earlier ones on these files. */
  #enqueue<T>(files: string | readonly string[], operation: () => Promise<T>): Promise<T> {
    const names = typeof files === 'string' ? [files] : files
    const before = names.map((file) => this.#operations.get(file)).filter((turn) => turn !== undefined)
    const begun = before.length === 0 ? operation() : Promise.allSettled(before).then(operation)
    const mine = begun.catch((error) => {
      throw withFileName(error, names[0] as string)
    })
    for (const file of names) this.#operations.set(file, mine)
    const done = () => {
      for (const file of names) if (this.#operations.get(file) === mine) this.#operations.delete(file)
    }
    mine.then(done, done)
    return mine
  }

  async #open(file: string): Promise<OpenFile> {
    const known = this.#openFiles.get(file)
    if (known !== undefined) {
      // Moves the file to the end: a Map keeps the order of insertion.
      this.#openFiles.delete(file)
      this.#openFiles.set(file, known)
      return known
    }
    const path = this.#path(file)
    const flags = constants.O_RDWR | constants.O_CREAT
    let handle: FileHandle
    try {
      handle = await open(path, flags, 0o600)
    } catch (error) {
      if (!isMissing(error)) throw error
      await makeFolders(dirname(path))
      handle = await open(path, flags, 0o600)
    }
    const opened = { handle, dirty: false }
    this.#openFiles.set(file, opened)
    return opened
  }

  async #close(file: string): Promise<void> {
    const opened = this.#openFiles.get(file)
    this.#openFiles.delete(file)
    await opened?.handle.close()
  }

  async #closeOldest(): Promise<void> {
    if (this.#openFiles.size <= handlesMax) return
    for (const [file, { dirty }] of this.#openFiles) {
      if (!dirty && !this.#operations.has(file)) return this.#close(file)
    }
  }
}

function isSmall(chunks: readonly Uint8Array[]): boolean {
  let bytes = 0
  for (const { length } of chunks) bytes += length
  return bytes <= smallWriteMax && chunks.length <= piecesMax
}

function writeNow(file: string, descriptor: number, at: number, chunks: Uint8Array[]): Promise<void> {
  try {
    let pieces = chunks.filter((chunk) => chunk.length > 0)
    let position = at
    while (pieces.length > 0) {
      const written = writevSync(descriptor, pieces, position)
      position += written
      pieces = remainingPieces(pieces, written)
    }
    return Promise.resolve()
  } catch (error) {
    return Promise.reject(withFileName(error, file))
  }
}

function syncData(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fdatasync(descriptor, (error) => (error === null ? resolve() : reject(error)))
  })
}

function remainingPieces(pieces: Uint8Array[], written: number): Uint8Array[] {
  let at = 0
  while (at < pieces.length && written >= pieces[at]!.length) written -= pieces[at++]!.length
  const rest = pieces.slice(at)
  if (written > 0) rest[0] = rest[0]!.subarray(written)
  return rest
}

/**
 * Creates missing folders and makes their names durable. One at a time: Node's recursive mkdir never ends where the parent
 * exists and the file system still reports ENOENT, as /proc does.
 */
async function makeFolders(path: string): Promise<void> {
  const missing: string[] = []
  for (let folder = path; !(await isFolder(folder)); folder = dirname(folder)) missing.push(folder)
  for (const folder of missing.reverse()) {
    try {
      await mkdir(folder, { mode: 0o755 })
    } catch (error) {
      // Another file in the same new folder may have created it meanwhile.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || !(await isFolder(folder))) throw error
    }
    await syncFolder(dirname(folder))
  }
}

/** False when nothing has this name. @throws when it is not a folder */
async function isFolder(path: string): Promise<boolean> {
  try {
    if ((await stat(path)).isDirectory()) return true
  } catch (error) {
    if (isMissing(error)) return false
    throw error
  }
  throw new Error(`ENOTDIR: ${path} is not a directory`)
}

export async function syncFolder(path: string): Promise<void> {
  await using handle = await open(path, 'r')
  await handle.sync()
}

/**
 * Each contender first listens on a socket with a unique name, then connects to all others, and gives up if any of them
 * is alive. A later contender always sees an earlier one, so they cannot both succeed. Both may give up; each then
 * retries after a random delay. Names are never reused, so sockets of dead processes can be removed safely.
 */
async function lockFolder(root: string): Promise<{ release(): Promise<void> }> {
  // The path of a socket is limited to 107 bytes. The directory's own path may be longer; the one through its descriptor is
  // short.
  const directory = await open(root, 'r')
  const short = (name: string) => `/proc/self/fd/${directory.fd}/${name}`
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      const name = `lock.${randomUUID()}`
      const introduction = { state: 'starting' }
      const server = await listenAt(short(name), introduction)
      if (typeof server === 'string') {
        // Some shared folders of virtual machines do not support sockets.
        const release = await lockByProcess(root)
        await directory.close()
        return { release }
      }
      const others = await livingLocks(root, name, short)
      // A contender that connected between our bind and our listen took this process for dead and removed its socket.
      const seen = (await readdir(root)).includes(name)
      if (others.length === 0 && seen) {
        introduction.state = 'held'
        return {
          release: async () => {
            await closed(server)
            await directory.close()
          },
        }
      }
      await closed(server)
      const holder = others.find((other) => !other.startsWith('starting '))
      if (holder !== undefined) throw heldBy(root, holder.replace(/^held /, ''))
      await new Promise((resolve) => setTimeout(resolve, Math.random() * 20 * (attempt + 1)))
    }
    throw heldBy(root, 'another process that is also starting')
  } catch (error) {
    await directory.close().catch(() => {})
    throw error
  }
}

/** The answers of the other contenders; removes the sockets of dead ones. */
async function livingLocks(root: string, mine: string, short: (name: string) => string): Promise<string[]> {
  const living: string[] = []
  for (const name of await readdir(root)) {
    if (name === mine || !/^lock\.[0-9a-f-]{36}$/.test(name)) continue
    const holder = await askHolder(short(name))
    if (holder !== undefined) living.push(holder)
    else await unlink(join(root, name)).catch(() => {})
  }
  return living
}

/** Closing a server also removes its socket. */
function closed(server: Server): Promise<unknown> {
  return new Promise((resolve) => server.close(resolve))
}

function heldBy(root: string, holder: string): BadRequest {
  return new BadRequest(
    `the data directory ${root} is in use by ${holder}; stop that process first, or choose a different directory with -data-dir`,
  )
}

function listenAt(path: string, introduction: { state: string }): Promise<Server | string> {
  return new Promise((resolve) => {
    const server = createServer((socket) => {
      socket.on('error', () => {})
      socket.end(`${introduction.state} pid ${process.pid} on ${hostname()}`)
    })
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    server.listen(path, () => {
      server.unref()
      resolve(server)
    })
  })
}

/** The process that listens on the socket; undefined when it is dead. A stalled one holds the lock; one that closes silently gives up. */
function askHolder(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    let name = ''
    const socket = connect(path)
    socket.setTimeout(introductionWait, () => {
      name ||= 'held another process'
      socket.destroy()
    })
    socket.on('data', (bytes) => {
      name += bytes.toString('utf8')
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED' || error.code === 'ENOENT' || error.code === 'ENOTSOCK') resolve(undefined)
    })
    socket.on('close', () => resolve(name || 'starting another process'))
  })
}

/** A weaker lock for file systems without sockets: a file that names the holder by pid, start time and boot id. */
async function lockByProcess(root: string): Promise<() => Promise<void>> {
  const file = join(root, 'lock.json')
  const mine = JSON.stringify({
    pid: process.pid,
    host: hostname(),
    start: await processStart(process.pid),
    boot: await boot(),
  })
  for (let attempt = 0; attempt < 5; attempt++) {
    try {
      await writeFile(file, mine, { flag: 'wx' })
      return () => unlink(file)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
    const text = await readFile(file, 'utf8')
    const holder = JSON.parse(text || '{}') as { pid?: number; host?: string; start?: string; boot?: string }
    const here = holder.host === hostname() && holder.boot === (await boot())
    if (here && holder.pid !== undefined && holder.start === (await processStart(holder.pid))) {
      throw heldBy(root, `pid ${holder.pid} on ${holder.host}`)
    }
    await unlink(file)
  }
  throw heldBy(root, 'another process that is also starting')
}

/** The start time in clock ticks since boot (proc(5), stat, field 22); '' when the process does not exist. */
async function processStart(pid: number): Promise<string> {
  const text = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '')
  return text.slice(text.lastIndexOf(')') + 2).split(' ')[19] ?? ''
}

function boot(): Promise<string> {
  return readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => '')
}

/** Errors of operations on an open file do not include its name. */
function withFileName(error: unknown, file: string): unknown {
  if (error instanceof Error && (error as NodeJS.ErrnoException).path === undefined) error.message += ` '${file}'`
  return error
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT'
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
