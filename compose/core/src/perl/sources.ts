/** The text of the Perl files of this folder, by file name. Bundles replace this module with the texts (`scripts/packages/bundling.ts`). */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export const perlSources: Record<string, string> = Object.fromEntries(
  readdirSync(import.meta.dirname)
    .filter((name) => name.endsWith('.pl'))
    .sort()
    .map((name) => [name, readFileSync(join(import.meta.dirname, name), 'utf8')]),
)
