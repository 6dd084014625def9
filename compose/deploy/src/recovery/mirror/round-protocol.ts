/**
 * How an owner talks to the mirror on its standby: TLS with the key of the unit's plan, to a TCP port in the private network. The owner sends
 * `[operation, ...arguments]`, perhaps followed by frames, and receives `{ result }` or `{ error }`. An error ends the connection.
 * The two hosts may be of different releases, so never change a released operation.
 */
import { createHmac } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import type { Millis } from 'registry/model'
import { acceptWithKey, connectWithKey } from '../peers/peer-connections.ts'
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

export const mirrorPort = 8001

/** OpenSSL limits the length of an identity. */
const identityOf = (secret: string, { project, plan, epoch, owner }: RoundSender): string =>
  derivedKey(secret, `identity ${project} ${plan} ${epoch} ${owner}`).toString('hex')
const keyOf = (secret: string): Buffer => derivedKey(secret, 'mirror')
const derivedKey = (secret: string, purpose: string): Buffer => createHmac('sha256', secret).update(purpose).digest()

export const secured = (socket: Duplex, secret: string, sender: RoundSender): TLSSocket =>
  connectWithKey(socket, identityOf(secret, sender), keyOf(secret))

/**
 * @param expected the senders that may connect now
 * @returns a function that takes each new connection
 */
export function authenticating<T extends { secret: string; sender: RoundSender }>(
  expected: () => readonly T[],
  serve: (socket: Duplex, peer: T) => void,
): (socket: Duplex) => void {
  return acceptWithKey(
    (identity) => {
      const peer = expected().find(({ secret, sender }) => identityOf(secret, sender) === identity)
      return peer && { peer, key: keyOf(peer.secret) }
    },
    (socket, { peer }) => (expected().includes(peer) ? serve(socket, peer) : socket.destroy()),
  )
}
