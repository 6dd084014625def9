/** Which snapshots of a repository on this host came with a copy of a history. See `RetentionFacts.imports`. */

import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import * as z from 'zod/mini'
import type { RecoveryFiles } from '../host/recovery-files.ts'

/** Field names are stored; never rename them. */
const schema = z.object({ imports: z.array(z.array(z.string())) })
const fileOf = (set: DataSet): string => `imports/${repositoryNameOf(set)}.json`

export const importsOf = (files: RecoveryFiles, set: DataSet): string[][] =>
  files.readIfIntact<z.infer<typeof schema>>(fileOf(set), schema)?.imports ?? []

export function saveImports(files: RecoveryFiles, set: DataSet, imports: readonly (readonly string[])[]): void {
  files.writeOrRemove(fileOf(set), imports.length > 0 ? { imports } : undefined)
}
