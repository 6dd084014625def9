/**
 * Copies a history into a repository of this host. An import may be interrupted at any point and repeated: it keeps no state of its own,
 * and copies whatever the repository lacks at that time.
 */
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import { sizeText } from 'registry/size-text'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { hasLocalRepository, localRepository } from '../host/repositories.ts'
import type { Repository } from '../restic/restic.ts'
import { flushFiles, removePaths } from '../system/programs.ts'
import { directorySize } from '../upkeep/directory-size.ts'
import { importsOf, saveImports } from '../upkeep/imports.ts'
import { lockIdleRepository, lockRepository } from '../upkeep/repository-lock.ts'
import {
  arrivalAtReceiver,
  fingerprintOf,
  type HistoryOffer,
  type OfferedSnapshot,
  snapshotFileOf,
  snapshotIdsIn,
} from './history-offer.ts'

interface ImportRequest {
  set: DataSet
  source: Repository
  /** The size of the source. */
  bytes: number
  offer: HistoryOffer
  /** This host's time when the offer came. */
  receivedAt: Millis
  /** Whether this host refuses the project's uploads for lack of room. */
  refusesUploads?(): boolean
  signal?: AbortSignal | undefined
  onProgress?(text: string): void
}

/** Ends a copy that has begun. */
class DiskShortage extends Error {}

/** An import leaves this part of the usable space to the uploads. */
export const spareShare = 0.1
const watchInterval: Millis = 500

/** Resolves when the repository has each offered snapshot, and restic has read all its data. */
export async function importHistory(context: RecoveryContext, request: ImportRequest): Promise<void> {
  const { set, source } = request
  if (!hasLocalRepository(context, set)) await createRepository(context, set, source)
  try {
    using _lock = await lockRepository(context.files, set, 'read')
    await copyAndVerify(context, request)
  } catch (error) {
    if (error instanceof DiskShortage) await removeUnusedData(context, set).catch(() => {})
    throw error
  }
}

/** The sender may create the repository at the same time. Two runs of `restic init` in one directory would leave two different keys. */
async function createRepository(context: RecoveryContext, set: DataSet, model: Repository): Promise<void> {
  const { files, restic } = context
  const repository = localRepository(context, set)
  const url = `${files.repositories}/.new-${repositoryNameOf(set)}`
  fs.mkdirSync(files.repositories, { recursive: true, mode: 0o700 })
  await removePaths([url])
  try {
    await restic.prepare({ ...repository, url }, model)
    fs.renameSync(url, repository.url)
  } catch (error) {
    if (!hasLocalRepository(context, set)) throw error
  } finally {
    await removePaths([url])
  }
}

async function copyAndVerify(context: RecoveryContext, request: ImportRequest): Promise<void> {
  const { restic, host } = context
  const { set, offer, signal, onProgress } = request
  const repository = localRepository(context, set)
  const missingSnapshots = async (): Promise<OfferedSnapshot[]> => {
    const present = new Set((await restic.list(repository)).map(fingerprintOf))
    return offer.snapshots.filter(({ fingerprint }) => !present.has(fingerprint))
  }
  const missingIds = (await missingSnapshots()).map(({ id }) => id)
  try {
    if (missingIds.length > 0) await copyWhileRoomLasts(context, repository, request, missingIds)
  } finally {
    await restoreArrivals(context, request)
  }
  // restic only warns of a snapshot that it cannot load.
  const [lacked] = await missingSnapshots()
  if (lacked) throw new Error(`restic has not copied the snapshot ${lacked.id.slice(0, 8)} to ${host}`)
  signal?.throwIfAborted()
  onProgress?.(`${host} verifies the copy`)
  await restic.verify(repository).catch((error) => {
    throw new Error(
      `the verification on ${host} has failed: ${messageOf(error)}. See "Repair a repository" in docs/guides/backups.md`,
    )
  })
  signal?.throwIfAborted()
}

/** Only the copy shows how much data the two repositories share. */
export async function copyWhileRoomLasts(
  { restic, host, usableSpace }: RecoveryContext,
  repository: Repository,
  { source, bytes, refusesUploads, signal, onProgress }: Omit<ImportRequest, 'set' | 'offer' | 'receivedAt'>,
  ids: readonly string[],
): Promise<void> {
  const room = usableSpace(repository.url)
  const spare = room * spareShare
  const noRoom = `${host} has ${sizeText(room)} of room, and the history takes up to ${sizeText(bytes)}. Free some space there`
  const isShort = (): boolean => usableSpace(repository.url) <= spare || refusesUploads?.() === true
  if (isShort() || bytes - (await directorySize(repository.url)) > room - spare) throw new Error(noRoom)
  const shortage = new AbortController()
  const countBefore = snapshotIdsIn(repository).length
  const watch = (): void => {
    try {
      if (isShort()) shortage.abort(new DiskShortage(noRoom))
      const count = Math.min(ids.length, snapshotIdsIn(repository).length - countBefore)
      onProgress?.(`${count} of ${ids.length} backups copied to ${host}`)
    } catch (error) {
      shortage.abort(error)
    }
  }
  const timer = setInterval(watch, watchInterval)
  await restic
    .copy(repository, source, ids, AbortSignal.any(signal ? [signal, shortage.signal] : [shortage.signal]))
    .catch((error) => {
      if (error instanceof DiskShortage || isShort()) throw new DiskShortage(noRoom)
      throw new Error(`the copy from ${source.title} has failed: ${messageOf(error)}. Check the disks of both hosts`)
    })
    .finally(() => clearInterval(timer))
}

/** Also completes the copies of an interrupted import. An uploaded snapshot has no `original`, so no offer can change its time. */
async function restoreArrivals(context: RecoveryContext, { set, offer, receivedAt }: ImportRequest): Promise<void> {
  const { files, restic } = context
  const repository = localRepository(context, set)
  const present = await restic.list(repository)
  const presentIds = new Set(snapshotIdsIn(repository))
  const earlier = importsOf(files, set).map((ids) => ids.filter((id) => presentIds.has(id)))
  const importedIds = new Set(earlier.flat())
  const byFingerprint = new Map(offer.snapshots.map((each) => [each.fingerprint, each]))
  const copies = present.flatMap((each) => {
    const offered = byFingerprint.get(fingerprintOf(each))
    return offered && each.original !== undefined && !importedIds.has(each.id) ? { ...offered, id: each.id } : []
  })
  for (const copy of copies) {
    const arrival = new Date(arrivalAtReceiver(copy, offer, receivedAt))
    fs.utimesSync(snapshotFileOf(repository, copy.id), arrival, arrival)
  }
  await flushFiles(
    repository.url,
    copies.map(({ id }) => snapshotFileOf(repository, id)),
  )
  // The holder's imports stay apart, so that they displace none of the snapshots that were uploaded to the holder.
  const added = [...Map.groupBy(copies, ({ importNumber }) => importNumber).values()]
  const imports = [...earlier, ...added.map((group) => group.map(({ id }) => id))]
  saveImports(
    files,
    set,
    imports.filter((ids) => ids.length > 0),
  )
}

/** The data of a snapshot that did not fit would take the room of the uploads. */
async function removeUnusedData(context: RecoveryContext, set: DataSet): Promise<void> {
  using lock = await lockIdleRepository(context.files, set)
  const { restic } = context
  const repository = localRepository(context, set)
  // A prune might keep a forged copy of some data. The thinning verifies such a repository first.
  if (lock && !(await restic.hasDuplicates(repository))) await restic.prune(repository, [])
}
