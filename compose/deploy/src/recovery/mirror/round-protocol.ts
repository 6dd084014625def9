/**
 * How an owner talks to the mirror on its standby: TLS with the key of the unit's plan, to a TCP port in the private network. The owner sends
 * `[operation, ...arguments]`, perhaps followed by frames, and receives `{ result }` or `{ error }`. An error ends the connection.
 * The two hosts may be of different releases, so never change a released operation.
 */
import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import type { Millis } from 'registry/model'
import type { BlockSums } from '../trees/block-sums.ts'
import type { Metadata } from '../trees/tree.ts'

/** Only a connection with all these values gets the standby's key. */
export interface RoundSender {
  project: string
  plan: string
  epoch: number
  owner: string
}

export interface Greeting {
  /** Each volume or path of the unit, by the key that both hosts derive from the plan. The other operations refer to their positions. */
  parts: { key: string; origin: string }[]
  backupEpochs: Record<string, number>
  /** As in a snapshot. */
  rootOwner: string
  /** The result of `manifestsTextOf` for each part. */
  manifests: (string | null)[]
}

export type DescribedEntry = [paths: string[], metadata: Metadata, sums: BlockSums]

/** `names` is empty except for a directory. */
export type ExaminedEntry = [metadata: Metadata, names: string[]]

/** The regions of a file from `first` to before `end`. */
export type FileRange = [part: number, path: string, first: number, end: number]

export interface RoundSummary {
  /** From the reply to `begin` until the moment that the round has copied. */
  delay: Millis
  pause: Millis
  /** The IDs of the mounted directories inside the parts, by their keys. */
  innerOrigins: Record<string, string>
}

export interface MirrorOperations {
  /** Comes first. @returns the ID of the round that the mirror has; null if the mirror is incomplete */
  greet(greeting: Greeting): Promise<string | null>
  /** Reads the copy of a part. `nextEntries` returns the result. @param seed null leaves the checksums empty */
  describe(part: number, seed: string | null): Promise<void>
  /** Empty at the end. */
  nextEntries(): Promise<DescribedEntry[]>
  /** Reads only these entries of the copy. Null stands for a missing entry. */
  examine(part: number, paths: string[]): Promise<(ExaminedEntry | null)[]>
  checksums(seed: string, ranges: FileRange[]): Promise<BlockSums[]>
  /** Copies these files to where `prune` finds them, and declares the mirror incomplete. @returns the directories of the copies */
  setAside(files: [part: number, path: string][]): Promise<string[]>
  begin(): Promise<void>
  /** The frames have the changes of one pass. */
  change(part: number): Promise<void>
  /** Returns when the round is on the disk. @returns the ID of the round */
  commit(summary: RoundSummary): Promise<string>
}

/** Tests connect the hosts in memory. */
export interface MirrorNetwork {
  listen(accept: (socket: Duplex) => void): Promise<void>
  connect(address: string): Duplex
}

const mirrorPort = 8001
const handshakeTimeout: Millis = 10_000
const socketOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 }
/** TLS 1.3 would fall back to certificates. */
const tlsOptions = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', maxVersion: 'TLSv1.2' } as const

export const privateMirrorNetwork = (ownAddress: string): MirrorNetwork => ({
  listen: async (accept) =>
    void (await once(net.createServer(socketOptions, accept).listen(mirrorPort, ownAddress), 'listening')),
  connect: (host) => net.connect({ ...socketOptions, host, port: mirrorPort }),
})

/** OpenSSL limits the length of an identity. */
const identityOf = (secret: string, { project, plan, epoch, owner }: RoundSender): string =>
  derivedKey(secret, `identity ${project} ${plan} ${epoch} ${owner}`).toString('hex')
const keyOf = (secret: string): Buffer => derivedKey(secret, 'mirror')
const derivedKey = (secret: string, purpose: string): Buffer => createHmac('sha256', secret).update(purpose).digest()

export const secured = (socket: Duplex, secret: string, sender: RoundSender): tls.TLSSocket =>
  tls.connect({
    ...tlsOptions,
    socket,
    pskCallback: () => ({ psk: keyOf(secret), identity: identityOf(secret, sender) }),
    checkServerIdentity: () => undefined,
  })

/**
 * @param expected the senders that may connect now
 * @returns a function that takes each new connection
 */
export function authenticating<T extends { secret: string; sender: RoundSender }>(
  expected: () => readonly T[],
  serve: (socket: Duplex, peer: T) => void,
): (socket: Duplex) => void {
  const peers = new WeakMap<Duplex, T>()
  const pskCallback = (socket: tls.TLSSocket, identity: string): Buffer | null => {
    const peer = expected().find(({ secret, sender }) => identityOf(secret, sender) === identity)
    if (peer) peers.set(socket, peer)
    return peer ? keyOf(peer.secret) : null
  }
  const server = tls.createServer({ ...tlsOptions, handshakeTimeout, pskCallback }, (socket) => {
    const peer = peers.get(socket)
    socket.on('error', () => {})
    // A resumed session has passed no callback.
    if (peer && expected().includes(peer)) serve(socket, peer)
    else socket.destroy()
  })
  server.on('tlsClientError', (_error, socket) => socket.destroy())
  return (socket) => void server.emit('connection', socket)
}
