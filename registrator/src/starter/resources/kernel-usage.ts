/**
 * Reads CPU and memory use from /proc and from cgroups of either version, which costs Docker nothing. A container's cgroup is found by its
 * name, so the cgroup driver and `cgroup_parent` do not matter. The files are in memory, and are therefore read synchronously.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import type { Millis } from 'registry/model'
import type { ContainerUsage, Reading, ResourceSample } from 'registry/resources'

const layouts = {
  version1: {
    cpuTree: '/cpuacct',
    memoryTree: '/memory',
    cpu: { file: 'cpuacct.usage', key: '', perMillisecond: 1e6 },
    memory: { used: 'memory.usage_in_bytes', limit: 'memory.limit_in_bytes', cacheKey: 'total_inactive_file ' },
  },
  version2: {
    cpuTree: '',
    memoryTree: '',
    cpu: { file: 'cpu.stat', key: 'usage_usec ', perMillisecond: 1e3 },
    memory: { used: 'memory.current', limit: 'memory.max', cacheKey: 'inactive_file ' },
  },
}

export class KernelUsage {
  readonly #root: string
  readonly #cgroupRoot: string
  readonly #layout: typeof layouts.version1
  /** By container id, with the last reading of the CPU time. */
  #cgroups = new Map<string, { path: string; last?: { used: number; at: Millis } | undefined }>()
  #hostTicks: { busy: number; total: number } | undefined

  /** @param root where the host's root directory is mounted */
  constructor(root: string) {
    this.#root = root
    this.#cgroupRoot = `${root}/sys/fs/cgroup`
    this.#layout = existsSync(`${this.#cgroupRoot}/cgroup.controllers`) ? layouts.version2 : layouts.version1
  }

  /** The CPU use is the mean since the last call. */
  host(): Pick<ResourceSample, 'CPU' | 'Cores' | 'Memory' | 'MemoryTotal'> {
    const stat = readFileSync(`${this.#root}/proc/stat`, 'utf8')
    const Cores = stat.match(/^cpu\d/gm)?.length ?? 1
    // user, nice, system, idle, iowait, irq, softirq and steal. The time of guests is part of the first two.
    const ticks = stat.split(/\s+/, 9).slice(1).map(Number)
    const total = ticks.reduce((sum, each) => sum + each, 0)
    const busy = total - (ticks[3] ?? 0) - (ticks[4] ?? 0)
    const last = this.#hostTicks
    this.#hostTicks = { busy, total }
    const bytes = (key: string): number => (numberIn(`${this.#root}/proc/meminfo`, key) ?? 0) * 1024
    const MemoryTotal = bytes('MemTotal:')
    const CPU = last ? rate((busy - last.busy) * Cores, total - last.total) : null
    return { CPU, Cores, Memory: Math.max(0, MemoryTotal - bytes('MemAvailable:')), MemoryTotal }
  }

  /** Call it after containers have started or stopped. */
  findCgroups(): void {
    const former = this.#cgroups
    this.#cgroups = new Map()
    const parents = ['']
    for (const parent of parents)
      for (const name of subdirectories(`${this.#cgroupRoot}${this.#layout.cpuTree}${parent}`)) {
        const path = `${parent}/${name}`
        const id = /^(?:docker-)?([0-9a-f]{64})(?:\.scope)?$/.exec(name)?.[1]
        if (id === undefined) parents.push(path)
        else this.#cgroups.set(id, { path, last: former.get(id)?.last })
      }
  }

  /** The CPU use is the mean since the last call. Memory is counted as by `docker stats`. */
  container(id: string, now: Millis): Pick<ContainerUsage, 'CPU' | 'Memory' | 'MemoryLimit'> {
    const cgroup = this.#cgroups.get(id)
    if (cgroup === undefined) return { CPU: null, Memory: null, MemoryLimit: null }
    const { cpuTree, memoryTree, cpu, memory } = this.#layout
    const { path, last } = cgroup
    const read = (tree: string, file: string, key = '') => numberIn(`${this.#cgroupRoot}${tree}${path}/${file}`, key)
    const used = read(cpuTree, cpu.file, cpu.key)
    cgroup.last = used === null ? undefined : { used, at: now }
    const [bytes, limit] = [read(memoryTree, memory.used), read(memoryTree, memory.limit)]
    return {
      CPU: last && used !== null ? rate((used - last.used) / cpu.perMillisecond, now - last.at) : null,
      Memory: bytes && Math.max(0, bytes - (read(memoryTree, 'memory.stat', memory.cacheKey) ?? 0)),
      // Without a limit, version 1 has a number near 2^63, and version 2 has "max".
      MemoryLimit: Number.isSafeInteger(limit) ? limit : null,
    }
  }
}

/** Null if the counter has restarted. */
const rate = (growth: number, time: number): Reading =>
  growth >= 0 && time > 0 ? Math.round((growth / time) * 1e4) / 1e4 : null

/** The number after the key at the start of a line. Null if the container is gone, or the kernel lacks the controller. */
function numberIn(file: string, key: string): Reading {
  try {
    const digits = new RegExp(`^${key} *(\\d+)`, 'm').exec(readFileSync(file, 'utf8'))?.[1]
    return digits === undefined ? null : Number(digits)
  } catch {
    return null
  }
}

function subdirectories(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true }).flatMap((each) => (each.isDirectory() ? each.name : []))
  } catch {
    return []
  }
}
