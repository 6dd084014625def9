import { type FailoverPlan, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import type { SavedRole } from 'rollcall-core/model/failover/ownership-machine'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { FailoverFiles, UnitState } from '../host/failover-files.ts'

export class RoleFile {
  /** The caller changes this object. */
  readonly state: UnitState
  readonly #files: FailoverFiles
  readonly #unit: string
  readonly #writes = new SerialQueues()
  /** What a restarted process would begin with. Until the first write, that process derives the role from the plan. */
  #durable: SavedRole
  /** '' if the content of the file is not known. */
  #savedText: string

  /** @param stored the content of the file, which may belong to a previous plan */
  constructor(files: FailoverFiles, plan: FailoverPlan, stored: UnitState | undefined) {
    const { id, epoch, containerIds, unit } = plan
    const initial: UnitState = {
      plan: id,
      epoch,
      // A new standby may still have a container from a previous plan.
      containerIds: containerIds.length > 0 ? containerIds : (stored?.containerIds ?? []),
      isActive: containerIds.length > 0,
      stopped: unit?.stopped,
      swaps: 0,
      backupAt: 0,
      longPromise: 0,
      hasLongPromise: false,
      hasFence: stored?.hasFence,
    }
    this.state = stored?.plan === id ? stored : initial
    this.#files = files
    this.#unit = unitNameOf(plan)
    this.#durable = { ...this.state }
    this.#savedText = this.state === stored ? JSON.stringify(stored) : ''
  }

  get isSaved(): boolean {
    return JSON.stringify(this.state) === this.#savedText
  }

  /** Whether a restarted process would keep each promise that this role makes. The end of a long promise need not be saved for that. */
  get isRoleSaved(): boolean {
    return (['epoch', 'isActive', 'longPromise', 'peer'] as const).every(
      (field) => this.state[field] === this.#durable[field],
    )
  }

  /** Whether a restarted process would count itself as the owner. */
  get isSavedAsActive(): boolean {
    return this.#durable.isActive
  }

  /** Resolves when the disk has the present state or a later state. */
  save(): Promise<void> {
    return this.#writes.run('', async () => {
      if (this.isSaved) return
      const state = { ...this.state }
      this.#savedText = ''
      await this.#files.saveRole(this.#unit, state)
      this.#durable = state
      this.#savedText = JSON.stringify(state)
    })
  }

  /** Resolves when no write is pending. */
  settled(): Promise<void> {
    return this.#writes.run('', async () => {})
  }
}
