/**
 * The program that tests start: these sources bundled as the images have them, since that starts in a fraction of
 * the processor time. The first process that needs it makes it, for each state of the sources anew.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../../..')
const maker = join(import.meta.dirname, 'program-bundle.ts')

/** The program as a clone starts it. */
export const sources = join(root, 'registry/bin/registry')

export const program = join(bundledProgram(), 'registry')

/** The same as a module for Node. */
export const presentAgent = `${program}.mjs`

/** The registrator, as a module for Node. */
export const registratorProgram = join(program, '../registrator.mjs')

function bundledProgram(): string {
  const hash = createHash('sha256')
    .update(execFileSync(join(root, 'scripts/source-hash.sh')))
    .update(readFileSync(maker))
    .update(process.version)
  const bundles = join(root, '.cache/test-program')
  const folder = join(bundles, hash.digest('hex').slice(0, 12))
  if (existsSync(folder)) return folder
  mkdirSync(bundles, { recursive: true })
  // Test files run side by side: the others wait for the first.
  execFileSync('flock', [join(bundles, 'lock'), process.execPath, maker, folder], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  return folder
}
