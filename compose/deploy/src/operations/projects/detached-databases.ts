/** The databases in anonymous volumes. Compose passes such a volume only to a container's replacement, so a database starts empty after `down`. */

import { shellWord } from 'registry/shell-word'
import { turnsBackupsOff } from 'rollcall-core/model/backups/backup-policy'
import { databaseAt } from 'rollcall-core/model/database-data'
import { composeIdentity } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import type { Resources } from '../../resources/resources.ts'
import { containersOf, type ProjectState } from './project-state.ts'

interface AnonymousDatabase {
  service: string
  image: string
  host: string
  volume: string
  /** Where the container mounts the volume. */
  target: string
  /** Whether a label turns the backups off, as for a cache. */
  isDisposable: boolean
}

/** Leaves out the empty volumes, and those that the Compose file names. Asks only the hosts on which a known database has an anonymous volume. */
export async function anonymousDatabases(
  { hosts, files }: Resources,
  state: ProjectState,
  project: ComposeProject,
  isRemoved: (service: string) => boolean,
): Promise<AnonymousDatabase[]> {
  const declared = Object.values(project.volumes ?? {}).map(({ name }) => name)
  const found: AnonymousDatabase[] = []
  for (const host of hosts.all)
    for (const { container } of containersOf(state).filter((each) => each.host === host.name)) {
      const service = composeIdentity(container.Labels)?.service ?? ''
      const isDisposable = turnsBackupsOff(container.Labels)
      const definition = { image: container.Image, ...project.services[service] }
      for (const { Name: volume = '', Destination: target, RW } of (isRemoved(service) && container.Mounts) || []) {
        if (!RW || !isAnonymousVolume(volume) || declared.includes(volume) || !databaseAt(definition, target)) continue
        // The list of containers lacks the paths of anonymous volumes.
        const { Mountpoint } = await host.engine.volumes.inspect(volume)
        const [facts] = await files.examine(host, [Mountpoint]).catch(() => [])
        if (facts?.hasData ?? true)
          found.push({ service, image: definition.image, host: host.name, volume, target, isDisposable })
      }
    }
  return found
}

/** Lets `status` name the volumes once no container mounts them. Changes the record. */
export function recordDetachment({ record }: ProjectState, databases: readonly AnonymousDatabase[]): void {
  for (const { service, host, volume, target } of databases) {
    const own = serviceRecordIn(record, service)
    const others = own.formerData?.filter(({ source }) => source !== volume) ?? []
    own.formerData = [...others, { host, source: volume, target }]
  }
}

export function detachmentText(project: string, databases: readonly AnonymousDatabase[]): string {
  const services = union(databases.map(({ service }) => service))
  const steps = databases.flatMap((database) => {
    const { service, image, host, volume, target } = database
    const position = databases.filter((each) => each.service === service).indexOf(database)
    const name = `${service}-data${position === 0 ? '' : `-${position + 1}`}`
    const mounts = `-v ${volume}:/from:ro -v ${project}_${name}:/to`
    return [
      `  - On ${host}, run "docker run --rm --user root --entrypoint cp ${mounts} ${shellWord(image)} -a /from/. /to".`,
      `  - Add "${name}:${target}" to the volumes of ${service}, and "${name}:" to the top-level volumes.`,
    ]
  })
  return [
    `after "down", ${listOf(services)} would start empty, because the data is in an anonymous volume. To keep the data:`,
    `  - Run "docker rollcall compose stop ${services.join(' ')}".`,
    ...steps,
    '  - Run "docker rollcall compose up -d".',
    `To start empty, first run "docker rollcall compose rm --stop --force ${services.join(' ')}", which leaves the old volume on its host.`,
  ].join('\n')
}
