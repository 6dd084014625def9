/**
 * Executes prepared queries for DNS. Returns no promise unless the query is another datacenter's, or finds nothing here and fails
 * over to others.
 */
import type { QueriesApi, QueryParameters, QueryResult } from '../agent/agent-api.ts'
import type { Log } from '../io/io.ts'
import { formatIp } from '../lib/ip.ts'
import type { NodeName } from '../model.ts'
import type { PreparedQueryName } from './answer.ts'
import { type RemoteDatacenters, remoteTimeout } from './remote-datacenters.ts'

/** `unknown`: the query does not exist; undefined: it could not be executed. */
export type PreparedQueryOutcome = QueryResult | 'unknown' | undefined

export class PreparedQueries {
  readonly #queries: Omit<QueriesApi, 'execute' | 'restrictedTo'>
  readonly #agent: NodeName
  readonly #elsewhere: RemoteDatacenters | undefined
  readonly #log: Log

  /** @param elsewhere undefined: there is no other datacenter */
  constructor(
    queries: Omit<QueriesApi, 'execute' | 'restrictedTo'>,
    agent: NodeName,
    elsewhere: RemoteDatacenters | undefined,
    log: Log,
  ) {
    this.#queries = queries
    this.#agent = agent
    this.#elsewhere = elsewhere
    this.#log = log
  }

  /** @param ip the address of the client or its network; '' if unknown */
  execute({ name, datacenter }: PreparedQueryName, ip: string): PreparedQueryOutcome | Promise<PreparedQueryOutcome> {
    const asked: QueryParameters = { near: '', ip, agent: this.#agent, limit: 0, connect: false }
    const elsewhere = this.#elsewhere
    if (datacenter !== undefined) {
      return elsewhere?.mayExist(datacenter) === true ? elsewhere.executeQuery(datacenter, name, asked) : 'unknown'
    }
    try {
      const query = this.#queries.resolve(name)
      if (query === undefined) return 'unknown'
      const here = this.#queries.executeLocally(query, asked)
      if (here.instances.length > 0 || elsewhere === undefined || !this.#queries.hasFailover(query)) return here
      // One failover at a time for all queries of the same instances.
      const key = JSON.stringify(['failover', query.service])
      return elsewhere
        .coalesce(key, () => this.#queries.failOver(query, asked, here, remoteTimeout))
        .then(
          // It may have been started by another query of the same instances, with another TTL.
          (found) => found && { ...found, ttl: here.ttl },
        )
    } catch (error) {
      this.#log('debug', 'dns', 'could not execute a prepared query', { name, error: (error as Error).message })
      return undefined
    }
  }
}

/** The address in a client subnet option (RFC 7871), with zeros for the octets that it leaves out. */
export function subnetAddress(option: { octets: string } | undefined): string | undefined {
  if (option === undefined) return undefined
  const octets = [...option.octets].map((octet) => octet.charCodeAt(0))
  const length = octets[1] === 1 ? 4 : 16
  const address = octets.slice(4, 4 + length)
  while (address.length < length) address.push(0)
  return formatIp(address)
}
