/** Which hosts run, and whether the cluster can spare a voter. All units of a host share one list, so that idle units cause no requests. */
import type { Client } from 'registry/client'
import { isReadReplica, type Millis } from 'registry/model'

const aliveStatus = 1
const refreshInterval: Millis = 5000

export class RunningHosts {
  /** The host that `host reboot` is rebooting. It stays a standby, because a spare host would need a copy of all data. */
  rebootingHost: string | undefined
  readonly #clock: () => Millis
  #names: string[] | undefined
  #areFew = false
  #requestedAt: Millis = -Infinity

  constructor(clock: () => Millis) {
    this.#clock = clock
  }

  /** Whether the loss of a further voter would end the quorum. False until the first read. */
  get areFew(): boolean {
    return this.#areFew
  }

  get isOutdated(): boolean {
    return this.#clock() - this.#requestedAt >= refreshInterval
  }

  /** `unknown` until the first read. */
  stateOf(host: string): 'running' | 'down' | 'unknown' {
    if (this.#names === undefined) return 'unknown'
    return this.#names.includes(host) ? 'running' : 'down'
  }

  /** Needs no quorum. */
  async read({ agent, status }: Client): Promise<void> {
    this.#requestedAt = this.#clock()
    const [{ value: members }, { value: voters }] = await Promise.all([agent.members(), status.peers()])
    const running = members.filter(({ Status }) => Status === aliveStatus)
    const servers = running.filter(({ Tags }) => Tags.role === 'consul' && !isReadReplica(Tags))
    const quorum = Math.floor(voters.length / 2) + 1
    this.#names = running.map(({ Name }) => Name)
    // A new server runs before it votes.
    this.#areFew = Math.min(voters.length, servers.length) <= quorum
  }
}
