/** Restored data belongs to the host name that its container had at the backup. A backup without a counter does not have that name. */
import { sourcesOf } from 'rollcall-core/model/backups/backed-up-containers'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { type ContainerSpecification, identityOfSpecification } from 'rollcall-core/model/revision'
import { hostnameToKeep } from '../../model/hostnames.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import { backupsOf, type RestoredItem } from './restored-items.ts'
import type { ServiceVersions } from './service-versions.ts'

/** The fields of `RestorePlan` that concern host names. */
interface PlanWithHostnames {
  restored: readonly RestoredItem[]
  stopped: readonly Original[]
  hostnames: Map<string, string>
  notes: string[]
}

/**
 * Chooses the host names of the new containers, and adds a note for each container whose name will differ from its backup.
 * @param current the names of the project's services
 */
export async function planHostnames(
  { record }: ProjectState,
  reader: ServiceVersions,
  plan: PlanWithHostnames,
  created: readonly ContainerSpecification[],
  current: readonly string[],
): Promise<void> {
  const labels = [...record.containers, ...created.map(({ request }) => request)].map(({ Labels }) => Labels)

  async function hostnameIn(
    backups: readonly Backup[],
    container: ContainerSpecification,
  ): Promise<string | undefined> {
    const { service, number } = identityOfSpecification(container)
    for (const backup of backups) {
      const former = await reader.thatRan({ service, containers: [container] }, [backup], current)
      const replica = former?.backedUp?.content.containers.find(({ summary }) => {
        const identity = composeIdentity(summary.Labels)
        return identity?.service === former.revision.service && identity.number === number
      })
      if (replica) return hostnameToKeep(replica.details, labels)
    }
    return undefined
  }

  function noteDifference(name: string, present: string | undefined, former: string | undefined): void {
    if (present && former && former !== present)
      plan.notes.push(
        `${name} keeps the host name ${present}, but the backup was made with ${former}. If the program finds its data by that name, as RabbitMQ does, set "hostname: ${former}" and run \`up\`.`,
      )
  }

  const allBackups = plan.restored.map(({ choice }) => choice.backup)
  for (const container of created) {
    const sources = requestedMounts(container.request).map(({ source }) => source)
    const own = backupsOf(plan, identityOfSpecification(container).service, sources)
    // A container without data may lend its name to a container that shares its network.
    const hostname = await hostnameIn(union(own, allBackups), container)
    if (hostname) plan.hostnames.set(container.name, hostname)
    if (own.length > 0) noteDifference(container.name, container.request.Hostname, hostname)
  }

  for (const original of plan.stopped) {
    const { name, identity, summary, details } = original
    const present = hostnameToKeep(details, labels)
    if (present === undefined || created.some((each) => each.name === name)) continue
    const own = backupsOf(plan, identity.service, sourcesOf(summary, { writableOnly: true }))
    const former = await hostnameIn(own, await specificationOf(original))
    noteDifference(name, present, former)
  }
}
