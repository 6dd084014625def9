/**
 * Makes the npm package `rollcall`: the programs as commands, and the library `rollcall/client` with its types. It depends on
 * no other package. The same sources give the same bytes.
 *
 *   scripts/node.sh node scripts/packages/npm-package.ts [FOLDER]       FOLDER/rollcall-VERSION.tgz; by default in dist/release/
 *   scripts/node.sh node scripts/packages/npm-package.ts --unpacked     dist/package/, for npm that packs this repository
 */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { bundle, programs, root } from './bundling.ts'
import { writeHostFiles } from './host-files.ts'
import { bundleParts } from './parts.ts'
import { thirdPartyLicenses } from './third-party-licenses.ts'

const library = 'registry/src/client/node/client-library.ts'

const [asked = 'dist/release'] = process.argv.slice(2)
if (asked === '--unpacked') await build(join(root, 'dist/package'))
else await pack(resolve(asked))

async function pack(folder: string): Promise<void> {
  using stage = mkdtempDisposableSync(join(tmpdir(), 'rollcall-package-'))
  await build(stage.path)
  mkdirSync(folder, { recursive: true })
  // Called by a script of npm, the options of that npm are in the environment.
  const environment = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))
  const words = ['pack', stage.path, '--pack-destination', folder, '--ignore-scripts', '--loglevel=warn']
  const name = execFileSync('npm', words, { env: Object.fromEntries(environment), encoding: 'utf8' }).trim()
  console.log(join(folder, name))
}

async function build(folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const commands = Object.keys(programs)
  const metafile = await bundleParts(programs, join(folder, 'parts'))
  const parts = nameByContent(join(folder, 'parts'))
  for (const name of commands) await writePackagedProgram(join(folder, 'programs', `${name}.js`), name, parts)
  // Readable, since people debug their programs with it. It contains no other package.
  await bundle({ entryPoints: { client: library }, outdir: folder })
  writeTypes(folder)
  writeHostFiles(join(folder, 'hosts'))
  const put = (name: string, text: string) => writeFileSync(join(folder, name), text)
  put('package.json', `${JSON.stringify(manifest(commands), null, 2)}\n`)
  put('programs/package.json', '{ "type": "commonjs" }\n')
  put('THIRD-PARTY-LICENSES', thirdPartyLicenses(metafile))
  const copies = {
    LICENSE: 'LICENSE',
    'README.md': 'scripts/packages/npm-readme.md',
    // These two pages keep their paths, so that their links to each other work. They must not link to other pages.
    'docs/reference/library.md': 'docs/reference/library.md',
    'docs/guides/locks.md': 'docs/guides/locks.md',
    'launcher.cjs': 'scripts/packages/launcher.cjs',
    bin: 'scripts/packages/bin',
  }
  for (const [name, from] of Object.entries(copies)) cpSync(join(root, from), join(folder, name), { recursive: true })
}

/** Writes the file that Node is given. It is CommonJS, because Node takes several milliseconds to start its loader of ES modules. */
async function writePackagedProgram(outfile: string, name: string, parts: string): Promise<void> {
  const contents = `import { runPackaged } from './scripts/packages/package-loader.ts'
    runPackaged('${name}', process.getBuiltinModule('node:path').join(__dirname, '../${basename(parts)}'))`
  await bundle({ stdin: { contents, resolveDir: root }, outfile, format: 'cjs', banner: { js: "'use strict'" } })
}

/** Renames the folder, so that an agent which runs on after `npm update` fails to load a part rather than load one of another build. */
function nameByContent(folder: string): string {
  const hash = createHash('sha256')
  for (const name of readdirSync(folder).sort()) hash.update(readFileSync(join(folder, name)))
  const named = `${folder}-${hash.digest('hex').slice(0, 8)}`
  renameSync(folder, named)
  return named
}

function manifest(commands: readonly string[]): object {
  const own = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const { name, version, description, keywords, license, type, engines } = own
  return {
    name,
    version,
    description,
    keywords,
    license,
    type,
    engines,
    bin: Object.fromEntries(commands.map((command) => [command, `bin/${command}.cjs`])),
    exports: { './client': { types: './client.d.ts', default: './client.js' }, './package.json': './package.json' },
  }
}

/** The declarations of the library and of what they refer to. */
function writeTypes(folder: string): void {
  using stage = mkdtempDisposableSync(join(tmpdir(), 'rollcall-types-'))
  const options =
    '--ignoreConfig --strict --declaration --emitDeclarationOnly --rewriteRelativeImportExtensions --types node'
  const words = [...options.split(' '), '--module', 'nodenext', '--target', 'es2024', '--outDir', stage.path, library]
  execFileSync('node_modules/.bin/tsc', words, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] })
  const entry = library.replace('registry/src/', '').replace(/\.ts$/, '.d.ts')
  const needed = new Set([entry])
  for (const path of needed) {
    const text = readFileSync(join(stage.path, path), 'utf8').replace(/( from '\.[^']+)\.ts'/g, "$1.js'")
    for (const [, other = ''] of text.matchAll(/ from '(\.[^']+)\.js'/g))
      needed.add(`${join(dirname(path), other)}.d.ts`)
    mkdirSync(join(folder, 'types', dirname(path)), { recursive: true })
    writeFileSync(join(folder, 'types', path), text)
  }
  writeFileSync(join(folder, 'client.d.ts'), `export * from './types/${entry.replace('.d.ts', '.js')}'\n`)
}
