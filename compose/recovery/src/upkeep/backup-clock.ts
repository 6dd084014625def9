/** Compares the wall clock with the monotonic clock, so that only the time that has really passed ages a backup. */
import type { Millis } from 'registry/model'
import { messageOf } from 'rollcall-core/model/errors'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import { afterReading, certainAge, type UnseenTime } from '../model/unseen-time.ts'

/** Field names are stored; never rename them. */
const schema = z.object({
  seenUntil: z.number(),
  unseen: z.array(z.object({ from: z.number(), until: z.number() })),
})
const file = 'clock.json'
/** After a restart, the time since the last save counts as unseen. */
const saveInterval: Millis = 600_000

export class BackupClock {
  readonly #context: RecoveryContext
  #unseen: UnseenTime
  #last: { wall: Millis; monotonic: Millis }
  #savedAt: Millis = -Infinity

  constructor(context: RecoveryContext) {
    const stored = context.files.readIfIntact<z.infer<typeof schema>>(file, schema)
    this.#context = context
    this.#unseen = stored?.unseen ?? []
    this.#last = { wall: stored?.seenUntil ?? context.now(), monotonic: context.clock() }
  }

  /** Call every few seconds. @returns the age of any time at this moment; see `certainAge` */
  read(): (time: Millis) => Millis {
    const wall = this.#context.now()
    const monotonic = this.#context.clock()
    const unseen = afterReading(this.#unseen, this.#last.wall + monotonic - this.#last.monotonic, wall)
    const isSaveDue = unseen !== this.#unseen || monotonic - this.#savedAt >= saveInterval
    this.#unseen = unseen
    this.#last = { wall, monotonic }
    if (isSaveDue) this.#save()
    return (time) => certainAge(unseen, time, wall)
  }

  #save(): void {
    this.#savedAt = this.#last.monotonic
    try {
      this.#context.files.write(file, { seenUntil: this.#last.wall, unseen: this.#unseen })
    } catch (error) {
      this.#context.log('warn', `cannot save the time: ${messageOf(error)}`)
    }
  }
}
