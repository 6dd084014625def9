/** How restic reaches each kind of repository. */
import { hash } from 'node:crypto'
import { existsSync, readdirSync, statSync } from 'node:fs'
import type {
  BackupJob,
  BackupSettings,
  BackupSource,
  DataSet,
  FurtherTarget,
  HostPasswords,
} from 'rollcall-core/model/backups/recovery-plan'
import { dataSetNamed, readableTargets, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { type Snapshot, snapshotOf } from 'rollcall-core/model/backups/snapshots'
import {
  directoryUrlOf,
  earlierDirectoriesOf,
  presentDirectoryOf,
} from 'rollcall-core/model/backups/target-directories'
import { restServerPort } from '../restic/rest-server.ts'
import type { PasswordSearch, Repository } from '../restic/restic.ts'
import { isLocal } from '../restic/restic-process.ts'
import type { RecoveryContext } from './context.ts'
import type { RecoveryFiles } from './recovery-files.ts'

export function requireSettings({ files, host }: RecoveryContext): BackupSettings {
  const settings = files.settings()
  if (settings !== undefined) return settings
  throw new Error(`${host} lacks the backup password. Run "docker rollcall backup now" for the project`)
}

export function hostPasswordsOf(context: RecoveryContext): HostPasswords {
  const { password, earlierPasswords } = requireSettings(context)
  return { password, ...(earlierPasswords && { earlierPasswords }) }
}

/** Where new backups go. */
export const presentTargetsOf = (context: RecoveryContext): FurtherTarget[] =>
  requireSettings(context).targets.map(presentDirectoryOf)

/** The repositories of the same data with earlier passwords. @param url of one of the `presentTargetsOf` */
export const earlierRepositoriesAt = (context: RecoveryContext, url: string, set: DataSet): Repository[] =>
  requireSettings(context)
    .targets.filter((target) => presentDirectoryOf(target).url === url)
    .flatMap(earlierDirectoriesOf)
    .map((directory) => furtherRepository(context.files, directory, repositoryNameOf(set)))

export const localRepository = (context: RecoveryContext, set: DataSet): Repository => ({
  title: context.host,
  url: `${context.files.repositories}/${repositoryNameOf(set)}`,
  ...hostPasswordsOf(context),
})

/** The receiver comes first. */
export function repositoriesOf(context: RecoveryContext, job: BackupJob): Repository[] {
  const { files } = context
  const user = repositoryNameOf(job)
  const further = presentTargetsOf(context).map((target) => furtherRepository(files, target, user))
  if (job.receiver === undefined) return further
  const { name, address } = job.receiver
  const url = `rest:http://${address}:${restServerPort}/${user}/`
  return [
    restRepository({
      kind: 'host',
      name,
      url,
      user,
      secret: files.uploadSecret({ ...job, epoch: job.secretEpoch ?? job.epoch }).secret,
      ...hostPasswordsOf(context),
    }),
    ...further,
  ]
}

export function repositoryAt(context: RecoveryContext, source: BackupSource, set: DataSet): Repository {
  if (source.kind === 'local') return localRepository(context, set)
  if (source.kind === 'host') return restRepository(source)
  return furtherRepository(context.files, targetAt(context, source.url), repositoryNameOf(set))
}

function targetAt(context: RecoveryContext, url: string): FurtherTarget {
  const target = readableTargets(requireSettings(context)).find((each) => each.url === url)
  if (target === undefined) throw new Error(`${context.host} does not know the target ${url}`)
  return target
}

/** Without the snapshots of other programs. rest-server lets no sender replace a file, so the time of a snapshot's file is its arrival. */
export async function snapshotsIn({ restic }: RecoveryContext, repository: Repository): Promise<Snapshot[]> {
  const snapshots = (await restic.list(repository)).flatMap((each) => snapshotOf(each) ?? [])
  if (!isLocal(repository)) return snapshots
  return snapshots.flatMap((snapshot) => {
    const file = statSync(`${repository.url}/snapshots/${snapshot.id}`, { throwIfNoEntry: false })
    return file ? { ...snapshot, arrivedAt: Math.floor(file.mtimeMs) } : []
  })
}

/** Empty if the directory cannot be read. Only a receiver needs that disk, and its verifications report the fault. */
export function localDataSets({ files }: RecoveryContext): DataSet[] {
  try {
    return readdirSync(files.repositories).flatMap((name) => dataSetNamed(name) ?? [])
  } catch {
    return []
  }
}

export const hasLocalRepository = ({ files }: RecoveryContext, set: DataSet): boolean =>
  existsSync(`${files.repositories}/${repositoryNameOf(set)}/config`)

/** This small repository proves a target's password. restic cannot list a target's repositories, so the tags of its snapshots name them. */
export const indexName = 'password-check'
const indexTag = 'repository='

export async function indexedNames(
  context: RecoveryContext,
  target: FurtherTarget | string,
  knownHostsFile?: string,
): Promise<string[]> {
  const index = furtherRepository(
    context.files,
    typeof target === 'string' ? targetAt(context, target) : target,
    indexName,
    knownHostsFile,
  )
  const tags = (await context.restic.list(index)).flatMap((each) => each.tags ?? [])
  return tags.flatMap((tag) => (tag.startsWith(indexTag) ? tag.slice(indexTag.length) : []))
}

export async function addToIndex(context: RecoveryContext, url: string, set: DataSet): Promise<void> {
  const { files, restic, host, now } = context
  const index = furtherRepository(files, targetAt(context, url), indexName)
  // A snapshot cannot be empty.
  files.writeText('index/entry', 'The tag of this snapshot names a repository of this target.\n')
  await restic.prepare(index)
  await restic.upload(index, {
    cwd: files.folder('index'),
    paths: ['entry'],
    excluded: [],
    at: now(),
    host,
    tags: [indexTag + repositoryNameOf(set)],
    isLive: false,
  })
}

/** restic 0.18 has no backup without a lock, and reads all locks before each backup. @throws Error unless the hosts may delete their locks */
export function testLocks({ files, restic }: RecoveryContext, target: FurtherTarget): Promise<void> {
  return restic.testLocks(furtherRepository(files, target, indexName))
}

/**
 * The user may have deleted an earlier directory, so a missing directory ends the search only if the directory is neither the first nor known.
 * @param knownCount the number of directories that the settings have
 * @returns an entry for each directory up to the last that exists
 */
export async function findTargetPasswords(
  { files, restic }: RecoveryContext,
  target: FurtherTarget,
  candidates: readonly string[],
  knownCount: number,
): Promise<PasswordSearch[]> {
  const knownHosts = files.writeText('ssh/new-host', '')
  const earlierPasswords = candidates.filter((each) => each !== target.password)
  const found: PasswordSearch[] = []
  while (found.length < Math.max(2, knownCount + 1) || found.at(-1)?.exists) {
    const url = directoryUrlOf(target.url, found.length)
    const index = furtherRepository(files, { ...target, url }, indexName, knownHosts)
    found.push(await restic.findPassword({ ...index, earlierPasswords }))
  }
  return found.slice(0, found.findLastIndex(({ exists }) => exists) + 1)
}

function restRepository(source: BackupSource & { kind: 'host' }): Repository {
  const { name, url, user, secret, password, earlierPasswords } = source
  const environment = { RESTIC_REST_USERNAME: user, RESTIC_REST_PASSWORD: secret }
  return { title: name, url, password, ...(earlierPasswords && { earlierPasswords }), environment }
}

/** @param knownHostsFile lets ssh accept the server's key, and add the key to this file */
export function furtherRepository(
  files: RecoveryFiles,
  { url, password, environment, ssh, isAppendOnly }: FurtherTarget,
  name: string,
  knownHostsFile?: string,
): Repository {
  const repository = { title: url, url: `${url}/${name}`, password, environment, isAppendOnly }
  if (ssh === undefined) return repository
  const fileWith = (content: string): string => {
    const path = `ssh/${hash('sha256', content).slice(0, 16)}`
    return existsSync(`${files.directory}/${path}`) ? `${files.directory}/${path}` : files.writeText(path, content)
  }
  const settings = {
    BatchMode: 'yes',
    IdentitiesOnly: 'yes',
    ConnectTimeout: 15,
    ServerAliveInterval: 15,
    LogLevel: 'ERROR',
    IdentityFile: fileWith(ssh.identity),
    UserKnownHostsFile: knownHostsFile ?? fileWith(ssh.knownHosts),
    StrictHostKeyChecking: knownHostsFile ? 'accept-new' : 'yes',
    HashKnownHosts: 'no',
    UpdateHostKeys: 'no',
  }
  const args = Object.entries(settings).map(([key, value]) => `-o${key}=${value}`)
  return { ...repository, options: [`--option=sftp.args=-F none ${args.join(' ')}`] }
}
