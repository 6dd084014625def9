/** Runs restic, and turns its failures into causes. restic would retry most failures for 15 minutes, so this file limits the retries. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import { setPriority } from 'node:os'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { Millis } from 'registry/model'
import { shownText } from 'registry/secrets'
import type { ResticSnapshot } from '../model/backups/snapshots.ts'

export interface Repository {
  /** The name of a host, or a URL. */
  title: string
  url: string
  password: string
  environment?: Record<string, string>
  options?: string[]
}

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
  /** Ends the upload, which rejects with the signal's reason. */
  signal?: AbortSignal | undefined
}

export interface Restic {
  /** Creates the repository unless it exists. @returns the ID of the repository */
  prepare(repository: Repository): Promise<string>
  /** Whether a receiving host says that the repository does not exist. Starts no process, and never fails. */
  isMissing(repository: Repository): Promise<boolean>
  /** Creates no snapshot unless all files were read. Skips a file whose inode, size, mtime and ctime are unchanged. */
  upload(repository: Repository, upload: Upload): Promise<void>
  /** Empty if the repository does not exist. */
  list(repository: Repository): Promise<ResticSnapshot[]>
  /** The content of one file of a snapshot. */
  read(repository: Repository, id: string, path: string): Promise<string>
  /** Writes the content of one directory of a snapshot. */
  download(repository: Repository, id: string, directory: string, target: string): Promise<void>
  /** The snapshot as a tar archive. */
  archive(repository: Repository, id: string): AsyncIterable<Buffer>
  /** @param part such as `3/30`. Default: reads all data */
  verify(repository: Repository, part?: string): Promise<void>
  /** Deletes these snapshots, and all data that no snapshot needs, such as that of failed uploads. The repository may be missing. */
  prune(repository: Repository, forgottenIds: readonly string[]): Promise<void>
  /** Removes the locks of processes that have ended. */
  unlock(repository: Repository): Promise<void>
}

class ResticFailure extends Error {
  readonly status: number | null

  constructor(message: string, status: number | null) {
    super(message)
    this.status = status
  }
}

