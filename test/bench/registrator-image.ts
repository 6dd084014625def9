/** The registrator's command line and environment as in its image, for measurements. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')

/** Builds the bundle. @returns the arguments after `node` and before the registrator's own, and the environment */
export function registratorOfImage(): { words: string[]; environment: Record<string, string> } {
  execFileSync(process.execPath, [join(root, 'scripts/bundle.ts'), 'registrator'])
  const script = readFileSync(join(root, 'compose/image/registrator'), 'utf8')
  const flags = [...script.matchAll(/^\w+='(--.*)'$/gm)].flatMap(([, options = '']) => options.split(' '))
  return { words: [...flags, join(root, 'dist/registrator.mjs')], environment: { MALLOC_ARENA_MAX: '1' } }
}
