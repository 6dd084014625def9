/** A program that a command runs: it shares the terminal's output, and has a process group that is ended as a whole. */
import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from '../model.ts'

interface ChildOptions {
  /** Run the program as one line through $SHELL, or /bin/sh. */
  shell: boolean
  environment: Readonly<Record<string, string>>
  /** The program's standard input: this text, that of this process, or none. */
  input: string | 'inherited' | undefined
}

/** Grace period between SIGTERM and SIGKILL. */
const grace: Millis = 5_000
const pollInterval: Millis = 50

export class Child {
  readonly #child: ChildProcess
  /** Undefined for exit code 0, otherwise the reason. Rejects when the program cannot be started. */
  readonly ended: Promise<string | undefined>

  constructor(args: readonly string[], { shell, environment, input }: ChildOptions) {
    const [name = '', ...rest] = shell ? [process.env.SHELL || '/bin/sh', '-c', args.join(' ')] : args
    const from = input === undefined ? 'ignore' : input === 'inherited' ? 'inherit' : 'pipe'
    this.#child = spawn(name, rest, {
      detached: true,
      stdio: [from, 'inherit', 'inherit'],
      env: { ...process.env, ...environment },
    })
    this.ended = new Promise((resolve, reject) => {
      this.#child.once('error', (error: NodeJS.ErrnoException) => {
        const missing = error.code === 'ENOENT' && !name.includes('/')
        reject(missing ? new Error(`exec: ${JSON.stringify(name)}: executable file not found in $PATH`) : error)
      })
      this.#child.once('exit', (code, signal) => {
        if (code === 0) resolve(undefined)
        else resolve(signal === null ? `exit status ${code}` : `signal: ${signal}`)
      })
    })
    // The program may exit without reading its input.
    this.#child.stdin?.on('error', () => {})
    if (from === 'pipe') this.#child.stdin?.end(input)
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  /** Sends SIGTERM to the process group, and SIGKILL after the grace period. @param late called before SIGKILL */
  async end(late = () => {}): Promise<void> {
    const deadline = performance.now() + grace
    this.#signal('SIGTERM')
    // Other processes of the group may outlive the child.
    while (this.#signal(0) && performance.now() < deadline) await pause(pollInterval)
    if (this.#signal(0)) {
      late()
      this.#signal('SIGKILL')
    }
    await this.ended.catch(() => {})
  }

  /** @returns false when the group has no process left */
  #signal(name: NodeJS.Signals | 0): boolean {
    try {
      return this.pid !== undefined && process.kill(-this.pid, name)
    } catch {
      return false
    }
  }
}
