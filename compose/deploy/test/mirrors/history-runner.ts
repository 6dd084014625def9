/** Runs one seeded history of a mirror in a temporary directory, with watched file operations. A history may replace `Date.now`. */
import fs from 'node:fs'
import type { FileSystem } from './loop-disk.ts'
import { watchFileOperations } from './watched-process.ts'

export interface HistorySettings {
  rounds: number
  /** Puts both hosts on loop devices, where the disk really fills up, and the standby loses its power. */
  fileSystem?: FileSystem | undefined
}

export interface History {
  /** For the report of a failure. */
  readonly events: readonly string[]
  readonly logs: readonly string[]
  run(): Promise<void>
  close(): Promise<void>
}

/** @throws an error whose first line names the seed */
export async function runHistory(seed: number, create: (base: string) => History): Promise<void> {
  const { now } = Date
  const base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-history-'))
  const endWatching = watchFileOperations()
  const history = create(base)
  try {
    await history.run()
  } catch (cause) {
    const events = [...history.events, ...history.logs].join('\n').replaceAll(base, '')
    throw new Error(`seed ${seed}: ${(cause as Error).message}\n\n${events}`, { cause })
  } finally {
    Date.now = now
    await history.close().finally(endWatching)
    fs.rmSync(base, { recursive: true })
  }
}
