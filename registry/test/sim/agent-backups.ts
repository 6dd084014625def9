/**
 * An operator who sometimes saves a snapshot of the state, and sometimes restores one, at any agent, while clients go
 * on and faults happen. In the history of keys a restore is one write to each key.
 */
import { hash } from 'node:crypto'
import type { StatePart } from '../../src/agent/agent-api.ts'
import { LeadershipLost } from '../../src/errors.ts'
import { StateReader, statePieces } from '../../src/http/endpoints/snapshot/state-records.ts'
import type { KvInput, KvOutput, KvRecorder } from '../linearizability/kv.ts'
import { type ClientsOptions, randomAgent } from './agent-client-options.ts'
import { sharedKeys } from './agent-keys.ts'

const digest = (text: string) => hash('sha256', text)
/** The timeout of a restore: longer than an agent retries one part of it. */
const patience = 30_000

interface Kept {
  parts: StatePart[]
  values: Map<string, string | undefined>
}

export class Backups {
  readonly #options: ClientsOptions
  readonly #history: KvRecorder
  #kept: Kept | undefined
  restored = 0

  /** @param history the history of the shared keys */
  constructor(options: ClientsOptions, history: KvRecorder) {
    this.#options = options
    this.#history = history
  }

  async use(): Promise<void> {
    const { random } = this.#options
    const at = randomAgent(this.#options)
    if (at === undefined) return
    if (this.#kept === undefined || random.chance(0.4)) this.#save(at)
    else await this.#restore(at, this.#kept)
  }

  #save(at: string): void {
    const { agents, random } = this.#options
    const { store } = agents.station(at).life!
    const reader = new StateReader('dc1', digest)
    const parts = [...statePieces(store.exportState(), digest)].flatMap((piece) => [...reader.add(piece)])
    parts.push(reader.finish())
    // Cut it into several parts, like a larger state.
    const cut = parts.flatMap(({ rows, pairs }) => {
      const half = random.between(0, rows.length)
      return [
        { rows: rows.slice(0, half), pairs: [] },
        { rows: rows.slice(half), pairs },
      ]
    })
    const textOf = (key: string) => {
      const { value } = store.kv(key)
      return value && Buffer.from(value.value).toString()
    }
    this.#kept = { parts: cut, values: new Map(sharedKeys.map((key) => [key, textOf(key)])) }
  }

  async #restore(at: string, { parts, values }: Kept): Promise<void> {
    const { agents, ledger, world } = this.#options
    const calls = [...values].map(([key, value]) => {
      const input: KvInput =
        value === undefined
          ? { type: 'delete', key }
          : // A key with the same value is a new version all the same.
            {
              type: 'txn',
              operations: [
                { type: 'delete', key },
                { type: 'put', key, value },
              ],
            }
      const output: KvOutput =
        value === undefined
          ? { type: 'written', done: true }
          : { type: 'txn', done: true, results: [undefined, undefined] }
      return { call: this.#history.called('operator', input, world.now), output }
    })
    const { agent } = agents.station(at).life!
    const restoring = agent.snapshots.restore(async (add) => {
      for (const part of parts) await add(part)
    })
    // The agent may crash.
    const late = world.sleep(patience).then(() => new LeadershipLost('nothing was heard of it'))
    const result = await Promise.race([restoring.catch((error: Error) => error), late])
    world.note(`a former state is restored at ${at}: ${result instanceof Error ? result.message : result}`)
    if (result instanceof LeadershipLost) return
    if (result instanceof Error) for (const { call } of calls) call.refused()
    else {
      this.restored++
      ledger.show(result)
      for (const { call, output } of calls) call.returned(output, world.now)
    }
  }
}
