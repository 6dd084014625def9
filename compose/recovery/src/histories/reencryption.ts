/**
 * Replaces a repository on this host that has an earlier backup password with a copy that has the present password. `restic key passwd`
 * would keep the master key, which anyone with the earlier password may have saved.
 *
 * Until the copy is complete and verified, the repository keeps its name, so uploads, restores and takeovers continue. A further call
 * continues after an interruption at any point.
 */
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import { type DataSet, dataSetNamed, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository } from '../host/repositories.ts'
import { flushPaths } from '../moves/renames.ts'
import type { Repository } from '../restic/restic.ts'
import { flushFileSystem, removePaths } from '../system/programs.ts'
import { directorySize, entriesOf } from '../upkeep/directory-size.ts'
import { importsOf, saveImports } from '../upkeep/imports.ts'
import { lockIdleRepository, lockReencryption, lockRepository } from '../upkeep/repository-lock.ts'
import { hasLiveLock } from '../upkeep/restic-locks.ts'
import { copyWhileRoomLasts, spareShare } from './history-import.ts'
import { mergeHistory } from './history-merge.ts'
import { DamagedHistory, fingerprintOf, snapshotFileOf, snapshotIdsIn } from './history-offer.ts'

/** One repository and its successor. */
interface Reencryption {
  set: DataSet
  source: Repository
  copy: Repository
  /** The path of the source from the exchange until its deletion. */
  replacedPath: string
}

const copyPrefix = '.reencrypted-'
const replacedPrefix = '.replaced-'
const retryInterval: Millis = 1000
const attemptsMax = 600

export function reencryptionOperations(context: RecoveryContext) {
  const { files, usableSpace } = context
  return {
    /** All repositories of this host, and the bytes that the copy of one repository may take. */
    async surveyReencryption(): Promise<{ repositories: { set: DataSet; bytes: number }[]; room: number }> {
      // An interrupted call may have left a repository under a temporary name.
      const names = union(entriesOf(files.repositories).map(withoutPrefix))
      const repositories: { set: DataSet; bytes: number }[] = []
      for (const set of names.flatMap((name) => dataSetNamed(name) ?? []))
        repositories.push({ set, bytes: await directorySize(`${files.repositories}/${repositoryNameOf(set)}`) })
      const room = repositories.length > 0 ? usableSpace(files.repositories) * (1 - spareShare) : 0
      return { repositories, room }
    },
    reencrypt: (set: DataSet) => reencrypt(context, set),
  }
}

const withoutPrefix = (name: string): string =>
  name.slice([copyPrefix, replacedPrefix].find((prefix) => name.startsWith(prefix))?.length)

/** A host may get the password, or receive such a repository again, long after the replacement. @throws Error after trying all repositories */
export async function reencryptAll(context: RecoveryContext, sets: readonly DataSet[]): Promise<void> {
  if (sets.length === 0 || !context.files.settings()?.earlierPasswords) return
  const failures: string[] = []
  for (const set of sets)
    await reencrypt(context, set).catch((error) => failures.push(`${repositoryNameOf(set)}: ${messageOf(error)}`))
  if (failures.length > 0) throw new Error(failures.join('; '))
}

/** @returns `foreign` if no password of this cluster opens the repository */
async function reencrypt(context: RecoveryContext, set: DataSet): Promise<'replaced' | 'unchanged' | 'foreign'> {
  const { files, restic, log } = context
  using _turn = await lockReencryption(files)
  const name = repositoryNameOf(set)
  const present = localRepository(context, set)
  const copy = { ...present, url: `${files.repositories}/${copyPrefix}${name}` }
  const replacedPath = `${files.repositories}/${replacedPrefix}${name}`
  await finishExchange(context, { set, source: present, copy, replacedPath })

  const { exists, password } = await restic.findPassword(present)
  if (password === undefined || password === present.password) {
    await removePaths([copy.url])
    return exists && password === undefined ? 'foreign' : 'unchanged'
  }
  const work = { set, source: { ...present, password, earlierPasswords: [] }, copy, replacedPath }
  try {
    await makeVerifiedCopy(context, work)
  } catch (error) {
    // The uploads need the room.
    await removePaths([copy.url])
    throw error
  }
  for (let attempt = 1; !(await exchangeIfIdle(context, work)); attempt++) {
    if (attempt === attemptsMax) throw new Error(`an upload, a verification or a restore is using ${name}`)
    await pause(retryInterval)
  }
  await finishExchange(context, work)
  log('info', `encrypted ${name} with the new backup password`)
  return 'replaced'
}

