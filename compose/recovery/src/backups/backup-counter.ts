/** Counts the backups of one project on this host. Only the worker writes the file, which outlasts the project's plan. */

import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import * as z from 'zod/mini'
import type { RecoveryFiles } from '../host/recovery-files.ts'

/** Field names are stored; never rename them. */
const schema = z.object({ counter: z.int().check(z.lt(Number.MAX_SAFE_INTEGER)) })
/** Leaves room for a backup each second for 30 years. */
const raisedMax = Number.MAX_SAFE_INTEGER - 1e9

export class BackupCounter {
  readonly #files: RecoveryFiles
  readonly #path: string

  constructor(files: RecoveryFiles, project: string) {
    this.#files = files
    this.#path = jsonFileIn('counters', project)
  }

  /** No backup that this host knows has a higher counter; 0 if there is none. */
  get value(): number {
    return this.#files.readIfIntact<z.infer<typeof schema>>(this.#path, schema)?.counter ?? 0
  }

  next(): number {
    const counter = this.value + 1
    this.#save(counter)
    return counter
  }

  /** Ignores a counter after which this host could not go on counting. @returns whether the value has changed */
  raiseTo(counters: readonly number[]): boolean {
    const { value } = this
    const highest = counters.reduce((max, each) => (each > max && each <= raisedMax ? each : max), value)
    if (highest > value) this.#save(highest)
    return highest > value
  }

  #save(counter: number): void {
    this.#files.write(this.#path, { counter })
  }
}
