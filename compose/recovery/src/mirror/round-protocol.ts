/**
 * How an owner talks to the mirror on its standby: TLS with the key of the unit's plan, to a TCP port in the private network. The owner sends
 * `[operation, ...arguments]`, perhaps followed by frames, and receives `{ result }` or `{ error }`. An error ends the connection.
 * The two hosts may be one release apart. Release 0.9.0 sends none of the optional arguments, and ignores them.
 */
import { createHmac } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import type { Millis } from 'registry/model'
import { acceptWithKey, connectWithKey } from '../peers/peer-connections.ts'
import type { BlockSums } from '../trees/block-sums.ts'
import type { RoomNeed } from '../trees/room-need.ts'
import type { Metadata } from '../trees/tree.ts'
import type { TreeSize } from '../trees/tree-size.ts'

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
  interrupted?: InterruptedWork
}

/** What the owner would like to continue. */
export interface InterruptedWork {
  /** The ID of an unconfirmed round. */
  round?: string | undefined
  /** The seed of an unfinished description. */
  seed?: string | undefined
}

export interface StandbyReport {
  /** The ID of the round that the mirror has. Undefined if the mirror is incomplete. */
  moment: string | undefined
  /** Set if the standby can continue the unconfirmed round. */
  received?: ReceivedChanges | undefined
  /** Whether the standby can continue the description. */
  isDescribing?: boolean
  /** Set if the journal of the confirmed round does not fit on the disk. Only `abandonJournal` may follow. */
  journalFailure?: string
  /** Whether the frames of a pass may be compressed. */
  acceptsZstd?: boolean
}

/** The complete passes of a round, and the bytes of the next pass. */
export interface ReceivedChanges {
  passes: number
  bytes: number
}

export interface PassHeader {
  /** The bytes of this pass that the standby has already. */
  offset: number
  /** By part, what the standby needs for this pass, and to apply its journal. The pass is no larger than the bytes of its part. */
  needs: RoomNeed[]
}

export type DescribedEntry = [paths: string[], metadata: Metadata, sums: BlockSums]

/** `names` is empty except for a directory. `links` is the number of hard links. */
export type ExaminedEntry = [metadata: Metadata, names: string[], links?: number]

/** The regions of a file from `first` to before `end`. */
export type FileRange = [part: number, path: string, first: number, end: number]

export interface RoundSummary {
  /** From the reply to `begin` until the moment that the round has copied. */
  delay: Millis
  pause: Millis
  /** The IDs of the mounted directories inside the parts, by their keys. */
  innerOrigins: Record<string, string>
  /** By part, what the standby needs to apply its journal. */
  needs?: RoomNeed[]
}

export interface MirrorOperations {
  /** Comes first. @returns only the report's `moment`, or null, unless the greeting has `interrupted` */
  greet(greeting: Greeting): Promise<StandbyReport | string | null>
  /** Gives up the moment if a mirror of originals with these sizes would fit. @returns whether the mirror can get rounds again */
  abandonJournal(sizes: TreeSize[]): Promise<boolean>
  /** Reads the copy of a part, also while no owner is connected. `nextEntries` returns the result. @param seed null leaves the checksums empty */
  describe(part: number, seed: string | null, options?: { isCoarse: boolean }): Promise<void>
  /** Empty at the end. @param page counts from 0. The last page can be repeated */
  nextEntries(page?: number): Promise<DescribedEntry[]>
  /** Reads only these entries of the copy. Null stands for a missing entry. */
  examine(part: number, paths: string[]): Promise<(ExaminedEntry | null)[]>
  checksums(seed: string, ranges: FileRange[]): Promise<BlockSums[]>
  /** Copies these files to where `prune` finds them, and declares the mirror incomplete. @returns the directories of the copies */
  setAside(files: [part: number, path: string][]): Promise<string[]>
  /** @param continued the ID of an unconfirmed round @returns the ID of the round */
  begin(continued?: string | null): Promise<string | undefined>
  /** @param needs by part @returns why the standby lacks that room */
  findShortage(needs: RoomNeed[]): Promise<string | undefined>
  /** The frames have the changes of one pass. @returns why the standby lacks the room for the pass, which ends the round */
  change(part: number, header?: PassHeader): Promise<string | undefined>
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