async function makeVerifiedCopy(context: RecoveryContext, work: Reencryption): Promise<void> {
  const { files, restic } = context
  const { set, source, copy } = work
  using _lock = await lockRepository(files, set, 'read')
  // An interrupted call may have left half of `restic init`, or a copy for a password that has been replaced since.
  if ((await restic.findPassword(copy)).password !== copy.password) await removePaths([copy.url])
  await restic.prepare(copy, source)
  await updateCopy(context, work)
  await restic.verify(copy)
  // Leaves little for the time in which the readers must wait.
  await updateCopy(context, work)
}

/** Gives the copy exactly the snapshots of the source, with their times of arrival. @returns the ID in the copy, by the ID in the source */
async function updateCopy(context: RecoveryContext, { source, copy }: Reencryption): Promise<Map<string, string>> {
  const { restic } = context
  const idsInCopy = async (): Promise<Map<string, string>> =>
    new Map((await restic.list(copy)).map((each) => [fingerprintOf(each), each.id]))
  const ids = snapshotIdsIn(source)
  const snapshots = await restic.list(source)
  const unreadable = ids.find((id) => !snapshots.some((each) => each.id === id))
  if (unreadable !== undefined) throw new DamagedHistory(`restic cannot read the snapshot ${unreadable.slice(0, 8)}`)

  let copiedIds = await idsInCopy()
  const missingIds = snapshots.flatMap((each) => (copiedIds.has(fingerprintOf(each)) ? [] : each.id))
  if (missingIds.length > 0) {
    await copyWhileRoomLasts(context, copy, { source, bytes: await directorySize(source.url) }, missingIds)
    copiedIds = await idsInCopy()
  }

  const newIds = new Map<string, string>()
  for (const snapshot of snapshots) {
    const id = copiedIds.get(fingerprintOf(snapshot))
    // restic only warns of a snapshot that it cannot load.
    if (id === undefined) throw new DamagedHistory(`restic has not copied the snapshot ${snapshot.id.slice(0, 8)}`)
    const arrival = fs.statSync(snapshotFileOf(source, snapshot.id)).mtimeMs / 1000
    fs.utimesSync(snapshotFileOf(copy, id), arrival, arrival)
    newIds.set(snapshot.id, id)
  }
  const deletedIds = new Set(snapshotIdsIn(copy)).difference(new Set(newIds.values()))
  for (const id of deletedIds) fs.rmSync(snapshotFileOf(copy, id))
  return newIds
}

/** @returns false if the repository is in use */
async function exchangeIfIdle(context: RecoveryContext, work: Reencryption): Promise<boolean> {
  const { files, now } = context
  const { set, source, copy, replacedPath } = work
  const hasUpload = (): boolean => hasLiveLock(source, (_name, writtenAt) => now() - writtenAt)
  using lock = hasUpload() ? undefined : await lockIdleRepository(files, set)
  if (lock === undefined) return false
  const newIds = await updateCopy(context, work)
  await removePaths(entriesOf(`${copy.url}/locks`).map((name) => `${copy.url}/locks/${name}`))
  await flushFileSystem(copy.url)
  saveImports(files, set, importsAfterCopy(importsOf(files, set), snapshotIdsIn(source), newIds))

  // An upload that takes its lock after this test cannot decrypt the index of the copy, and fails before it adds any data.
  if (hasUpload() || snapshotIdsIn(source).some((id) => !newIds.has(id))) return false
  fs.renameSync(source.url, replacedPath)
  fs.renameSync(copy.url, source.url)
  flushPaths(files.repositories)
  return true
}

/**
 * Valid before and after the exchange. Each copied snapshot counts as imported, because an offer may change the time of any other copy.
 * @param newIds the result of `updateCopy`
 */
function importsAfterCopy(imports: string[][], sourceIds: string[], newIds: Map<string, string>): string[][] {
  const groups = imports.map((ids) => ids.filter((id) => sourceIds.includes(id)))
  const copiesOf = (ids: string[]): string[] => ids.flatMap((id) => newIds.get(id) ?? [])
  const uploadedIds = sourceIds.filter((id) => !groups.some((ids) => ids.includes(id)))
  return [...groups.map((ids) => [...ids, ...copiesOf(ids)]), copiesOf(uploadedIds)].filter((ids) => ids.length > 0)
}

/** Deletes the source. After a crash between the two renames, the sender may have created another repository under the name. */
async function finishExchange(
  context: RecoveryContext,
  { set, source, copy, replacedPath }: Reencryption,
): Promise<void> {
  if (!fs.existsSync(replacedPath)) return
  if (fs.existsSync(copy.url) && !fs.existsSync(source.url)) fs.renameSync(copy.url, source.url)
  if (fs.existsSync(copy.url)) await mergeHistory(context, set, copy.url)
  await removePaths([replacedPath])
}
