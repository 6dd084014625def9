/** Keeps this host's copy of the table of peers (`peer-table.ts`) up to date and saved, and this host's row in the cluster's table. */
import { isDeepStrictEqual } from 'node:util'
import { nextIndex, type ReadResult } from 'registry/client'
import type { Millis } from 'registry/model'
import type { NetworkPeersShape, TunnelHostShape } from 'registry/network-peers'
import type { NetworkContext } from '../context.ts'
import type { HostEntry } from '../host-entries.ts'
import { loadPeerTable, savePeerTable } from './peer-file.ts'
import { emptyTable, isNewer, listingKey, type PeerTable, updatedTable, wasRemoved } from './peer-table.ts'

interface WatchOptions {
  signal: AbortSignal
  /** Never rejects. */
  pause: (time: Millis) => Promise<void>
}

/** The pause after a failed read. */
const retryPause: Millis = 500

export class TableCopy {
  readonly #context: NetworkContext
  readonly #onChange: () => void
  #table = emptyTable
  #queue: Promise<unknown> = Promise.resolve()

  constructor(context: NetworkContext, onChange: () => void) {
    this.#context = context
    this.#onChange = onChange
  }

  get table(): PeerTable {
    return this.#table
  }

  async load(): Promise<void> {
    this.#table = await loadPeerTable(this.#context)
  }

  /** Follows the local agent's copy, which needs no leader. Runs until the signal fires. */
  async watch({ signal, pause }: WatchOptions): Promise<void> {
    for (let index = 0; !signal.aborted;) {
      try {
        const result = await this.#context.client.network.peers({ index, stale: true, signal })
        if (isNewer(result.index, this.#table)) await this.#accept(result, () => isNewer(result.index, this.#table))
        else if (result.index !== this.#table.Index) await this.confirm()
        index = nextIndex(index, result.index)
      } catch {
        index = 0
        await pause(retryPause)
      }
    }
  }

  /** Reads the leader's table. @throws Error without a leader */
  async confirm(): Promise<void> {
    const before = this.#table
    const result = await this.#context.client.network.peers({ consistent: true })
    // The watch may have received a later table in the meantime.
    await this.#accept(result, () => this.#table === before || isNewer(result.index, this.#table))
  }

  /** Writes this host's row if it is missing or differs. @returns a sentence for the health check if the host has no correct row */
  async publish(row: TunnelHostShape): Promise<string | undefined> {
    const isListed = () =>
      this.#table.ListedAt !== undefined &&
      !this.#table.IsUnlisted &&
      this.#table.Hosts.some((each) => isDeepStrictEqual({ ...each, ...row }, each))
    if (isListed()) return undefined
    try {
      await this.confirm()
      if (wasRemoved(this.#table))
        return 'this host was removed from the table of peers: other hosts refuse its packets. To add it again, run "scripts/join.sh --tunnel" with a new join token'
      if (isListed()) return undefined
      const { Name, ...request } = row
      await this.#context.client.network.setHost(Name, request)
      await this.confirm()
      return undefined
    } catch (error) {
      return `this host cannot update its row in the table of peers: ${(error as Error).message}`
    }
  }

  /** Deletes the row of a host whose agent has moved out of the tunnel again. @returns a sentence for the health check if the row stays */
  async withdraw(own: HostEntry | undefined): Promise<string | undefined> {
    const hasRow = this.#table.Hosts.some(({ Name }) => Name === own?.host)
    // Other hosts must first have an entry without the mark, or they would drop this host.
    if (!hasRow || own?.meta === undefined || listingKey in own.meta) return undefined
    try {
      await this.#context.client.network.removeHost(own.host)
      await this.confirm()
      return undefined
    } catch (error) {
      return `this host cannot delete its row in the table of peers: ${(error as Error).message}`
    }
  }

  #accept(result: ReadResult<NetworkPeersShape>, isWanted: () => boolean): Promise<void> {
    const { client, log, tunnel } = this.#context
    const done = this.#queue.then(async () => {
      const host = tunnel && (await client.agent.self()).value.Config.NodeName
      if (!isWanted()) return
      const [before, table] = [this.#table, updatedTable(this.#table, result, host)]
      if (isDeepStrictEqual(table, before)) return
      this.#table = table
      // A cluster without the tunnel and without devices needs no file.
      if ([before, table].every(({ Hosts, Devices }) => Hosts.length + Devices.length === 0)) return
      this.#onChange()
      await savePeerTable(this.#context, table).catch((error: Error) =>
        log('warn', `cannot save the table of peers for the next boot: ${error.message}`),
      )
    })
    this.#queue = done.catch(() => {})
    return done
  }
}
