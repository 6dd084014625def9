/** Limits the memory of one Docker host, with its engine and all its containers. The limit ends with a power cut of the host. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import type { HostName, Hosts } from './hosts.ts'

const isUnified = existsSync('/sys/fs/cgroup/cgroup.controllers')

export class MemoryLimit {
  readonly #hosts: Hosts
  readonly #host: HostName

  constructor(hosts: Hosts, host: HostName) {
    this.#hosts = hosts
    this.#host = host
  }

  /** Also takes swap away, and leaves one core. Restarts the engine. */
  apply(mebibytes: number): void {
    const memory = mebibytes * 2 ** 20
    const limits = isUnified
      ? { 'memory.max': memory, 'memory.swap.max': 0, 'cpu.max': '100000 100000' }
      : { 'memory.limit_in_bytes': memory, 'memory.swappiness': 0, 'cpu.cfs_quota_us': 100_000 }
    for (const controller of ['memory', 'cpu']) mkdirSync(`${this.#cgroup(controller)}/engine`, { recursive: true })
    for (const [name, value] of Object.entries(limits)) writeFileSync(this.#file(name), `${value}`)
    // Memory counts where it was used first. So the host's init starts the engine anew, and the files of images leave the page cache.
    this.#type(`echo 1 | tee {${this.#cgroup('memory')},${this.#cgroup('cpu')}}/engine/cgroup.procs`)
    this.#hosts.hosts('restart', this.#host)
    // Containers come and go after the restart, so some files vanish during the search.
    this.#hosts.try(
      this.#host,
      `find "$(docker info --format '{{.DockerRootDir}}')" -xdev -type f -size +200k -exec dd if={} iflag=nocache count=0 status=none ';'`,
    )
  }

  /** In MiB, with the page cache. */
  get peak(): number {
    return inMebibytes(readFileSync(this.#file(isUnified ? 'memory.peak' : 'memory.max_usage_in_bytes'), 'utf8'))
  }

  /** The memory that the kernel cannot reclaim without swap, in MiB. */
  get anonymous(): number {
    return inMebibytes(/^(?:anon|total_rss) (\d+)/m.exec(readFileSync(this.#file('memory.stat'), 'utf8'))?.[1])
  }

  /** How many processes the kernel has killed for lack of memory. */
  get kills(): number {
    // Version 1 counts a kill only in the cgroup of its victim.
    const files = isUnified ? this.#file('memory.events') : `${this.#cgroup('memory')}/{,*/}memory.oom_control`
    return Number.parseInt(this.#type(`awk '$1 == "oom_kill" { sum += $2 } END { print sum }' ${files}`), 10)
  }

  /** scripts/hosts.sh has the containers of the host below this cgroup, and removes the cgroup with the host. */
  #cgroup(controller: string): string {
    return `/sys/fs/cgroup/${isUnified ? '' : controller}/${this.#hosts.set}-${this.#host}`
  }

  #file(name: string): string {
    return `${this.#cgroup(name.replace(/\..*/, ''))}/${name}`
  }

  #type(words: string): string {
    return this.#hosts.type(this.#host, words)
  }
}

const inMebibytes = (bytes: string | undefined): number => Math.round(Number(bytes) / 2 ** 20)
