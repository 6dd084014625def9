/**
 * Records what a released commit offers, once, so that the tests in this folder can compare later builds with it. Run it in a
 * checkout of that commit:
 *
 *   scripts/node.sh node test/released/record.ts COMMIT
 */

import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { newestLevel } from '../../registry/src/levels.ts'
import { answers, containersRegistered, settingsShown } from './behaviour.ts'
import { packageTypes } from './package-types.ts'
import { bundled, releasedAgent } from './program.ts'
import { play } from './scenario.ts'
import { scenarios } from './scenarios.ts'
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
write('release', { level: newestLevel })
for (const [name, scenario] of Object.entries(scenarios)) write(name, await play(scenario, releasedAgent(commit)))
writeFileSync(new URL('types.ts', folder), packageTypes())
// The files from which `test/docker/released-images.ts` builds images.
const root = join(import.meta.dirname, '../..')
const pack = `"$0" scripts/bundle.ts && scripts/source-hash.sh >dist/sources &&
  tar -czf "$1" compose/Dockerfile compose/compose.yml compose/image dist/sources dist/*.mjs dist/*-parts`
execFileSync('sh', ['-c', pack, process.execPath, fileURLToPath(new URL('images.tar.gz', folder))], { cwd: root })
process.exit(0)
