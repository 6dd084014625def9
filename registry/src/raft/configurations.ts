/**
 * The cluster configurations in the log, from the one in force at the last snapshot on. The latest applies from the
 * moment it is appended (thesis §4.1), not only once it is committed; it stops applying when its entry is truncated.
 */
import { assert, Refused } from '../errors.ts'
import type { Index } from '../model.ts'
import { decodeConfiguration } from './codec.ts'
import type { Configuration, Entry, Server, ServerChange, ServerId } from './message.ts'
import { voters } from './quorum.ts'

interface IndexedConfiguration {
  index: Index
  configuration: Configuration
}

export const noConfiguration: Configuration = { cluster: '', servers: [] }

export class Configurations {
  /** The configurations, in log order. */
  #history: IndexedConfiguration[]
  /**
   * The position in `#history` of the last committed configuration. An empty log's "no cluster yet" counts as
   * committed.
   */
  #committed = 0

  constructor(configuration: Configuration, index: Index) {
    this.#history = [{ index, configuration }]
  }

  get latest(): Configuration {
    return (this.#history.at(-1) as IndexedConfiguration).configuration
  }
  get latestIndex(): Index {
    return (this.#history.at(-1) as IndexedConfiguration).index
  }
  get committed(): Configuration {
    return (this.#history[this.#committed] as IndexedConfiguration).configuration
  }
  get committedIndex(): Index {
    return (this.#history[this.#committed] as IndexedConfiguration).index
  }
  /** All configurations that may be in force on some server: the committed one and those after it. */
  get possible(): Configuration[] {
    return this.#history.slice(this.#committed).map(({ configuration }) => configuration)
  }

  /** The latest configuration at the time when the log ended at `index`. */
  at(index: Index): IndexedConfiguration {
    const dated = this.#history.findLast((each) => each.index <= index)
    assert(dated !== undefined, `the configuration at ${index} is not known any more`)
    return dated
  }

  append(entry: Entry): void {
    const configuration = decodeConfiguration(entry.data)
    const { cluster } = this.latest
    assert(
      cluster === '' || cluster === configuration.cluster,
      `entry ${entry.index} is of cluster ${configuration.cluster}, but this server belongs to cluster ${cluster}`,
    )
    this.#history.push({ index: entry.index, configuration })
  }

  truncate(from: Index): void {
    const kept = this.#history.filter(({ index }) => index < from)
    assert(
      kept.length > this.#committed,
      `the committed configuration at ${this.committedIndex} was cut off from ${from}`,
    )
    this.#history = kept
  }

  /** Marks the entries up to `through` as committed. */
  commit(through: Index): void {
    this.#committed = this.#history.findLastIndex(({ index }) => index <= through)
  }

  /** Drops configurations that only entries before the snapshot at `index` need. */
  compact(index: Index): void {
    const first = this.#history.indexOf(this.at(index))
    this.#history = this.#history.slice(first)
    this.#committed -= first
  }

  restart(configuration: Configuration, index: Index): void {
    this.#history = [{ index, configuration }]
    this.#committed = 0
  }
}

/** @throws Refused, with the reason, when `id` cannot bootstrap a cluster with this configuration. */
export function checkBootstrap({ cluster, servers }: Configuration, id: ServerId): void {
  if (cluster === '') throw new Refused('cannot bootstrap without a cluster ID')
  if (!servers.some((server) => server.id === id && server.voter)) {
    throw new Refused(`cannot bootstrap: this server, ${id}, is not among the voters`)
  }
  const ids = servers.map((server) => server.id)
  if (new Set(ids).size < ids.length || ids.includes('')) {
    throw new Refused(`cannot bootstrap: the server list has duplicates: ${ids.join(', ')}`)
  }
}

/**
 * The configuration after one change. At most one server gains or loses its vote, so that any majority of the old meets
 * any majority of the new (thesis §4.1). `add` of a known server changes its address or whether it votes.
 * @throws Refused, with the reason, when the change is invalid.
 */
export function configurationAfter(configuration: Configuration, change: ServerChange): Configuration {
  const servers = changedServers(configuration.servers, change)
  const after = { cluster: configuration.cluster, servers }
  if (voters(after).length === 0) throw new Refused(`cannot ${change.type} server ${change.id}: no voter would be left`)
  return after
}

function changedServers(servers: Server[], change: ServerChange): Server[] {
  const { id } = change
  const known = servers.find((server) => server.id === id)
  switch (change.type) {
    case 'add': {
      const server = { id, address: change.address, voter: change.voter }
      if (id === '' || change.address === '') throw new Refused('cannot add a server without an ID and an address')
      if (known !== undefined && known.address === server.address && known.voter === server.voter) {
        throw new Refused(`server ${id} is already a ${server.voter ? 'voter' : 'non-voter'} at ${server.address}`)
      }
      const other = servers.find((each) => each.id !== id && each.address === server.address)
      if (other !== undefined) {
        throw new Refused(
          `cannot add server ${id}: ${server.address} belongs to server ${other.id}; remove that server first`,
        )
      }
      return known === undefined ? [...servers, server] : servers.map((each) => (each.id === id ? server : each))
    }
    case 'promote':
      if (known === undefined) throw new Refused(`cannot promote server ${id}: it is not in the configuration`)
      if (known.voter) throw new Refused(`server ${id} is already a voter`)
      return servers.map((each) => (each.id === id ? { ...each, voter: true } : each))
    case 'remove':
      if (known === undefined) throw new Refused(`cannot remove server ${id}: it is not in the configuration`)
      return servers.filter((each) => each.id !== id)
    default:
      return change satisfies never
  }
}
