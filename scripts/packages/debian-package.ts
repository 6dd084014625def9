/**
 * The Debian package: the executable with all commands and the registrator, units for systemd, a configuration under which the agent
 * serves at once, completion and manual pages. The same sources give the same bytes.
 *
 *   node scripts/packages/debian-package.ts [--architecture amd64|arm64] [--version VERSION] [--executable FILE] [FOLDER]
 *
 * Writes FOLDER/rollcall_VERSION_ARCHITECTURE.deb, by default into dist/release, and prints its path. FILE is one that
 * scripts/packages/executable.ts has made; without it another one is. Needs dpkg-deb.
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  cpSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { gzipSync } from 'node:zlib'
import { commandTable } from '../../registry/src/cli/command-table.ts'
import { completion } from '../../registry/src/cli/commands/completion.ts'
import { bundle, root } from './bundling.ts'
import { buildExecutable } from './executable.ts'
import { manPages } from './man-pages.ts'
import { nodeBinary } from './node-binary.ts'
import { libraryPackages } from './shared-libraries.ts'
import { thirdPartyLicenses } from './third-party-licenses.ts'

export type Architecture = 'amd64' | 'arm64'

interface PackageOptions {
  architecture: Architecture
  /** Made for this package if it is not given. */
  executable?: string | undefined
  folder: string
  version?: string | undefined
  /** False: larger and made in a moment, for tests. */
  compress?: boolean
}

// A placeholder: users build the package themselves.
const maintainer = 'Rollcall <rollcall@localhost>'
/** The number of each architecture in ELF headers. */
const machines: Record<Architecture, number> = { amd64: 0x3e, arm64: 0xb7 }
const licensesPath = 'usr/share/doc/rollcall/LICENSES.gz'
const sources = join(root, 'scripts/packages/debian')
const source = (name: string) => readFileSync(join(sources, name), 'utf8')
const programs = /^(usr\/bin|DEBIAN\/p(re|ost))/
const packed = (text: string) => gzipSync(text, { level: 9 })

/** @returns the path of the package */
export async function buildDebianPackage(options: PackageOptions): Promise<string> {
  const { architecture, folder, compress = true } = options
  const version = options.version ?? debianVersion()
  const time = sourceTime()
  using stage = mkdtempDisposableSync(join(tmpdir(), 'rollcall-package-'))
  const tree = join(stage.path, 'tree')
  const nodeArchitecture = architecture === 'amd64' ? 'x64' : architecture
  const executable =
    options.executable ?? (await buildExecutable({ architecture: nodeArchitecture, folder: stage.path }))
  const licenses = await licensesOf(nodeArchitecture)
  for (const [path, content] of [...(await files(version, time)), [licensesPath, packed(licenses)] as const])
    write(join(tree, path), content)
  mkdirSync(join(tree, 'usr/bin'), { recursive: true })
  cpSync(executable, join(tree, 'usr/bin/registry'))
  symlinkSync('registry', join(tree, 'usr/bin/registrator'))
  mkdirSync(join(tree, 'usr/libexec/docker/cli-plugins'), { recursive: true })
  symlinkSync('../../../bin/registry', join(tree, 'usr/libexec/docker/cli-plugins/docker-rollcall'))
  const program = readFileSync(executable)
  const depends = ['adduser', ...libraryPackages(program)]
  if (program.readUInt16LE(18) !== machines[architecture]) {
    throw new Error(`expected a program for ${architecture}, received ${executable}, which is for another architecture`)
  }
  writeControl(tree, { version, architecture, depends })
  for (const path of ['.', ...readdirSync(tree, { recursive: true, encoding: 'utf8' })]) {
    const file = join(tree, path)
    const status = lstatSync(file)
    if (status.isSymbolicLink()) lutimesSync(file, time, time)
    else {
      // Whatever this shell's umask is.
      chmodSync(file, status.isDirectory() || programs.test(path) ? 0o755 : 0o644)
      utimesSync(file, time, time)
    }
  }
  mkdirSync(folder, { recursive: true })
  const archive = join(folder, `rollcall_${version}_${architecture}.deb`)
  // Compression takes a while, and may be interrupted.
  const unfinished = `${archive}.new`
  const words = ['--root-owner-group', ...(compress ? ['-Zxz', '-z1'] : ['-Znone']), '--build', tree, unfinished]
  execFileSync('dpkg-deb', words, {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, SOURCE_DATE_EPOCH: String(time.getTime() / 1000) },
  })
  renameSync(unfinished, archive)
  return archive
}

/** That of package.json. `1.2.3~rc.1` sorts before `1.2.3`, and a dash would begin the number of a revision. */
function debianVersion(): string {
  return JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version.replaceAll('-', '~')
}

