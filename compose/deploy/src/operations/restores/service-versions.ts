/** The versions of a project's services from which a restore can create containers: those of the latest revision, and those in the backups. */
import { splitPhase } from 'registry/replacements'
import type { Host } from 'rollcall-core/engine/hosts'
import { migratedContainers } from 'rollcall-core/migrations/backed-up-containers'
import type { BackedUpContainers } from 'rollcall-core/model/backups/backed-up-containers'
import { type Backup, timeText } from 'rollcall-core/model/backups/backup-order'
import { isSystemPath } from 'rollcall-core/model/data-places'
import { messageOf } from 'rollcall-core/model/errors'
import { type ComposeIdentity, composeIdentity, projectLabel } from 'rollcall-core/model/labels'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptImage, Revision, ServiceRevision } from 'rollcall-core/model/revision'
import { storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import { withAnyCopy } from '../../resources/backups/backup-list.ts'
import { isSameVersion } from '../../resources/images/versions.ts'
import type { Resources } from '../../resources/resources.ts'
import type { StoredRevision } from '../../resources/revisions/revision-files.ts'
import { serviceOf } from '../backups/backed-up-data.ts'
import type { ProjectReader } from '../projects/locked-project.ts'
import type { Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import { namesById } from '../revisions/capture.ts'

export interface ServiceVersion extends StoredRevision {
  /** Such as "revision 3". */
  origin: string
  isRunning: boolean
  /** Has the files of the read-only mounts that `revision` lacks, and the networks and volumes. */
  backedUp?: { backup: Backup; content: BackedUpContainers } | undefined
}

type Versions = Map<string, ServiceVersion>

export class ServiceVersions {
  readonly #resources: Resources
  readonly #deployment: ProjectReader
  readonly #read = new Map<Backup, Promise<Versions>>()

  constructor(resources: Resources, deployment: ProjectReader) {
    this.#resources = resources
    this.#deployment = deployment
  }

  /**
   * What the project last ran. A backup knows better than the revision after `down` and after a failed `up`.
   * @param backups the newest first
   * @param named a service to look for even if the project no longer has that service
   */
  async latest(
    revision: Revision | undefined,
    backups: readonly Backup[],
    named: string | undefined,
  ): Promise<Versions> {
    const { state } = this.#deployment
    const versions: Versions = revision ? await this.inRevision(revision) : new Map()
    const isRecorded = (service: string): boolean => state.record.containers.some((each) => serviceOf(each) === service)
    const needsBackup = (service: string): boolean =>
      state.record.services[service]?.hasChanged ??
      (!versions.has(service) && (revision === undefined || service === named || service in revision.services))
    const current = backups[0]?.services?.length ? backups[0].services : backups.map(({ service }) => service)
    const taken = new Set<string>()
    for (const [service, [backup]] of Map.groupBy(backups, (each) => each.service)) {
      if (!current.includes(service) && service !== named) continue
      if (!needsBackup(service) && !(named && needsBackup(named))) continue
      const backedUp = await this.inBackup(backup as Backup)
      for (const [name, version] of backedUp) {
        if (taken.has(name) || !needsBackup(name)) continue
        // A service with the same data that the backup does not know is this service under another name.
        const namesakes = versions.has(name)
          ? []
          : [...versions].filter(([other, each]) => !backedUp.has(other) && shareMount(each.revision, version.revision))
        if (
          namesakes.some(([other]) => taken.has(other) || current.includes(other) || isRecorded(other)) &&
          !isRecorded(name)
        )
          continue
        for (const [other] of namesakes) if (!isRecorded(other)) versions.delete(other)
        versions.set(name, version)
        taken.add(name)
      }
    }
    return versions
  }

  /** The version that ran when one of the backups was made, perhaps under a name that is not among the `current` services. @param backups the newest first */
  async thatRan(
    present: Pick<ServiceRevision, 'service' | 'containers'>,
    backups: readonly Backup[],
    current: readonly string[],
  ): Promise<ServiceVersion | undefined> {
    for (const backup of backups) {
      const versions = await this.inBackup(backup)
      const isRenamed = ({ revision }: ServiceVersion): boolean =>
        shareMount(revision, present) && !current.includes(revision.service)
      const version = versions.get(present.service) ?? [...versions.values()].find(isRenamed)
      if (version) return version
    }
    return undefined
  }

  /** Leaves out the services without an intact copy. */
  async inRevision({ number, services }: Revision): Promise<Versions> {
    const versions: Versions = new Map()
    for (const [service, entry] of Object.entries(services))
      await this.#deployment.revisionFiles.read(number, service, entry, true).then(
        (stored) => versions.set(service, { ...stored, origin: `revision ${number}`, isRunning: entry.isRunning }),
        () => {},
      )
    return versions
  }

  /** Empty for a backup without a counter, which describes no containers. */
  inBackup(backup: Backup): Promise<Versions> {
    const versions =
      this.#read.get(backup) ??
      this.#download(backup).catch((error) => {
        this.#deployment.warn(`cannot tell which version has made the backup of ${backup.service}: ${messageOf(error)}`)
        return new Map()
      })
    this.#read.set(backup, versions)
    return versions
  }

  async #download(backup: Backup): Promise<Versions> {
    const { state, recovery } = this.#deployment
    const hosts = await recovery.capable()
    const host = hosts.find(({ name }) => backup.copies.some(({ place }) => place === name)) ?? hosts[0]
    if (backup.counter === undefined || host === undefined) return new Map()
    const text = await withAnyCopy(this.#resources, recovery, host, backup, (source, { snapshot }) =>
      recovery.call(host, 'readContainers', source, backup, snapshot.id),
    )
    const ofProject = z.object({ Labels: z.object({ [projectLabel]: z.literal(state.name) }) })
    const schema = z.object({
      containers: z.array(z.object({ summary: ofProject, details: z.object({ Config: ofProject }) })),
    })
    return this.#versionsOf(
      host,
      backup,
      migratedContainers(storedJson(text, schema, 'its list of containers', 'Choose another backup with --at')),
    )
  }

  async #versionsOf(host: Host, backup: Backup, content: BackedUpContainers): Promise<Versions> {
    await this.#resources.networks.present(content.containers.map(({ details }) => details))
    const originals = content.containers
      .map((each) => ({
        ...each,
        host,
        name: splitPhase(each.details.Name).name,
        identity: composeIdentity(each.summary.Labels) as ComposeIdentity,
      }))
      .sort((a, b) => a.identity.number - b.identity.number)
    const versions: Versions = new Map()
    for (const [service, own] of Map.groupBy(originals, ({ identity }) => identity.service)) {
      const containers = await Promise.all(own.map((each) => specificationOf(each, namesById(originals), each)))
      const mounts = containers.at(-1)?.projectMounts.filter(({ isData }) => !isData) ?? []
      versions.set(service, {
        revision: { project: backup.project, service, salt: '', containers, mounts },
        text: '',
        host,
        origin: `the backup of ${timeText(backup.at)}`,
        isRunning: own.some(({ summary }: Original) => !/^(created|exited)$/.test(summary.State)),
        backedUp: { backup, content },
      })
    }
    return versions
  }
}

/** `SOURCE TARGET` for each writable mount. */
export const writableMountsOf = ({ containers }: Pick<ServiceRevision, 'containers'>): string[] =>
  containers
    .flatMap(({ request }) =>
      requestedMounts(request).flatMap(({ source, target, read_only }) =>
        read_only || isSystemPath(source) ? [] : `${source} ${target}`,
      ),
    )
    .sort()

const shareMount = (one: Pick<ServiceRevision, 'containers'>, other: Pick<ServiceRevision, 'containers'>): boolean =>
  writableMountsOf(one).some((mount) => writableMountsOf(other).includes(mount))

export const ownImageOf = ({ containers }: Pick<ServiceRevision, 'containers'>): KeptImage =>
  (containers.at(-1) as ContainerSpecification).images[0] as KeptImage

/** Undefined for the same version. Adds a digest where the names are equal. */
export function imageDifference(one: KeptImage, other: KeptImage): [string, string] | undefined {
  if (isSameVersion(one.version, other.version)) return undefined
  const describe = ({ name, version }: KeptImage): string =>
    one.name === other.name ? `${name} (${(version[1] ?? version[0])?.slice(7, 19) ?? 'unknown'})` : name
  return [describe(one), describe(other)]
}
