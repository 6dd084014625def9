/** Calls the functions of a Python program. The calls are synchronous, so that one can happen between any two file operations of the product. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { basename, resolve } from 'node:path'

export class PythonProcess {
  readonly #program: string
  readonly #child: ChildProcess
  readonly #requests: number
  readonly #replies: number

  /**
   * @param program relative to this directory, whose modules it can import. It ends with a call of `serve` in `calls.py`
   * @param directory gets two pipes
   * @param wrapper the words before `python3`
   */
  constructor(program: string, args: readonly string[], directory: string, wrapper: readonly string[] = []) {
    const requests = `${directory}/${basename(program)}.requests`
    const replies = `${directory}/${basename(program)}.replies`
    // Without Python, opening the pipes would block.
    execFileSync('python3', ['-c', 'import os, sys\nfor path in sys.argv[1:]: os.mkfifo(path)', requests, replies])
    this.#program = program
    const [command, ...words] = [
      ...wrapper,
      'python3',
      '-B',
      resolve(import.meta.dirname, program),
      ...args,
      requests,
      replies,
    ]
    const env = { ...process.env, PYTHONPATH: import.meta.dirname }
    this.#child = spawn(command as string, words, { env, stdio: ['ignore', 'inherit', 'inherit'] })
    this.#requests = fs.openSync(requests, 'w')
    this.#replies = fs.openSync(replies, 'r')
  }

  get pid(): number {
    return this.#child.pid as number
  }

  call<T>(name: string, ...args: unknown[]): T {
    fs.writeSync(this.#requests, `${JSON.stringify([name, ...args])}\n`)
    const buffer = Buffer.allocUnsafe(65_536)
    let line = ''
    while (!line.endsWith('\n')) {
      const length = fs.readSync(this.#replies, buffer)
      if (length === 0) throw new Error(`${this.#program} has ended`)
      line += buffer.toString('latin1', 0, length)
    }
    const { result, error } = JSON.parse(line)
    if (error !== undefined) throw new Error(`${this.#program}: ${error}`)
    return result
  }

  async close(): Promise<void> {
    fs.closeSync(this.#requests)
    fs.closeSync(this.#replies)
    if (this.#child.exitCode === null && this.#child.signalCode === null) await once(this.#child, 'exit')
  }
}
