/**
 * Tells the agent which containers should be instances but are not: those that crashed (`crashes.ts`), and those whose
 * registration it refuses. The agent makes problems of them. Writes nothing while there is nothing to tell.
 */
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import { type Client, UnexpectedAnswer } from 'registry/client'
import { containerNotices } from 'registry/container-marks'
import type { Millis } from 'registry/model'
import { NoticeDebouncer } from 'registry/notice-debouncer'
import type { Notice } from 'registry/notices'
import type { Owner } from '../services/owner.ts'
import { type Clocks, Crashes } from './crashes.ts'

/** Notices are sent again at this interval: well within their lease, and soon enough for an agent that lost them. */
const repeatInterval: Millis = 30_000
/** A refusal must last this long for a notice: an agent that starts or stops may refuse a registration once. */
const refusalGracePeriod: Millis = 5_000

export interface Refusal {
  /** The container's name. */
  container: string
  service: string
  reason: string
}

export class ContainerNotices {
  readonly crashes: Crashes
  readonly #client: Client
  readonly #clocks: Clocks
  readonly #debouncer = new NoticeDebouncer(refusalGracePeriod)
  #refusals: Notice[] = []
  /** The notices that were sent last; undefined until the former registrator's list was fetched from the agent. */
  #reported: readonly unknown[] | undefined
  #reportedAt: Millis = Number.NEGATIVE_INFINITY

  constructor(client: Client, clocks: Clocks) {
    this.#client = client
    this.#clocks = clocks
    this.crashes = new Crashes(clocks)
  }

  /** @param refusals all of one reconciliation */
  setRefusals(refusals: readonly Refusal[]): void {
    // The last refusal of a container counts, and its main port has the shortest service name.
    const sorted = refusals.toSorted(
      (one, other) => other.service.length - one.service.length || (one.service < other.service ? 1 : -1),
    )
    const conditions = sorted.map(({ container, ...rest }) => ({
      kind: containerNotices.refusal,
      subject: container,
      ...rest,
    }))
    this.#refusals = this.#debouncer.update(conditions, this.#clocks.clock(), this.#clocks.wallClock())
  }

  /** @throws Error when the agent does not answer, or refuses */
  async report(owner: Owner): Promise<void> {
    const { agent, catalog } = this.#client
    const now = this.#clocks.clock()
    // Several engines may share one agent.
    const source = `registrator-${crc32(`${owner.id} ${owner.engine}`).toString(16)}`
    if (this.#reported === undefined) {
      const former = await agent.notices(source).catch(unlessUnknown)
      this.crashes.restore(former)
      this.#reported = former
    }
    const notices = [...this.crashes.notices(), ...this.#refusals]
    const isRepeatDue = notices.length > 0 && now - this.#reportedAt >= repeatInterval
    if (!isRepeatDue && isDeepStrictEqual(notices, this.#reported)) return
    await agent.tellNotices(source, notices).catch(unlessUnknown)
    this.#reported = notices
    this.#reportedAt = now
    await this.crashes.dismissReplaced(async () => Object.keys((await catalog.services()).value))
  }
}

/** Consul knows no notices. */
function unlessUnknown(error: unknown): never[] {
  if (error instanceof UnexpectedAnswer && error.status === 404) return []
  throw error
}
