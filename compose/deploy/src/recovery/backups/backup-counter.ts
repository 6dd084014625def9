/** Counts the backups of one project on this host. Only the worker writes the file, which outlasts the project's plan. */
import * as z from 'zod/mini'
import { jsonFileIn } from '../../model/backups/recovery-plan.ts'
import type { Snapshot } from '../../model/backups/snapshots.ts'
import { union } from '../../model/lists.ts'
import type { RecoveryFiles } from '../recovery-files.ts'

/** `repositories` have no higher counter. Field names are stored; never rename them. */
const schema = z.object({ counter: z.int(), repositories: z.array(z.string()) })
type CounterState = z.infer<typeof schema>

export class BackupCounter {
  readonly #files: RecoveryFiles
  readonly #path: string

  constructor(files: RecoveryFiles, project: string) {
    this.#files = files
    this.#path = jsonFileIn('counters', project)
  }

  /** The counter of the last backup; 0 if there is none. */
  get value(): number {
    return this.#state.counter
  }

  next(): number {
    const { counter, repositories } = this.#state
    this.#files.write(this.#path, { counter: counter + 1, repositories })
    return counter + 1
  }

  /** Lists each repository once, because this host may have lost its counter. */
  async catchUp(name: string, list: () => Promise<Snapshot[]>): Promise<void> {
    if (this.#state.repositories.includes(name)) return
    const counters = (await list()).map(({ counter = 0 }) => counter)
    const { counter, repositories } = this.#state
    this.#files.write(this.#path, {
      counter: Math.max(counter, ...counters),
      repositories: union(repositories, [name]),
    })
  }

  get #state(): CounterState {
    return this.#files.readIfIntact<CounterState>(this.#path, schema) ?? { counter: 0, repositories: [] }
  }
}
