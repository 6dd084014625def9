/** Merges the repository that `docker rollcall host remove` has copied to this host into the repository of the same name. */

import { copiedRepository } from 'rollcall-core/model/backups/copied-repository'
import type { DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { defaultKeepFor } from 'rollcall-core/model/backups/retention'
import type { RecoveryContext } from '../host/context.ts'
import { localRepository } from '../host/repositories.ts'
import { removePaths } from '../system/programs.ts'
import { directorySize } from '../upkeep/directory-size.ts'
import { importHistory } from './history-import.ts'
import { offerOf } from './history-offer.ts'

/** Keeps the copied repository after a failure. @param url the path of the copied repository */
export async function mergeHistory(
  context: RecoveryContext,
  set: DataSet,
  url = `${context.files.repositories}/${copiedRepository}`,
): Promise<void> {
  const source = { ...localRepository(context, set), url }
  // This host has not seen the time pass, so nothing has expired.
  const { offer } = await offerOf(context, source, { cluster: undefined, keepFor: defaultKeepFor, ageOf: () => 0 })
  await importHistory(context, { set, source, bytes: await directorySize(source.url), offer, receivedAt: offer.now })
  await removePaths([source.url])
}
