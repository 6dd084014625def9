/** Runs `writer.py`. The calls are synchronous, so that a change can happen between any two file operations of the product. */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'

export class Writer {
  readonly #child: ChildProcess
  readonly #requests: number
  readonly #replies: number

  /** @param directory gets two pipes @param largeSize of the large files */
  constructor(directory: string, seed: number, largeSize: number) {
    const requests = `${directory}/requests`
    const replies = `${directory}/replies`
    // Without Python, opening the pipes would block.
    execFileSync('python3', ['-c', 'import os, sys\nfor path in sys.argv[1:]: os.mkfifo(path)', requests, replies])
    const args = [`${import.meta.dirname}/writer.py`, `${seed}`, `${largeSize}`, requests, replies]
    this.#child = spawn('python3', args, { stdio: ['ignore', 'inherit', 'inherit'] })
    this.#requests = fs.openSync(requests, 'w')
    this.#replies = fs.openSync(replies, 'r')
  }

  /** @param only the name of a function in `writer.py` @returns what has happened */
  change(tops: readonly string[], count: number, only = ''): string[] {
    return this.#call('change', tops, count, only)
  }

  /** Afterwards, any change gives a file another ctime. */
  waitForNewCtime(): void {
    this.change([], 0)
  }

  /** A line for each entry. @param countsLinks whether a further name outside of `top` is a difference */
  listing(top: string, countsLinks: boolean): string[] {
    return this.#call('listing', top, countsLinks)
  }

  async close(): Promise<void> {
    fs.closeSync(this.#requests)
    fs.closeSync(this.#replies)
    if (this.#child.exitCode === null && this.#child.signalCode === null) await once(this.#child, 'exit')
  }

  #call(...request: unknown[]): string[] {
    fs.writeSync(this.#requests, `${JSON.stringify(request)}\n`)
    const buffer = Buffer.allocUnsafe(65_536)
    let line = ''
    while (!line.endsWith('\n')) {
      const length = fs.readSync(this.#replies, buffer)
      if (length === 0) throw new Error('writer.py has ended')
      line += buffer.toString('latin1', 0, length)
    }
    const { result, error } = JSON.parse(line)
    if (error !== undefined) throw new Error(`writer.py: ${error}`)
    return result
  }
}

/** @param failure the first line of the error */
export function assertSameListing(original: readonly string[], mirror: readonly string[], failure: string): void {
  const differences = [
    ...original.filter((line) => !mirror.includes(line)).map((line) => `original: ${line}`),
    ...mirror.filter((line) => !original.includes(line)).map((line) => `mirror:   ${line}`),
  ]
  if (differences.length > 0) assert.fail(`${failure}\n${differences.join('\n')}`)
}
