/**
 * Writes the files that a user names or owns. A file keeps its mode, its owner and its links, and its old content stays until
 * the new content is complete. A replaced file loses its extended attributes and POSIX ACLs, which Node cannot read.
 */
import { randomBytes } from 'node:crypto'
import { constants, createReadStream, type Stats } from 'node:fs'
import { chmod, chown, lstat, open, readlink, realpath, rename, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { syncFolder } from '../../io/node-disk.ts'

type Content = string | AsyncIterable<Uint8Array>

interface WriteOptions {
  /** Mode of a new file. Default: 0600, for secrets. */
  mode?: number
  /** Reads the complete content from a temporary file, and throws to keep the old content. */
  verify?: (content: AsyncIterable<Uint8Array>) => Promise<unknown>
  /** Name of the temporary file, for a sole writer that replaces what an interrupted write has left. Default: a unique name. */
  temporaryName?: string
  /** Other hard links to the file are older backups, as `cp -al` makes them, and keep the old content. */
  isBackup?: boolean
  /** Gets a warning if the content is in a file that every user can read. */
  warn?: (line: string) => void
}

/**
 * Replaces the file atomically where possible. Writes in place to a device, a pipe, an open descriptor such as /dev/stdout, a mounted
 * file, a file with hard links, and a file whose directory or owner does not allow a replacement.
 */
export async function writeUserFile(path: string, content: Content, options: WriteOptions = {}): Promise<void> {
  const { mode = 0o600, verify, warn } = options
  const old = await stat(path).catch(ignoring('ENOENT'))
  if (old?.isDirectory() || old?.isBlockDevice() || path.endsWith('/')) {
    throw new Error(`${path} is a ${old?.isBlockDevice() ? 'disk' : 'directory'}; specify a file name`)
  }
  const file = await linkTarget(path)
  const isStream = descriptorPath.test(file) || old?.isFile() === false
  const { temporaryName = `${basename(file).slice(0, 50)}.${randomBytes(6).toString('hex')}.tmp` } = options
  let temporary = join(dirname(file), temporaryName)
  if (options.temporaryName !== undefined) await rm(temporary, { force: true })
  const create = () => open(temporary, 'wx', old === undefined ? mode : 0o600)
  const adjacent = isStream ? undefined : await create().catch(old ? ignoring('EACCES', 'EPERM', 'EROFS') : ignoring())
  // A container may have no writable directory at all.
  if (adjacent === undefined && typeof content === 'string' && verify === undefined) {
    await writeInPlace(file, content, isStream)
  } else {
    if (adjacent === undefined) temporary = join(tmpdir(), temporaryName)
    const handle = adjacent ?? (await create())
    let isOnlyCopy = false
    try {
      for await (const piece of piecesOf(content)) await handle.appendFile(piece)
      await handle.sync()
      await verify?.(contentOf(temporary))
      const sharesContent = (old?.nlink ?? 1) > 1 && !options.isBackup
      if (adjacent === undefined || sharesContent || !(await tryReplace(file, temporary, old))) {
        await writeInPlace(file, contentOf(temporary), isStream).catch((cause: NodeJS.ErrnoException) => {
          isOnlyCopy = !isStream && cause.syscall !== 'open'
          throw isOnlyCopy ? new Error(`${cause.message}; the complete content is in ${temporary}`, { cause }) : cause
        })
      }
    } finally {
      await handle.close()
      if (!isOnlyCopy) await rm(temporary, { force: true })
    }
  }
  if (!isStream && old !== undefined && (old.mode & constants.S_IROTH) !== 0) {
    warn?.(`Warning: ${path} contains secrets, and every user can read it; restrict it with "chmod o-r"`)
  }
}

/** Removes the content that `writeUserFile` wrote. Links and devices stay, and a file that cannot be removed is emptied. */
export async function removeUserFile(path: string): Promise<void> {
  if (!(await stat(path).catch(ignoring('ENOENT')))?.isFile()) return
  const file = await linkTarget(path)
  if (!descriptorPath.test(file)) await rm(file, { force: true }).catch(() => writeInPlace(file, '', false))
}

/** Whether the path leads to standard output, as /dev/stdout does. */
export async function isStandardOutput(path: string): Promise<boolean> {
  return standardStream(await linkTarget(path).catch(() => '')) === 'stdout'
}

/** An open descriptor of a process. On Linux it is a link to a file that must not be replaced, or to no file. */
const descriptorPath = /^\/(?:dev|proc\/(\d+))\/fd\/(\d+)$/

function standardStream(file: string): 'stdout' | 'stderr' | undefined {
  const [, pid = process.pid, descriptor] = descriptorPath.exec(file) ?? []
  if (Number(pid) !== process.pid) return undefined
  return descriptor === '1' ? 'stdout' : descriptor === '2' ? 'stderr' : undefined
}

/** The mode bits of a directory such as /tmp: sticky, and writable for all. */
const sharedDirectory = 0o1002
/** Linux's limit for a chain of links. */
const linksMax = 40

/** Follows symbolic links up to a descriptor, or to a file that need not exist. */
async function linkTarget(path: string, links = 0): Promise<string> {
  const folder = await realpath(dirname(path))
  const file = join(folder, basename(path))
  const entry = descriptorPath.test(file) ? undefined : await lstat(file).catch(ignoring('ENOENT'))
  if (entry === undefined) return file
  // The rule of Linux's fs.protected_regular: another user could have prepared the file to receive a secret.
  const { mode, uid } = await stat(folder)
  if ((mode & sharedDirectory) === sharedDirectory && entry.uid !== uid && entry.uid !== process.geteuid?.()) {
    throw new Error(`${file} belongs to another user and is in a shared directory; remove it, or choose another path`)
  }
  if (!entry.isSymbolicLink()) return file
  if (links === linksMax) throw new Error(`${path} is a loop of symbolic links; choose another path`)
  const target = await readlink(file)
  // `join` would cancel ".." against a directory that may be a link.
  return linkTarget(isAbsolute(target) ? target : `${folder}/${target}`, links + 1)
}

/** @returns false if the file would lose its owner, or is a mount point */
async function tryReplace(file: string, temporary: string, old: Stats | undefined): Promise<boolean> {
  try {
    if (old !== undefined) {
      await chown(temporary, old.uid, old.gid)
      await chmod(temporary, old.mode & 0o7777)
    }
    await rename(temporary, file)
  } catch (error) {
    if (old === undefined) throw error
    ignoring('EPERM', 'EACCES', 'EINVAL', 'ENOTSUP', 'EBUSY', 'EXDEV')(error as Error)
    return false
  }
  await syncFolder(dirname(file)).catch(ignoring('EACCES', 'EINVAL', 'EPERM', 'ENOTSUP'))
  return true
}

async function writeInPlace(file: string, content: Content, isStream: boolean): Promise<void> {
  const standard = standardStream(file)
  if (standard !== undefined) {
    // The descriptor may be a socket, which cannot be opened again.
    for await (const piece of piecesOf(content)) {
      await new Promise((resolve, reject) =>
        process[standard].write(piece, (error) => (error ? reject : resolve)(error)),
      )
    }
    return
  }
  await using handle = await open(file, constants.O_WRONLY | (isStream ? constants.O_APPEND : 0))
  let size = 0
  for await (const piece of piecesOf(content)) {
    await handle.writeFile(piece)
    size += piece.length
  }
  if (isStream) return
  await handle.truncate(size)
  await handle.sync()
}

/** Opens the file only when it is read. */
async function* contentOf(file: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(file)
}

const piecesOf = (content: Content): Iterable<Uint8Array> | AsyncIterable<Uint8Array> =>
  typeof content === 'string' ? [Buffer.from(content)] : content

/** Returns a handler that throws every error again, except those with these codes. */
const ignoring =
  (...codes: string[]) =>
  (error: NodeJS.ErrnoException): undefined => {
    if (!codes.includes(error.code ?? '')) throw error
  }
