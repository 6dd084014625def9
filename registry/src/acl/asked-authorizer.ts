/** An authorizer that records each permission check with the rule that decided it, to explain an answer. */
import type { Access, Authorizer, Need, Resource, Ruling } from './access.ts'

/** A group of permission checks that one rule decided in the same way. */
export interface AskedNeed {
  /** The first permission checked in this group. */
  need: Need
  ruling: Ruling
  names: Set<string>
}

export class AskedAuthorizer implements Authorizer {
  readonly #authorizer: Authorizer
  readonly #asked = new Map<string, AskedNeed>()

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer
  }

  get asked(): AskedNeed[] {
    return [...this.#asked.values()]
  }

  allows(resource: Resource, access: Access, name: string): boolean {
    return this.ask({ resource, access, name }).allowed
  }

  allowsAllBelow(resource: Resource, access: Access, prefix: string): boolean {
    const allowed = this.#authorizer.allowsAllBelow(resource, access, prefix)
    // A refused read is followed by checks of each row.
    if (allowed || access !== 'read') this.#add({ resource, access, name: prefix }, true)
    return allowed
  }

  ruling(need: Need): Ruling {
    return this.#authorizer.ruling(need)
  }

  ask(need: Need): Ruling {
    return this.#add(need, false)
  }

  #add(need: Need, isBelow: boolean): Ruling {
    const ruling = this.#authorizer.ruling(need, isBelow)
    const key = JSON.stringify([need.resource, need.access, ruling])
    const known = this.#asked.get(key)
    if (known === undefined) this.#asked.set(key, { need, ruling, names: new Set([need.name]) })
    else known.names.add(need.name)
    return ruling
  }
}
