/**
 * Runs programs on this host: script checks as in Consul (`agent/checks/check.go`), handlers of watches, and commands of
 * `exec`. Never through a shell. Each program gets a process group of its own, which is killed as a whole on timeout.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import type { Millis } from '../model.ts'
import type { ProbeOutcome } from './io.ts'
import { TailBuffer } from './tail-buffer.ts'
import { timerDelay } from './timer-delay.ts'

/** The limit of programs that are starting: more would only compete for the processor. */
const startingMax = 16
/** After this time a program no longer counts as starting: it probably waits for something, and must not block others. */
const startingFor: Millis = 250

/** How long a child left behind by the program can keep the output open after the program's end, when there is no timeout. */
const lingeringMax: Millis = 1_000

interface ProcessOptions {
  args: string[]
  /** The time limit of the program; undefined: none. */
  timeout?: Millis
  /** The maximum size of the returned output; its end is kept. */
  outputMax: number
  /** Standard input; empty by default. */
  input?: string
  /** Added to this process's environment. */
  environment?: Readonly<Record<string, string>>
  /** Receives the output as it arrives. */
  onOutput?: (bytes: Uint8Array) => void
  /** Kills the program when aborted. */
  signal?: AbortSignal
}

export class ProcessRunner {
  readonly #running = new Set<ChildProcess>()
  readonly #waiting: (() => void)[] = []
  #starting = 0
  #closed = false

  /**
   * Exit code 0 is passing, 1 a warning, and all others and signals are critical. The timeout starts with the program, not
   * while it waits for a slot.
   */
  async run(program: ProcessOptions): Promise<ProbeOutcome> {
    const ended = await this.exec(program)
    if ('reason' in ended) return { status: 'critical', output: ended.reason }
    const status = ended.code === 0 ? 'passing' : ended.code === 1 ? 'warning' : 'critical'
    return { status, output: ended.output }
  }

  /**
   * The exit code and output, or the reason why the program timed out or did not start. The code is -1 after a signal, as in
   * Go.
   */
  async exec({
    args,
    timeout,
    outputMax,
    input,
    environment,
    onOutput,
    signal,
  }: ProcessOptions): Promise<{ code: number; output: string } | { reason: string }> {
    const leave = await this.#acquireSlot()
    if (this.#closed || signal?.aborted) {
      leave()
      return { reason: this.#closed ? 'the agent is stopping' : 'cancelled before it started' }
    }
    const [name = '', ...rest] = args
    return new Promise((resolve) => {
      const output = new TailBuffer(outputMax)
      let child: ChildProcess
      try {
        child = spawn(name, rest, {
          detached: true,
          stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
          ...(environment === undefined ? {} : { env: { ...process.env, ...environment } }),
        })
      } catch (error) {
        leave()
        resolve({ reason: startError(error, name) })
        return
      }
      this.#running.add(child)
      const settled = setTimeout(leave, startingFor)
      // The program may exit without reading its input.
      child.stdin?.on('error', () => {})
      child.stdin?.end(input)
      // Stops reading: a process that left the group may still hold the pipes open.
      const unplug = () => {
        child.stdout?.destroy()
        child.stderr?.destroy()
      }
      const abort = () => {
        killGroup(child)
        unplug()
      }
      signal?.addEventListener('abort', abort)
      let timer =
        timeout === undefined
          ? undefined
          : setTimeout(() => {
              abort()
              const partialOutput = output.text() === '' ? '' : `\n\n${output.text()}`
              done({ reason: `Timed out (${timeout / 1000}s) running check${partialOutput}` })
            }, timerDelay(timeout))
      const done = (ended: { code: number; output: string } | { reason: string }) => {
        clearTimeout(timer)
        clearTimeout(settled)
        signal?.removeEventListener('abort', abort)
        leave()
        resolve(ended)
      }
      for (const stream of [child.stdout, child.stderr]) {
        stream?.on('data', (bytes: Buffer) => {
          output.add(bytes)
          onOutput?.(bytes)
        })
      }
      child.once('exit', () => {
        this.#running.delete(child)
        if (timeout === undefined) timer = setTimeout(unplug, lingeringMax)
      })
      child.once('error', (error) => {
        this.#running.delete(child)
        done({ reason: startError(error, name) })
      })
      // Not 'exit': the last output may still arrive after it.
      child.once('close', (code) => done({ code: code ?? -1, output: output.text() }))
    })
  }

  /** Kills all running programs. */
  close(): void {
    this.#closed = true
    for (const child of this.#running) killGroup(child)
    for (const go of this.#waiting.splice(0)) go()
  }

  /** Resolves to a function that releases the slot; further calls have no effect. */
  async #acquireSlot(): Promise<() => void> {
    if (this.#starting >= startingMax && !this.#closed) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve))
    } else this.#starting++
    let isHeld = true
    return () => {
      if (!isHeld) return
      isHeld = false
      const next = this.#waiting.shift()
      if (next === undefined) this.#starting--
      else next()
    }
  }
}

function killGroup(child: ChildProcess): void {
  if (child.pid === undefined) return
  try {
    process.kill(-child.pid, 'SIGKILL')
  } catch {
    // It has already exited.
  }
}

/** Worded as by Go's os/exec. */
function startError(error: unknown, name: string): string {
  const { code, message } = error as NodeJS.ErrnoException
  if (code === 'ENOENT' && !name.includes('/'))
    return `exec: ${JSON.stringify(name)}: executable file not found in $PATH`
  if (code === 'ENOENT') return `fork/exec ${name}: no such file or directory`
  if (code === 'EACCES') return `fork/exec ${name}: permission denied`
  return message
}
