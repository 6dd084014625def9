/** Repositories as plain directories, and rest-server as a table of users. `slow/restic.test.ts` runs the real programs. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { ResticSnapshot } from 'rollcall-core/model/backups/snapshots'
import { htpasswdHash } from 'rollcall-recovery/host/recovery-files'
import type { RestServerSettings, StartRestServer } from 'rollcall-recovery/restic/rest-server'
import type { PasswordSearch, Repository, Restic, SnapshotEntry, Upload } from 'rollcall-recovery/restic/restic'
import { runProgram } from 'rollcall-recovery/system/programs'
import { put } from './file-site.ts'

/** A disk of limited size. */
export interface DiskDouble {
  /** The bytes that an upload writes between two looks of the receiver. */
  pieceSize: number
  freeBytes(): number
  afterPiece(): Promise<void>
}

export class ResticDouble implements Restic {
  /** `OPERATION TITLE` for each call. */
  readonly calls: string[] = []
  /** Runs before each operation, and may throw. */
  intercept = (_call: string): unknown => undefined
  /** The bytes that the next upload adds to a repository, as a sparse file. @param name such as `shop.db` */
  addedBytes = (_name: string, _title: string): number => 0
  /** Whether the next upload fails after half of its bytes, which stay until a prune. */
  failsHalfway = (_name: string, _title: string): boolean => false
  /** Undefined for a path on an unlimited disk. */
  diskAt = (_path: string): DiskDouble | undefined => undefined
  /** The names of the repositories whose index lists some data twice. */
  readonly withDuplicates = new Set<string>()
  /** By `ADDRESS:PORT`. */
  readonly servers = new Map<string, RestServerSettings>()
  readonly #directory: string
  readonly #clockAt: (path: string) => number

  /** @param directory holds the repositories of further targets @param clockAt the time on the host that has this path */
  constructor(directory: string, clockAt = (_path: string) => Date.now()) {
    this.#directory = directory
    this.#clockAt = clockAt
  }

  readonly startRestServer: StartRestServer = async (settings) => {
    const port = settings.port || 20_000 + this.calls.push('share')
    const key = `${settings.address}:${port}`
    this.servers.set(key, settings)
    return {
      port,
      isRunning: () => this.servers.get(key) === settings,
      setUsers: async (users) => void Object.assign(settings, { users }),
      stop: async () => void (this.servers.get(key) === settings && this.servers.delete(key)),
    }
  }

  async prepare(repository: Repository): Promise<string> {
    const path = await this.#open('prepare', repository)
    fs.mkdirSync(`${path}/snapshots`, { recursive: true })
    if (!fs.existsSync(`${path}/password`)) fs.writeFileSync(`${path}/password`, repository.password)
    if (!fs.existsSync(`${path}/config`)) fs.writeFileSync(`${path}/config`, randomBytes(32).toString('hex'))
    return fs.readFileSync(`${path}/config`, 'utf8')
  }

  /** Neither listed in `calls` nor intercepted. */
  async findPassword(repository: Repository): Promise<PasswordSearch> {
    const path = this.#locate('findPassword', repository)
    if (!fs.existsSync(`${path}/config`)) return { exists: false }
    return { exists: true, password: matchingPassword(path, repository) }
  }

  /** Neither listed in `calls` nor intercepted. */
  async isMissing(repository: Repository): Promise<boolean> {
    try {
      return repository.url.startsWith('rest:') && !fs.existsSync(`${this.#pathOf('isMissing', repository)}/config`)
    } catch {
      return false
    }
  }

  async upload(repository: Repository, { cwd, paths, at, tags, signal }: Upload): Promise<void> {
    signal?.throwIfAborted()
    const aborted = signal ? [once(signal, 'abort')] : []
    const path = await Promise.race([
      this.#open(repository.url.endsWith('/password-check') ? 'index' : 'upload', repository),
      ...aborted,
    ])
    signal?.throwIfAborted()
    const id = randomBytes(8).toString('hex')
    const name = basename(repository.url)
    const bytes = Math.round(this.addedBytes(name, repository.title))
    const fails = this.failsHalfway(name, repository.title)
    const time = new Date(at).toISOString()
    if (bytes > 0) await this.#writePack(repository, id, fails ? Math.ceil(bytes / 2) : bytes)
    if (fails) throw new Error(`the connection to ${repository.title} is lost`)
    for (const each of paths) copy(join(cwd, each), `${path}/data/${id}/${each}`)
    this.#saveSnapshot(path as string, { id, time, tags, summary: { backup_end: time, data_added_packed: bytes } })
  }