const statuses = { incomplete: 3, missing: 10, locked: 11, wrongPassword: 12 }
const patiences = { request: 5_000, transfer: 60_000 }
const lineCountMax = 20
const diskFull = /no space left|quota exceeded|\b507\b|insufficient storage/i
const rejected =
  /\(40[13]\)|40[13] (unauthorized|forbidden)|access denied|access key|signature we calculated|permission denied \(/i
const vanished = /no such file or directory/

interface RunOptions {
  cwd?: string
  signal?: AbortSignal | undefined
  /** How long restic may keep retrying. */
  patience?: Millis
  /** Whether a line of the error output ends the run. */
  isFatal?(line: string): boolean
}

export class ResticProgram implements Restic {
  readonly #cache: string | undefined
  readonly #isBackground: boolean

  /** @param cache speeds up repeated uploads */
  constructor({ cache, isBackground = false }: { cache?: string; isBackground?: boolean } = {}) {
    this.#cache = cache
    this.#isBackground = isBackground
  }

  async prepare(repository: Repository): Promise<string> {
    const options = { patience: patiences.request }
    const output = await this.#run(repository, ['cat', 'config', '--no-lock', '--no-cache'], options).catch((error) =>
      error.status === statuses.missing
        ? this.#run(repository, ['init', '--json', '--no-cache'], options)
        : Promise.reject(error),
    )
    return JSON.parse(output).id
  }

  async isMissing({ url, environment = {} }: Repository): Promise<boolean> {
    if (!url.startsWith('rest:http:')) return false
    const auth = `${environment.RESTIC_REST_USERNAME}:${environment.RESTIC_REST_PASSWORD}`
    const options = { method: 'HEAD', auth, agent: false, signal: AbortSignal.timeout(patiences.request) }
    return new Promise<boolean>((resolve, reject) => {
      const request = http.request(`${url.replace(/^rest:|\/$/g, '')}/config`, options)
      request.on('response', (response) => resolve(response.resume().statusCode === 404))
      request.on('error', reject).end()
    }).catch(() => false)
  }

  async upload(
    repository: Repository,
    { cwd, paths, excluded, at, host, tags, isLive, signal }: Upload,
  ): Promise<void> {
    const args = [
      ...[
        'backup',
        '--quiet',
        '--no-scan',
        `--host=${host}`,
        `--time=${new Date(at).toISOString().slice(0, 19).replace('T', ' ')}`,
      ],
      ...(this.#cache ? [`--cache-dir=${this.#cache}`, '--cleanup-cache'] : ['--no-cache']),
      ...tags.map((tag) => `--tag=${tag}`),
      ...excluded.map((pattern) => `--exclude=${pattern}`),
    ]
    // restic would save a snapshot without the unreadable file.
    const isFatal = (line: string): boolean => /^error: /.test(line) && !(isLive && vanished.test(line))
    await this.#withLock(repository, (wait) =>
      this.#run(repository, [...args, ...wait, '--', ...paths], { cwd, isFatal, signal }),
    ).catch((error) => (isLive && error.status === statuses.incomplete ? undefined : Promise.reject(error)))
  }

  list(repository: Repository): Promise<ResticSnapshot[]> {
    return this.#run(repository, ['snapshots', '--json', '--no-lock', '--no-cache'], {
      patience: patiences.request,
    }).then(
      (output) => JSON.parse(output),
      (error) => (error.status === statuses.missing ? [] : Promise.reject(error)),
    )
  }

  read(repository: Repository, id: string, path: string): Promise<string> {
    const args = ['dump', '--quiet', '--no-lock', '--no-cache', id, `/${path}`]
    return this.#run(repository, args, { patience: patiences.request })
  }

  async download(repository: Repository, id: string, directory: string, target: string): Promise<void> {
    const args = ['restore', '--quiet', '--no-lock', '--no-cache', '--sparse', '--exclude-xattr=security.selinux']
    const isFatal = (line: string): boolean => /^ignoring error/.test(line)
    await this.#run(repository, [...args, `--target=${target}`, `${id}:/${directory}`], { isFatal })
  }

  async *archive(repository: Repository, id: string): AsyncIterable<Buffer> {
    const { child, success } = this.#start(repository, ['dump', '--quiet', '--no-lock', '--no-cache', id, '/'], {})
    try {
      yield* child.stdout
      await success
    } finally {
      child.kill('SIGKILL')
    }
  }

  /** Only this process prunes the repository, so the check needs no lock, which would block uploads. */
  async verify(repository: Repository, part?: string): Promise<void> {
    const extent = part ? `--read-data-subset=${part}` : '--read-data'
    await this.#run(repository, ['check', '--quiet', '--no-lock', '--no-cache', extent])
  }

  async prune(repository: Repository, forgottenIds: readonly string[]): Promise<void> {
    const run = (args: string[]): Promise<void> =>
      this.#withLock(repository, (wait) => this.#run(repository, [...args, '--quiet', '--no-cache', ...wait]))
    try {
      if (forgottenIds.length > 0) await run(['forget', ...forgottenIds])
      await run(['prune'])
    } catch (error) {
      if ((error as ResticFailure).status !== statuses.missing) throw error
    }
  }

  async unlock(repository: Repository): Promise<void> {
    await this.#run(repository, ['unlock', '--no-cache'])
  }

  /** A lock counts as stale after 30 minutes. */
  async #withLock(repository: Repository, run: (options: string[]) => Promise<unknown>): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      try {
        return void (await run(attempt === 0 ? [] : ['--retry-lock=2m']))
      } catch (error) {
        if ((error as ResticFailure).status !== statuses.locked || attempt === 16) throw error
        await this.unlock(repository)
      }
    }
  }

  async #run(repository: Repository, args: readonly string[], options: RunOptions = {}): Promise<string> {
    const { child, success } = this.#start(repository, args, options)
    return (await Promise.all([text(child.stdout), success]))[0]
  }

  #start(
    repository: Repository,
    args: readonly string[],
    { cwd, patience = patiences.transfer, isFatal, signal: abort }: RunOptions,
  ): { child: ChildProcessWithoutNullStreams; success: Promise<void> } {
    abort?.throwIfAborted()
    const { url, password, environment, options = [] } = repository
    const { PATH, TMPDIR } = process.env
    const env = { PATH, TMPDIR, TZ: 'UTC', ...environment, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password }
    const child = spawn('restic', [...options, ...args], { cwd, env })
    if (this.#isBackground && child.pid !== undefined) setPriority(child.pid, 10)
    const lines: string[] = []
    let cause: string | undefined
    let timer: NodeJS.Timeout | undefined
    const giveUp = (line: string): void => {
      cause ??= line
      // restic then removes its lock, and saves no snapshot.
      child.kill('SIGINT')
      setTimeout(() => child.kill('SIGKILL'), 3000).unref()
    }
    const onAbort = (): void => giveUp('aborted')
    abort?.addEventListener('abort', onAbort)
    let firstRetryAt: Millis | undefined
    createInterface({ input: child.stderr }).on('line', (line) => {
      if (lines.length < lineCountMax && line.trim() !== '') lines.push(line.trim())
      const failure = /retrying after \S+: (.*)/.exec(line)?.[1]
      if (isFatal?.(line) || diskFull.test(failure ?? '')) giveUp(failure ?? line)
      else if (failure !== undefined) {
        firstRetryAt ??= performance.now()
        clearTimeout(timer)
        timer = setTimeout(giveUp, firstRetryAt + patience - performance.now(), failure)
      } else if (/operation successful after/.test(line)) {
        clearTimeout(timer)
        firstRetryAt = undefined
      }
    })
    const success = once(child, 'close').then(([status, signal]) => {
      clearTimeout(timer)
      abort?.removeEventListener('abort', onAbort)
      abort?.throwIfAborted()
      if (status === 0 && cause === undefined) return
      const output = cause ?? (lines.join(' ') || `restic ended with ${signal ?? `status ${status}`}`)
      throw new ResticFailure(explanationOf(repository, status, output), cause === undefined ? status : null)
    })
    success.catch(() => {})
    return { child, success }
  }
}

function explanationOf({ title }: Repository, status: number | null, output: string): string {
  const detail = shownText(output)
    .replace(/Fatal: /g, '')
    .slice(0, 300)
  if (status === statuses.wrongPassword) return `the backup password does not open the repository on ${title}`
  if (/^ignoring error/.test(output) && diskFull.test(output))
    return 'the disk for the restored data is full. Free some space'
  if (diskFull.test(output)) return `the disk of ${title} is full. Free some space there`
  if (rejected.test(output)) return `${title} rejects the credentials: ${detail}`
  return `restic failed with the repository on ${title}: ${detail}`
}
