/**
 * The host's side of the plugin's work with backups, in a helper container. The plugin sends `[operation, ...arguments]`, and receives
 * `{ result }` or `{ error }`. New operations must leave the existing operations unchanged.
 */

import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { recoveryService } from 'registry/backup-reports'
import type { Client } from 'registry/client'
import { serveCalls } from '../helper/calls.ts'
import type { Channel } from '../helper/channel.ts'
import type { MountList } from '../model/backups/mount-list.ts'
import type {
  BackupSettings,
  BackupSource,
  DataSet,
  FurtherTarget,
  ReceivedBackup,
  RecoveryPlan,
} from '../model/backups/recovery-plan.ts'
import { repositoryNameOf } from '../model/backups/recovery-plan.ts'
import { type Snapshot, snapshotOf } from '../model/backups/snapshots.ts'
import type { InspectedVolume, NetworkRequest } from '../model/docker-shapes.ts'
import { type FailoverPlan, unitNameOf } from '../model/failover/failover-plan.ts'
import { NewerFormat } from '../model/stored-json.ts'
import type { RecoveryContext } from './context.ts'
import { askProcess } from './control.ts'
import { type DataItem, dataItemsOf, usersOf } from './data-items.ts'
import { withHostLock } from './host-lock.ts'
import { retireContainers } from './old-data.ts'
import { htpasswdHash } from './recovery-files.ts'
import { furtherRepository, repositoryAt, requireSettings } from './repositories.ts'
import type { RestServer } from './rest-server.ts'
import { RestoredData } from './restored-data.ts'

export type RecoveryOperations = ReturnType<typeof planOperations> & ReturnType<typeof restoreOperations>

/** Starts and stops the recovery process of this host. */
interface ProcessControl {
  start(): Promise<void>
  stop(): Promise<void>
  agent(): Promise<Client>
}

export async function serveRecovery(
  channel: Channel,
  context: RecoveryContext,
  process: ProcessControl,
): Promise<void> {
  const [restored, servers] = [new RestoredData(context), [] as RestServer[]]
  const operations = { ...planOperations(context, process), ...restoreOperations(channel, context, restored, servers) }
  try {
    await serveCalls(channel, operations)
  } finally {
    await Promise.all([restored.discard(), ...servers.map((server) => server.stop())])
  }
}

/** Undefined for a damaged file, which the plugin then replaces. A file of a newer format stays. */
function readable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof NewerFormat) throw error
    return undefined
  }
}

function planOperations(context: RecoveryContext, process: ProcessControl) {
  const { files, failoverFiles, restic } = context
  const locked =
    <A extends unknown[]>(operation: (...args: A) => Promise<void>) =>
    (...args: A): Promise<void> =>
      withHostLock(files, () => operation(...args))
  const reconcileProcess = async (): Promise<void> => {
    if (files.projects().length > 0) return process.start().then(() => askProcess(context, 'reload'))
    await process.stop()
    await (await process.agent()).agent.deregisterService(recoveryService).catch((error) => {
      if (error.status !== 404 && error.status !== 500) throw error
    })
  }
  return {
    readSettings: () => readable(() => files.settings()) ?? null,
    writeSettings: locked(async (settings: BackupSettings) => {
      const present = readable(() => files.settings())
      if (present?.password === settings.password && present.version >= settings.version) return
      files.saveSettings(settings)
      if (files.projects().length > 0) await reconcileProcess()
    }),
    /** Opens or creates a small repository, which proves the credentials and the password. @returns the server's keys, for SFTP */
    async testTarget(target: FurtherTarget): Promise<string> {
      const knownHosts = files.writeText('ssh/new-host', '')
      await restic.prepare(furtherRepository(files, target, 'password-check', knownHosts))
      return fs.readFileSync(knownHosts, 'utf8')
    },
    credentials: (sets: readonly ReceivedBackup[]) => sets.map((set) => files.uploadSecret(set).hash),
    /** @param networks those of the received services, which may exist only on the sender */
    applyPlan: locked(async (project: string, plan: RecoveryPlan, networks: readonly NetworkRequest[]) => {
      const former = readable(() => files.plan(project))?.received ?? []
      for (const set of plan.received)
        set.credential ??= former.find(
          (each) => repositoryNameOf(each) === repositoryNameOf(set) && each.epoch === set.epoch,
        )?.credential
      if (networks.length > 0) files.saveNetworks(project, networks)
      files.savePlan(project, plan)
      files.setSwapping(project, false)
      await reconcileProcess()
    }),
    /** @param plan null ends this host's part in the failover of the service */
    applyFailover: locked(async (unit: Pick<FailoverPlan, 'project' | 'service'>, plan: FailoverPlan | null) => {
      await failoverFiles.savePlan(unitNameOf(unit), plan ?? undefined)
      // The process removes its fence and its placeholder.
      if (files.projects().length === 0 && (await failoverFiles.units()).length > 0)
        await process.start().then(() => askProcess(context, 'reload'))
      await reconcileProcess()
    }),
    grantPermit: (unit: Pick<FailoverPlan, 'project' | 'service'>) => failoverFiles.grantPermit(unit),
    backUp: (set: DataSet) => askProcess(context, 'backUp', repositoryNameOf(set)),
  }
}

function restoreOperations(channel: Channel, context: RecoveryContext, restored: RestoredData, servers: RestServer[]) {
  const { files, engine, restic, host, address } = context
  return {
    /** The data sets of a project for which this host has a repository. */
    repositories(project: string): DataSet[] {
      const names = fs.existsSync(files.repositories) ? fs.readdirSync(files.repositories) : []
      return names.flatMap((name) => {
        const [, owner, service = '', dataHost = ''] = /^([^.]+)\.([\w.-]+)(?:@([\w.-]+))?$/.exec(name) ?? []
        return owner === project ? { project, service, dataHost } : []
      })
    },
    async snapshots(source: BackupSource, set: DataSet): Promise<Snapshot[]> {
      return (await restic.list(repositoryAt(context, source, set))).flatMap((each) => snapshotOf(each) ?? [])
    },
    /** Lets another host read a local repository for as long as this helper runs. */
    async share(set: DataSet): Promise<BackupSource> {
      const [user, secret] = [repositoryNameOf(set), randomBytes(32).toString('hex')]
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
      return { kind: 'host', name: host, url, user, secret, password: requireSettings(context).password }
    },
    networks: (project: string) => readable(() => files.networks(project)) ?? [],
    locate: (containers: readonly MountList[], volumes: readonly InspectedVolume[]) =>
      dataItemsOf(context, containers, volumes),
    users: async (items: readonly DataItem[]) => usersOf(context, await engine.containers.list({}), items),
    download: (source: BackupSource, set: DataSet, snapshot: Snapshot, items: readonly DataItem[]) =>
      restored.download(set.project, repositoryAt(context, source, set), snapshot, items),
    swap: (project: string) => restored.swap(project),
    discard: () => restored.discard(),
    retire: (project: string, ids: readonly string[]) => retireContainers(context, project, ids),
    async archive(source: BackupSource, set: DataSet, id: string): Promise<void> {
      for await (const chunk of restic.archive(repositoryAt(context, source, set), id)) await channel.sendFrame(chunk)
    },
  }
}
