/** The leader's log of logins. Anybody can attempt a login, so warnings are throttled and their length is limited. It never contains a JWT. */
import type { Io } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import { shortened } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'

const textLengthMax = 400

const cut = (text: unknown) => (typeof text === 'string' ? text.slice(0, textLengthMax).toWellFormed() : undefined)

export class LoginLog {
  readonly #io: Pick<Io, 'clock' | 'log'>
  readonly #throttle: LogThrottle

  constructor(io: Pick<Io, 'clock' | 'log'>) {
    this.#io = io
    this.#throttle = new LogThrottle(io.log)
  }

  /** @param missing the variables whose claims the JWT lacks: a misspelled claim in a mapping shows only here */
  success(method: string, accessorID: string, subject: unknown, missing: readonly string[]): void {
    const fields = { method, accessorID, sub: cut(subject) }
    this.#io.log('info', 'acl', 'Login', missing.length === 0 ? fields : { ...fields, missing: shortened(missing, 10) })
  }

  /** @param subject the `sub` claim, if the signature is valid */
  failure(method: string, reason: string, subject: unknown): void {
    this.#warn(`Login with auth method "${method}" failed: ${cut(reason)}`, cut(subject))
  }

  misaddressedClaim(method: string, advice: string): void {
    this.#warn(`The binding rules of auth method "${method}" cannot read a claim: ${cut(advice)}`)
  }

  tick(now: Millis): void {
    this.#throttle.tick(now)
  }

  /** The message has the method and the reason, because the throttle repeats it without the fields. */
  #warn(message: string, sub?: string): void {
    this.#throttle.warn(message, this.#io.clock.now(), 'acl', message, sub === undefined ? {} : { sub })
  }
}
