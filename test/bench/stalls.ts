/**
 * Measures from inside a process how long its event loop is blocked. Load it before any program with `node --import test/bench/stalls.ts`
 * or NODE_OPTIONS. The delay of a 10 ms timer is the time that any other event would have waited. A part of it may be time in which
 * other programs used the core; Linux counts that, and it is reported separately. Delays of at least 5 ms are written as lines of JSON
 * to the file that STALLS names, twice a second, together with garbage collector pauses of that length.
 */
import { openSync, readSync, writeSync } from 'node:fs'
import { PerformanceObserver } from 'node:perf_hooks'

export interface Stall {
  /** Milliseconds since 1970, at its end. */
  at: number
  /** `gc`: a pause of the garbage collector, contained in one of the other stalls. */
  kind: 'loop' | 'gc'
  millis: number
  /** The part in which the thread was ready to run, but other threads used the cores. */
  waited: number
  /** The part in which the thread ran. On a busy machine most of a stall is not its own work. */
  used: number
}

const due = 10
const least = 5

function watch(file: string): void {
  const out = openSync(file, 'a')
  // schedstat: nanoseconds on a core, nanoseconds waiting for one, and how often (Documentation/scheduler/sched-stats).
  const schedule = openSync('/proc/thread-self/schedstat', 'r')
  const bytes = Buffer.alloc(100)
  const waitedSoFar = () =>
    Number(bytes.toString('latin1', 0, readSync(schedule, bytes, 0, bytes.length, 0)).split(' ')[1]) / 1e6
  const usedSoFar = () => {
    const { user, system } = process.threadCpuUsage()
    return (user + system) / 1000
  }
  let lines: Stall[] = []
  let lastUsed = usedSoFar()
  let last = performance.now()
  let lastWaited = waitedSoFar()
  setInterval(() => {
    const now = performance.now()
    const waited = waitedSoFar()
    const used = usedSoFar()
    const millis = now - last - due
    if (millis >= least) {
      lines.push({ at: Date.now(), kind: 'loop', millis, waited: waited - lastWaited, used: used - lastUsed })
    }
    last = now
    lastUsed = used
    lastWaited = waited
  }, due).unref()
  new PerformanceObserver((list) => {
    for (const { duration, startTime } of list.getEntries()) {
      const at = performance.timeOrigin + startTime + duration
      if (duration >= least) lines.push({ at, kind: 'gc', millis: duration, waited: 0, used: 0 })
    }
  }).observe({ entryTypes: ['gc'] })
  setInterval(() => {
    if (lines.length === 0) return
    writeSync(out, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    lines = []
  }, 500).unref()
}

if (process.env.STALLS !== undefined) watch(process.env.STALLS)
