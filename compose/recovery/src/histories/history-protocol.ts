/**
 * How the holder of a history talks to the receiver: TLS with a key from the cluster's backup settings. Each connection
 * carries one `HistoryRequest`. The receiver sends texts about its progress, and then `{}` or `{ error }`. The two hosts may be of different
 * releases, so never rename a field.
 */
import { scryptSync } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { Millis } from 'registry/model'
import { messageOf } from 'rollcall-core/model/errors'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import { requireSettings } from '../host/repositories.ts'
import { acceptWithKey, connectWithKey } from '../peers/peer-connections.ts'
import { offerSchema } from './history-offer.ts'

export const historyPort = 8002

const requestSchema = z.object({
  /** Of the repository. */
  name: z.string(),
  holder: z.string(),
  /** The temporary rest-server of the holder. */
  server: z.object({ address: z.ipv4(), port: z.int(), secret: z.string() }),
  bytes: z.number(),
  offer: offerSchema,
})

export type HistoryRequest = z.infer<typeof requestSchema>

export interface Transfer {
  signal: AbortSignal
  onProgress(text: string): void
}

type Reply = { error?: string }

const identity = 'history'
const heartbeatInterval: Millis = 5000
const silenceMax: Millis = 60_000
let derived: { password: string; key: Buffer } | undefined

/** Resolves when the receiver has verified its copy. */
export async function requestImport(
  context: RecoveryContext,
  receiver: { name: string; address: string },
  request: HistoryRequest,
  { signal, onProgress }: Transfer,
): Promise<void> {
  signal.throwIfAborted()
  const key = keyOf(context)
  const socket = connectWithKey(context.historyNetwork.connect(receiver.address), identity, key)
  const channel = watchedChannel(socket)
  const close = (): void => void socket.destroy()
  let isAccepted = false
  socket.once('secureConnect', () => {
    isAccepted = true
  })
  signal.addEventListener('abort', close)
  try {
    // `receive` reports a failure.
    channel.send(request).catch(() => {})
    let message = await channel.receive<string | Reply>()
    for (; typeof message === 'string'; message = await channel.receive()) onProgress(message)
    if (message.error !== undefined) throw new Error(message.error)
  } catch (error) {
    signal.throwIfAborted()
    if (!(error instanceof ChannelClosed)) throw error
    const { name } = receiver
    throw new Error(
      isAccepted
        ? `the connection to ${name} has failed (${error.message}). Check that host and the network`
        : `${name} is down, or lacks the backup password. If ${name} is up, run "docker rollcall protect"`,
      { cause: error },
    )
  } finally {
    signal.removeEventListener('abort', close)
    close()
  }
}

/** @param serve gets a signal that fires when the holder has gone */
export function listenForRequests(
  context: RecoveryContext,
  serve: (request: HistoryRequest, transfer: Transfer) => Promise<void>,
): Promise<void> {
  const peerOf = (claimed: string): { key: Buffer } | undefined => {
    try {
      return claimed === identity ? { key: keyOf(context) } : undefined
    } catch {
      return undefined
    }
  }
  const answer = async (socket: Duplex): Promise<void> => {
    const channel = watchedChannel(socket)
    const departure = new AbortController()
    const onProgress = (text: string): void => void channel.send(text).catch(() => {})
    const reply: Reply = {}
    try {
      const request = requestSchema.safeParse(await channel.receive()).data
      if (request === undefined) throw new Error(`${context.host} does not understand the request`)
      // Only heartbeats follow.
      const onEnd = (): void => departure.abort(new Error(`${request.holder} has ended the connection`))
      channel.receive().then(onEnd, onEnd)
      await serve(request, { signal: departure.signal, onProgress })
    } catch (error) {
      reply.error = messageOf(error)
    }
    await channel.send(reply).catch(() => {})
    socket.end()
  }
  return context.historyNetwork.listen(acceptWithKey(peerOf, (socket) => void answer(socket)))
}

/** A user may have chosen the password, so guessing it from a handshake must be slow. */
function keyOf(context: RecoveryContext): Buffer {
  const { password, historyKey } = requireSettings(context)
  if (historyKey !== undefined) return Buffer.from(historyKey, 'hex')
  if (derived?.password !== password) derived = { password, key: scryptSync(password, 'rollcall history', 32) }
  return derived.key
}

/** Sends empty lines as heartbeats, and closes the connection if the peer sends nothing. */
function watchedChannel(socket: Duplex): Channel {
  let silence: Millis = 0
  const timer = setInterval(() => {
    silence += heartbeatInterval
    if (silence >= silenceMax) socket.destroy(new Error(`no response for ${silenceMax / 1000} seconds`))
    else if (socket.writable) socket.write('\n')
  }, heartbeatInterval).unref()
  socket.on('error', () => {}).on('close', () => clearInterval(timer))
  async function* chunks(): AsyncIterable<Buffer> {
    for await (const chunk of socket) {
      silence = 0
      yield chunk
    }
  }
  return new Channel(chunks(), socket)
}
