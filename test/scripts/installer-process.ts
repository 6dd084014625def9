/** Runs the installer, or a part of it, in a process of its own. */
import { join } from 'node:path'
import { shellQuoted } from '../../scripts/installer/lib/text.ts'

const installer = join(import.meta.dirname, '../../scripts/installer')
const NODE_COMPILE_CACHE = join(import.meta.dirname, '../../.cache/compiled')

/** Variables with which each pause of the installer takes no time, and counts as that many seconds. */
export const fastClock = (seconds: number) => ({
  NODE_OPTIONS: `--require "${join(import.meta.dirname, 'clock.cjs')}"`,
  NODE_COMPILE_CACHE,
  STAND_IN_PAUSE: `${seconds}`,
})

/** A shell command that runs the code with the exports of the modules. `args` has the words that follow the command. */
export function installerCall(modules: string, code: string, folder = installer): string {
  const imports = modules
    .split(' ')
    .map((name) => `Object.assign(globalThis, await import(${JSON.stringify(`${folder}/${name}.ts`)}));`)
  const program = `${imports.join('')} const args = process.argv.slice(1)
    try { ${code} } catch (error) { console.error(error.status ? 'refused: ' + error.message : error); process.exitCode = 1 }`
  return [
    'env',
    `NODE_COMPILE_CACHE=${NODE_COMPILE_CACHE}`,
    process.execPath,
    '--no-warnings',
    '--input-type=module',
    '-e',
    program,
    '--',
  ]
    .map(shellQuoted)
    .join(' ')
}
