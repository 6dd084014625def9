/** Passes one history on to its receiver, and deletes the repository. Can be repeated after an interruption at any point. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { RetentionFacts } from 'rollcall-core/model/backups/retention'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from '../host/context.ts'
import { htpasswdHash } from '../host/recovery-files.ts'
import { localRepository, requireSettings } from '../host/repositories.ts'
import { removePaths } from '../system/programs.ts'
import { directorySize } from '../upkeep/directory-size.ts'
import { importsOf, saveImports } from '../upkeep/imports.ts'
import { keepForOf } from '../upkeep/project-retention.ts'
import { lockRepository } from '../upkeep/repository-lock.ts'
import { DamagedHistory, offerOf, snapshotIdsIn } from './history-offer.ts'
import { requestImport, type Transfer } from './history-protocol.ts'

/** The signal must fire as soon as this host receives the repository again. */
interface Pass extends Transfer {
  set: DataSet
  receiver: { name: string; address: string }
  ageOf: RetentionFacts['ageOf']
  /** Whether the last verification has failed. */
  mayBeDamaged: boolean
}

const removedPrefix = '.removed-'

export async function passHistory(context: RecoveryContext, pass: Pass): Promise<void> {
  const { files } = context
  const { set, signal } = pass
  const repository = localRepository(context, set)
  const reading = await lockRepository(files, set, 'read')
  const coveredIds = await copyToReceiver(context, pass).finally(() => reading.release())
  const deleting = await lockRepository(files, set, 'delete')
  try {
    signal.throwIfAborted()
    if (snapshotIdsIn(repository).some((id) => !coveredIds.includes(id)))
      throw new Error('another backup has arrived during the copy')
    // A crash must not leave a part of a repository under its name.
    fs.renameSync(repository.url, `${files.repositories}/${removedPrefix}${randomBytes(8).toString('hex')}`)
    saveImports(files, set, [])
  } finally {
    deleting.release()
  }
  await removePassedRepositories(context)
}

export async function removePassedRepositories({ files }: RecoveryContext): Promise<void> {
  const names = fs.existsSync(files.repositories) ? fs.readdirSync(files.repositories) : []
  await removePaths(names.flatMap((name) => (name.startsWith(removedPrefix) ? `${files.repositories}/${name}` : [])))
}

/** @returns the IDs of the snapshots that the receiver has verified, or that have expired */
async function copyToReceiver(context: RecoveryContext, pass: Pass): Promise<string[]> {
  const { files, restic, host, address } = context
  const { set, receiver, ageOf, mayBeDamaged } = pass
  const name = repositoryNameOf(set)
  const repository = localRepository(context, set)
  if (mayBeDamaged)
    await restic.verify(repository).catch((error) => Promise.reject(new DamagedHistory(messageOf(error))))
  const bytes = await directorySize(repository.url)
  const secret = randomBytes(32).toString('hex')
  const users = { [name]: htpasswdHash(secret) }
  const { offer, ids } = await offerOf(context, repository, {
    cluster: requireSettings(context).cluster,
    keepFor: keepForOf(files, set.project),
    ageOf,
    imports: importsOf(files, set),
  })
  if (ids.length === 0) return ids
  const server = await context.startRestServer({
    directory: files.repositories,
    address,
    port: 0,
    users,
    isFull: false,
  })
  const request = { name, holder: host, server: { address, port: server.port, secret }, bytes, offer }
  await requestImport(context, receiver, request, pass).finally(() => server.stop())
  return ids
}
