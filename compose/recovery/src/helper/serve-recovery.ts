/**
 * The host's side of the plugin's work with backups, in a helper container. The plugin sends `[operation, ...arguments]`, and receives
 * `{ result }` or `{ error }`. New operations must leave the existing operations unchanged.
 */

import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { recoveryService } from 'registry/backup-reports'
import type { Client } from 'registry/client'
import type { JobName } from 'registry/scheduled-jobs'
import type { StoredPlan } from 'rollcall-core/migrations/failover-plans'
import { containersFile } from 'rollcall-core/model/backups/backed-up-containers'
import type { DataSurvey } from 'rollcall-core/model/backups/backup-records'
import type { MountList } from 'rollcall-core/model/backups/mount-list'
import type {
  BackupSettings,
  BackupSource,
  DataSet,
  FurtherTarget,
  RecoveryPlan,
} from 'rollcall-core/model/backups/recovery-plan'
import { dataSetNamed, dataSetsIn, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { DataIdentity, Snapshot } from 'rollcall-core/model/backups/snapshots'
import type { HostDataModes } from 'rollcall-core/model/data-modes'
import type { InspectedVolume, NetworkRequest } from 'rollcall-core/model/docker-shapes'
import { type FailoverPlan, unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import { type JobPlan, jobPlaceholderOf } from 'rollcall-core/model/jobs/job-plan'
import { union } from 'rollcall-core/model/lists'
import { type CallRequest, dispatch, type Reply, serveCalls } from 'rollcall-core/protocol/calls'
import type { Channel } from 'rollcall-core/protocol/channel'
import { BackupCounter } from '../backups/backup-counter.ts'
import { filesDirectoryOf } from '../backups/container-descriptions.ts'
import { innerNetworkMounts } from '../backups/moment-copy.ts'
import { leftoverOperations } from '../cleanup/leftovers.ts'
import { dataIdentityOf, inheritIdentity } from '../data/data-identities.ts'
import { type DataItem, dataItemsOf, usersOf } from '../data/data-items.ts'
import { retireContainers } from '../data/old-data.ts'
import { type DownloadedItem, onlyEntryOf, RestoredData } from '../data/restored-data.ts'
import { mergeHistory } from '../histories/history-merge.ts'
import { reencryptionOperations } from '../histories/reencryption.ts'
import type { RecoveryContext } from '../host/context.ts'
import { askProcess } from '../host/control.ts'
import { withHostLock } from '../host/host-lock.ts'
import { MirrorRecords } from '../host/mirror-records.ts'
import { htpasswdHash, pathBelow, readable, type Uploader } from '../host/recovery-files.ts'
import {
  findTargetPasswords,
  furtherRepository,
  hostPasswordsOf,
  indexedNames,
  indexName,
  repositoryAt,
  snapshotsIn,
  testLocks,
} from '../host/repositories.ts'
import { removeJobFiles, savedOutput, saveJobPlan } from '../jobs/job-files.ts'
import { containerOutput, runContainersOf } from '../jobs/run-containers.ts'
import { RunRequirements } from '../jobs/run-requirements.ts'
import { Mirror } from '../mirror/mirror.ts'
import { removeAllMirrors } from '../mirror/standby-data.ts'
import { type EmptyDirectory, restoreOwners } from '../moves/empty-directories.ts'
import { findPath } from '../restic/path-search.ts'
import type { RestServer } from '../restic/rest-server.ts'
import { transferProgress } from '../restic/transfer-progress.ts'
import { keepDownloadedMount } from '../revisions/revision-directory.ts'
import { Stagings } from '../staging/staging.ts'
import { removePaths } from '../system/programs.ts'
import { removalOperations } from '../upkeep/backup-removal.ts'
import { saveKeepFor } from '../upkeep/project-retention.ts'
import { repositoryBytes } from '../upkeep/project-size.ts'
import { ReadLocks } from '../upkeep/read-locks.ts'
import { cloneOperations } from './clone-operations.ts'

export type RecoveryOperations = ReturnType<typeof planOperations> &
  ReturnType<typeof restoreOperations> &
  ReturnType<typeof removalOperations> &
  ReturnType<typeof reencryptionOperations> &
  ReturnType<typeof leftoverOperations> &
  ReturnType<typeof cloneOperations>

/** Starts and stops the recovery process of this host. */
interface ProcessControl {
  start(): Promise<void>
  stop(): Promise<void>
  agent(): Promise<Client>
}

const progressInterval = 1000

export async function serveRecovery(
  channel: Channel,
  context: RecoveryContext,
  process: ProcessControl,
): Promise<void> {
  const restored = new RestoredData(context)
  const servers: RestServer[] = []
  const locks = new ReadLocks(context)
  const operations = {
    ...planOperations(context, process),
    ...restoreOperations(channel, context, restored, servers, locks),
    ...removalOperations(context),
    ...reencryptionOperations(context),
    ...leftoverOperations(context),
    ...cloneOperations(context, restored),
  }
  const withProgress = async (request: CallRequest): Promise<Reply> => {
    const reply = dispatch(operations, request)
    // Downloads run in this process, and uploads in the recovery process.
    const report = async (): Promise<string> => {
      const [name, unit] = request
      if (String(name).startsWith('download')) return transferProgress()
      const progress =
        name === 'handOver'
          ? askProcess(context, 'handoverProgress', unitNameOf(unit as FailoverPlan))
          : askProcess(context, 'transferProgress')
      return progress.catch(() => '')
    }
    for (;;) {
      const message = (await Promise.race([reply, pause(progressInterval)])) ?? (await Promise.race([reply, report()]))
      if (typeof message !== 'string') return message
      // The operation must end before the helper cleans up.
      await channel.send(message).catch(() => {})
    }
  }
  try {
    await serveCalls(channel, { ...operations, withProgress })
  } finally {
    await Promise.all([restored.discard(), ...servers.map((server) => server.stop())]).finally(() => locks.release())
  }
}

function planOperations(context: RecoveryContext, process: ProcessControl) {
  const { files, failoverFiles, restic, engine } = context
  const locked =
    <A extends unknown[]>(operation: (...args: A) => Promise<void>) =>
    (...args: A): Promise<void> =>
      withHostLock(files, () => operation(...args))
  const reconcileProcess = async (): Promise<void> => {
    if (files.projects().length > 0) return process.start().then(() => askProcess(context, 'reload'))
    await process.stop()
    await new Stagings(context).cleanUp()
    await removeAllMirrors(context)
    await (await process.agent()).agent.deregisterService(recoveryService).catch((error) => {
      if (error.status !== 404 && error.status !== 500) throw error
    })
  }
  return {
    readSettings: () => readable(() => files.settings()) ?? null,
    writeSettings: locked(async (settings: BackupSettings) => {
      const present = readable(() => files.settings())
      const knowsPassword = [present?.password, ...(present?.earlierPasswords ?? [])].includes(settings.password)
      if (present && knowsPassword && present.version >= settings.version) return
      files.saveSettings(settings)
      if (files.projects().length > 0) await reconcileProcess()
    }),
    /** Opens or creates a small repository, which proves the credentials and the password. @returns the server's keys, for SFTP */
    async testTarget(target: FurtherTarget): Promise<string> {
      const knownHosts = files.writeText('ssh/new-host', '')
      await restic.prepare(furtherRepository(files, target, indexName, knownHosts))
      return fs.readFileSync(knownHosts, 'utf8')
    },
    findTargetPasswords: (target: FurtherTarget, candidates: readonly string[], knownCount: number) =>
      findTargetPasswords(context, target, candidates, knownCount),
    testLocks: (target: FurtherTarget) => testLocks(context, target),
    /** Writes nothing to the target. @returns the server's keys, and the number of repositories in the target's index */
    async testReadOnlyTarget(target: FurtherTarget): Promise<{ knownHosts: string; count: number }> {
      const knownHosts = files.writeText('ssh/new-host', '')
      const { length: count } = await indexedNames(context, target, knownHosts)
      return { knownHosts: fs.readFileSync(knownHosts, 'utf8'), count }
    },
    /** @param moved the identities that the data had on its former host */
    async surveyData(containers: readonly MountList[], moved: DataSurvey['data']): Promise<DataSurvey> {
      const { items, skipped } = await dataItemsOf(context, containers)
      for (const item of items)
        if (moved[item.name]?.id) inheritIdentity(context, item, moved[item.name] as DataIdentity)
      const data = Object.fromEntries(items.map((item) => [item.name, dataIdentityOf(context, item)]))
      return { data, skipped: union(skipped, innerNetworkMounts(context.root, items)) }
    },
    credentials: (sets: readonly Uploader[]) => sets.map((set) => files.uploadSecret(set).hash),
    /** @param networks those of the received services, which may exist only on the sender */
    applyPlan: locked(async (project: string, plan: RecoveryPlan, networks: readonly NetworkRequest[]) => {
      const former = readable(() => files.plan(project))?.received ?? []
      for (const set of plan.received)
        set.credential ??= former.find(
          (each) => repositoryNameOf(each) === repositoryNameOf(set) && each.epoch === set.epoch,
        )?.credential
      if (networks.length > 0) files.saveNetworks(project, networks)
      if (plan.keepFor !== undefined) saveKeepFor(files, project, plan.keepFor)
      files.savePlan(project, plan)
      files.setSwapping(project, false)
      await reconcileProcess()
    }),
    /** @param plan may come from the plugin of release 0.9.0. null ends this host's part in the failover of the service */
    applyFailover: locked(async (unit: Pick<FailoverPlan, 'project' | 'service'>, plan: StoredPlan | null) => {
      await failoverFiles.savePlan(unitNameOf(unit), plan ?? undefined)
      // The process removes its fence and its placeholder.
      if (files.projects().length === 0 && (await failoverFiles.units()).length > 0)
        await process.start().then(() => askProcess(context, 'reload'))
      await reconcileProcess()
    }),
    createDirectory: (path: string) => {
      const target = pathBelow(context.root, path)
      if (!fs.existsSync(target)) fs.mkdirSync(target, { recursive: true, mode: 0o755 })
    },
    applyJob: locked(async (plan: JobPlan) => {
      saveJobPlan(files, plan)
      await new RunRequirements(context, plan).hold()
      await reconcileProcess()
    }),
    removeJob: locked(async (name: JobName) => {
      for (const { Id } of await runContainersOf(engine, name)) await engine.containers.stopAndDiscard(Id)
      removeJobFiles(files, name)
      await engine.containers.discard(jobPlaceholderOf(name))
      await reconcileProcess()
    }),
    /** The container may be removed during the request. */
    jobOutput: async (name: JobName, run: string) =>
      (await containerOutput(engine, name, run).catch(() => undefined)) ?? savedOutput(files, name, run) ?? null,
    now: () => context.now(),
    grantPermit: (unit: Pick<FailoverPlan, 'project' | 'service'>) => failoverFiles.grantPermit(unit),
    handOver: (unit: Pick<FailoverPlan, 'project' | 'service'>) =>
      askProcess(context, 'handOverUnit', unitNameOf(unit)),
    backUpNow: (sets: readonly DataSet[], isForStandby: boolean) =>
      askProcess(context, 'backUpNow', sets.map(repositoryNameOf), isForStandby),
    backUpBeforeUpdate: (project: string) => askProcess(context, 'backUpBeforeUpdate', project),
    awaitUploads: (project: string) => askProcess(context, 'awaitUploads', project),
    /** Passes the project's repositories that this host no longer receives on to their receivers. */
    passHistories: (project: string) => askProcess(context, 'passHistories', project),
    mergeHistory: (set: DataSet) => mergeHistory(context, set),
    /** What a takeover on this host would find in the mirror of the project's unit with the data. */
    mirrorMoment: (project: string) => new Mirror(context, project).moment ?? null,
    /** Lets the rounds of this host continue with the directories that are now behind the mounts. */
    acceptData: (project: string) => new MirrorRecords(files, project).saveSources(undefined),
    backupCounter: (project: string) => new BackupCounter(files, project).value,
  }
}

function restoreOperations(
  channel: Channel,
  context: RecoveryContext,
  restored: RestoredData,
  servers: RestServer[],
  locks: ReadLocks,
) {
  const { files, engine, restic, host, address } = context
  return {
    /** The data sets of a project for which this host has a repository. */
    repositories: (project: string) =>
      dataSetsIn(project, fs.existsSync(files.repositories) ? fs.readdirSync(files.repositories) : []),
    repositoryBytes: (project: string) => repositoryBytes(context, project),
    indexedRepositories: async (url: string, project: string) => dataSetsIn(project, await indexedNames(context, url)),
    indexedProjects: async (url: string) =>
      union((await indexedNames(context, url)).flatMap((name) => dataSetNamed(name)?.project ?? [])),
    snapshots: (source: BackupSource, set: DataSet) => snapshotsIn(context, repositoryAt(context, source, set)),
    readContainers: async (source: BackupSource, set: DataSet, id: string) =>
      restic.read(await locks.open(source, set), id, containersFile),
    /** Lets another host read a local repository for as long as this helper runs. */
    async share(set: DataSet): Promise<BackupSource> {
      await locks.open({ kind: 'local' }, set)
      const user = repositoryNameOf(set)
      const secret = randomBytes(32).toString('hex')
      const users = { [user]: htpasswdHash(secret) }
      const server = await context.startRestServer({
        directory: files.repositories,
        address,
        port: 0,
        users,
        isFull: false,
      })
      servers.push(server)
      const url = `rest:http://${address}:${server.port}/${user}/`
      return { kind: 'host', name: host, url, user, secret, ...hostPasswordsOf(context) }
    },
    networks: (project: string) => readable(() => files.networks(project)) ?? [],
    locate: (containers: readonly MountList[], volumes: readonly InspectedVolume[]) =>
      dataItemsOf(context, containers, volumes),
    users: async (items: readonly DataItem[]) => usersOf(context, await engine.containers.list({}), items),
    /** @param project the project that gets the data */
    download: async (
      source: BackupSource,
      set: DataSet,
      snapshot: Snapshot,
      items: readonly DownloadedItem[],
      project: string = set.project,
    ) => restored.download(project, await locks.open(source, set), snapshot, items),
    /** Stores a read-only mount of the backup among the contents of the project's revisions. @param path in the project */
    async downloadFiles(source: BackupSource, set: DataSet, id: string, path: string, project: string = set.project) {
      const directory = `${files.folder('downloads')}/${project}`
      await removePaths([directory])
      try {
        await restic.download(await locks.open(source, set), id, filesDirectoryOf(path), directory)
        return await keepDownloadedMount(context.root, project, onlyEntryOf(directory, path).slice(context.root.length))
      } finally {
        await removePaths([directory])
      }
    },
    provideMounts: (project: string, mounts: readonly { item: DataItem; id?: string }[]) =>
      restored.provideMounts(project, mounts),
    swap: (project: string) => restored.swap(project),
    restoreOwners: (directories: readonly EmptyDirectory[]) => restoreOwners(context.root, directories),
    discard: () => restored.discard(),
    retire: (project: string, ids: readonly string[], modes?: HostDataModes | null) =>
      retireContainers(context, project, ids, modes ?? undefined),
    async archive(source: BackupSource, set: DataSet, id: string): Promise<void> {
      for await (const chunk of restic.archive(await locks.open(source, set), id)) await channel.sendFrame(chunk)
    },
    findPath: async (source: BackupSource, set: DataSet, id: string, name: string, subpath: string) =>
      findPath(restic, await locks.open(source, set), id, { name, subpath }),
    async archivePath(source: BackupSource, set: DataSet, id: string, path: string): Promise<void> {
      for await (const chunk of restic.archive(await locks.open(source, set), id, path)) await channel.sendFrame(chunk)
    },
  }
}
