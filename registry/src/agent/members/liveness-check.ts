/**
 * Finds out which members respond right now. Gossip needs several seconds to declare a member failed, which is too slow for a
 * decision such as rebooting a host. The check sends ordinary gossip pings, which agents of every release answer, and does not change
 * the status of any member.
 */
import type { Clock } from '../../io/io.ts'
import { sharedRuns } from '../../lib/shared-runs.ts'
import { isLive, type Member, type Millis, type NodeName } from '../../model.ts'
import type { Deadlines } from '../deadlines.ts'
import type { GossipPool } from './gossip-pool.ts'

/** The transport of each attempt. Some networks lose all datagrams, so one attempt uses a connection. */
const attempts = ['datagram', 'frame', 'datagram', 'datagram'] as const
const attemptTimeout: Millis = 250
/** The most members that one check pings. More simultaneous acks could overflow the socket's buffer. */
const targetsMax = 200

export class LivenessCheck {
  readonly #clock: Clock
  readonly #deadlines: Deadlines
  readonly #pool: GossipPool
  /** As `AgentApi.unresponsiveMembers`. */
  readonly unresponsive: () => Promise<NodeName[]> = sharedRuns(() => this.#run())

  constructor(clock: Clock, deadlines: Deadlines, pool: GossipPool) {
    this.#clock = clock
    this.#deadlines = deadlines
    this.#pool = pool
  }

  async #run(): Promise<NodeName[]> {
    const pool = this.#pool
    const isServer = ({ tags }: Member) => Number(tags.role === 'consul')
    const others = pool
      .members()
      .filter((member) => isLive(member) && member.name !== pool.gossip.self.name)
      .sort((one, other) => isServer(other) - isServer(one))
    const pending = new Map(others.slice(0, targetsMax).map((member) => [member.name, member]))
    let onComplete = () => {}
    pool.watchAcks((name) => {
      if (pending.delete(name) && pending.size === 0) onComplete()
    })
    try {
      for (const via of attempts) {
        if (pending.size === 0 || this.#deadlines.stopped) break
        pool.ping([...pending.values()], via)
        await this.#deadlines.untilEvent(this.#clock.now() + attemptTimeout, (onEvent) => {
          onComplete = onEvent
          return () => {}
        })
      }
    } finally {
      pool.watchAcks(undefined)
    }
    const suspects = others.slice(targetsMax).filter(({ status }) => status === 'suspect')
    return [...pending.values(), ...suspects].map(({ name }) => name)
  }
}
