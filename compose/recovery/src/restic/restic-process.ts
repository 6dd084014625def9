/** One run of restic, and the cause of its failure. restic would retry most failures for 15 minutes, so this file limits the retries and the waiting. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Millis } from 'registry/model'
import { shownText } from 'registry/secrets'
import { type SilenceLimit, watchSilence } from './silence.ts'
import { trackTransfer } from './transfer-progress.ts'

export interface Repository {
  /** The name of a host, or a URL. */
  title: string
  url: string
  password: string
  /** Tried in turn if `password` does not open the repository. A new repository never gets one of these. */
  earlierPasswords?: readonly string[] | undefined
  environment?: Record<string, string>
  options?: string[]
  /** Whether the user has asked that nothing is deleted there, except for locks. */
  isAppendOnly?: boolean | undefined
}

export interface Patience {
  /** A request that fails again this long after its first failure ends the run. */
  retries: Millis
  silence: SilenceLimit
}

export interface RunOptions {
  patience: Patience
  cwd?: string
  signal?: AbortSignal | undefined
  /** Whether a line of the error output ends the run. */
  isFatal?(line: string): boolean
  /** Gets the stack trace if restic crashes. */
  onCrash?: ((trace: string) => void) | undefined
}

export interface ResticRun {
  child: ChildProcessWithoutNullStreams
  success: Promise<void>
}

type FailureKind = 'incomplete' | 'missing' | 'locked' | 'wrongPassword' | 'full' | 'crashed' | 'other'

