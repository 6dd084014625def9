/**
 * Keeps processes of one program running, because a start takes milliseconds in which this thread stands still. The program answers each
 * line with one line, flushes its output after an empty line, and exits when it fails or when its input ends. So it ends with this process.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import type { Millis } from 'registry/model'
import { failureOf } from './programs.ts'

const idleProcessesMax = 4
const idleTimeout: Millis = 300_000

export class ProgramPool {
  readonly #words: readonly string[]
  /** The last process has worked most recently. */
  #idle: PooledProcess[] = []

  constructor(words: readonly string[]) {
    this.#words = words
  }

  /** Returns when a process is waiting for requests. */
  async prepare(): Promise<void> {
    if (!this.#idle.some(({ isUsable }) => isUsable)) await this.ask([])
  }

  /** After a failure or the signal, returns only when the process has ended. @returns an answer for each line @throws ProgramFailure */
  async ask(lines: readonly string[], signal?: AbortSignal): Promise<string[]> {
    signal?.throwIfAborted()
    this.#idle = this.#idle.filter(({ isUsable }) => isUsable)
    const taken = this.#idle.pop() ?? new PooledProcess(this.#words)
    const answers = await taken.ask(lines, signal)
    this.#idle.push(taken)
    if (this.#idle.length > idleProcessesMax) this.#idle.shift()?.end()
    return answers
  }
}

class PooledProcess {
  readonly #program: string
  readonly #child: ChildProcessWithoutNullStreams
  #idleTimer: NodeJS.Timeout | undefined

  constructor([program = '', ...args]: readonly string[]) {
    this.#program = program
    // Another working directory would keep its file system from being unmounted.
    this.#child = spawn(program, args, { cwd: '/', detached: true, env: { ...process.env, LC_ALL: 'C' } })
    // The exit status reports the failure.
    this.#child.stdin?.on('error', () => {})
  }

  get isUsable(): boolean {
    return this.#child.stdin.writable && !this.#child.killed
  }

  async ask(lines: readonly string[], signal?: AbortSignal): Promise<string[]> {
    const child = this.#child
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    let output = ''
    let missingLines = lines.length + 1
    let message = ''
    const onOutput = (chunk: Buffer): void => {
      const text = chunk.toString('latin1')
      output += text
      missingLines -= text.split('\n').length - 1
      if (missingLines === 0 && !child.killed) resolve()
    }
    const onMessage = (chunk: Buffer): void => {
      message += chunk
    }
    const onClose = (): void => reject(signal?.aborted ? signal.reason : failureOf(this.#program, child, message))
    const kill = (): void => void child.kill('SIGKILL')
    child.on('error', reject).on('close', onClose)
    // Without free descriptors, the process has no streams, and the error follows.
    if (child.pid === undefined) await promise
    clearTimeout(this.#idleTimer)
    this.#keepNodeAlive('ref')
    child.stdout.on('data', onOutput)
    child.stderr.on('data', onMessage)
    signal?.addEventListener('abort', kill)
    child.stdin.write([...lines, '', ''].join('\n'))
    await promise.finally(() => signal?.removeEventListener('abort', kill))
    child.off('error', reject).off('close', onClose)
    child.stdout.off('data', onOutput)
    child.stderr.off('data', onMessage)
    this.#keepNodeAlive('unref')
    this.#idleTimer = setTimeout(() => this.end(), idleTimeout).unref()
    return output.split('\n', lines.length)
  }

  end(): void {
    clearTimeout(this.#idleTimer)
    this.#child.stdin.end()
  }

  #keepNodeAlive(method: 'ref' | 'unref'): void {
    const { stdin, stdout, stderr } = this.#child
    for (const handle of [this.#child, stdin as Socket, stdout as Socket, stderr as Socket]) handle[method]()
  }
}
