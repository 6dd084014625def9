/** `force-leave`: turns a failed member into one that left. Reports when the member is alive after all and stays. */
import { NotFound } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Millis, NodeName } from '../../model.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Pools } from './pools.ts'

/** How long to wait for the member's answer to a ping. If it answers later, only the log reports it. */
const answerWait: Millis = 500

export class ForcedLeaves {
  readonly #io: Io
  readonly #deadlines: Deadlines
  readonly #pools: Pools
  readonly #waiters = new Map<NodeName, Set<() => void>>()

  constructor(io: Io, deadlines: Deadlines, pools: Pools) {
    this.#io = io
    this.#deadlines = deadlines
    this.#pools = pools
  }

  /** As `AgentApi.forceLeave`. @param prune also remove it from the members */
  async force(name: NodeName, prune: boolean, onlyWan: boolean): Promise<'stays' | undefined> {
    const waiting = this.#waiters.getOrInsert(name, new Set())
    const { promise: stays, resolve } = Promise.withResolvers<'stays'>()
    const done = () => resolve('stays')
    waiting.add(done)
    try {
      if (!this.#pools.forceLeave(name, prune, onlyWan)) throw new NotFound(`agent: No node found with name '${name}'`)
      if (!this.#isLive(name)) return undefined
      const timeout = this.#deadlines.until(this.#io.clock.now() + answerWait)
      return await Promise.race([stays, timeout.then(() => undefined)])
    } finally {
      waiting.delete(done)
      if (waiting.size === 0) this.#waiters.delete(name)
    }
  }

  /** The member is alive: it answered the ping. */
  stays(name: NodeName): void {
    for (const done of this.#waiters.get(name) ?? []) done()
  }

  #isLive(name: NodeName): boolean {
    const members = [...this.#pools.members('lan'), ...this.#pools.members('wan')]
    return members.some((member) => member.name === name && member.status === 'alive')
  }
}
