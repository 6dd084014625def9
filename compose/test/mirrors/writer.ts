/** Runs `writer.py`. */
import assert from 'node:assert/strict'
import { PythonProcess } from './python-process.ts'

export class Writer {
  readonly #process: PythonProcess

  /** @param directory gets two pipes @param largeSize of the large files */
  constructor(directory: string, seed: number, largeSize: number) {
    this.#process = new PythonProcess('writer.py', [`${seed}`, `${largeSize}`], directory)
  }

  /** @param only the name of a function in `writer.py` @returns what has happened */
  change(tops: readonly string[], count: number, only = ''): string[] {
    return this.#process.call('change', tops, count, only)
  }

  /** Afterwards, any change gives a file another ctime. */
  waitForNewCtime(): void {
    this.change([], 0)
  }

  /** A line for each entry. @param countsLinks whether a further name outside of `top` is a difference */
  listing(top: string, countsLinks: boolean): string[] {
    return this.#process.call('listing', top, countsLinks)
  }

  close(): Promise<void> {
    return this.#process.close()
  }
}

/** @param failure the first line of the error */
export function assertSameListing(original: readonly string[], copy: readonly string[], failure: string): void {
  const differences = [
    ...original.filter((line) => !copy.includes(line)).map((line) => `original: ${line}`),
    ...copy.filter((line) => !original.includes(line)).map((line) => `copy:     ${line}`),
  ]
  if (differences.length > 0) assert.fail(`${failure}\n${differences.join('\n')}`)
}
