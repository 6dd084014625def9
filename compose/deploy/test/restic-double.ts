/** Repositories as plain directories, and rest-server as a table of users. `slow/restic.test.ts` runs the real programs. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import type { ResticSnapshot } from '../src/model/backups/snapshots.ts'
import { runProgram } from '../src/recovery/programs.ts'
import { htpasswdHash } from '../src/recovery/recovery-files.ts'
import type { RestServerSettings, StartRestServer } from '../src/recovery/rest-server.ts'
import type { Repository, Restic, Upload } from '../src/recovery/restic.ts'

export class ResticDouble implements Restic {
  /** `OPERATION TITLE` for each call. */
  readonly calls: string[] = []
  /** Runs before each operation, and may throw. */
  intercept = (_call: string): unknown => undefined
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
    fs.writeFileSync(`${path}/password`, repository.password)
    if (!fs.existsSync(`${path}/config`)) fs.writeFileSync(`${path}/config`, randomBytes(32).toString('hex'))
    return fs.readFileSync(`${path}/config`, 'utf8')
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
    for (const each of paths) copy(join(cwd, each), `${path}/data/${id}/${each}`)
    this.#saveSnapshot(path as string, { id, time: new Date(at).toISOString(), tags })
  }

  async copy(repository: Repository, source: Repository, ids: readonly string[]): Promise<void> {
    const path = await this.#open('copy', repository)
    const from = this.#pathOf('copy', source)
    const present = snapshotsAt(path).map(({ id, original }) => original ?? id)
    for (const snapshot of snapshotsAt(from).filter(({ id }) => ids.includes(id))) {
      const { original = snapshot.id } = snapshot
      if (present.includes(original)) continue
      const id = randomBytes(8).toString('hex')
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

  async *archive(repository: Repository, id: string): AsyncIterable<Buffer> {
    const archive = await runProgram(['tar', '-c', '.'], {
      cwd: `${await this.#open('archive', repository)}/data/${id}`,
    })
    yield archive.subarray(0, 2048)
    await this.#open('continue', repository)
    yield archive.subarray(2048)
  }

  async verify(repository: Repository): Promise<void> {
    await this.#open('verify', repository)
  }

  async prune(repository: Repository, forgottenIds: readonly string[]): Promise<void> {
    const path = await this.#open('prune', repository)
    for (const id of forgottenIds)
      for (const folder of ['snapshots', 'data']) fs.rmSync(`${path}/${folder}/${id}`, { recursive: true, force: true })
  }

  async unlock(repository: Repository): Promise<void> {
    await this.#open('unlock', repository)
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

  #pathOf(operation: string, { title, url, password, environment = {} }: Repository): string {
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
      if (server.isFull && operation === 'upload') throw new Error(`the disk of ${title} is full`)
      path = `${server.directory}/${name}`
    }
    if (fs.existsSync(`${path}/password`) && fs.readFileSync(`${path}/password`, 'utf8') !== password)
      throw new Error(`the backup password does not open the repository on ${title}`)
    return path
  }
}

function snapshotsAt(path: string): ResticSnapshot[] {
  const ids = fs.existsSync(`${path}/snapshots`) ? fs.readdirSync(`${path}/snapshots`) : []
  return ids.map((id) => JSON.parse(fs.readFileSync(`${path}/snapshots/${id}`, 'utf8')))
}

/** With a filter, Node also copies the modes of directories. */
const copy = (from: string, to: string): void =>
  fs.cpSync(from, to, { recursive: true, verbatimSymlinks: true, filter: () => true })
