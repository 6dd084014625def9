/** Describes the project directory on the user's machine, so that hosts can tell it from other checkouts of the project. */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { type BigIntStats, existsSync, readdirSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { posix } from 'node:path'
import { isWithin, toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import { type LocalMount, ownerOnHost } from 'rollcall-core/files/local-files'
import type { Checkout, Owner } from 'rollcall-core/protocol/file-sync'

const commitLengthMax = 100

/** @param root the host's user and group that a container sees as root */
export async function checkoutOf(directory: string, mounts: readonly LocalMount[], root: Owner): Promise<Checkout> {
  const user = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }
  const tracked = await committedFiles(directory, mounts)
  return {
    id: checkoutIdOf(directory) ?? '',
    owners: [user, localStats(directory) ?? user].map((owner) => ownerOnHost(owner, root)),
    trackedPaths:
      tracked &&
      mounts.flatMap(({ path, source }) =>
        tracked.filter((file) => isWithin(file, source)).map((file) => path + file.slice(source.length)),
      ),
  }
}

/** A renamed directory keeps its ID, and a new clone at the same path gets another ID. Undefined if the directory is missing. */
export function checkoutIdOf(directory: string): string | undefined {
  const stats = localStats(directory)
  // Not every file system records the time of creation.
  return (
    stats &&
    createHash('sha256')
      .update(`${stats.ino} ${stats.birthtimeNs || hostname()}`)
      .digest('hex')
      .slice(0, 12)
  )
}

/** Undefined if the user cannot see the path. */
export function localStats(path: string): BigIntStats | undefined {
  try {
    return statSync(path, { bigint: true })
  } catch {
    return undefined
  }
}

/** Whether the path is a file, or a directory with more than hidden files such as `.gitkeep`. */
export function hasLocalData(path: string): boolean {
  try {
    return readdirSync(path).some((name) => !name.startsWith('.'))
  } catch {
    return localStats(path) !== undefined
  }
}

/**
 * The absolute paths of the current commit, as bytes. Undefined if Git has nothing of this directory.
 * Includes the missing files that a commit has moved to .gitignore: such a commit keeps a file out of Git, and does not delete the file.
 */
async function committedFiles(directory: string, mounts: readonly LocalMount[]): Promise<string[] | undefined> {
  const [[top = ''], names] = await Promise.all([
    git(directory, ['rev-parse', '--show-cdup']),
    git(directory, ['ls-tree', '-r', '-t', '-z', '--name-only', '--full-tree', 'HEAD']),
  ])
  const root = posix.join(directory, top.trim())
  const absolute = (name: string): string => posix.join(toBytes(root), name)
  if (!names.some((name) => isWithin(absolute(name), toBytes(directory)))) return undefined
  const paths = mounts
    .map(({ source }) => posix.relative(root, toBuffer(source).toString()) || '.')
    .filter((path) => !isWithin(path, '..'))
  const log = [
    '--literal-pathspecs',
    'log',
    '--no-renames',
    '--diff-filter=D',
    '--format=',
    '--name-only',
    '-z',
    '--',
    ...paths,
  ]
  const deleted = (paths.length === 0 ? [] : await git(root, log)).filter(
    (name) => !existsSync(toBuffer(absolute(name))),
  )
  const ignored = deleted.length === 0 ? [] : await git(root, ['check-ignore', '--stdin', '-z'], deleted)
  return [...names, ...ignored].map(absolute)
}

/** Input and output are bytes, separated by NUL. The result is empty if Git fails or is missing. */
function git(directory: string, args: string[], input: string[] = []): Promise<string[]> {
  return new Promise((resolve) => {
    const { stdin } = execFile(
      'git',
      ['-C', directory, ...args],
      { encoding: 'latin1', maxBuffer: Infinity },
      (error, output) => resolve(error ? [] : output.split('\0').filter(Boolean)),
    )
    stdin?.on('error', () => {}).end(toBuffer(input.join('\0')))
  })
}

/** The short hash and the subject of the current commit. Undefined outside of a repository. */
export async function commitOf(directory: string): Promise<string | undefined> {
  const [line] = await git(directory, ['log', '-1', '-z', '--no-show-signature', '--encoding=UTF-8', '--format=%h %s'])
  return line && [...toBuffer(line).toString()].slice(0, commitLengthMax).join('')
}

export async function hasUncommittedChanges(directory: string): Promise<boolean> {
  return (await git(directory, ['--no-optional-locks', 'status', '-z', '--untracked-files=no', '.'])).length > 0
}
