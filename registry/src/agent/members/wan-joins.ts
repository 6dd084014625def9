/**
 * Keeps the WAN pool together without an operator. The servers of one datacenter join each other to it (Consul's "flood join"),
 * and a restarted server rejoins the datacenters that it knew.
 */
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { type Address, isLive, type Member, type Millis } from '../../model.ts'
import type { Deadlines } from '../deadlines.ts'
import { serverOf } from '../servers/bootstrap.ts'
import type { GossipPool } from './gossip-pool.ts'
import { namesakes } from './namesakes.ts'

/** A server as it was last seen in the WAN pool. */
export interface WanAddress {
  datacenter: string
  /** `host:port` of its WAN gossip. */
  address: string
}

interface WanJoinsOptions {
  io: Pick<Io, 'clock' | 'log'>
  deadlines: Deadlines
  datacenter: string
  self: string
  wan: GossipPool
  /** Members of the LAN pool. */
  lan(): Member[]
  join(address: string): Promise<unknown>
  /** Servers of other datacenters, as saved before the restart. */
  saved: readonly WanAddress[]
  /** Saves them for the next start. */
  save(known: WanAddress[]): void
}

const floodPause: Millis = 500
const floodPauseMax: Millis = 10_000
const rejoinMin: Millis = 1_000
const rejoinMax: Millis = 60_000
const savedMax = 64
/** The delay before names are checked: a server may join the WAN pool before the LAN pool. */
const nameCheckDelay: Millis = 30_000

export class WanJoins {
  readonly #options: WanJoinsOptions
  #flooding = false
  #nameCheckScheduled = false
  /** Names of datacenters that two clusters have had for `nameCheckDelay`. */
  readonly #reported = new Set<string | undefined>()
  #stopped = false

  constructor(options: WanJoinsOptions) {
    this.#options = options
  }

  stop(): void {
    this.#stopped = true
  }

  /** A member of either pool has changed. */
  wake(): void {
    if (this.#flooding || this.#stopped || this.#missing().length === 0) return
    this.#flooding = true
    void this.#flood()
  }

  /** A member joined the WAN pool, left it or failed. */
  onWanChange(): void {
    if (!this.#stopped) this.#options.save(this.#addressesToSave())
    this.wake()
    this.#checkDatacenterNames()
  }

  /** A server of both clusters, for each datacenter name that two clusters in the pool have. */
  namesakes(): [Member, Member][] {
    return this.#namesakesNow().filter(([{ tags }]) => this.#reported.has(tags.dc))
  }

  #checkDatacenterNames(): void {
    const { io, deadlines } = this.#options
    const names = new Set(this.#namesakesNow().map(([{ tags }]) => tags.dc))
    for (const name of this.#reported) if (!names.has(name)) this.#reported.delete(name)
    if (this.#nameCheckScheduled || names.size === this.#reported.size) return
    this.#nameCheckScheduled = true
    deadlines.at(io.clock.now() + nameCheckDelay, () => {
      this.#nameCheckScheduled = false
      if (this.#stopped || deadlines.stopped) return
      for (const [one, other] of this.#namesakesNow()) {
        const { dc } = one.tags
        if (!names.has(dc) || this.#reported.has(dc)) continue
        this.#reported.add(dc)
        const what = `${one.name} and ${other.name} in the WAN pool belong to two clusters that both use the datacenter name "${dc}"`
        io.log('warn', 'consul', `${what}; give one cluster a different -datacenter`)
      }
      this.#checkDatacenterNames()
    })
  }

  #namesakesNow(): [Member, Member][] {
    const { datacenter, lan, wan } = this.#options
    const known = new Set(lan().map(({ name }) => `${name}.${datacenter}`))
    return namesakes(wan.members(), wan.gossip.self, ({ name, tags }) => tags.dc === datacenter && !known.has(name))
  }

  /** Joins the datacenters known before the restart, until a server of each is in the pool. */
  async rejoin(): Promise<void> {
    const { io, deadlines, join, saved } = this.#options
    let pause = rejoinMin
    for (let attempt = 1; !this.#stopped && !deadlines.stopped; attempt++) {
      const missing = saved.filter(({ datacenter }) => !this.#isConnected(datacenter))
      if (missing.length === 0) return
      const names = [...new Set(missing.map(({ datacenter }) => datacenter))].join(', ')
      if (attempt === 1) io.log('info', 'serf', `Attempting re-join to previously known datacenters: ${names}`)
      await Promise.all(missing.map(({ address }) => join(address).catch(() => 0)))
      await deadlines.until(io.clock.now() + pause)
      pause = Math.min(pause * 2, rejoinMax)
    }
  }

  async #flood(): Promise<void> {
    const { io, deadlines, join } = this.#options
    let pause = floodPause
    while (!this.#stopped && !deadlines.stopped) {
      const missing = this.#missing()
      if (missing.length === 0) break
      for (const { name, address } of missing) {
        try {
          await join(addressText(address))
          io.log('debug', 'consul', `Successfully performed flood-join for server ${name}`)
        } catch (error) {
          io.log('debug', 'consul', `Failed to flood-join server ${name}: ${(error as Error).message}`)
        }
      }
      await deadlines.until(io.clock.now() + pause)
      pause = Math.min(pause * 2, floodPauseMax)
    }
    this.#flooding = false
  }

  /** Live servers of this datacenter that are not in the WAN pool, with the WAN addresses from their tags. */
  #missing(): { name: string; address: Address }[] {
    const { datacenter, self, lan, wan } = this.#options
    return lan().flatMap((member) => {
      const port = Number(member.tags.wan_join_port ?? 0)
      const here = member.name === self || !isLive(member) || serverOf(member, datacenter) === undefined
      if (here || !(port > 0 && port < 65_536)) return []
      const known = wan.gossip.get(`${member.name}.${datacenter}`)
      return known !== undefined && isLive(known)
        ? []
        : [{ name: member.name, address: { host: member.address.host, port } }]
    })
  }

  #isConnected(datacenter: string): boolean {
    return this.#options.wan.members().some((member) => member.tags.dc === datacenter && isLive(member))
  }

  /**
   * Live servers first, then failed ones, then the saved servers of datacenters that have not been found again since the restart.
   */
  #addressesToSave(): WanAddress[] {
    const { wan, datacenter, saved } = this.#options
    const members = wan.members().filter(({ tags }) => tags.dc !== undefined && tags.dc !== datacenter)
    const known = (member: Member) => ({ datacenter: member.tags.dc ?? '', address: addressText(member.address) })
    const live = members.filter(isLive)
    const silent = members.filter(({ status }) => status === 'failed')
    const heardOf = new Set(members.map(({ tags }) => tags.dc))
    const before = saved.filter((each) => !heardOf.has(each.datacenter))
    return [...live.map(known), ...silent.map(known), ...before].slice(0, savedMax)
  }
}
