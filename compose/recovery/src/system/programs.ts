/** Runs the system's programs. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, type StatsFs, statfsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { isWithin, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { isTurnOver, nextTurn } from './turns.ts'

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
/** Each flush waits for the disk, so one flush of the file system is faster than more than this many. */
export const separateFlushesMax = 100
/** Concurrent flushes share their wait for the disk. Node has four threads for all such work. */
const concurrentFlushes = 3

/** Returns only when the program and its children have ended. @returns the standard output @throws ProgramFailure */
export async function runProgram(
  words: readonly string[],
  { cwd, input = [], signal }: ProgramOptions = {},
): Promise<Buffer> {
  // The start of a program blocks this thread.
  if (isTurnOver()) await nextTurn()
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
  if (child.exitCode !== 0) throw failureOf(program, child, message, Buffer.concat(chunks))
  // A program that needs no input may exit before its input is closed.
  if (feeding.status === 'rejected' && !Array.isArray(input)) throw feeding.reason
  return Buffer.concat(chunks)
}

/** @param message the error output of the program, which has ended */
export function failureOf(
  program: string,
  { signalCode, exitCode }: ChildProcess,
  message: string,
  output: Buffer = Buffer.alloc(0),
): ProgramFailure {
  const line = (/.*(No space left|quota exceeded).*/.exec(message) ?? /.+/.exec(message))?.[0]
  return new ProgramFailure(line ?? `${program} ended with ${signalCode ?? `status ${exitCode}`}`, output)
}

export async function removePaths(paths: readonly string[]): Promise<void> {
  if (paths.length > 0) await runProgram(['rm', '--recursive', '--force', '--one-file-system', '--', ...paths])
}

export async function flushFileSystem(path: string): Promise<void> {
  await runProgram(['sync', '--file-system', path])
}

/** Writes these files and directories to the disk in any order, and leaves other programs' files alone unless the list is long. @param fileSystem any path on their file system */
export async function flushFiles(fileSystem: string, paths: readonly (string | Buffer)[]): Promise<void> {
  if (paths.length > separateFlushesMax) return flushFileSystem(fileSystem)
  const waiting = paths.values()
  const flushWaiting = async (): Promise<void> => {
    for (const path of waiting) {
      const file = await open(path, 'r')
      await file.sync().finally(() => file.close())
    }
  }
  await allEnded(Array.from({ length: concurrentFlushes }, flushWaiting))
}

/** Unlike `Promise.all`, leaves no work running after a failure. */
export async function allEnded(works: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(works)
  await Promise.all(works)
}

/** The bytes that may be written without touching the reserve. */
export function usableSpace(path: string): number {
  const stats = statfsSync(path)
  return Math.max(0, stats.bavail * stats.bsize - reserveOf(stats))
}

/** What Rollcall leaves to the services: a twentieth of the file system, and at most 1 GB. */
export const reserveOf = ({ blocks, bsize }: StatsFs): number => Math.min(reserveMax, (blocks * bsize) / 20)

/** The space on disk of a file or directory that may be changing. @param excluded paths that are neither counted nor touched */
export async function diskUsage(path: string, excluded: readonly string[]): Promise<number> {
  const input = partsWithout(toBytes(path), excluded.map(toBytes)).map((part) => toBuffer(`${part}\0`))
  const du = ['du', '--summarize', '--total', '--block-size=1', '--files0-from=-']
  const output = await runProgram(du, { input }).catch((error) =>
    error instanceof ProgramFailure && error.output.length > 0 ? error.output : Promise.reject(error),
  )
  return Number(/(\d+)\ttotal\n$/.exec(`${output}`)?.[1])
}

/** du touches even the directories that it is told to exclude. Paths are strings of bytes. */
function partsWithout(path: string, excluded: readonly string[]): string[] {
  if (excluded.includes(path)) return []
  if (!excluded.some((each) => isWithin(each, path))) return [path]
  return readdirSync(toBuffer(path), 'latin1').flatMap((name) => partsWithout(`${path}/${name}`, excluded))
}
