/** Runs the system's programs. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { statfsSync } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'

interface ProgramOptions {
  cwd?: string
  input?: AsyncIterable<Buffer> | Iterable<Buffer>
  signal?: AbortSignal | undefined
}

export class ProgramFailure extends Error {
  readonly output: Buffer

  constructor(message: string, output: Buffer) {
    super(message)
    this.output = output
  }
}

const messageLengthMax = 10_000
const reserveMax = 1e9

/** Returns only when the program and its children have ended. @returns the standard output @throws ProgramFailure */
export async function runProgram(
  words: readonly string[],
  { cwd, input = [], signal }: ProgramOptions = {},
): Promise<Buffer> {
  signal?.throwIfAborted()
  const [program = '', ...args] = words
  const child = spawn(program, args, { cwd, detached: true, env: { ...process.env, LC_ALL: 'C' } })
  const kill = (): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, 'SIGKILL')
  }
  const chunks: Buffer[] = []
  let message = ''
  child.stdout.on('data', (chunk) => chunks.push(chunk))
  child.stderr.on('data', (text) => {
    message = (message + text).slice(-messageLengthMax)
  })
  signal?.addEventListener('abort', kill)
  const [feeding, closing] = await Promise.allSettled([
    pipeline(Readable.from(input), child.stdin),
    once(child, 'close'),
  ])
  signal?.removeEventListener('abort', kill)
  signal?.throwIfAborted()
  if (closing.status === 'rejected') throw closing.reason
  if (child.exitCode !== 0)
    throw new ProgramFailure(
      (/.*(No space left|quota exceeded).*/.exec(message) ?? /.+/.exec(message))?.[0] ??
        `${program} ended with ${child.signalCode ?? `status ${child.exitCode}`}`,
      Buffer.concat(chunks),
    )
  // A program that needs no input may exit before its input is closed.
  if (feeding.status === 'rejected' && !Array.isArray(input)) throw feeding.reason
  return Buffer.concat(chunks)
}

/** Leaves a twentieth of the file system, and at most 1 GB, to the services. */
export function usableSpace(path: string): number {
  const { bavail, blocks, bsize } = statfsSync(path)
  return Math.max(0, bavail * bsize - Math.min(reserveMax, (blocks * bsize) / 20))
}

/** The space on disk of a file or directory that may be changing. */
export async function diskUsage(path: string): Promise<number> {
  const output = await runProgram(['du', '--summarize', '--block-size=1', '--', path]).catch((error) =>
    error instanceof ProgramFailure && error.output.length > 0 ? error.output : Promise.reject(error),
  )
  return Number.parseInt(`${output}`, 10)
}
