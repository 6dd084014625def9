/**
 * The value of `x-rollcall.keep-backups` on this host. The file outlasts the plan, as the repositories do, and a plugin that does not
 * know the setting leaves the file alone.
 */
import type { Millis } from 'registry/model'
import { jsonFileIn } from 'rollcall-core/model/backups/recovery-plan'
import { defaultKeepFor } from 'rollcall-core/model/backups/retention'
import * as z from 'zod/mini'
import type { RecoveryFiles } from '../host/recovery-files.ts'

/** Field names are stored; never rename them. */
const schema = z.object({ keepFor: z.number().check(z.positive()) })
const fileOf = (project: string): string => jsonFileIn('retention', project)

/** A damaged file may have had any value, so the monthly backups then stay until the next deployment. */
export function keepForOf(files: RecoveryFiles, project: string): Millis {
  const stored = files.readIfIntact<z.infer<typeof schema>>(fileOf(project), schema)
  return stored?.keepFor ?? (files.namesIn('retention').includes(project) ? Number.MAX_SAFE_INTEGER : defaultKeepFor)
}

export function saveKeepFor(files: RecoveryFiles, project: string, keepFor: Millis): void {
  if (keepFor !== keepForOf(files, project)) files.write(fileOf(project), { keepFor })
}
