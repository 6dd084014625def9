/** A value behind a single-use token. A new token revokes the one before; tokens expire after 30 s. */
import { newSecret } from '../../acl/secret-hash.ts'
import type { Io } from '../../io/io.ts'
import type { Millis } from '../../model.ts'

const tokenTtl: Millis = 30_000

export class SingleUseToken<T> {
  readonly #io: Pick<Io, 'clock' | 'cipher'>
  #issued: { token: string; until: Millis; value: T } | undefined

  constructor(io: Pick<Io, 'clock' | 'cipher'>) {
    this.#io = io
  }

  /** Issues a token, and revokes the one before. */
  issue(value: T): string {
    const token = newSecret(this.#io.cipher.randomBytes)
    this.#issued = { token, until: this.#io.clock.now() + tokenTtl, value }
    return token
  }

  /** Undefined when the token was revoked, redeemed before, or has expired. */
  redeem(token: string): T | undefined {
    const issued = this.#issued
    if (issued?.token !== token) return undefined
    this.#issued = undefined
    return this.#io.clock.now() < issued.until ? issued.value : undefined
  }
}