const kindsByStatus: Record<number, FailureKind> = { 3: 'incomplete', 10: 'missing', 11: 'locked', 12: 'wrongPassword' }
const lineCountMax = 20
const traceLineCountMax = 60
/** How a Go program begins the report of its crash. */
const crashStart = /^(panic|fatal error): /
const diskFull = /no space left|quota exceeded|\(507\)|insufficient storage/i
/** restic does not repeat a request that the server has denied. An SFTP server may say that the file does not exist. */
const deniedRemoval = /Remove\(<(\w+)\/\w+>\) failed: /
const rejected =
  /\(40[13]\)|40[13] (unauthorized|forbidden)|access denied|access key|signature we calculated|permission denied \(/i

export function startRestic(repository: Repository, args: readonly string[], options: RunOptions): ResticRun {
  const { title, url, password, environment } = repository
  const { cwd, patience, isFatal, onCrash, signal } = options
  signal?.throwIfAborted()
  const { PATH, TMPDIR } = process.env
  const env = { PATH, TMPDIR, TZ: 'UTC', ...environment, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password }
  // restic repeats a single stuck request before the whole transfer counts as silent.
  const child = spawn('restic', ['--stuck-request-timeout=2m', ...(repository.options ?? []), ...args], { cwd, env })
  trackTransfer(child, args)
  let cause: unknown
  const giveUp = (reason: unknown): void => {
    if (cause !== undefined) return
    cause = reason
    // restic then removes its lock, and saves no snapshot.
    child.kill('SIGINT')
    setTimeout(() => child.kill('SIGKILL'), 3000).unref()
  }
  const onAbort = (): void => giveUp(signal?.reason)
  signal?.addEventListener('abort', onAbort)
  const onSilence = (): void => {
    // restic may be waiting for the reader of its output.
    if (child.stdout.readableLength > 0) return
    const seconds = patience.silence.duration / 1000
    giveUp(new Error(`${title} has not responded for ${seconds} seconds. Check that server and the network`))
  }
  const endWatch = child.pid && !isLocal(repository) ? watchSilence(child.pid, patience.silence, onSilence) : undefined
  const lines: string[] = []
  const trace: string[] = []
  /** By request, such as `Save(<data/1f3a>)`. */
  const firstFailures = new Map<string, Millis>()
  createInterface({ input: child.stderr }).on('line', (line) => {
    const [, request = '', failure] = /^(.*) returned error, retrying after \S+: (.*)/.exec(line) ?? []
    const recovered = /^(.*) operation successful after/.exec(line)?.[1]
    if (trace.length > 0 || crashStart.test(line)) {
      if (trace.length < traceLineCountMax && line.trim() !== '') trace.push(shownText(line.trim()))
    } else if (failure !== undefined) {
      const since = firstFailures.getOrInsert(request, performance.now())
      if (diskFull.test(failure) || performance.now() - since >= patience.retries) giveUp(failureOf(title, failure))
    } else if (recovered !== undefined) firstFailures.delete(recovered)
    // restic would exit with status 0, and a prune would then write a second copy of the data that it cannot delete.
    else if (isFatal?.(line) || (undeletableKindIn(line) ?? 'lock') !== 'lock') giveUp(failureOf(title, line))
    else if (lines.length < lineCountMax && line.trim() !== '') lines.push(plainTextOf(line))
  })
  const success = once(child, 'close').then(([status, ending]) => {
    endWatch?.()
    signal?.removeEventListener('abort', onAbort)
    const hasCrashed = status !== 0 && trace.length > 0
    if (hasCrashed) onCrash?.(trace.join('\n'))
    if (cause !== undefined) throw cause
    if (hasCrashed) throw crashOf(title, trace)
    if (status !== 0)
      throw failureOf(title, lines.join(' ') || `restic ended with ${ending ?? `status ${status}`}`, status)
  })
  success.catch(() => {})
  return { child, success }
}

export const isLocal = ({ url }: Repository): boolean => url.startsWith('/')

/** The kind of file, such as `lock` or `snapshot`, that restic was not allowed to delete. */
export const undeletableKindIn = (output: string): string | undefined => deniedRemoval.exec(output)?.[1]

/** A handler for `catch`, which passes on all other failures. */
export const onFailure =
  <T>(kind: FailureKind, handle: () => T) =>
  (error: unknown): T => {
    if (error instanceof ResticFailure && error.kind === kind) return handle()
    throw error
  }

class ResticFailure extends Error {
  readonly kind: FailureKind

  constructor(message: string, kind: FailureKind) {
    super(message)
    this.kind = kind
  }
}

/** With `--json`, restic also prints its last error as JSON. */
function plainTextOf(line: string): string {
  try {
    return JSON.parse(line).message.replace(/\s+/g, ' ')
  } catch {
    return line.trim()
  }
}

function crashOf(title: string, trace: readonly string[]): ResticFailure {
  const place = trace.map((line) => /^github\.com\/restic\/\S*\/(.+)\(/.exec(line)?.[1]).find(Boolean)
  const cause = `${trace[0]?.slice(0, 200)}${place ? ` in ${place}` : ''}`
  return new ResticFailure(`restic has crashed with the repository on ${title}: ${cause}`, 'crashed')
}

function failureOf(title: string, output: string, status = 1): ResticFailure {
  const kind = kindsByStatus[status] ?? (diskFull.test(output) ? 'full' : 'other')
  return new ResticFailure(explanationOf(title, kind, output), kind)
}

function explanationOf(title: string, kind: FailureKind, output: string): string {
  const detail = shownText(output).replaceAll('Fatal: ', '').slice(0, 300)
  if (kind === 'wrongPassword') return `the backup password does not open the repository on ${title}`
  if (kind === 'full' && /^ignoring error/.test(output))
    return 'the disk for the restored data is full. Free some space'
  // A receiver refuses a project before its disk is full, to keep room for the other projects.
  if (kind === 'full' && !title.includes(':') && output.includes('(507)'))
    return `the disk of ${title} is full, or has too little room for this project. Free some space there, or delete backups with "docker rollcall backup rm"`
  if (kind === 'full') return `the disk of ${title} is full. Free some space there`
  // Only a further target has a URL as its title.
  const undeletable = title.includes(':') ? undeletableKindIn(output) : undefined
  if (undeletable === 'lock')
    return `${title} does not let the hosts delete restic's locks, so each backup leaves a lock and gets slower. Allow deletion in the directories "*/locks/", which is enough for "docker rollcall backup target --append-only"`
  if (undeletable !== undefined)
    return `${title} does not let the hosts delete old backups. Allow that, or keep all backups there with "docker rollcall backup target --append-only ${title}"`
  if (rejected.test(output)) return `${title} rejects the credentials: ${detail}`
  // restic can exit before it has passed on the message of ssh.
  if (/unable to start the sftp session/.test(output) && !/subprocess /.test(output))
    return `${title} is unreachable, or rejects the credentials. Try to log in with sftp from the hosts`
  return `restic failed with the repository on ${title}: ${detail}`
}
