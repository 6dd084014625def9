/** What Rollcall does with a restic repository. Reading takes no lock, so read-only credentials suffice. */
import fs from 'node:fs'
import http from 'node:http'
import { hostname, setPriority } from 'node:os'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import type { ResticSnapshot } from 'rollcall-core/model/backups/snapshots'
import {
  isLocal,
  onFailure,
  type Patience,
  type Repository,
  type ResticRun,
  type RunOptions,
  startRestic,
  undeletableKindIn,
} from './restic-process.ts'

export type { Repository }

export interface Upload {
  cwd: string
  /** Relative to `cwd`. */
  paths: string[]
  excluded: string[]
  at: Millis
  host: string
  tags: string[]
  /** Whether the service changes the files meanwhile. Files may then vanish. */
  isLive: boolean
  /** Whether to read even the files whose stamps are those of the previous snapshot. */
  readsAll?: boolean
  /** Ends the upload, which rejects with the signal's reason. */
  signal?: AbortSignal | undefined
}

export interface Deletion {
  /** Fails as `locked` instead of waiting for an upload. */
  isImpatient?: boolean
  /** Also repacks for a small gain. Otherwise, a twentieth of the repository may stay unused. */
  isThorough?: boolean
  /** On a local disk without room for a new index, deletes the old index first. After an interruption, the index needs a repair. */
  mayDropIndex?: boolean
}

export interface PasswordSearch {
  exists: boolean
  /** Undefined unless one of the repository's passwords opens it. */
  password?: string | undefined
}

export interface SnapshotEntry {
  /** In the snapshot, with a leading slash. */
  path: string
  /** Such as `file`, `dir` or `symlink`. */
  type: string
  /** Only the permissions. */
  mode: number
  uid: number
  gid: number
  modifiedAt: Millis
}

export interface Restic {
  /**
   * Creates the repository unless it exists.
   * @param model the new repository divides files as this repository does, so copied snapshots share its data
   * @returns the ID of the repository
   */
  prepare(repository: Repository, model?: Repository): Promise<string>
  findPassword(repository: Repository): Promise<PasswordSearch>
  /** Whether a receiving host says that the repository does not exist. Starts no process, and never fails. */
  isMissing(repository: Repository): Promise<boolean>
  /** Creates no snapshot unless all files were read. Skips a file whose inode, size, mtime and ctime are unchanged. */
  upload(repository: Repository, upload: Upload): Promise<void>
  /** Adds these snapshots of another repository to a local repository, under new IDs. Skips those that were copied before. */
  copy(repository: Repository, source: Repository, ids: readonly string[], signal?: AbortSignal): Promise<void>
  /** Empty if the repository does not exist. */
  list(repository: Repository): Promise<ResticSnapshot[]>
  /** The content of one file of a snapshot. */
  read(repository: Repository, id: string, path: string): Promise<string>
  /** Writes the content of one directory of a snapshot. */
  download(repository: Repository, id: string, directory: string, target: string): Promise<void>
  /** These directories of a snapshot, and their direct entries. Ignores a directory that is missing. */
  entries(repository: Repository, id: string, directories: readonly string[]): Promise<SnapshotEntry[]>
  linkTarget(repository: Repository, id: string, path: string): Promise<string>
  /** The content of a file, or a tar archive of a directory's content with the whole paths. @param path default: the whole snapshot */
  archive(repository: Repository, id: string, path?: string): AsyncIterable<Buffer>
  /** @param part such as `3/30`. Default: reads all data */
  verify(repository: Repository, part?: string): Promise<void>
  /** Whether the index lists some data twice. A prune keeps either copy, without reading it. */
  hasDuplicates(repository: Repository): Promise<boolean>
  /** Deletes these snapshots. Only a prune frees the room of their data. */
  forget(repository: Repository, ids: readonly string[], deletion?: Deletion): Promise<void>
  /** Deletes these snapshots, and all data that no snapshot needs, such as that of failed uploads. The repository may be missing. */
  prune(repository: Repository, forgottenIds: readonly string[], deletion?: Deletion): Promise<void>
  /** Takes a shared lock, and fails unless that lock can be deleted. */
  testLocks(repository: Repository): Promise<void>
  /** Removes the locks of processes that have ended. */
  unlock(repository: Repository): Promise<void>
}

interface ResticSettings extends Pick<RunOptions, 'onCrash'> {
  /** A directory. Without a cache, restic makes a request for each directory of each snapshot. */
  cache: string | undefined
  isBackground: boolean
  /** For opening a repository, listing it, and reading one file. */
  request: Patience
  transfer: Patience
  /** How long each attempt waits for a lock. */
  lockWait: Millis
}

type ChangeOptions = Partial<RunOptions> & Deletion

