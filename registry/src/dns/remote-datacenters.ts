/**
 * Looks up names and executes prepared queries in other datacenters. Identical requests in flight are coalesced: all of them wait
 * for one reply. Does not retry, and caches nothing.
 */
import type { DatacentersApi, LookupResult, QueryParameters, QueryResult } from '../agent/agent-api.ts'
import { NoPath } from '../errors.ts'
import type { Log } from '../io/io.ts'
import type { Millis } from '../model.ts'
import type { RemoteLookup } from './answer.ts'

/** The timeout of a remote lookup: shorter than the five seconds or so after which resolvers retry or give up. */
export const remoteTimeout: Millis = 2_000
/** The most queries that wait for replies, over all datacenters; further ones get SERVFAIL at once. */
const waitingMax = 10_000

export class RemoteDatacenters {
  readonly #remote: Pick<DatacentersApi, 'knows' | 'lookUp' | 'executeQuery'>
  readonly #log: Log
  readonly #inFlight = new Map<string, Promise<unknown>>()
  #waiting = 0

  constructor(remote: Pick<DatacentersApi, 'knows' | 'lookUp' | 'executeQuery'>, log: Log) {
    this.#remote = remote
    this.#log = log
  }

  /** False: the datacenter certainly does not exist. */
  mayExist(datacenter: string): boolean {
    return this.#remote.knows(datacenter) !== false
  }

  /** True: the datacenter certainly exists. */
  exists(datacenter: string): boolean {
    return this.#remote.knows(datacenter) === true
  }

  /** `unknown`: the datacenter does not exist; undefined: no server there replied in time. Never rejects. */
  lookUp({ datacenter, query }: RemoteLookup): Promise<LookupResult | 'unknown' | undefined> {
    const ask = () => this.#remote.lookUp(datacenter, query, remoteTimeout)
    return this.coalesce(JSON.stringify(['find', datacenter, query]), () => this.#attempt(datacenter, ask))
  }

  /** `unknown`: the datacenter or its prepared query does not exist; undefined: no reply in time, or it failed. Never rejects. */
  executeQuery(datacenter: string, name: string, asked: QueryParameters): Promise<QueryResult | 'unknown' | undefined> {
    const ask = async () =>
      (await this.#remote.executeQuery(datacenter, { name, asked }, remoteTimeout)) ?? ('unknown' as const)
    return this.coalesce(JSON.stringify(['query', datacenter, name, asked]), () => this.#attempt(datacenter, ask))
  }

  /** The result of `ask`, which runs once at a time for each key; undefined: too many callers wait already. */
  async coalesce<T>(key: string, ask: () => Promise<T>): Promise<T | undefined> {
    if (this.#waiting >= waitingMax) return undefined
    this.#waiting++
    try {
      let pending = this.#inFlight.get(key) as Promise<T> | undefined
      if (pending === undefined) {
        pending = ask().finally(() => this.#inFlight.delete(key))
        this.#inFlight.set(key, pending)
      }
      return await pending
    } finally {
      this.#waiting--
    }
  }

  async #attempt<T>(datacenter: string, ask: () => Promise<T>): Promise<T | 'unknown' | undefined> {
    try {
      return await ask()
    } catch (error) {
      if (error instanceof NoPath) return 'unknown'
      this.#log('debug', 'dns', 'another datacenter did not respond', { datacenter, error: (error as Error).message })
      return undefined
    }
  }
}
