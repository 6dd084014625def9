/** The real cgroup of the one container of a `MirrorPair`. Needs root, and cgroup v2, which may be mounted beside cgroup v1. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { until } from '../../../test/until.ts'

const mountPoint = '/sys/fs/cgroup'
/** The freezer recognizes the cgroup by the container's ID. */
const name = `rollcall-test-${process.pid}-db`

export class ContainerCgroup {
  readonly #hierarchy = fs.existsSync(`${mountPoint}/unified`) ? `${mountPoint}/unified` : mountPoint
  readonly #freezer = `${this.#hierarchy}/${name}`
  readonly #limiter = fs.existsSync(`${mountPoint}/blkio`) ? `${mountPoint}/blkio/${name}` : this.#freezer
  readonly #directories = [...new Set([this.#freezer, this.#limiter])]

  constructor() {
    assert.ok(fs.existsSync(`${this.#hierarchy}/cgroup.controllers`), `expected cgroup v2 at ${this.#hierarchy}`)
    if (this.#limiter === this.#freezer) fs.writeFileSync(`${this.#hierarchy}/cgroup.subtree_control`, '+io')
    for (const directory of this.#directories) fs.mkdirSync(directory)
  }

  /** The words that run a command in this cgroup, and with its own `/proc`. */
  get wrapper(): string[] {
    const enter = (directory: string): string[] => [
      'sh',
      '-ec',
      'echo $$ >"$0"; exec "$@"',
      `${directory}/cgroup.procs`,
    ]
    return [...this.#directories.flatMap(enter), 'unshare', '--pid', '--mount-proc', '--kill-child']
  }

  /** False as soon as a freeze has been requested. */
  get isThawed(): boolean {
    return fs.readFileSync(`${this.#freezer}/cgroup.freeze`, 'utf8').trim() === '0'
  }

  thaw(): void {
    fs.writeFileSync(`${this.#freezer}/cgroup.freeze`, '0')
  }

  /** Lets the product find the cgroup and its process below the root directory of a host. */
  showBelow(root: string, pid: number): void {
    fs.mkdirSync(`${root}/sys/fs`, { recursive: true })
    fs.symlinkSync(this.#hierarchy, root + mountPoint)
    fs.mkdirSync(`${root}/proc`, { recursive: true })
    fs.symlinkSync(`/proc/${pid}`, `${root}/proc/${pid}`)
  }

  /** As Compose's `blkio_config` does. @param device `MAJOR:MINOR` */
  limitWrites(device: string, perSecond: number | 'max'): void {
    if (this.#limiter === this.#freezer) fs.writeFileSync(`${this.#limiter}/io.max`, `${device} wiops=${perSecond}`)
    else
      fs.writeFileSync(
        `${this.#limiter}/blkio.throttle.write_iops_device`,
        `${device} ${perSecond === 'max' ? 0 : perSecond}`,
      )
  }

  /** Call when the command has ended. */
  async remove(): Promise<void> {
    const isEmpty = (): boolean => fs.readFileSync(`${this.#freezer}/cgroup.events`, 'utf8').includes('populated 0')
    await until(`the cgroup ${name} is empty`, isEmpty, 30_000)
    for (const directory of this.#directories) fs.rmdirSync(directory)
  }
}
