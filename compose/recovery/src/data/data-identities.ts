/**
 * Tells which data is behind a mount. A directory's identity follows from its inode and its time of creation, so it needs no record. Only a
 * directory that has arrived through a move, a restore or a takeover has a file with the identity of its origin.
 */
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import { type DataIdentity, dataKeyOf } from 'rollcall-core/model/backups/snapshots'
import * as z from 'zod/mini'
import type { RecoveryContext } from '../host/context.ts'
import type { DataItem } from './data-items.ts'

const stableInodes = /^(ext4|xfs|btrfs|zfs|f2fs|bcachefs|tmpfs)$/
const originSchema = z.object({ ownId: z.string(), id: z.string(), isNew: z.boolean() })

const shortHash = (text: string): string => hash('sha256', text).slice(0, 16)
const fileOf = (item: DataItem): string => jsonFileIn('identities', shortHash(dataKeyOf(item)))

export function dataIdentityOf(context: RecoveryContext, item: DataItem): DataIdentity {
  const ownId = ownIdOf(context, item)
  const origin = context.files.readIfIntact<z.infer<typeof originSchema>>(fileOf(item), originSchema)
  const { id, isNew } = origin?.ownId === ownId ? origin : { id: ownId, isNew: true }
  return { key: dataKeyOf(item), id, isNew }
}

/** Call when the data is in its place. @param origin without an ID, the data counts as a new branch of a backup */
export function inheritIdentity(context: RecoveryContext, item: DataItem, origin: Omit<DataIdentity, 'key'>): void {
  const ownId = ownIdOf(context, item)
  if (ownId !== '') context.files.write(fileOf(item), { ownId, id: origin.id || ownId, isNew: origin.isNew })
}

/** A deployment may replace a single file, and a user may replace disposable data, so neither has an ID. */
function ownIdOf({ root, host }: RecoveryContext, { place, mode }: DataItem): string {
  if (mode === 'disposable') return ''
  const stats = fs.lstatSync(root + place.path, { bigint: true, throwIfNoEntry: false })
  const isRecognizable = stats?.isDirectory() && stats.birthtimeNs > 0n && stableInodes.test(place.fileSystem)
  return isRecognizable ? shortHash(`${host} ${stats?.ino} ${stats?.birthtimeNs}`) : ''
}