  async copy(repository: Repository, source: Repository, ids: readonly string[]): Promise<void> {
    const path = await this.#open('copy', repository)
    const from = this.#pathOf('copy', source)
    const present = snapshotsAt(path).map(({ id, original }) => original ?? id)
    for (const snapshot of snapshotsAt(from).filter(({ id }) => ids.includes(id))) {
      const { original = snapshot.id } = snapshot
      if (present.includes(original)) continue
      const id = randomBytes(8).toString('hex')
      const pack = fs.statSync(`${from}/data/${snapshot.id}.pack`, { throwIfNoEntry: false })
      if (pack) await this.#writePack(repository, id, pack.size)
      copy(`${from}/data/${snapshot.id}`, `${path}/data/${id}`)
      this.#saveSnapshot(path, { ...snapshot, id, original })
    }
  }

  async list(repository: Repository): Promise<ResticSnapshot[]> {
    return snapshotsAt(await this.#open('list', repository))
  }

  async read(repository: Repository, id: string, path: string): Promise<string> {
    return fs.readFileSync(`${await this.#open('read', repository)}/data/${id}/${path}`, 'utf8')
  }

  async download(repository: Repository, id: string, directory: string, target: string): Promise<void> {
    // A failure leaves a part of the files.
    fs.mkdirSync(`${target}/partial`, { recursive: true })
    const path = await this.#open('download', repository)
    fs.rmdirSync(`${target}/partial`)
    copy(`${path}/data/${id}/${directory}`, target)
  }

  async entries(repository: Repository, id: string, directories: readonly string[]): Promise<SnapshotEntry[]> {
    const top = `${await this.#open('entries', repository)}/data/${id}`
    const all = fs.readdirSync(top, { recursive: true, encoding: 'utf8' }).map((each) => `/${each}`)
    return all
      .filter((path) => directories.includes(path) || directories.includes(dirname(path)))
      .map((path) => {
        const stats = fs.lstatSync(top + path)
        const type = stats.isDirectory() ? 'dir' : stats.isSymbolicLink() ? 'symlink' : 'file'
        return { path, type, mode: stats.mode & 0o777, uid: stats.uid, gid: stats.gid, modifiedAt: stats.mtimeMs }
      })
  }

  async linkTarget(repository: Repository, id: string, path: string): Promise<string> {
    return fs.readlinkSync(`${await this.#open('linkTarget', repository)}/data/${id}${path}`)
  }

  async *archive(repository: Repository, id: string, path = '/'): AsyncIterable<Buffer> {
    const cwd = `${await this.#open('archive', repository)}/data/${id}`
    const archive = fs.statSync(cwd + path).isFile()
      ? fs.readFileSync(cwd + path)
      : await runProgram(['tar', '-c', `.${path}`], { cwd })
    yield archive.subarray(0, 2048)
    await this.#open('continue', repository)
    yield archive.subarray(2048)
  }

  async verify(repository: Repository): Promise<void> {
    await this.#open('verify', repository)
  }

  /** Neither listed in `calls` nor intercepted. */
  async hasDuplicates(repository: Repository): Promise<boolean> {
    return this.withDuplicates.has(basename(repository.url))
  }

  async forget(repository: Repository, ids: readonly string[]): Promise<void> {
    removeSnapshots(await this.#open('forget', repository), ids)
  }

  async prune(repository: Repository, forgottenIds: readonly string[]): Promise<void> {
    const path = await this.#open('prune', repository)
    removeSnapshots(path, forgottenIds)
    const needed = new Set([...entriesOf(`${path}/snapshots`), ...entriesOf(`${path}/locks`)])
    for (const entry of entriesOf(`${path}/data`))
      if (!needed.has(basename(entry, '.pack'))) fs.rmSync(`${path}/data/${entry}`, { recursive: true })
    this.withDuplicates.delete(basename(repository.url))
  }

  async testLocks(repository: Repository): Promise<void> {
    await this.#open('testLocks', repository)
  }

  async unlock(repository: Repository): Promise<void> {
    await this.#open('unlock', repository)
  }

  /** Holds a lock, as restic does. The receiver may refuse each piece. */
  async #writePack(repository: Repository, id: string, bytes: number): Promise<void> {
    const path = this.#pathOf('upload', repository)
    const disk = this.diskAt(path)
    const pack = `${path}/data/${id}.pack`
    put(path, { [`locks/${id}`]: '', [`data/${id}.pack`]: '' })
    try {
      for (let written = 0; written < bytes;) {
        if (written > 0) await disk?.afterPiece()
        this.#pathOf('upload', repository)
        const piece = Math.min(bytes - written, disk?.pieceSize ?? bytes)
        if (disk && piece > disk.freeBytes()) throw new Error(`the disk of ${repository.title} is full`)
        written += piece
        fs.truncateSync(pack, written)
      }
    } finally {
      fs.rmSync(`${path}/locks/${id}`, { force: true })
    }
  }

  /** The time of the file is the arrival, on the test's clock. */
  #saveSnapshot(path: string, snapshot: ResticSnapshot): void {
    const file = `${path}/snapshots/${snapshot.id}`
    const arrival = new Date(this.#clockAt(path))
    fs.writeFileSync(file, JSON.stringify(snapshot))
    fs.utimesSync(file, arrival, arrival)
  }

  async #open(operation: string, repository: Repository): Promise<string> {
    this.calls.push(`${operation} ${repository.title}`)
    await this.intercept(`${operation} ${repository.title}`)
    return this.#pathOf(operation, repository)
  }

