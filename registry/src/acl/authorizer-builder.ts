/**
 * Builds the authorizer of a token one policy or identity at a time, because large policies take hundreds of milliseconds together.
 * Any caller can do the next step, so concurrent requests share the work. No caller gets the authorizer before it has every rule.
 */
import type { Authorizer } from './access.ts'
import { RuleAuthorizer } from './rule-authorizer.ts'
import type { RuleReader } from './token-authorizer.ts'

export class AuthorizerBuilder {
  readonly #inputs: readonly unknown[]
  /** The readers that remain, with the next reader last. */
  readonly #pendingReaders: RuleReader[]
  readonly #authorizer: RuleAuthorizer

  /** @param inputs all values on which the authorizer depends */
  constructor(inputs: readonly unknown[], readers: readonly RuleReader[], allowsByDefault: boolean) {
    this.#inputs = inputs
    this.#pendingReaders = readers.toReversed()
    this.#authorizer = new RuleAuthorizer([], allowsByDefault)
  }

  hasInputs(inputs: readonly unknown[]): boolean {
    return inputs.length === this.#inputs.length && inputs.every((input, at) => input === this.#inputs[at])
  }

  get isFinished(): boolean {
    return this.#pendingReaders.length === 0
  }

  /** @throws Refused for rules that cannot be parsed, and again at every later call */
  step(): void {
    this.#authorizer.add(this.#pendingReaders.at(-1)?.() ?? [])
    this.#pendingReaders.pop()
  }

  /** Does the remaining steps at once. @throws Refused */
  finish(): Authorizer {
    while (!this.isFinished) this.step()
    return this.#authorizer
  }
}
