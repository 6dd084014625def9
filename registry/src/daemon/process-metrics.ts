/** Metrics of the process: memory, garbage collection, processor time, delay of the event loop. */
import { readdirSync, readFileSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { PerformanceObserver } from 'node:perf_hooks'
import { type Metric, Summary } from '../lib/counters.ts'
import type { Millis } from '../model.ts'

export class ProcessMetrics {
  /** How late each tick was: the delay of the event loop. */
  readonly #delay = new Summary()
  /** Pauses of the garbage collector, in nanoseconds as in Go. */
  readonly #pauses = new Summary()
  readonly #observer: PerformanceObserver

  constructor() {
    this.#observer = new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) this.#pauses.add(duration * 1e6)
    })
    this.#observer.observe({ entryTypes: ['gc'] })
  }

  /** @param delay how late a tick was */
  recordDelay(delay: Millis): void {
    this.#delay.add(delay)
  }

  close(): void {
    this.#observer.disconnect()
  }

  *readings(): Generator<Metric> {
    const { heapUsed, external, rss } = process.memoryUsage()
    yield { type: 'gauge', name: 'runtime.alloc_bytes', value: heapUsed + external }
    yield { type: 'gauge', name: 'runtime.sys_bytes', value: rss }
    yield { type: 'gauge', name: 'runtime.total_gc_pause_ns', value: this.#pauses.sum }
    yield { type: 'gauge', name: 'runtime.total_gc_runs', value: this.#pauses.count }
    yield { type: 'sample', name: 'runtime.gc_pause_ns', summary: this.#pauses }
    // Not in Consul, where operators watch the number of goroutines instead.
    yield { type: 'sample', name: 'runtime.event_loop_delay', summary: this.#delay }
    const { user, system } = process.cpuUsage()
    const ofProcess = true
    yield { type: 'counter', name: 'process_cpu_seconds_total', ofProcess, total: (user + system) / 1e6 }
    yield { type: 'gauge', name: 'process_resident_memory_bytes', ofProcess, value: rss }
    yield { type: 'gauge', name: 'process_start_time_seconds', ofProcess, value: performance.timeOrigin / 1000 }
    for (const [name, value] of procMetrics()) yield { type: 'gauge', name, ofProcess, value }
  }
}

/** The metrics that come from /proc, so on Linux only. Omits the maximum of open files if there is none. */
function procMetrics(): [name: string, value: number][] {
  try {
    const number = (file: string, line: RegExp) => Number(line.exec(readFileSync(file, 'utf8'))?.[1])
    const all: [string, number][] = [
      ['process_open_fds', readdirSync('/proc/self/fd').length],
      ['process_max_fds', number('/proc/self/limits', /^Max open files\s+(\d+)/m)],
      ['process_virtual_memory_bytes', number('/proc/self/status', /^VmSize:\s+(\d+) kB/m) * 1024],
    ]
    return all.filter(([, value]) => Number.isFinite(value))
  } catch {
    return []
  }
}

/** Facts about the runtime for `info`, with Go's names: one event loop counts as one goroutine. */
export function runtimeFacts(): Record<string, string> {
  return {
    arch: process.arch === 'x64' ? 'amd64' : process.arch,
    cpu_count: String(cpus().length),
    goroutines: '1',
    max_procs: String(availableParallelism()),
    os: process.platform,
    version: `node${process.versions.node}`,
  }
}
