/** What the test plan needs to know about the working tree: its files, their imports, and what has changed. */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The files that each TypeScript file imports. All paths start at the root of the repository. */
export type Imports = ReadonlyMap<string, readonly string[]>

const root = join(import.meta.dirname, '../..')
const testedFolders = ['registry', 'registrator', 'compose/deploy', 'distributed_app', 'distributed_client', 'test']

/** Reads the imports of tests and their shared modules. Needs no git, so that tests also run in an unpacked archive. */
export function testImports(): Imports {
  const paths = testedFolders.flatMap(filesBelow).filter((path) => path.endsWith('.ts') && isTestCode(path))
  return new Map(paths.sort().map((path) => [path, importsOf(path)]))
}

export function isTestCode(path: string): boolean {
  return path.endsWith('.test.ts') || /^(?!scripts\/)(\w+\/|compose\/deploy\/)?test\//.test(path)
}

/** The paths that differ from a commit: committed, uncommitted or untracked. A moved file counts under both names. */
export function changedPaths(base: string): string[] {
  if (git('rev-parse', '--verify', '--quiet', '--end-of-options', `${base}^{commit}`) === undefined) {
    throw new Error(`--since: expected a commit of this repository, such as HEAD~3, received "${base}"`)
  }
  const changed = gitPaths('diff', '--name-only', '--no-renames', git('merge-base', 'HEAD', base) ?? base, '--')
  return [...changed, ...gitPaths('ls-files', '--others', '--exclude-standard')]
}

/** Where the present work began: the upstream branch, or else the first commit that this clone checked out. */
export function defaultBase(): string {
  const upstream = ['@{upstream}', 'origin/HEAD'].map((name) =>
    git('rev-parse', '--abbrev-ref', '--verify', '--quiet', name),
  )
  return upstream.find(Boolean) || git('reflog', '--format=%h', 'HEAD')?.split('\n').at(-1) || 'HEAD'
}

function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`) : `${folder}/${entry.name}`))
}

function importsOf(path: string): string[] {
  const specifiers = readFileSync(join(root, path), 'utf8').matchAll(/\b(?:from |import |import\()'(\.[^']+)'/g)
  return [...specifiers].map(([, specifier]) => join(dirname(path), specifier as string))
}

function gitPaths(command: string, ...options: string[]): string[] {
  const output = git(command, '-z', ...options)
  if (output === undefined)
    throw new Error(`git ${command} failed in ${root}; expected git and a clone of the repository`)
  return output.split('\0').filter(Boolean)
}

/** @returns undefined if git fails or is not installed */
function git(...words: string[]): string | undefined {
  try {
    return execFileSync('git', words, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim()
  } catch {
    return undefined
  }
}
