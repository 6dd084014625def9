/**
 * Writes down what a released commit offers, once, for `released.test.ts` to hold later builds to. With this folder copied
 * into a checkout of that commit:
 *
 *   scripts/node.sh node test/released/record.ts COMMIT
 */

import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { answers, containersRegistered, settingsShown } from './behaviour.ts'
import { packageTypes } from './package-types.ts'
import { bundled } from './program.ts'
import { surfaceOf } from './surface.ts'

const [commit] = process.argv.slice(2)
if (commit === undefined) throw new Error('expected the commit that is released; see the head of this file')
const folder = new URL(`${commit}/`, import.meta.url)
mkdirSync(folder, { recursive: true })
const write = (name: string, value: unknown) =>
  writeFileSync(new URL(`${name}.json`, folder), `${JSON.stringify(value, null, 1)}\n`)
write('surface', await surfaceOf())
write('settings', settingsShown())
write('containers', containersRegistered())
write('answers', await answers())
writeFileSync(new URL('registry.mjs.gz', folder), await bundled('cli/main.ts'))
writeFileSync(new URL('store.mjs.gz', folder), await bundled('store/store.ts'))
writeFileSync(new URL('types.ts', folder), packageTypes())
// The files from which `test/docker/released-images.ts` builds images.
const root = join(import.meta.dirname, '../..')
const pack = `"$0" scripts/bundle.ts && scripts/source-hash.sh >dist/sources &&
  tar -czf "$1" compose/Dockerfile compose/compose.yml compose/image dist/sources dist/*.mjs dist/*-parts`
execFileSync('sh', ['-c', pack, process.execPath, fileURLToPath(new URL('images.tar.gz', folder))], { cwd: root })
process.exit(0)