/** The licences of the packages in the program, and of Node. */
async function licensesOf(architecture: 'x64' | 'arm64'): Promise<string> {
  const { metafile } = await bundle({
    entryPoints: ['scripts/packages/executable-entry.ts'],
    format: 'cjs',
    write: false,
    logLevel: 'error',
  })
  const node = join(dirname(await nodeBinary(architecture)), '../LICENSE')
  return `${thirdPartyLicenses(metafile)}\n${'-'.repeat(80)}\n\nNode.js\n\n${readFileSync(node, 'utf8')}`
}

/** Given by SOURCE_DATE_EPOCH, otherwise that of the last commit. */
function sourceTime(): Date {
  const given =
    process.env.SOURCE_DATE_EPOCH || execFileSync('git', ['log', '-1', '--format=%ct'], { cwd: root, encoding: 'utf8' })
  if (!/^\d+$/.test(given.trim()))
    throw new Error(`SOURCE_DATE_EPOCH: expected seconds since 1970, received "${given}"`)
  return new Date(Number(given) * 1000)
}

/** All files but the executable, by their paths in the package. */
async function files(version: string, date: Date): Promise<Map<string, string | Uint8Array>> {
  const documents = 'usr/share/doc/rollcall'
  const changes = `rollcall (${version}) unstable; urgency=medium

  * CHANGELOG.md.gz has what is new.

 -- ${maintainer}  ${date.toUTCString().replace('GMT', '+0000')}
`
  const found = new Map<string, string | Uint8Array>([
    ['etc/rollcall/rollcall.hcl', source('rollcall.hcl')],
    ['etc/default/registrator', source('registrator.default')],
    ['usr/lib/systemd/system/rollcall.service', source('rollcall.service')],
    ['usr/lib/systemd/system/registrator.service', source('registrator.service')],
    ['usr/share/bash-completion/completions/registry', `${await completionScript('bash')}\n`],
    ['usr/share/zsh/vendor-completions/_registry', await zshCompletion()],
    ['usr/share/fish/vendor_completions.d/registry.fish', `${await completionScript('fish')}\n`],
    ['usr/share/lintian/overrides/rollcall', source('lintian-overrides')],
    [`${documents}/copyright`, source('copyright')],
    [`${documents}/changelog.gz`, packed(changes)],
    [`${documents}/CHANGELOG.md.gz`, packed(readFileSync(join(root, 'CHANGELOG.md'), 'utf8'))],
  ])
  for (const [name, text] of await manPages({ version, date })) {
    found.set(`usr/share/man/man${name.at(-1)}/${name}.gz`, packed(text))
  }
  return found
}

/** Loaded at the first completion, which it has to answer as well. */
const zshCompletion = async () => `#compdef registry\n${await completionScript('zsh')}\n_complete_registry\n`

async function completionScript(shell: string): Promise<string> {
  const lines: string[] = []
  const { run } = completion(commandTable)
  const call = { args: [shell], calledAs: 'registry', outRaw: (text: string) => lines.push(text) }
  await run(call as unknown as Parameters<typeof run>[0])
  return lines.join('\n')
}

function write(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
}

interface ControlFacts {
  version: string
  architecture: Architecture
  depends: readonly string[]
}

/** Writes the folder DEBIAN: description, sums, files that are configuration, and scripts. */
function writeControl(tree: string, { version, architecture, depends }: ControlFacts): void {
  const paths = readdirSync(tree, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(tree, join(entry.parentPath, entry.name)))
    .sort()
  const size = paths.reduce((sum, path) => sum + Math.ceil(statSync(join(tree, path)).size / 1024), 0)
  const sums = paths
    .filter((path) => !path.startsWith('etc/'))
    .map(
      (path) =>
        `${createHash('md5')
          .update(readFileSync(join(tree, path)))
          .digest('hex')}  ${path}\n`,
    )
  const control = `Package: rollcall
Version: ${version}
Architecture: ${architecture}
Maintainer: ${maintainer}
Installed-Size: ${size}
Depends: ${depends.join(', ')}
Section: net
Priority: optional
${source('description').trim()}
`
  const configuration = paths.filter((path) => path.startsWith('etc/')).map((path) => `/${path}\n`)
  write(join(tree, 'DEBIAN/control'), control)
  write(join(tree, 'DEBIAN/md5sums'), sums.join(''))
  write(join(tree, 'DEBIAN/conffiles'), configuration.join(''))
  for (const name of ['postinst', 'prerm', 'postrm']) write(join(tree, 'DEBIAN', name), source(name))
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { architecture: { type: 'string' }, version: { type: 'string' }, executable: { type: 'string' } },
  })
  const { architecture = process.arch === 'arm64' ? 'arm64' : 'amd64', version, executable } = values
  if (architecture !== 'amd64' && architecture !== 'arm64') {
    throw new Error(`--architecture: expected amd64 or arm64, received "${architecture}"`)
  }
  const folder = positionals[0] ?? join(root, 'dist/release')
  console.log(await buildDebianPackage({ architecture, executable, folder, version }))
}

if (import.meta.main) {
  await main().catch((error: Error) => {
    console.error(`scripts/packages/debian-package.ts: ${error.message}`)
    process.exitCode = 1
  })
}
