/**
 * Records what a release offers, for the tests in this folder to hold later builds to, and deletes the programs of the release
 * before it. In a clean checkout of the released commit:
 *
 *   scripts/node.sh node test/released/record.ts COMMIT
 */

import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { rollcallVersion } from '../../registry/src/api/versions.ts'
import { newestFormat } from '../../registry/src/format-versions.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { answers, containersRegistered, labelsRegistered, settingsShown } from './behaviour.ts'
import { recordTypes } from './package-types.ts'
import { recordAgents } from './record-agents.ts'
import { recordedFile, releases } from './releases.ts'
import { play } from './scenario.ts'
import { scenarios } from './scenarios.ts'
import { type Surface, surfaceOf, userScripts } from './surface.ts'

const root = join(import.meta.dirname, '../..')
const shell = (script: string, ...args: string[]): string =>
  execFileSync('sh', ['-c', script, 'sh', ...args], { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 })

const [commit = ''] = process.argv.slice(2)
if (commit.length < 7 || !shell('git rev-parse HEAD').startsWith(commit)) {
  throw new Error(`expected the hash of the commit that is checked out, received "${commit}"`)
}
const folder = join(import.meta.dirname, commit)
mkdirSync(folder, { recursive: true })
const write = (name: string, value: unknown) =>
  writeFileSync(join(folder, `${name}.json`), `${JSON.stringify(value, null, 1)}\n`)

write('release', { level: newestFormat, version: rollcallVersion })
write('surface', forUsers(await surfaceOf()))
write('settings', settingsShown())
write('containers', containersRegistered())
write('labels', labelsRegistered())
write('answers', await answers())
writeFileSync(join(folder, 'store.mjs.gz'), await bundledStore())
await recordTypes(folder)
shell('node_modules/.bin/biome check --write "$1"', folder)

// The programs, and the other files from which `test/docker/released-images.ts` builds images.
shell(
  `rm -rf dist/*-parts && "$1" scripts/bundle.ts && scripts/source-hash.sh >dist/sources &&
  tar --owner=0 --group=0 --numeric-owner -czf "$2" compose/Dockerfile compose/*.yml compose/image dist/sources dist/*.mjs dist/*-parts`,
  process.execPath,
  join(folder, 'images.tar.gz'),
)
// The npm package, with which `test/docker/deploy/released-unit.ts` sets up hosts.
shell('"$1" scripts/packages/npm-package.ts "$2" && mv "$2"/rollcall-*.tgz "$2/package.tgz"', process.execPath, folder)
for (const [name, scenario] of Object.entries(scenarios)) write(name, await play(scenario, presentAgent))
await recordAgents(join(folder, 'agents'))
for (const release of releases) if (release.commit !== commit) keepOnlyStoredData(release.commit)
process.exit(0)

function keepOnlyStoredData(earlierCommit: string): void {
  const storedData = ['release.json', 'agents', 'deployment.json', 'installation.json']
  for (const name of readdirSync(join(import.meta.dirname, earlierCommit))) {
    if (!storedData.includes(name)) rmSync(recordedFile(earlierCommit, name), { recursive: true })
  }
}

/** Leaves out the tools for development, and the variables of scripts that neither the manual nor a Compose file names. */
function forUsers({ scripts, environment, ...rest }: Surface): Surface {
  const heads = userScripts.map((name) => readFileSync(join(root, 'scripts', name), 'utf8').split(/^[^#]/m)[0])
  const manual = shell(
    'find README.md docs compose/.env.example compose/*.yml -type f ! -path "docs/development/*" ! -name "*.png" | xargs cat',
  )
  const texts = [[manual, ...heads].join(), shell('cd scripts && cat "$@" host/*', ...userScripts)]
  const { scripts: ofScripts = [], ...ofPrograms } = environment as Record<string, string[]>
  const isForUsers = (name: string) =>
    name.includes('_') && texts.every((text) => new RegExp(`\\b${name}\\b`).test(text))
  return {
    ...rest,
    scripts: Object.fromEntries(Object.entries(scripts as object).filter(([name]) => userScripts.includes(name))),
    environment: { ...ofPrograms, scripts: ofScripts.filter(isForUsers) },
  }
}

async function bundledStore(): Promise<Uint8Array> {
  const { outputFiles } = await build({
    entryPoints: [join(root, 'registry/src/store/store.ts')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    minify: true,
    keepNames: true,
    legalComments: 'eof',
    // CommonJS packages inside an ES module still need `require`.
    banner: {
      js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url)",
    },
    write: false,
  })
  return gzipSync(outputFiles[0]!.contents, { level: 9 })
}
