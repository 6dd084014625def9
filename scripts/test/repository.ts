/** What the test runner needs to know about the working tree: its files, and which of them have changed. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

export const root: string = join(import.meta.dirname, '../..')

/** Undefined outside a clone, also in an archive that is unpacked inside another repository. */
export function headCommit(): string | undefined {
  return existsSync(join(root, '.git')) ? git('rev-parse', '--verify', '--quiet', 'HEAD') : undefined
}

/** The paths that are edited, staged, removed or untracked. */
export function uncommittedPaths(): string[] {
  return [...new Set(changedPaths('HEAD'))]
}

/** The present commit, unless the working tree differs from that commit. */
export function cleanCommit(): string | undefined {
  const commit = headCommit()
  return commit !== undefined && uncommittedPaths().length === 0 ? commit : undefined
}

/** Identifies a clean working tree. Unlike the commit alone, the state also changes if a file is edited and restored. */
export function treeState(commit: string): string {
  const times = treePaths().map((path) => lstatSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs)
  return `${commit}-${createHash('sha256').update(times.join()).digest('hex')}`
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

/** The existing files that git tracks or would add. Also works without git, so that tests run in an unpacked archive. */
export function treePaths(): string[] {
  const listed = git('ls-files', '-z', '--cached', '--others', '--exclude-standard')?.split('\0').filter(Boolean)
  // In an ignored directory of another repository, git lists nothing.
  const paths = listed?.length ? listed : filesBelow('')
  return paths.filter((path) => existsSync(join(root, path))).sort()
}

function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(node_modules|coverage|dist|\.(git|node|peers|cache|env)|.*\.log)$/.test(name))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name)))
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