const defaults: ResticSettings = {
  cache: undefined,
  isBackground: false,
  request: { retries: 3000, silence: { duration: 12_000, bytes: 512, countsWrites: false } },
  transfer: { retries: 60_000, silence: { duration: 180_000, bytes: 16_384, countsWrites: true } },
  lockWait: 120_000,
}
const probeTimeout: Millis = 5000
/** A running restic replaces its lock every five minutes, and gives up before the lock has this age. */
export const staleLockAge: Millis = 30 * 60_000
/** The attempts that outlast the replacement of a lock, and `staleLockAge`. */
const lockAttempts = { replacement: 3, max: 16 }
const clockLeadMax: Millis = 5 * 60_000
/** The length of a command line is limited. */
const idsPerRun = 5000
const reading = ['--quiet', '--no-lock', '--no-cache']
const vanished = /no such file or directory/

export class ResticProgram implements Restic {
  readonly #settings: ResticSettings

  constructor(settings: Partial<ResticSettings> = {}) {
    this.#settings = { ...defaults, ...settings }
  }

  async prepare(repository: Repository, model?: Repository): Promise<string> {
    const init = (): Promise<string> => this.#request(repository, ['init', '--json'])
    const initLike = async (source: Repository): Promise<string> =>
      this.#request(withSource(repository, await this.#withOnePassword(source)), [
        'init',
        '--json',
        '--copy-chunker-params',
      ])
    const create = (): Promise<string> => (model ? initLike(model).catch(init) : init())
    return JSON.parse(await this.#request(repository, ['cat', 'config']).catch(onFailure('missing', create))).id
  }

  async findPassword({ earlierPasswords = [], ...repository }: Repository): Promise<PasswordSearch> {
    for (const password of [repository.password, ...earlierPasswords]) {
      const search = await this.#request({ ...repository, password }, ['cat', 'config'])
        .then((): PasswordSearch => ({ exists: true, password }))
        .catch(onFailure('missing', (): PasswordSearch => ({ exists: false })))
        .catch(onFailure('wrongPassword', () => undefined))
      if (search) return search
    }
    return { exists: true }
  }

  async isMissing(repository: Repository): Promise<boolean> {
    return (await probeReceiver(repository))?.statusCode === 404
  }

  async upload(repository: Repository, upload: Upload): Promise<void> {
    const { cwd, paths, excluded, at, host, tags, isLive, readsAll, signal } = upload
    const args = [
      ...(readsAll ? ['--force'] : []),
      `--host=${host}`,
      `--time=${new Date(at).toISOString().slice(0, 19).replace('T', ' ')}`,
      ...tags.map((tag) => `--tag=${tag}`),
      ...excluded.map((pattern) => `--exclude=${pattern}`),
    ]
    // restic would save a snapshot without the unreadable file.
    const isFatal = (line: string): boolean => /^error: /.test(line) && !(isLive && vanished.test(line))
    const run = this.#change(repository, ['backup', '--no-scan', ...args, '--', ...paths], { cwd, isFatal, signal })
    await (isLive ? run.catch(onFailure('incomplete', () => {})) : run)
  }

  /** `--no-lock` applies only to the source, whose disk may be full. */
  async copy(repository: Repository, source: Repository, ids: readonly string[], signal?: AbortSignal): Promise<void> {
    const both = withSource(repository, await this.#withOnePassword(source))
    for (let at = 0; at < ids.length; at += idsPerRun)
      await this.#change(both, ['copy', '--no-lock', ...ids.slice(at, at + idsPerRun)], { signal })
  }

  async list(repository: Repository): Promise<ResticSnapshot[]> {
    return JSON.parse(await this.#request(repository, ['snapshots', '--json']).catch(onFailure('missing', () => '[]')))
  }

  read(repository: Repository, id: string, path: string): Promise<string> {
    return this.#request(repository, ['dump', id, `/${path}`])
  }

  async download(repository: Repository, id: string, directory: string, target: string): Promise<void> {
    const args = ['restore', ...reading, '--sparse', '--exclude-xattr=security.selinux']
    const isFatal = (line: string): boolean => /^ignoring error/.test(line)
    await this.#run(repository, [...args, `--target=${target}`, `${id}:/${directory}`], { isFatal })
  }

  async entries(repository: Repository, id: string, directories: readonly string[]): Promise<SnapshotEntry[]> {
    const args = ['ls', ...reading, '--json', id, ...directories]
    const { child, success } = this.#start(await this.#withOnePassword(repository), args, {})
    const entries: SnapshotEntry[] = []
    for await (const line of createInterface({ input: child.stdout })) {
      const { path, type, mode = 0, uid, gid, mtime } = JSON.parse(line)
      // The first line describes the snapshot.
      if (path !== undefined) entries.push({ path, type, mode: mode & 0o777, uid, gid, modifiedAt: Date.parse(mtime) })
    }
    await success
    return entries
  }

  /** The output with `--json` lacks the target. */
  async linkTarget(repository: Repository, id: string, path: string): Promise<string> {
    const line = await this.#run(repository, ['ls', ...reading, '--long', id, path])
    const prefix = ` ${path} -> `
    return line.slice(line.indexOf(prefix) + prefix.length, -1)
  }

  async *archive(repository: Repository, id: string, path = '/'): AsyncIterable<Buffer> {
    const { child, success } = this.#start(await this.#withOnePassword(repository), ['dump', ...reading, id, path], {})
    try {
      yield* child.stdout
      await success
    } finally {
      child.kill('SIGKILL')
    }
  }

  /**
   * The caller keeps prunes away, so the check needs no lock of restic, which would block uploads.
   * restic creates an empty cache for each check, so no cached file hides damage.
   */
  async verify(repository: Repository, part?: string): Promise<void> {
    const extent = part ? `--read-data-subset=${part}` : '--read-data'
    await this.#run(repository, ['check', '--quiet', '--no-lock', ...this.#cacheOptions(repository), extent])
  }

  async hasDuplicates(repository: Repository): Promise<boolean> {
    const { child, success } = this.#start(await this.#withOnePassword(repository), [...reading, 'list', 'blobs'], {})
    // The first 52 bits of each ID take little memory, and a false alarm is harmless.
    const prefixes: number[] = []
    for await (const line of createInterface({ input: child.stdout }))
      prefixes.push(Number.parseInt(line.slice('data '.length).slice(0, 13), 16) * (line.startsWith('tree') ? -1 : 1))
    await success.catch(onFailure('missing', () => {}))
    return Float64Array.from(prefixes)
      .sort()
      .some((prefix, at, sorted) => prefix === sorted[at - 1])
  }

  async forget(repository: Repository, ids: readonly string[], deletion: Deletion = {}): Promise<void> {
    const work = async (): Promise<void> => {
      for (let at = 0; at < ids.length; at += idsPerRun)
        await this.#change(repository, ['forget', ...ids.slice(at, at + idsPerRun)], deletion)
    }
    // A full disk has no room for restic's lock.
    const removeFiles = (): void => {
      for (const id of ids) fs.rmSync(`${repository.url}/snapshots/${id}`, { force: true })
    }
    await (isLocal(repository) ? work().catch(onFailure('full', removeFiles)) : work())
  }

  /** `forget --prune` would prune only after it has deleted a snapshot. */
  async prune(repository: Repository, forgottenIds: readonly string[], deletion: Deletion = {}): Promise<void> {
    const prune = (...args: string[]): Promise<void> =>
      this.#change(repository, ['prune', ...(deletion.isThorough ? ['--max-unused=0'] : []), ...args], deletion)
    const dropIndexFirst = async (): Promise<void> => {
      const { id } = JSON.parse(await this.#request(repository, ['cat', 'config']))
      await prune(`--unsafe-recover-no-free-space=${id}`).catch(async (error) => {
        if (fs.readdirSync(`${repository.url}/index`).length === 0) await this.#change(repository, ['repair', 'index'])
        throw error
      })
    }
    const work = async (): Promise<void> => {
      await this.forget(repository, forgottenIds, deletion)
      // restic copies the partly used packs before it deletes any of them.
      const disk = isLocal(repository) && fs.existsSync(repository.url) && fs.statfsSync(repository.url)
      const limit = disk ? [`--max-repack-size=${Math.floor((disk.bavail * disk.bsize) / 2)}`] : []
      const pruning = prune(...limit).catch(onFailure('full', () => prune('--max-repack-size=0')))
      await (disk && deletion.mayDropIndex ? pruning.catch(onFailure('full', dropIndexFirst)) : pruning)
    }
    await work().catch(onFailure('missing', () => {}))
  }

  async testLocks(repository: Repository): Promise<void> {
    const isFatal = (line: string): boolean => undeletableKindIn(line) === 'lock'
    await this.#run(repository, ['--quiet', '--no-cache', 'cat', 'config'], {
      isFatal,
      patience: this.#settings.request,
    })
  }

  /** `restic unlock` compares the time in a lock with this host's clock, so a host that is ahead would remove a lock that is in use. */
  async unlock(repository: Repository): Promise<void> {
    if (isLocal(repository)) return removeLocks(repository, (id) => this.#isOwnStaleLock(repository, id))
    const date = (await probeReceiver(repository))?.headers.date
    if (date === undefined || Date.now() - Date.parse(date) < clockLeadMax) await this.#request(repository, ['unlock'])
  }

  async #isOwnStaleLock(repository: Repository, id: string): Promise<boolean> {
    // The lock may have been released meanwhile.
    const lock = JSON.parse(await this.#request(repository, ['cat', 'lock', id]).catch(() => '{}'))
    if (lock.hostname !== hostname()) return false
    return (await fs.promises.readFile(`/proc/${lock.pid}/comm`, 'utf8').catch(() => '')) !== 'restic\n'
  }

  /** Runs a command that needs a lock. */
  async #change(repository: Repository, args: string[], options: ChangeOptions = {}, attempt = 0): Promise<void> {
    const wait = `--retry-lock=${attempt === 0 ? 0 : this.#settings.lockWait}ms`
    const run = this.#run(repository, ['--quiet', wait, ...this.#cacheOptions(repository), ...args], options)
    const retry = async (): Promise<void> => {
      await this.unlock(repository)
      // The time of the file is by this host's clock. If that clock has just jumped, a lock in use has been replaced by now.
      if (isLocal(repository) && attempt >= lockAttempts.replacement)
        await removeLocks(repository, (_id, age) => Math.abs(age) > staleLockAge)
      await this.#change(repository, args, options, attempt + 1)
    }
    await (attempt < lockAttempts.max && !options.isImpatient ? run.catch(onFailure('locked', retry)) : run)
  }

  /** The cache of a local repository would only take space, on a disk that may be full. */
  #cacheOptions(repository: Repository): string[] {
    const { cache } = this.#settings
    return cache && !isLocal(repository) ? [`--cache-dir=${cache}`, '--cleanup-cache'] : ['--no-cache']
  }

  #request(repository: Repository, args: readonly string[]): Promise<string> {
    return this.#run(repository, [...reading, ...args], { patience: this.#settings.request })
  }

  async #run(repository: Repository, args: readonly string[], options: Partial<RunOptions> = {}): Promise<string> {
    const { child, success } = this.#start(repository, args, options)
    const output = Promise.all([text(child.stdout), success]).then(([stdout]) => stdout)
    const [password, ...earlierPasswords] = repository.earlierPasswords ?? []
    if (password === undefined) return output
    const retry = (): Promise<string> => this.#run({ ...repository, password, earlierPasswords }, args, options)
    return output.catch(onFailure('wrongPassword', retry))
  }

  /** For a run that cannot be repeated with the next password. */
  async #withOnePassword(repository: Repository): Promise<Repository> {
    if (!repository.earlierPasswords?.length) return repository
    const { password = repository.password } = await this.findPassword(repository)
    return { ...repository, password, earlierPasswords: [] }
  }

  #start(repository: Repository, args: readonly string[], options: Partial<RunOptions>): ResticRun {
    const { transfer, onCrash } = this.#settings
    const run = startRestic(repository, args, { patience: transfer, onCrash, ...options })
    if (this.#settings.isBackground && run.child.pid !== undefined) setPriority(run.child.pid, 10)
    return run
  }
}

