/** Limits what a program reads from a device and writes to it, as Compose's `blkio_config` does. Needs root, and cgroup v1 or v2. */
import fs from 'node:fs'

export class DiskLimit {
  readonly #cgroup: string

  /** @param device `MAJOR:MINOR` */
  constructor(device: string, bytesPerSecond: number) {
    const isVersion1 = fs.existsSync('/sys/fs/cgroup/blkio')
    const parent = isVersion1 ? '/sys/fs/cgroup/blkio' : '/sys/fs/cgroup'
    if (!isVersion1) fs.writeFileSync(`${parent}/cgroup.subtree_control`, '+io')
    this.#cgroup = `${parent}/rollcall-test-${process.pid}`
    fs.mkdirSync(this.#cgroup)
    if (isVersion1)
      for (const direction of ['read', 'write'])
        this.#set(`blkio.throttle.${direction}_bps_device`, `${device} ${bytesPerSecond}`)
    else this.#set('io.max', `${device} rbps=${bytesPerSecond} wbps=${bytesPerSecond}`)
  }

  /** The words that run a command under this limit. */
  get wrapper(): string[] {
    return ['sh', '-ec', 'echo $$ >"$0"; exec "$@"', `${this.#cgroup}/cgroup.procs`]
  }

  /** Call when the program has ended. */
  remove(): void {
    fs.rmdirSync(this.#cgroup)
  }

  #set(file: string, value: string): void {
    fs.writeFileSync(`${this.#cgroup}/${file}`, value)
  }
}
