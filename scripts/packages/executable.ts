/**
 * Makes a single file that needs no Node: the registry with all its commands and the registrator, inside the program `node` (a "single
 * executable application"). The same sources give the same bytes, on hosts of the same architecture.
 *
 *   node scripts/packages/executable.ts [--architecture x64|arm64] [FOLDER]     FOLDER is dist/release by default
 *
 * Writes FOLDER/registry-linux-x64 and its checksum, FOLDER/registry-linux-x64.sha256 for `sha256sum -c`, and prints both paths.
 */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { bundle, root } from './bundling.ts'
import { type Architecture, nodeBinary } from './node-binary.ts'
import { bundleParts } from './parts.ts'
import { thirdPartyLicenses } from './third-party-licenses.ts'

const architectures: readonly string[] = ['x64', 'arm64'] satisfies Architecture[]

/** @returns path of the executable */
export async function buildExecutable({
  architecture,
  folder,
}: {
  architecture: Architecture
  folder: string
}): Promise<string> {
  const name = `registry-linux-${architecture}`
  const path = join(folder, name)
  using stage = mkdtempDisposableSync(join(tmpdir(), 'rollcall-executable-'))
  const program = await buildProgram(architecture, stage.path)
  mkdirSync(folder, { recursive: true })
  // A file that runs cannot be written, but replaced.
  writeFileSync(`${path}.new`, program, { mode: 0o755 })
  renameSync(`${path}.new`, path)
  writeFileSync(`${path}.sha256`, `${createHash('sha256').update(program).digest('hex')}  ${name}\n`)
  return path
}

/** registry/bin/registry explains both options. */
const heapOption = '--max-semi-space-size=32'
const execArgv = [heapOption, '--test-udp-no-try-send']

/** A copy of Node that has the loader as its script, and the parts as assets. */
async function buildProgram(architecture: Architecture, stage: string): Promise<Buffer> {
  const metafile = await bundleParts({ executable: 'scripts/packages/executable-entry.ts' }, join(stage, 'parts'))
  const node = await nodeBinary(process.arch as Architecture)
  // With a random seed each run would order the code cache differently.
  const run = (...words: string[]) => promisify(execFile)(node, ['--random-seed=1', ...words], { cwd: stage, env: {} })
  // Only a Node of the same architecture can compile in advance.
  const isCompiled = architecture === process.arch
  if (isCompiled) await run(heapOption, join(root, 'compose/image/code-cache.mjs'), 'parts')
  const contents = `import { getRawAsset } from 'node:sea'
    import { runParts } from './scripts/packages/part-loader.ts'
    runParts('executable.js', { folder: 'parts', read: (name) => Buffer.from(getRawAsset(name)), has: () => ${isCompiled} })`
  await bundle({ stdin: { contents, resolveDir: root }, outfile: join(stage, 'registry.js'), format: 'cjs' })
  const parts = readdirSync(join(stage, 'parts')).map((name) => [name, `parts/${name}`])
  const licenses = [join(root, 'LICENSE'), join(dirname(node), '../LICENSE')].map((path) => readFileSync(path, 'utf8'))
  writeFileSync(join(stage, 'licenses'), [...licenses, thirdPartyLicenses(metafile)].join(`\n${'-'.repeat(80)}\n\n`))
  const config = {
    main: 'registry.js',
    executable: await nodeBinary(architecture),
    output: 'program',
    disableExperimentalSEAWarning: true,
    assets: { licenses: 'licenses', ...Object.fromEntries(parts) },
    execArgv,
  }
  writeFileSync(join(stage, 'config.json'), JSON.stringify(config))
  await run('--build-sea', 'config.json')
  return readFileSync(join(stage, 'program'))
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { architecture: { type: 'string', default: process.arch } },
    allowPositionals: true,
  })
  const { architecture } = values
  if (!architectures.includes(architecture)) {
    throw new Error(`--architecture is one of ${architectures.join(', ')}, received "${architecture}"`)
  }
  if (positionals.length > 1) throw new Error(`expected one folder, received ${positionals.join(' ')}`)
  const folder = resolve(positionals[0] ?? join(root, 'dist/release'))
  const path = await buildExecutable({ architecture: architecture as Architecture, folder })
  console.log(`${path}\n${path}.sha256`)
}

if (import.meta.main) {
  await main().catch((error: Error) => {
    console.error(`scripts/packages/executable.ts: ${error.message}`)
    process.exitCode = 1
  })
}