/** restic takes the credentials of both repositories from the same variables, so at most one of them may be remote. */
const withSource = (repository: Repository, { url, password, environment }: Repository): Repository => ({
  ...repository,
  environment: {
    ...environment,
    ...repository.environment,
    RESTIC_FROM_REPOSITORY: url,
    RESTIC_FROM_PASSWORD: password,
  },
})

/** Asks rest-server for the repository's configuration file. Undefined for other kinds of repository, and without a response. */
async function probeReceiver({ url, environment = {} }: Repository): Promise<http.IncomingMessage | undefined> {
  if (!url.startsWith('rest:http:')) return undefined
  const auth = `${environment.RESTIC_REST_USERNAME}:${environment.RESTIC_REST_PASSWORD}`
  const options = { method: 'HEAD', auth, agent: false, signal: AbortSignal.timeout(probeTimeout) }
  return new Promise<http.IncomingMessage>((resolve, reject) => {
    const request = http.request(`${url.replace(/^rest:|\/$/g, '')}/config`, options, (reply) =>
      resolve(reply.resume()),
    )
    request.on('error', reject).end()
  }).catch(() => undefined)
}

async function removeLocks(
  { url }: Repository,
  isStale: (id: string, age: Millis) => boolean | Promise<boolean>,
): Promise<void> {
  for (const id of fs.existsSync(`${url}/locks`) ? fs.readdirSync(`${url}/locks`) : []) {
    const file = fs.statSync(`${url}/locks/${id}`, { throwIfNoEntry: false })
    if (file && (await isStale(id, Date.now() - file.mtimeMs))) fs.rmSync(`${url}/locks/${id}`, { force: true })
  }
}
