/** A container whose direct writes stay in flight, because its cgroup allows hardly any I/O. Needs root. */
import { type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import type { Readable, Writable } from 'node:stream'
import { timeSlack } from 'rollcall-recovery/trees/settled-stamps'
import { until } from '../../../test/until.ts'

export type WriteKind = 'synchronous' | 'asynchronous'

const isVersion1 = fs.existsSync('/sys/fs/cgroup/blkio')
const bytesPerSecond = 8192

export class SlowWriter {
  readonly #group = `/sys/fs/cgroup${isVersion1 ? '/blkio' : ''}/rollcall-slow-writer-${process.pid}`
  readonly #device: string
  readonly #file: string
  readonly #changedAt: bigint
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  #hasEnded = false

  /** @param root a mount point that stands for the host's root directory */
  constructor(root: string, file: string, kind: WriteKind) {
    this.#device = execFileSync('mountpoint', ['--fs-devno', root], { encoding: 'utf8' }).trim()
    this.#file = file
    this.#changedAt = fs.statSync(file, { bigint: true }).ctimeNs
    if (!isVersion1) fs.writeFileSync('/sys/fs/cgroup/cgroup.subtree_control', '+io')
    fs.mkdirSync(this.#group)
    this.#limit(bytesPerSecond)
    const container = ['unshare', '--pid', '--mount-proc', '--kill-child']
    const program = ['python3', `${import.meta.dirname}/slow-writer.py`, kind, file]
    const args = ['-ec', 'echo $$ >"$0"; exec "$@"', `${this.#group}/cgroup.procs`, ...container, ...program]
    this.#child = spawn('sh', args, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#child.stdout.on('data', () => {
      this.#hasEnded = true
    })
    fs.mkdirSync(`${root}/proc`, { recursive: true })
    fs.symlinkSync(`/proc/${this.pid}`, `${root}/proc/${this.pid}`)
  }

  get pid(): number {
    return this.#child.pid as number
  }

  async untilWriting(): Promise<void> {
    await until('the writes have begun', () => fs.statSync(this.#file, { bigint: true }).ctimeNs !== this.#changedAt)
  }

  /** Runs the work while the writes are in flight. The disk becomes fast when the work has ended, or waits for the writes. */
  async during(work: () => Promise<unknown>): Promise<void> {
    await this.untilWriting()
    await until('a pass takes the ctime for old', () => Date.now() - fs.statSync(this.#file).ctimeMs > timeSlack + 100)
    if (this.#hasEnded) throw new Error('the limit has not slowed the writes down')
    let isDone = false
    const working = work().finally(() => {
      isDone = true
    })
    let blockedLooks = 0
    const isOver = (): boolean => {
      blockedLooks = hasBlockedChild() ? blockedLooks + 1 : 0
      return isDone || blockedLooks >= 10
    }
    await Promise.all([working, until('the work has ended or waits', isOver).finally(() => this.#limit(undefined))])
    await until('the writes have ended', () => this.#hasEnded)
  }

  async stop(): Promise<void> {
    this.#limit(undefined)
    this.#child.stdin.end()
    if (this.#child.exitCode === null) await once(this.#child, 'exit')
    await until('the cgroup is removed', () => fs.rmdirSync(this.#group) ?? true)
  }

  #limit(bytes: number | undefined): void {
    if (isVersion1) fs.writeFileSync(`${this.#group}/blkio.throttle.write_bps_device`, `${this.#device} ${bytes ?? 0}`)
    else fs.writeFileSync(`${this.#group}/io.max`, `${this.#device} wbps=${bytes ?? 'max'}`)
  }
}

/** Whether a program of this process waits uninterruptibly. */
function hasBlockedChild(): boolean {
  const stateOf = (id: string): string => {
    try {
      return fs.readFileSync(`/proc/${id}/stat`, 'utf8')
    } catch {
      return ''
    }
  }
  return fs.readdirSync('/proc').some((id) => stateOf(id).includes(`) D ${process.pid} `))
}
