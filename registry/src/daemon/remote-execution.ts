/**
 * Runs the programs of `exec` on this node, in Consul's protocol. A user event names a session. The job is at
 * `PREFIX/SESSION/job`; the acknowledgement, the output in pieces and the exit code are written beside it, locked by that
 * session. When the session ends, the program and its children are ended, too.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type Client, textOf } from '../client/client.ts'
import type { Log } from '../io/io.ts'
import type { ProcessRunner } from '../io/node-process-runner.ts'
import { timerDelay } from '../io/timer-delay.ts'
import type { Millis, NodeName, UserEvent } from '../model.ts'

interface RemoteExecutionOptions {
  client: Client
  node: NodeName
  programs: ProcessRunner
  log: Log
}

/** The value of the key `job`. */
interface Job {
  /** A line for the shell. */
  Command?: string
  /** Words, run without a shell. */
  Args?: string[]
  /** A script in base64. */
  Script?: string
  /** Nanoseconds without news after which `exec` gives up. */
  Wait?: number
}

const pieceMax = 16_384
/** Output limit of each program, in bytes: the output is replicated through the Raft log. */
const outputMax = 1_048_576
/** The minimum time between two writes of output. */
const writeInterval: Millis = 200
const attempts = 5

/** Resolves when the program has ended. Never rejects: errors are logged. */
export async function executeRemotely({ payload }: UserEvent, options: RemoteExecutionOptions): Promise<void> {
  const { client, node, log } = options
  try {
    const { Prefix: prefix, Session: session } = JSON.parse(Buffer.from(payload).toString())
    if (typeof prefix !== 'string' || typeof session !== 'string')
      throw new Error('the event does not specify a session')
    const base = `${prefix}/${session}`
    const { value: pair } = await client.kv.get(`${base}/job`)
    if (pair === undefined) throw new Error(`no job found at ${base}/job`)
    const writer = new ResultWriter(client, `${base}/${node}`, session)
    await writer.write('ack', '')
    const job = jobOf(textOf(pair))
    log('info', 'agent', 'remote exec', { command: job.Command ?? job.Args?.join(' ') ?? 'script', session })
    await writer.write('exit', String(await run(job, writer, options)))
  } catch (error) {
    log('error', 'agent', `remote exec failed: ${(error as Error).message}`)
  }
}

/** @throws Error that shows an invalid job */
function jobOf(text: string): Job {
  const job = JSON.parse(text) as Job | null
  const { Command = '', Args = [], Script = '' } = job ?? {}
  const sound = Array.isArray(Args) && [Command, Script, ...Args].every((word) => typeof word === 'string')
  if (job === null || !sound || (Command === '' && Script === '' && Args.length === 0)) {
    throw new Error(`expected a job with a Command, Args or a Script, received ${text.slice(0, 200)}`)
  }
  return job
}

/** Writes the results of this node to the KV store. */
class ResultWriter {
  readonly #client: Client
  readonly #path: string
  readonly #session: string

  constructor(client: Client, path: string, session: string) {
    this.#client = client
    this.#path = path
    this.#session = session
  }

  /** Writes a result, with retries. @throws Error when the session has ended, or the servers cannot be reached */
  async write(name: string, value: string | Uint8Array<ArrayBuffer>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        if (await this.#client.kv.put(`${this.#path}/${name}`, value, { acquire: this.#session })) return
        throw new Error("another session has locked the job's keys")
      } catch (error) {
        if (attempt >= attempts || /invalid session/.test((error as Error).message)) throw error
        await pause(1_000)
      }
    }
  }
}

/** Resolves to the exit code. @throws Error when results cannot be written any more, after ending the program */
async function run(job: Job, writer: ResultWriter, { programs }: RemoteExecutionOptions): Promise<number> {
  const shell = process.env.SHELL || '/bin/sh'
  const folder = job.Script === undefined ? undefined : await mkdtemp(join(tmpdir(), 'rexec-'))
  const ending = new AbortController()
  const output = new OutputBuffer()
  try {
    let args = job.Args ?? [shell, '-c', job.Command ?? '']
    if (folder !== undefined) {
      const script = join(folder, 'script')
      await writeFile(script, Buffer.from(job.Script ?? '', 'base64'), { mode: 0o700 })
      args = [shell, '-c', script]
    }
    const onOutput = (bytes: Uint8Array) => output.add(bytes)
    const ended = programs.exec({ args, outputMax: 0, onOutput, signal: ending.signal }).then((result) => {
      if ('reason' in result) output.add(Buffer.from(`${result.reason}\n`))
      output.end()
      return 'reason' in result ? 255 : result.code
    })
    // An empty piece is a heartbeat for programs without output.
    const silence = Math.max(writeInterval, (job.Wait || 2e9) / 1e6 / 2)
    for (let count = 0; !output.over; count++) {
      const piece = await output.next(silence)
      if (piece === undefined) break
      await writer.write(`out/${count.toString(16).padStart(5, '0')}`, piece)
    }
    return await ended
  } finally {
    ending.abort()
    if (folder !== undefined) await rm(folder, { recursive: true, force: true })
  }
}

/** Output that is not written yet, up to a limit. */
class OutputBuffer {
  #pieces: Uint8Array[] = []
  #length = 0
  #taken = 0
  #left = 0
  #ended = false
  #wanted = 0
  #wake = () => {}

  /** The program has ended and all its output was taken. */
  get over(): boolean {
    return this.#ended && this.#length === 0
  }

  add(bytes: Uint8Array): void {
    const room = Math.max(0, outputMax - this.#taken)
    const kept = bytes.subarray(0, room)
    this.#taken += kept.length
    this.#left += bytes.length - kept.length
    this.#push(kept)
  }

  end(): void {
    if (this.#left > 0) this.#push(Buffer.from(`\n(${this.#left} more bytes were omitted)\n`))
    this.#ended = true
    this.#wake()
  }

  /** The next piece, or an empty one after `silence`. Undefined at the end. */
  async next(silence: Millis): Promise<Uint8Array<ArrayBuffer> | undefined> {
    await this.#has(1, silence)
    if (this.#length > 0) await this.#has(pieceMax, writeInterval)
    if (this.over) return undefined
    const all = Buffer.concat(this.#pieces)
    const piece = new Uint8Array(all.subarray(0, pieceMax))
    this.#pieces = [all.subarray(pieceMax)]
    this.#length = all.length - piece.length
    return piece
  }

  #push(bytes: Uint8Array): void {
    if (bytes.length === 0) return
    this.#pieces.push(bytes)
    this.#length += bytes.length
    if (this.#length >= this.#wanted) this.#wake()
  }

  /** Resolves when this many bytes are buffered, at the end of the output, or after `limit`. */
  async #has(bytes: number, limit: Millis): Promise<void> {
    if (this.#length >= bytes || this.#ended) return
    const timer = new AbortController()
    const woken = new Promise<void>((resolve) => {
      this.#wanted = bytes
      this.#wake = resolve
    })
    await Promise.race([woken, pause(timerDelay(limit), undefined, { signal: timer.signal }).catch(() => {})])
    timer.abort()
  }
}
