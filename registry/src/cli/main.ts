#!/usr/bin/env node
/** The command line, called `registry` or `consul`, as a process. */
import { once } from 'node:events'
import { fstatSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { isatty } from 'node:tty'
import type { Millis } from '../model.ts'
import { invalidUtf8Arg } from './argument-bytes.ts'
import { runCommandLine } from './command-line.ts'
import type { Terminal } from './progress.ts'

// Without a listener Node would open its debugger at this signal. An agent writes its metrics (`agent-signals.ts`).
process.on('SIGUSR1', () => {})

async function read(path: string): Promise<Uint8Array> {
  const { readFile } = await import('node:fs/promises')
  try {
    return path === '-' ? await buffer(process.stdin) : await readFile(path)
  } catch (error) {
    throw new Error(`Failed to read file: ${(error as Error).message}`, { cause: error })
  }
}

const answerTimeout: Millis = 60_000

/** Asks on standard error, since standard output may be redirected. '' when the terminal closes, or after a minute. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises')
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  const gone = new Promise<string>((resolve) => terminal.once('close', () => resolve('')))
  const timer = setTimeout(() => terminal.close(), answerTimeout)
  const answer = await Promise.race([terminal.question(question), gone])
  clearTimeout(timer)
  terminal.close()
  return answer
}

/**
 * Whether a person can answer a question. Timers that run `docker exec -t` or `ssh -tt` have a terminal too, but without a width.
 * Does not touch `process.stdin`: that would make a pipe non-blocking, also for the other programs that read it.
 */
const isInteractive = (): boolean => isatty(0) && process.stderr.columns > 0

/** Undefined where a line cannot be overwritten: a file, a pipe, a terminal without width or control characters. */
function errorTerminal(): Terminal | undefined {
  const { stderr } = process
  if (!(stderr.columns > 0) || process.env.TERM === 'dumb') return undefined
  return { columns: () => stderr.columns, write: (text) => stderr.write(text) }
}

/** Whether standard input has data. Reads none, since it may be for others, as in `while read key; do registry kv put "$key"; done <keys`. */
function hasInput(): boolean {
  try {
    const input = fstatSync(0)
    return input.isFIFO() || (input.isFile() && input.size > 0)
  } catch {
    return false
  }
}

/** A function, since a bundled program has no `await` at its top level. */
async function main(): Promise<void> {
  const args = process.argv.slice(2)
  const isAgent = args[0] === 'agent'

  // The reader of the output has closed the pipe. An agent goes on without a reader of its log.
  if (!isAgent) {
    process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code !== 'EPIPE') console.error(`Error writing to standard output: ${message}`)
      process.exit(1)
    })
  }

  const changed = invalidUtf8Arg(args)
  if (changed !== undefined) {
    const remedy = isAgent ? 'encode it as UTF-8' : 'to pass a binary value, read it from a file with @file'
    console.error(
      `${isAgent ? 'Warning' : 'Error'}: "${changed}" is not valid UTF-8, so it cannot be read correctly; ${remedy}`,
    )
    // An agent with a wrong letter in an option is better than none.
    if (!isAgent) process.exit(1)
  }

  // A command that waits for something that never comes has failed.
  process.exitCode = 1
  process.exitCode = await runCommandLine(args, {
    calledAs: process.env.ROLLCALL_CALLED_AS === 'consul' ? 'consul' : 'registry',
    environment: process.env,
    out: (line) => console.log(line),
    err: (line) => console.error(line),
    readBytes: read,
    writeBytes: (bytes) => process.stdout.write(bytes) || once(process.stdout, 'drain'),
    prompt: isInteractive() ? ask : undefined,
    hasInput,
    isInContainer: async () => (await import('./doctor/agent-location.ts')).isInContainer(),
    isTerminal: process.stdout.isTTY,
    screenHeight: process.stdout.rows,
    terminal: errorTerminal(),
  })
  // A full disk is reported a moment after the write.
  await nextTurn()
  // Open handles must not keep a finished command alive.
  if (process.stdout.writableLength === 0) process.exit()
  process.stdout.once('drain', () => process.exit())
}

void main()
