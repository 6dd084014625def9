/** Runs one seeded history of a mirror in a temporary directory, with watched file operations and its own wall clock. */
import fs from 'node:fs'
import type { FileSystem } from './loop-disk.ts'
import { WallClock } from './wall-clock.ts'
import { watchFileOperations } from './watched-process.ts'

export interface HistorySettings {
  rounds: number
  /**
   * Puts both hosts on loop devices, where blocks and inodes really run out, writes are slow, and the standby loses its power. With `mixed`,
   * the seed gives the hosts different file systems.
   */
  fileSystem?: FileSystem | 'mixed' | undefined
}

export interface History {
  /** For the report of a failure. */
  readonly events: readonly string[]
  readonly logs: readonly string[]
  run(): Promise<void>
  close(): Promise<void>
}

/** @throws an error whose first line names the seed */
export async function runHistory(seed: number, create: (base: string, wallClock: WallClock) => History): Promise<void> {
  const base = fs.realpathSync(fs.mkdtempSync('/var/tmp/mirror-history-'))
  const endWatching = watchFileOperations()
  const wallClock = new WallClock()
  const history = create(base, wallClock)
  try {
    await history.run()
  } catch (cause) {
    const events = [...history.events, ...history.logs].join('\n').replaceAll(base, '')
    throw new Error(`seed ${seed}: ${(cause as Error).message}\n\n${events}`, { cause })
  } finally {
    wallClock.restore()
    await history.close().finally(endWatching)
    fs.rmSync(base, { recursive: true })
  }
}
