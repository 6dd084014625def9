/** The freezer of one container's cgroup, with cgroup v1 or v2. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { waitsOnlyForShare } from './share-waits.ts'

/** A container has stopped, or another program has paused or thawed it. What was read in the pause is worthless, and the caller may repeat. */
export class FreezeInterrupted extends Error {}

export class Cgroup {
  /** The file that freezes and thaws. */
  readonly file: string
  readonly #root: string
  readonly #container: ContainerDetails

  /** @throws FreezeInterrupted, like all methods but `thaw` */
  constructor(root: string, container: ContainerDetails) {
    const { Id, Name, State } = container
    this.#root = root
    this.#container = container
    const lines = this.#read(`${root}/proc/${State.Pid}/cgroup`)
    // A container with its own init system runs in a cgroup below the container's cgroup.
    const pathOf = (controller: string): string | undefined =>
      new RegExp(`^\\d+:${controller}:(/.*?${Id}[^/\\n]*)`, 'm').exec(lines)?.[1]
    const first = pathOf('freezer')
    const second = pathOf('')
    this.file = `${root}/sys/fs/cgroup${first ? `/freezer${first}/freezer.state` : `${second}/cgroup.freeze`}`
    if (existsSync(this.file)) return
    const message = `cannot freeze ${Name.slice(1)}, because its cgroup has no freezer. Set the label rollcall.backup.max-pause to 0`
    // With cgroup v1, a process that is exiting appears in the root cgroup.
    throw /^\d+:freezer:\/$/m.test(lines) ? new FreezeInterrupted(message) : new Error(message)
  }

  get #isVersion2(): boolean {
    return this.file.endsWith('/cgroup.freeze')
  }

  get isThawed(): boolean {
    return ['0', 'THAWED'].includes(this.#read(this.file))
  }

  get isFrozen(): boolean {
    if (!this.#isVersion2) return this.#read(this.file) === 'FROZEN'
    return !this.isThawed && /^frozen 1$/m.test(this.#read(this.file.replace(/freeze$/, 'events')))
  }

  get waitsForShare(): boolean {
    return waitsOnlyForShare(this.#root, this.#container)
  }

  freeze(): void {
    this.#write(this.#isVersion2 ? '1' : 'FROZEN')
  }

  thaw(): void {
    try {
      this.#write(this.#isVersion2 ? '0' : 'THAWED')
    } catch (error) {
      if (!(error instanceof FreezeInterrupted)) throw error
    }
  }

  #read(file: string): string {
    return this.#access(() => readFileSync(file, 'utf8').trim())
  }

  #write(state: string): void {
    this.#access(() => writeFileSync(this.file, state, { flag: 'r+' }))
  }

  /** The files vanish with their container. */
  #access<T>(operation: () => T): T {
    try {
      return operation()
    } catch (cause) {
      if (!['ENOENT', 'ENODEV', 'ESRCH'].includes((cause as NodeJS.ErrnoException).code ?? '')) throw cause
      throw new FreezeInterrupted(`${this.#container.Name.slice(1)} has stopped during the copy`, { cause })
    }
  }
}
