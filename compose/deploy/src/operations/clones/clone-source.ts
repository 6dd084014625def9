/** The project that a clone copies: its backups, and its services as they were. Takes no lock, and changes nothing of that project. */

import type { Millis } from 'registry/model'
import { type Backup, timeText } from 'rollcall-core/model/backups/backup-order'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { emptyProjectRecord } from 'rollcall-core/model/project-record'
import type { KeptMount, Revision } from 'rollcall-core/model/revision'
import { genuineCopies } from '../../model/backups/backup-arrivals.ts'
import { backupObstacle } from '../../model/clones/clone-refusals.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { RevisionFiles } from '../../resources/revisions/revision-files.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { LockedProject, ProjectReader } from '../projects/locked-project.ts'
import { observeProject, type ProjectState } from '../projects/project-state.ts'
import { type ServiceVersion, ServiceVersions } from '../restores/service-versions.ts'

export interface PastService {
  /** The best first. The later versions stand in if no host has the image. */
  versions: ServiceVersion[]
  /** Whether the first version is known to have run at the time. */
  isOfTime: boolean
}

/** A test must not pass because another copy or an older backup is intact. */
interface TestedPlace {
  /** The URL of a further target, or '' for the hosts. */
  from: string
}

export class CloneSource implements ProjectReader {
  readonly state: ProjectState
  readonly recovery: RecoveryHosts
  readonly revisionFiles: RevisionFiles
  readonly #resources: Resources
  readonly #clone: LockedProject
  readonly #tested: TestedPlace | undefined

  /** The helpers have the clone's name, because a command of the source would wait for helpers with the source's name, or end them. */
  private constructor(
    resources: Resources,
    clone: LockedProject,
    state: ProjectState,
    tested: TestedPlace | undefined,
  ) {
    this.#resources = resources
    this.#clone = clone
    this.#tested = tested
    this.state = state
    this.recovery = clone.recovery
    this.revisionFiles = new RevisionFiles(resources, state.name, (host) =>
      resources.openDisk(host, `rollcall-source-${clone.state.name}`),
    )
  }

  static async open(
    resources: Resources,
    clone: LockedProject,
    name: string,
    tested?: TestedPlace,
  ): Promise<CloneSource> {
    const record = (await resources.records.projects()).get(name) ?? emptyProjectRecord()
    if (record.clone?.isIsolated) throw new Refusal(backupObstacle(name, record.clone))
    return new CloneSource(resources, clone, await observeProject(resources, name, record), tested)
  }

  /** @throws Refusal in a test */
  warn(warning: string): void {
    if (this.#tested) throw new Refusal(warning)
    this.#clone.warn(warning)
  }

  /** Leaves out the further targets. After a failure, the clone gets an earlier backup. */
  async backUp(): Promise<void> {
    const { name: project, record } = this.state
    const byHost = Map.groupBy(Object.values(record.backups ?? {}), ({ host }) => host)
    const backUpOn = async (name: string): Promise<void> => {
      const host = this.#resources.hosts.all.find((each) => each.name === name)
      if (host === undefined) throw new Error(`${name} is not in the cluster`)
      const sets = (byHost.get(name) ?? []).map(({ service, dataHost }) => ({ project, service, dataHost }))
      this.#resources.log(`Backing up ${listOf(sets.map(({ service }) => service))} of ${project} on ${name}`)
      const outcomes = await this.recovery.backUp(host, sets, true)
      const failures = sets.flatMap((set) => Object.values(outcomes[repositoryNameOf(set)]?.failures ?? {}))
      const failure = failures.find(Boolean)
      if (failure) throw new Error(failure)
    }
    await Promise.all(
      [...byHost.keys()].map((name) =>
        backUpOn(name).catch((error) =>
          this.warn(`cannot back up ${project} on ${name}, so the clone gets an earlier backup: ${messageOf(error)}`),
        ),
      ),
    )
  }

  /** The newest first. */
  async backups(): Promise<Backup[]> {
    const { name: project, record } = this.state
    const from = this.#tested?.from
    const request = { project, record, skipsFurtherTargets: from === '', onlyTarget: from || undefined }
    const { backups, faults } = await listBackups(this.#resources, this.recovery, request)
    for (const fault of faults) this.warn(`cannot read all backups of ${project}: ${fault}`)
    return this.#tested ? backups.map((each) => ({ ...each, copies: genuineCopies(each.copies).slice(0, 1) })) : backups
  }

  /** @param backups up to that time, the likeliest first @param at undefined for now */
  async servicesAt(backups: readonly Backup[], at: Millis | undefined): Promise<Map<string, PastService>> {
    const { revisions } = await readRevisions(this.#resources.registry, this.state.name)
    const latest = revisions.at(-1)
    const ofTime = revisions.findLast((each) => at === undefined || Date.parse(each.at) <= at)
    const [inBackups, inRevision, inLatest] = await Promise.all([
      this.#inBackups(backups),
      this.#inRevision(ofTime),
      this.#inRevision(latest === ofTime ? undefined : latest),
    ])
    const names = union(Object.keys((ofTime ?? latest)?.services ?? {}), ...inBackups.map((each) => [...each.keys()]))
    const services = new Map<string, PastService>()
    for (const name of names) {
      const backedUp = inBackups.flatMap((versions) => versions.get(name) ?? [])
      const { own = [], others = [] } = Object.groupBy(backedUp, (each) =>
        each.backedUp?.backup.service === name ? 'own' : 'others',
      )
      const stored = [inRevision.get(name), inLatest.get(name)].flatMap((each) => each ?? [])
      const withFiles = (version: ServiceVersion): ServiceVersion => withFilesOf(stored[0], version)
      const past = [...own.map(withFiles), inRevision.get(name) ?? [], ...others.map(withFiles)].flat()
      const versions = union(past, stored)
      if (versions.length > 0) services.set(name, { versions, isOfTime: past.length > 0 })
      else this.warn(`the clone lacks ${name}, because no reachable host has an intact revision of that service`)
    }
    if (services.size > 0) return services
    throw new Refusal(
      `neither a backup${at === undefined ? '' : ` up to ${timeText(at)}`} nor a revision has the containers of project ${this.state.name}. Deploy the project, and try again.`,
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.revisionFiles.close()
  }

  /** The containers in the first backup of each service that had backups at the time. */
  #inBackups(backups: readonly Backup[]): Promise<Map<string, ServiceVersion>[]> {
    const reader = new ServiceVersions(this.#resources, this)
    const current = backups[0]?.services ?? []
    const firsts = [...Map.groupBy(backups, ({ service }) => service)].flatMap(([service, [first]]) =>
      first && (current.length === 0 || current.includes(service)) ? first : [],
    )
    return Promise.all(firsts.map((backup) => reader.inBackup(backup)))
  }

  async #inRevision(revision: Revision | undefined): Promise<Map<string, ServiceVersion>> {
    return revision ? new ServiceVersions(this.#resources, this).inRevision(revision) : new Map()
  }
}

/** A backup describes the containers of other services without their read-only files. */
function withFilesOf(stored: ServiceVersion | undefined, version: ServiceVersion): ServiceVersion {
  if (stored === undefined) return version
  const filled = (mount: KeptMount): KeptMount =>
    version.backedUp?.content.files[mount.path]
      ? mount
      : (stored.revision.mounts.find(({ path }) => path === mount.path) ?? mount)
  return {
    ...version,
    host: stored.host,
    revision: { ...version.revision, mounts: version.revision.mounts.map(filled) },
  }
}
