/** Copies an item with GNU tar. The archive travels in frames: a line with a size, and that many bytes. A `Trailer` follows the last frame. */
import { execFile, execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { posix } from 'node:path'
import { promisify } from 'node:util'
import { toBuffer, toBytes } from 'rollcall-core/files/byte-paths'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { Channel } from 'rollcall-core/protocol/channel'
import { type EarlyCopies, keepOnly } from './early-copies.ts'
import { type ManifestPart, manifestPartOf } from './manifest-part.ts'
import { contentAt } from './survey.ts'

/** The pass `early` runs before the service stops. The pass `rest` completes that copy, and begins with a frame that lists the files to keep. */
export type ArchivedItem = MovedItem & { pass?: 'early' | 'rest' }

interface Trailer {
  /** The SHA-256 of the archive. */
  checksum: string
  /** Of the source, after the archive was read. '' in an early pass. */
  digest: string
  manifest: ManifestPart | undefined
}

/** ACLs travel as extended attributes, which hold numeric IDs. SELinux labels belong to the host. */
export const tarOptions = [
  '--numeric-owner',
  '--xattrs',
  '--xattrs-include=*',
  '--xattrs-exclude=security.selinux',
  '--blocking-factor=256',
  '--warning=no-file-ignored',
  '--warning=no-timestamp',
]
/** The disk writes during the transfer, so that little is left for the end. */
const flushInterval = 128e6
const namesFromInput = ['--no-recursion', '--null', '--files-from=-']

export async function sendArchive(
  channel: Channel,
  root: string,
  item: ArchivedItem,
  earlyCopies: EarlyCopies,
  advance?: (bytes: number) => void,
): Promise<Trailer> {
  const { from, isFile, manifests, mode, pass } = item
  if (pass === 'early') await earlyCopies.note(root + from)
  const differences = pass === 'rest' ? earlyCopies.compare(root + from) : undefined
  if (differences) await channel.sendFrame(nameList(differences.unchanged))
  const names = differences?.others ?? skeletonOf(item)
  const [directory, name] = isFile ? [posix.dirname(from), `./${posix.basename(from)}`] : [from, '.']
  const args = ['--create', '--format=posix', '--sparse', '--no-unquote', ...(names ? namesFromInput : [name])]
  const tar = startTar(root + directory, args, { toleratesChanges: pass === 'early' })
  tar.stdin.end(names && nameList(names))
  const hash = createHash('sha256')
  for await (const chunk of tar.stdout) {
    hash.update(chunk)
    await channel.sendFrame(chunk)
    advance?.(chunk.length)
  }
  await tar.success
  const manifest = manifests && manifestPartOf(root, manifests.from)
  // The next deployment then writes its files again.
  if (manifest && mode === 'disposable')
    manifest.copies = manifest.copies.filter(([path]) => names?.includes(`.${path}`))
  const digest = pass === 'early' ? '' : contentAt(root + from, skeletonOf(item)).digest
  return { checksum: hash.digest('base64'), digest, manifest }
}

/** All that is copied of disposable data: the directory, and the other mounts inside it with their parents. Undefined for other data. */
function skeletonOf({ mode, to, inner }: MovedItem): string[] | undefined {
  if (mode !== 'disposable') return undefined
  const names = inner.flatMap((mount) => {
    const parts = toBytes(`.${mount.to.slice(to.length)}`).split('/')
    return parts.map((_, at) => parts.slice(0, at + 1).join('/'))
  })
  return [...new Set(['.', ...names])].sort()
}

const nameList = (names: readonly string[]): Buffer => toBuffer(names.join('\0'))

/** Returns when the verified copy is on the disk. Removes an incomplete copy, because a full disk could keep Docker from starting a helper. */
export async function receiveArchive(channel: Channel, root: string, item: ArchivedItem): Promise<void> {
  const staging = root + item.staging
  if (item.pass === 'rest') {
    const unchanged = await channel.read(await channel.receive<number>())
    removeAcls(`${staging}/data`, keepOnly(`${staging}/data`, unchanged.toString('latin1').split('\0')))
  } else {
    fs.mkdirSync(staging, 0o700)
    removeAcls(staging)
    fs.mkdirSync(`${staging}/data`)
  }
  const tar = startTar(`${staging}/data`, ['--extract', '--same-owner', '--same-permissions'])
  const input = new Channel(tar.stdout, tar.stdin)
  const flush = () => promisify(execFile)('sync', ['--file-system', staging])
  const hash = createHash('sha256')
  try {
    let flushing: Promise<unknown> = Promise.resolve()
    let unflushed = 0
    let message = await channel.receive<number | { result: Trailer }>()
    for (; typeof message === 'number'; message = await channel.receive()) {
      for await (const chunk of channel.bytes(message)) {
        hash.update(chunk)
        await input.write(chunk).catch((error) => tar.success.then(() => Promise.reject(error)))
      }
      unflushed += message
      if (unflushed < flushInterval) continue
      // The kernel reports a failed write only once, so each flush counts.
      flushing = flushing.then(flush)
      flushing.catch(() => {})
      unflushed = 0
    }
    tar.stdin.end()
    await tar.success
    const { checksum, digest, manifest } = message.result
    if (hash.digest('base64') !== checksum) throw new Error(`the copy of ${item.title} has a wrong checksum`)
    if (item.pass === 'early') return void (await Promise.all([flushing, flush()]))
    if (contentAt(root + stagedPathOf(item)).digest !== digest) {
      throw new Error(
        `the copy of ${item.title} differs from the original. Either a program has changed the original, or this file system does not keep owners, modes and links`,
      )
    }
    fs.writeFileSync(`${staging}/verified`, JSON.stringify(manifest ?? null))
    await Promise.all([flushing, flush()])
  } catch (error) {
    tar.kill()
    await tar.success.catch(() => {})
    fs.rmSync(staging, { recursive: true, force: true })
    throw error
  }
}

/** Extracted files would inherit a default ACL. The helper has no setfacl, but `tar --acls` removes the ACLs that an archive lacks. */
export function removeAcls(cwd: string, directories: readonly string[] = ['.']): void {
  const args = ['--create', '--file=-', '--numeric-owner', ...namesFromInput]
  const input = execFileSync('tar', args, { cwd, input: nameList(directories), maxBuffer: Infinity })
  // A file system without ACLs causes only a warning.
  execFileSync('tar', ['--extract', '--file=-', '--acls', '--same-permissions'], {
    cwd,
    input,
    stdio: ['pipe', 'ignore', 'pipe'],
    maxBuffer: Infinity,
  })
}

export const stagedPathOf = ({ staging, from, isFile }: MovedItem): string =>
  posix.join(staging, 'data', isFile ? posix.basename(from) : '')

/**
 * tar only warns of an attribute that it cannot set, so any message is a failure. It would also continue after a failed write.
 * @param toleratesChanges accepts files that change or vanish while tar reads them
 */
function startTar(cwd: string, args: string[], { toleratesChanges = false } = {}) {
  const tolerance = toleratesChanges ? ['--ignore-failed-read'] : []
  const child = spawn('tar', [...tarOptions, ...tolerance, '--file=-', ...args], { cwd })
  const kill = () => child.kill('SIGKILL')
  child.stdin.on('error', () => {})
  let message = ''
  child.stderr.on('data', (text) => {
    if (!message.includes('\n')) message += text
    if (message.includes('\n') && !toleratesChanges) kill()
  })
  const success = Promise.all([once(child, 'exit'), once(child.stderr, 'end')]).then(([[status]]) => {
    if (toleratesChanges && (status === 0 || status === 1)) return
    if (status !== 0 || message !== '') throw new Error(message.split('\n')[0] || `tar exited with status ${status}`)
  })
  success.catch(() => {})
  return { stdin: child.stdin, stdout: child.stdout, kill, success }
}
