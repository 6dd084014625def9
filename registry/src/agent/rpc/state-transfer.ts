/**
 * The RPC method `state`: sends a snapshot of this server's store, without secrets, to an observer that cannot continue from the
 * log. Each request returns the next chunk; the observer sets the pace. A transfer without requests expires.
 */
import { BadRequest, Busy, NoLeader } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Store } from '../../store/store.ts'
import type { Deadlines } from '../deadlines.ts'
import type { StateReply, StateRequest } from './observer.ts'
import { parseFields } from './parse-fields.ts'
import { expectKnownFormat, noClusterYet } from './replication-feed.ts'
import type { RpcChannel } from './rpc-channel.ts'

interface StateTransferOptions {
  io: Pick<Io, 'clock' | 'random' | 'cipher'>
  deadlines: Deadlines
  rpc: Pick<RpcChannel, 'register'>
  replica: Pick<Replica, 'snapshotBytes'>
  store: Pick<Store, 'level' | 'snapshotWithoutSecrets'>
}

/** The idle timeout of a transfer: a little longer than an observer waits (`observer.ts`), so that places are freed soon. */
const transferTimeout: Millis = 10_000
const transfersMax = 16
const stateChunkBytes = 128 * 1024

interface Transfer {
  chunks: Iterator<Uint8Array>
  mark: Pick<StateReply, 'index' | 'term' | 'cluster'>
  /** Cancels the transfer's expiry. */
  cancel: () => void
}

export function registerStateTransfer({ io, deadlines, rpc, replica, store }: StateTransferOptions): void {
  const transfers = new Map<number, Transfer>()
  /** Transfers whose snapshot is not ready yet. They count against the maximum, since many observers may ask at once. */
  let starting = 0
  const start = async (): Promise<number> => {
    if (transfers.size + starting >= transfersMax)
      throw new Busy('too many agents are downloading the full state at the same time')
    starting++
    const read = () => store.snapshotWithoutSecrets(io.cipher.sha256)
    const { mark, chunks } = await replica.snapshotBytes(read).finally(() => starting--)
    const { cluster } = mark.configuration
    if (cluster === '') throw new NoLeader(noClusterYet)
    let token = io.random.word()
    while (token === 0 || transfers.has(token)) token = io.random.word()
    const { index, term } = mark
    transfers.set(token, { chunks: chunks[Symbol.iterator](), mark: { index, term, cluster }, cancel: () => {} })
    return token
  }
  rpc.register('state', async (body): Promise<StateReply> => {
    const request = parseFields<StateRequest>(body, { token: 'number' })
    const { token: asked } = request
    if (asked === 0) expectKnownFormat(request, store)
    const token = asked === 0 ? await start() : asked
    const transfer = transfers.get(token)
    if (transfer === undefined) throw new BadRequest('this state transfer has expired; start a new transfer')
    transfer.cancel()
    const chunk = nextChunk(transfer.chunks)
    if (chunk === undefined) transfers.delete(token)
    else transfer.cancel = deadlines.at(io.clock.now() + transferTimeout, () => transfers.delete(token))
    return { token, ...transfer.mark, chunk }
  })
}

/** Joins the store's small chunks into one of about `stateChunkBytes`. Undefined at the end of the snapshot. */
function nextChunk(chunks: Iterator<Uint8Array>): Uint8Array | undefined {
  const parts: Uint8Array[] = []
  let bytes = 0
  while (bytes < stateChunkBytes) {
    const { value, done } = chunks.next()
    if (done === true) break
    parts.push(value)
    bytes += value.length
  }
  return bytes === 0 ? undefined : Buffer.concat(parts)
}
