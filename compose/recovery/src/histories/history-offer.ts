/** What a host says about a history that another host is to copy. Field names travel between releases; never rename them. */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { repositoriesDirectory } from 'rollcall-core/model/backups/recovery-plan'
import { type RetentionFacts, retentionOf } from 'rollcall-core/model/backups/retention'
import { type ResticSnapshot, snapshotOf } from 'rollcall-core/model/backups/snapshots'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import type { Repository } from '../restic/restic.ts'
import { onFailure } from '../restic/restic-process.ts'

export const offerSchema = z.object({
  /** By the holder's clock. */
  now: z.number(),
  snapshots: z.array(
    z.object({
      id: z.string().check(z.regex(/^[0-9a-f]+$/)),
      /** The result of `fingerprintOf`. */
      fingerprint: z.string(),
      arrivedAt: z.number(),
      /** The time that has certainly passed since the arrival. Negative for the future. */
      age: z.number(),
      /** The position in the holder's imports; -1 for a snapshot that a sender has uploaded to the holder. */
      importNumber: z.int(),
    }),
  ),
})

export type HistoryOffer = z.infer<typeof offerSchema>
export type OfferedSnapshot = HistoryOffer['snapshots'][number]

/** Hosts whose clocks differ by less keep the times of arrival as they are. */
const clockTolerance: Millis = 60_000

/**
 * Includes the snapshots of other clusters and programs, and leaves out what has expired.
 * @param repository on this host
 * @returns also the IDs of all snapshots
 * @throws Error if a snapshot is unreadable
 */
export async function offerOf(
  { restic, now }: RecoveryContext,
  repository: Repository,
  facts: RetentionFacts,
): Promise<{ offer: HistoryOffer; ids: string[] }> {
  const ids = snapshotIdsIn(repository)
  const listed = await restic.list(repository).catch(
    onFailure('wrongPassword', () => {
      throw new Error(
        `the backup password does not open the repository. Add the backup password with "restic key add", or move the repository out of ${repositoriesDirectory}`,
      )
    }),
  )
  const unreadable = ids.find((id) => !listed.some((each) => each.id === id))
  if (unreadable !== undefined) throw new DamagedHistory(`restic cannot read the snapshot ${unreadable.slice(0, 8)}`)
  const all = listed.map((each) => ({
    ...each,
    arrivedAt: Math.floor(fs.statSync(snapshotFileOf(repository, each.id)).mtimeMs),
  }))
  const own = all.flatMap((each) => {
    const snapshot = snapshotOf(each)
    return snapshot ? { ...snapshot, arrivedAt: each.arrivedAt } : []
  })
  const expiredIds = new Set(retentionOf(own, facts).expired.map(({ id }) => id))
  const snapshots = all
    .filter(({ id }) => !expiredIds.has(id))
    .map((each) => ({
      id: each.id,
      fingerprint: fingerprintOf(each),
      arrivedAt: each.arrivedAt,
      age: facts.ageOf(each.arrivedAt),
      importNumber: (facts.imports ?? []).findIndex((imported) => imported.includes(each.id)),
    }))
  return { offer: { now: now(), snapshots }, ids: all.map(({ id }) => id) }
}

export class DamagedHistory extends Error {
  constructor(reason: string) {
    super(`the repository is damaged: ${reason}. See "Repair a repository" in docs/guides/backups.md`)
  }
}

/** Equal for a snapshot and all its copies, although each copy has another ID. */
export const fingerprintOf = ({ id, original = id, time, tags, tree }: ResticSnapshot & { tree?: string }): string =>
  hash('sha256', JSON.stringify([original, time, tags?.toSorted() ?? [], tree]))

/**
 * The time of arrival by the receiver's clock. If the clocks differ, the holder's clock may have jumped since the arrival, so the age counts.
 * @param receivedAt the receiver's time when the offer came
 */
export function arrivalAtReceiver(
  { arrivedAt, age }: OfferedSnapshot,
  offer: HistoryOffer,
  receivedAt: Millis,
): Millis {
  const keepsTime = Math.abs(receivedAt - offer.now) < clockTolerance || age < 0
  return Math.max(0, Math.min(receivedAt, keepsTime ? arrivedAt : receivedAt - age))
}

export const snapshotFileOf = ({ url }: Repository, id: string): string => `${url}/snapshots/${id}`

/** Of a repository on this host. Leaves out the temporary files of uploads. */
export const snapshotIdsIn = ({ url }: Repository): string[] =>
  fs.existsSync(`${url}/snapshots`) ? fs.readdirSync(`${url}/snapshots`).filter((name) => /^[0-9a-f]+$/.test(name)) : []
