/**
 * A text for each service and check that was registered here, changed or removed, until the catalog has the change: why
 * it was made, and which token removed it. Not on disk: differences found after a restart get another note.
 */
import { BoundedCache } from '../../lib/bounded-cache.ts'
import type { CheckId, ServiceId } from '../../model.ts'

/** The size limit of all notes: a registration that changes nothing in the catalog leaves its note here. */
const charactersMax = 256 * 1024

/** A service or a check that is registered at this agent. */
export type Registered = { service: ServiceId } | { check: CheckId }

export class RegistrationNotes {
  readonly #notes = new BoundedCache<string, string>(charactersMax)

  /** @param note undefined: there is none, and the one before does not count any more */
  set(registered: Registered, note: string | undefined): void {
    const key = keyOf(registered)
    if (note === undefined) this.#notes.delete(key)
    else this.#notes.set(key, note, key.length + note.length)
  }

  get(registered: Registered): string | undefined {
    return this.#notes.get(keyOf(registered))
  }
}

function keyOf(registered: Registered): string {
  return 'service' in registered ? `service ${registered.service}` : `check ${registered.check}`
}