  #pathOf(operation: string, repository: Repository): string {
    const path = this.#locate(operation, repository)
    if (fs.existsSync(`${path}/password`) && matchingPassword(path, repository) === undefined)
      throw new Error(`the backup password does not open the repository on ${repository.title}`)
    return path
  }

  #locate(operation: string, { title, url, environment = {} }: Repository): string {
    let path = url.startsWith('/') ? url : join(this.#directory, encodeURIComponent(url))
    const [, address = '', name = ''] = /^rest:http:\/\/(.*?)\/(.*)\/$/.exec(url) ?? []
    if (address) {
      const server = this.servers.get(address)
      if (server === undefined) throw new Error(`${title} refuses the connection`)
      if (
        environment.RESTIC_REST_USERNAME !== name ||
        server.users[name] !== htpasswdHash(environment.RESTIC_REST_PASSWORD ?? '')
      )
        throw new Error(`${title} rejects the credentials`)
      if ((server.isFull || server.refused?.includes(name)) && operation === 'upload')
        throw new Error(`the disk of ${title} is full`)
      path = `${server.directory}/${name}`
    }
    return path
  }
}

const matchingPassword = (path: string, { password, earlierPasswords = [] }: Repository): string | undefined =>
  [password, ...earlierPasswords].find((each) => each === fs.readFileSync(`${path}/password`, 'utf8'))

const entriesOf = (path: string): string[] => (fs.existsSync(path) ? fs.readdirSync(path) : [])

function removeSnapshots(path: string, ids: readonly string[]): void {
  for (const id of ids) fs.rmSync(`${path}/snapshots/${id}`, { force: true })
}

/** The bytes that uploads have added to the repositories in a directory. */
export function packBytesIn(directory: string): number {
  const packs = entriesOf(directory).flatMap((name) =>
    entriesOf(`${directory}/${name}/data`).flatMap((entry) => (entry.endsWith('.pack') ? `${name}/data/${entry}` : [])),
  )
  return packs.reduce((sum, pack) => sum + fs.statSync(`${directory}/${pack}`).size, 0)
}

function snapshotsAt(path: string): ResticSnapshot[] {
  return entriesOf(`${path}/snapshots`).map((id) => JSON.parse(fs.readFileSync(`${path}/snapshots/${id}`, 'utf8')))
}

/** With a filter, Node also copies the modes of directories. */
const copy = (from: string, to: string): void =>
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true, filter: () => true })
