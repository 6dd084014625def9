/**
 * Turns faults of the host into notices once they have lasted: much is wrong for a moment while a host boots or is upgraded. Counts its own pauses and
 * reads no clock for that, so that a process that stood still reports nothing.
 */
import type { Millis } from 'registry/model'
import type { Notice } from 'registry/notices'

export interface HostFault extends Pick<Notice, 'kind'>, Partial<Pick<Notice, 'subject' | 'reason'>> {
  /** How long the fault may last without a notice. */
  grace?: Millis
}

interface LastingFaultsOptions {
  find(): Promise<HostFault[]>
  tell(notices: Notice[]): Promise<void>
  wall(): Millis
}

const calmPause: Millis = 15_000
const faultPause: Millis = 5_000
const usualGrace: Millis = 20_000

export class LastingFaults {
  readonly #options: LastingFaultsOptions
  #seen = new Map<string, { notice: Notice; graceLeft: Millis }>()
  /** Whether the agent may hold notices; at first it may have those of a former run. */
  #agentHasSome = true

  constructor(options: LastingFaultsOptions) {
    this.#options = options
  }

  /** @returns the pause until the next look */
  async look(): Promise<Millis> {
    const { find, tell, wall } = this.#options
    const seen = (await find()).map(({ grace = usualGrace, ...fault }) => {
      const key = `${fault.kind}/${fault.subject}`
      const former = this.#seen.get(key)
      const since = former?.notice.since ?? wall()
      const notice = { subject: '', service: '', reason: '', facts: {}, ...fault, since }
      return [key, { notice, graceLeft: former === undefined ? grace : former.graceLeft - faultPause }] as const
    })
    this.#seen = new Map(seen)
    const notices = [...this.#seen.values()].filter(({ graceLeft }) => graceLeft <= 0).map(({ notice }) => notice)
    this.#agentHasSome ||= notices.length > 0
    try {
      if (this.#agentHasSome) await tell(notices)
      this.#agentHasSome = notices.length > 0
    } catch (error) {
      // Consul and older agents take no notices, and some tokens may tell none. After other failures the next look tries again.
      if ([403, 404].includes((error as { status?: number }).status ?? 0)) this.#agentHasSome = false
    }
    return seen.length > 0 ? faultPause : calmPause
  }
}
