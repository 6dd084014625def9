/**
 * Notices that a process waits for a server in vain. A time limit would also end a long listing, or a process that gets little CPU time, so this
 * file asks the kernel what the process does. Notices nothing on a kernel without I/O accounting.
 */
import { readdirSync, readFileSync } from 'node:fs'
import type { Millis } from 'registry/model'

export interface SilenceLimit {
  duration: Millis
  /** Less traffic is no progress, because each attempt to connect causes some. */
  bytes: number
  countsWrites: boolean
}

const sampleCount = 24

/** @param onSilence is called repeatedly while the silence lasts @returns a function that ends the watch */
export function watchSilence(pid: number, limit: SilenceLimit, onSilence: () => void): () => void {
  let progress = 0
  let silentSamples = 0
  const timer = setInterval(() => {
    try {
      const { read, written } = ioCountsOf(pid)
      const traffic = read + (limit.countsWrites ? written : 0)
      if (traffic - progress >= limit.bytes) [progress, silentSamples] = [traffic, 0]
      else if (isAsleep(pid) && ++silentSamples >= sampleCount) onSilence()
    } catch {
      // The process or one of its threads has ended.
    }
  }, limit.duration / sampleCount)
  return () => clearInterval(timer)
}

/** In bytes, for files and sockets. */
export function ioCountsOf(pid: number): { read: number; written: number } {
  const [, read, written] = /rchar: (\d+)\nwchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`, 'utf8')) ?? []
  return { read: Number(read), written: Number(written) }
}

/** False if a thread runs, or waits for a CPU or a disk. */
const isAsleep = (pid: number): boolean =>
  readdirSync(`/proc/${pid}/task`).every((id) => readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8').includes(') S '))
