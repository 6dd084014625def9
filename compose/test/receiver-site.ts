/** The upkeep of one receiver, `host1`, with senders that upload directly. Each project has the one repository `PROJECT.db`. */
import fs from 'node:fs'
import type { BackupNotice, BackupReport } from 'registry/backup-reports'
import { type DataSet, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { type Snapshot, tagsOf } from 'rollcall-core/model/backups/snapshots'
import { messageOf } from 'rollcall-core/model/errors'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import { htpasswdHash } from 'rollcall-recovery/host/recovery-files'
import { localRepository, snapshotsIn } from 'rollcall-recovery/host/repositories'
import { TaskHistory } from 'rollcall-recovery/tasks/task-history'
import { Upkeep } from 'rollcall-recovery/upkeep/upkeep'

export const setOf = (project: string): DataSet => ({ project, service: 'db', dataHost: '' })

export class ReceiverSite {
  readonly context: RecoveryContext
  upkeep!: Upkeep
  /** Of the running rest-server. */
  port = 8000
  #history!: TaskHistory
  #counter = 0

  constructor(context: RecoveryContext) {
    this.context = context
    context.files.saveSettings({ version: 1, password: 'password', targets: [], cluster: 'ours' })
  }

  /** Also stands for a restart. */
  async start(received: readonly string[], held: readonly string[] = []): Promise<void> {
    this.#history = new TaskHistory(this.context)
    this.upkeep = new Upkeep(this.context, this.#history)
    await this.reload(received, held)
  }

  async reload(received: readonly string[], held: readonly string[] = []): Promise<void> {
    this.upkeep.reload({
      received: received.map((project) => ({ ...setOf(project), epoch: 1, credential: htpasswdHash('secret') })),
      held: held.map((project) => ({ ...setOf(project), epoch: 1 })),
      services: new Map(),
      furtherUploads: [],
    })
    this.#history.keep(this.upkeep.keys)
    await this.upkeep.serve()
  }

  /** Does what the worker's loops do. */
  async work(): Promise<void> {
    await this.upkeep.serve()
    await this.upkeep.startDue()
  }

  /** Uploads the directory `data` of `cwd`. @returns the failure, or '' */
  async upload(project: string, { cwd = '', cluster = 'ours' } = {}): Promise<string> {
    const { restic, address, now } = this.context
    const user = repositoryNameOf(setOf(project))
    const repository = {
      title: 'host1',
      url: `rest:http://${address}:${this.port}/${user}/`,
      password: 'password',
      environment: { RESTIC_REST_USERNAME: user, RESTIC_REST_PASSWORD: 'secret' },
    }
    const at = now()
    const host = 'host2'
    const counter = ++this.#counter
    const tags = tagsOf({
      at,
      epoch: 1,
      isNew: false,
      revision: 1,
      rootOwner: '0.0',
      sizes: {},
      counter,
      host,
      cluster,
    })
    try {
      if (!fs.existsSync(`${this.pathOf(project)}/config`)) await restic.prepare(repository)
      await restic.upload(repository, { cwd, paths: cwd ? ['data'] : [], excluded: [], at, host, tags, isLive: false })
      return ''
    } catch (error) {
      return messageOf(error)
    }
  }

  pathOf(project: string): string {
    return localRepository(this.context, setOf(project)).url
  }

  /** The oldest first. */
  async snapshots(project: string): Promise<Snapshot[]> {
    const snapshots = await snapshotsIn(this.context, localRepository(this.context, setOf(project)))
    return snapshots.sort((one, other) => one.counter! - other.counter!)
  }

  report(project: string): BackupReport | undefined {
    return this.upkeep.reports().find((each) => each.project === project)
  }

  noticeKinds(project: string): BackupNotice['kind'][] {
    return (this.report(project)?.notices ?? []).map(({ kind }) => kind)
  }
}
