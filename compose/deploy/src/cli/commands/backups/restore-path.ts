/** `docker rollcall restore --path PATH`: fetches one file or directory of a backup to this machine. Needs no quorum. */
import fs from 'node:fs'
import { dirname, join, posix, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { print } from 'registrator/print'
import { shellWord } from 'registry/shell-word'
import { during } from 'rollcall-core/engine/activities'
import { type Backup, timeText } from 'rollcall-core/model/backups/backup-order'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import type { SnapshotEntry } from 'rollcall-recovery/restic/restic'
import { previousReleaseHosts } from '../../../engine/supported-release.ts'
import { likeliestFirst } from '../../../model/backups/backup-arrivals.ts'
import { partsOf } from '../../../model/backups/stored-mounts.ts'
import { BackupReader, type FoundEntry, type PathLookup } from '../../../resources/backups/backup-reader.ts'
import type { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'
import { backupsToFetch, chooseSnapshot, type FetchRequest } from './fetched-backups.ts'
import { extractArchive, removeTree, withPartialDirectory } from './partial-files.ts'

/** @param typedPath as the container sees it @param to the value of `--to` */
export async function fetchPath(
  resources: Resources,
  recovery: RecoveryHosts,
  request: FetchRequest,
  typedPath: string,
  to = '.',
): Promise<void> {
  const path = posix.resolve('/', typedPath)
  const destination = destinationOf(to, posix.basename(path) || request.project)
  requireUnused(destination)
  const lookups: { reader: BackupReader; lookup: PathLookup }[] = []
  for (const reader of await candidatesFor(resources, recovery, request, path))
    lookups.push({ reader, lookup: await reader.lookUp(path) })
  const found = lookups.flatMap(({ reader, lookup }) => (lookup.result === 'found' ? { reader, ...lookup } : []))
  const [first, second] = found
  if (first === undefined)
    throw new PluginError(
      404,
      [
        ...lookups.map(({ reader, lookup }) => missText(reader.backup, path, lookup)),
        `If the path was deleted earlier, add --at with a time from "docker rollcall backup ls ${request.project}".`,
      ].join('\n'),
    )
  if (second !== undefined)
    throw new Refusal(
      `${listOf(found.map(({ reader }) => reader.backup.service).sort())} have different data at ${path}. Add the name of one service.`,
    )
  const { reader, entries } = first
  await during(`Fetching ${path}`, () => writeEntries(reader, entries, destination))
  print(`Fetched ${path} from ${titleOf(reader.backup)} to ${destination}.`)
}

/** As in `docker cp`, an existing directory gets a new entry, and any other path names the copy itself. */
function destinationOf(to: string, name: string): string {
  const isDirectory = to.endsWith('/') || (fs.existsSync(to) && fs.statSync(to).isDirectory())
  return isDirectory ? resolve(to, name) : resolve(to)
}

function requireUnused(destination: string): void {
  if (fs.lstatSync(destination, { throwIfNoEntry: false }))
    throw new Refusal(`${destination} exists already. Choose another destination with --to.`)
}

/** One backup for each distinct data that a service has mounted at the path. @throws PluginError if there is none */
async function candidatesFor(
  resources: Resources,
  recovery: RecoveryHosts,
  request: FetchRequest,
  path: string,
): Promise<BackupReader[]> {
  const { project, at } = request
  const backups = await backupsToFetch(resources, recovery, request)
  const hosts = (await recovery.capable()).filter(({ name }) => !previousReleaseHosts(resources.hosts).includes(name))
  if (hosts.length === 0)
    throw new Refusal(
      '--path needs an upgraded host. Run "docker rollcall host upgrade", or leave out --path and fetch all files of the service with --to.',
    )
  const candidates = new Map<string, BackupReader>()
  const otherMounts: string[] = []
  // Of several services with the same data, the service with the likeliest backup comes first.
  for (const [service, [likeliest]] of Map.groupBy(likeliestFirst(backups, at, Date.now()), (each) => each.service)) {
    const reader = new BackupReader(resources, recovery, likeliest as Backup, hosts)
    const mounts = await reader.mounts()
    const parts = partsOf(mounts, path)
    const data = parts.map(({ name, subpath, inside }) => (likeliest?.data?.[name]?.key ?? service) + subpath + inside)
    otherMounts.push(...mounts.map(({ target }) => `${service}: ${target}`))
    if (parts.length === 0 || candidates.has(data.join())) continue
    const chosen = chooseSnapshot(
      backups.filter((each) => each.service === service),
      at,
      `docker rollcall restore ${project} ${service} --path ${shellWord(path)}`,
      parts.map(({ name }) => name),
    )
    candidates.set(data.join(), chosen === likeliest ? reader : new BackupReader(resources, recovery, chosen, hosts))
  }
  if (candidates.size > 0) return [...candidates.values()]
  throw new PluginError(
    404,
    [`no backup has ${path}. The backups have the content of these mounts:`, ...otherMounts.sort()].join('\n  '),
  )
}

const titleOf = ({ service, at }: Backup): string => `the backup of ${service} from ${timeText(at)}`

/** A container has chosen the names, so they may have control characters. */
const printable = (name: string): string => name.replace(/\p{Cc}/gu, '?')

function missText(backup: Backup, path: string, lookup: PathLookup): string {
  const link = lookup.path === path ? '' : `, which leads to ${printable(lookup.path)}`
  const miss = `${titleOf(backup)} lacks ${path}${link}`
  if (lookup.result === 'loop') return `${path} has too many symbolic links in ${titleOf(backup)}.`
  if (lookup.result !== 'missing' || lookup.count === 0) return `${miss}.`
  const { directory, nearby, count } = lookup
  const others = count > nearby.length ? [`and ${count - nearby.length} more`] : []
  return [`${miss}. In ${printable(directory)}, it has:`, ...nearby.map(printable), ...others].join('\n  ')
}

/** @param entries an inner mount follows the entry that it covers */
function writeEntries(reader: BackupReader, entries: readonly FoundEntry[], destination: string): Promise<void> {
  return withPartialDirectory(destination, async (partial) => {
    const copy = `${partial}/copy`
    for (const { position, entry } of entries) {
      const received = await receiveEntry(reader, entry, partial)
      clearPlace(copy, position)
      fs.renameSync(received, copy + position)
    }
    requireUnused(destination)
    fs.renameSync(copy, destination)
    // A directory without write permission could not have been moved.
    for (const { position, entry } of entries.toReversed()) applyMetadata(destination + position, entry)
  })
}

/** @returns the path of the new file or directory */
async function receiveEntry(reader: BackupReader, { path, type }: SnapshotEntry, partial: string): Promise<string> {
  if (type !== 'file' && type !== 'dir') throw new Refusal(`${posix.basename(path)} is neither a file nor a directory.`)
  let received = ''
  await reader.transfer(path, async (chunks) => {
    const directory = fs.mkdtempSync(`${partial}/entry-`)
    received = directory + path
    fs.mkdirSync(type === 'dir' ? received : dirname(received), { recursive: true, mode: 0o700 })
    if (type === 'dir') await extractArchive(chunks, directory)
    else await pipeline(chunks, fs.createWriteStream(received, { mode: 0o600 }))
  })
  return received
}

/** Makes room for an inner mount. A link of the outer mount on the way could lead to any file of this machine. */
function clearPlace(top: string, position: string): void {
  let place = top
  for (const name of position.split('/').slice(1)) {
    const stats = fs.lstatSync(place, { throwIfNoEntry: false })
    if (stats === undefined) fs.mkdirSync(place)
    else if (!stats.isDirectory())
      throw new Refusal(`the mount at .${position} lies behind a symbolic link. Fetch the directories separately.`)
    place = join(place, name)
  }
  if (fs.lstatSync(place, { throwIfNoEntry: false })) removeTree(place)
}

/** Like tar, keeps the owner only for root. */
function applyMetadata(path: string, { uid, gid, mode, modifiedAt }: SnapshotEntry): void {
  if (process.getuid?.() === 0) fs.chownSync(path, uid, gid)
  fs.utimesSync(path, new Date(), new Date(modifiedAt))
  fs.chmodSync(path, mode)
}
