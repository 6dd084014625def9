/** An authorizer that records each permission check with the rule that decided it, to explain an answer. */
import type { Access, Authorizer, Decision, RequiredPermission, Resource } from './access.ts'

/** A group of permission checks that one rule decided in the same way. */
export interface CheckedPermission {
  /** The first permission checked in this group. */
  need: RequiredPermission
  decision: Decision
  names: Set<string>
}

export class AskedAuthorizer implements Authorizer {
  readonly #authorizer: Authorizer
  readonly #asked = new Map<string, CheckedPermission>()

  constructor(authorizer: Authorizer) {
    this.#authorizer = authorizer
  }

  get asked(): CheckedPermission[] {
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

  decision(need: RequiredPermission): Decision {
    return this.#authorizer.decision(need)
  }

  ask(need: RequiredPermission): Decision {
    return this.#add(need, false)
  }

  #add(need: RequiredPermission, isBelow: boolean): Decision {
    const decision = this.#authorizer.decision(need, isBelow)
    const key = JSON.stringify([need.resource, need.access, decision])
    const known = this.#asked.get(key)
    if (known === undefined) this.#asked.set(key, { need, decision, names: new Set([need.name]) })
    else known.names.add(need.name)
    return decision
  }
}
