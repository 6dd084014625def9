/** Reads and writes the key that names the owner of a unit. The unit's machine and its role learn the result of each read. */
import { type Client, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'
import { type Ownership, ownershipKey, ownershipText, parseOwnership } from 'registry/ownership'
import { type FailoverPlan, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import type { OwnershipMachine } from 'rollcall-core/model/failover/ownership-machine'
import type { UnitState } from '../host/failover-files.ts'
import { timeLimit, type WithAgent } from '../host/local-agent.ts'
import type { FailoverContext } from './failover-context.ts'
import type { RunningHosts } from './running-hosts.ts'

export interface KeyWrite {
  ownership: Ownership
  /** The write takes effect only if the key still has this index. */
  index: Index
  /** Default: now. */
  changedAt?: Millis
}

interface KeyParts {
  plan: FailoverPlan
  machine: OwnershipMachine
  state: UnitState
  hosts: RunningHosts
  withAgent: WithAgent
}

export class UnitKey {
  readonly #context: FailoverContext
  readonly #parts: KeyParts

  constructor(context: FailoverContext, parts: KeyParts) {
    this.#context = context
    this.#parts = parts
  }

  /** As of the last read. */
  get current(): Ownership | undefined {
    return this.#parts.machine.current
  }

  get index(): Index {
    return this.#parts.machine.index
  }

  /** @param index of the response. Call with the result of each consistent read */
  observe(pair: Awaited<ReturnType<Client['kv']['get']>>['value'], index: Index, requestedAt: Millis): void {
    const { plan, machine, state } = this.#parts
    const ownership = pair && parseOwnership(textOf(pair))
    // A damaged key may have named another owner.
    if (pair !== undefined && ownership === undefined) return
    machine.observe(ownership, pair?.ModifyIndex ?? index, requestedAt, this.#context.clock())
    const { current } = machine
    if (current?.plan !== plan.id) return
    state.swaps = current.epoch - plan.epoch
    if (plan.unit && current.standby !== plan.unit.standby) state.hasOtherStandby = true
  }

  /** Reads the key, and which hosts are running. */
  read(): Promise<void> {
    const { plan, hosts, withAgent } = this.#parts
    const requestedAt = this.#context.clock()
    return withAgent(async (client) => {
      const [{ value, index }] = await Promise.all([
        client.kv.get(ownershipKey(plan.project, plan.service), { consistent: true, ...timeLimit() }),
        hosts.read(client),
      ])
      this.observe(value, index, requestedAt)
    })
  }

  /** The key of another unit of the project. */
  async readOther(unit: string): Promise<Ownership | undefined> {
    const { plan, withAgent } = this.#parts
    const text = await withAgent(({ kv }) => kv.text(ownershipKey(plan.project, unit), timeLimit()))
    return parseOwnership(text ?? '')
  }

  /** Changes the key, unless another write was faster, and reads the key again. */
  async write({ ownership, index, changedAt = this.#context.now() }: KeyWrite): Promise<void> {
    const { plan, withAgent } = this.#parts
    const before = this.current
    const isWritten = await withAgent(({ kv }) =>
      kv.put(ownershipKey(plan.project, plan.service), ownershipText(ownership, changedAt), {
        cas: index,
        ...timeLimit(),
      }),
    )
    if (isWritten) this.#logChange(before, ownership)
    await this.read()
  }

  #logChange(before: Ownership | undefined, { owner, standby, isArmed, reason }: Ownership): void {
    const { log } = this.#context
    const name = unitNameOf(this.#parts.plan)
    if (owner !== before?.owner) log('warn', `${name} passes from ${standby} to ${owner}`)
    else if (standby !== before.standby) log('info', `${standby} stands by for ${name}`)
    else if (isArmed !== before.isArmed || reason !== before.reason)
      log('info', `the standby of ${name} is ${isArmed ? 'armed' : 'not armed'}${reason && `. ${reason}`}`)
  }
}
