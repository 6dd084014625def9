/**
 * Logs what happens in the gossip pools, in the words of Serf and Consul where they have some. Warnings that would repeat
 * themselves are throttled.
 */
import type { GossipEvent } from '../../gossip/gossip.ts'
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { LogThrottle } from '../../io/log-throttle.ts'
import type { Member } from '../../model.ts'
import type { Pool } from '../agent-api.ts'
import type { AgentOptions } from '../agent-options.ts'
import { serverOf } from '../servers/bootstrap.ts'
import { addressMismatch } from './address-mismatch.ts'

const memberText = { join: 'Join', leave: 'Leave', failed: 'Failed', update: 'Update', reap: 'Reap' } as const

export class GossipLog {
  readonly #io: Pick<Io, 'clock' | 'log'>
  readonly #agent: Pick<AgentOptions, 'name' | 'datacenter' | 'advertise'>
  readonly #throttle: LogThrottle

  constructor(io: Pick<Io, 'clock' | 'log'>, agent: Pick<AgentOptions, 'name' | 'datacenter' | 'advertise'>) {
    this.#io = io
    this.#agent = agent
    this.#throttle = new LogThrottle(io.log)
  }

  tick(): void {
    this.#throttle.tick(this.#io.clock.now())
  }

  event(pool: Pool, event: GossipEvent): void {
    const { log } = this.#io
    if ('member' in event) this.#member(pool, event.type, event.member)
    else if (event.type === 'warning') log('warn', 'serf', event.reason)
    else if (event.type === 'suspect') log('info', 'serf', `Suspect ${event.name} has failed, no acks received`)
    else if (event.type === 'refuted') this.#refuted(pool, event.name)
    else if (event.type === 'reachable') log('info', 'serf', `${event.name} is reachable over UDP again`)
    else if (event.type === 'stays') this.#stays(pool, event.name)
    else if (event.type === 'conflict') {
      const { name, ours, other } = event
      const addresses = `${addressText(ours.address)} and ${addressText(other.address)}`
      log('warn', 'serf', `Conflicting address for ${name}: ${addresses}`)
    }
  }

  #member(pool: Pool, type: keyof typeof memberText, member: Member): void {
    const { log } = this.#io
    log('info', 'serf', `EventMember${memberText[type]}: ${member.name} ${member.address.host}`)
    const { datacenter, advertise } = this.#agent
    const mismatch =
      type === 'join' && !this.#isSelf(pool, member.name)
        ? addressMismatch(advertise[pool], member.address, member.name)
        : undefined
    if (mismatch !== undefined) this.#warn(mismatch)
    const memberDatacenter = pool === 'lan' ? datacenter : (member.tags.dc ?? '')
    const server = serverOf(member, memberDatacenter)
    if (server === undefined || type === 'update') return
    const where = `${member.name} (Addr: ${addressText(server.rpcAddress)}) (DC: ${memberDatacenter})`
    log('info', 'consul', `${type === 'join' ? 'adding' : 'removing'} ${pool.toUpperCase()} server ${where}`)
  }

  #refuted(pool: Pool, name: string): void {
    if (!this.#isSelf(pool, name)) {
      this.#io.log('info', 'serf', `${name} is no longer suspected of having failed`)
      return
    }
    this.#warn(
      'Refuting a suspicion: other agents could not reach this agent at ' +
        `${addressText(this.#agent.advertise[pool])}; if this continues, check that UDP and ` +
        'TCP traffic can reach that address, or choose a different -advertise address',
    )
  }

  #stays(pool: Pool, name: string): void {
    // For a server of this datacenter the LAN pool has logged it.
    if (pool === 'wan' && name.endsWith(`.${this.#agent.datacenter}`)) return
    const remedy = 'to remove it, stop its agent or run `leave` on that host'
    this.#io.log('warn', 'serf', `force-leave did not remove ${name}, because it is still alive; ${remedy}`)
  }

  /** This agent has another name in each pool. */
  #isSelf(pool: Pool, name: string): boolean {
    return name === (pool === 'lan' ? this.#agent.name : `${this.#agent.name}.${this.#agent.datacenter}`)
  }

  #warn(message: string): void {
    this.#throttle.warn(message, this.#io.clock.now(), 'serf', message)
  }
}
