/**
 * The services and sessions that a false alarm would harm. The simulator (`false-alarm-run.ts`) and real processes
 * (`test/soak/busy-cores.ts`) use the same workload.
 */
import type { Millis } from '../../src/model.ts'

/** Sends an HTTP request to an agent. Resolves to the body, or to undefined unless the status is 200. */
export type Send = (host: string, method: string, path: string, body?: string) => Promise<string | undefined>

export interface Alarms {
  /** The number of Raft terms that began. */
  elections: number
  lostSessions: number
  emptyResponses: number
}

/** The shortest TTL that Consul accepts is 10 s. Consul's clients renew after half of the TTL. */
export const renewalInterval: Millis = 5000

interface Lock {
  host: string
  key: string
  session: string
  hasTtl: boolean
}

export class Workload {
  /** The hosts of the healthy instances of each service. */
  readonly services: ReadonlyMap<string, readonly string[]>
  responses = 0
  emptyResponses = 0
  /** The number of DNS responses that lacked a healthy instance, including the empty responses. */
  incompleteResponses = 0
  readonly #hosts: readonly string[]
  readonly #send: Send
  readonly #locks: Lock[] = []

  constructor(hosts: readonly string[], send: Send) {
    this.#hosts = hosts
    this.#send = send
    this.services = new Map([
      ['web', hosts],
      ['pair', hosts.slice(0, 2)],
      ...hosts.map((host) => [`db-${host}`, [host]] as const),
    ])
  }

  /** Registers the services. Each host takes two locks: with a session that depends on `serfHealth`, and with a TTL. */
  async begin(): Promise<void> {
    const register = (host: string, service: object) =>
      this.#require(host, 'PUT', '/v1/agent/service/register', JSON.stringify(service))
    for (const [Name, hosts] of this.services) for (const host of hosts) await register(host, { Name, Port: 80 })
    // A critical instance is no replacement for the only healthy instance.
    await register(this.#hosts[0]!, { Name: `db-${this.#hosts[1]}`, Port: 80, Check: { TTL: '1h' } })
    for (const host of this.#hosts) {
      await this.#lock(host, false)
      await this.#lock(host, true)
    }
  }

  /** Renews the host's session with a TTL once. `lostSessions` shows whether the renewals were sufficient. */
  async renew(host: string): Promise<void> {
    const { session } = this.#locks.find((lock) => lock.host === host && lock.hasTtl)!
    await this.#send(host, 'PUT', `/v1/session/renew/${session}`)
  }

  countResponse(service: string, instances: number): void {
    this.responses++
    if (instances === 0) this.emptyResponses++
    if (instances < this.services.get(service)!.length) this.incompleteResponses++
  }

  /** The number of sessions that have lost their lock, in a consistent read at `host`. */
  async lostSessions(host: string): Promise<number> {
    const text = await this.#require(host, 'GET', '/v1/kv/locks/?recurse&consistent')
    const holders = new Map((JSON.parse(text) as { Key: string; Session?: string }[]).map((kv) => [kv.Key, kv.Session]))
    return this.#locks.filter(({ key, session }) => holders.get(key) !== session).length
  }

  async #lock(host: string, hasTtl: boolean): Promise<void> {
    const options = hasTtl ? { TTL: `${2 * renewalInterval}ms`, Checks: [] } : { Checks: ['serfHealth'] }
    const { ID: session } = JSON.parse(await this.#require(host, 'PUT', '/v1/session/create', JSON.stringify(options)))
    const key = `locks/${host}-${hasTtl ? 'ttl' : 'health'}`
    const acquired = await this.#require(host, 'PUT', `/v1/kv/${key}?acquire=${session}`, key)
    if (acquired.trim() !== 'true') throw new Error(`expected to acquire ${key}, received ${acquired}`)
    this.#locks.push({ host, key, session, hasTtl })
  }

  async #require(...request: Parameters<Send>): Promise<string> {
    const text = await this.#send(...request)
    if (text === undefined) throw new Error(`expected status 200 for: ${request.join(' ')}`)
    return text
  }
}
