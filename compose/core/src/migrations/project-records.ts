/**
 * Reads the project records of all releases. Up to release 0.9.0, the format told which plugins could change the project: 1 for any plugin,
 * 2 with units, and 3 with scheduled jobs. Format 4 adds `clone`. No format changes a field of an earlier format. Pure.
 */
import { composeIdentity } from '../model/labels.ts'
import type { ProjectRecord } from '../model/project-record.ts'

export const projectFormatMax = 4

/** A plugin that ignored `clone` would end the isolation, and mount the data of the source. */
export const projectFormatOf = ({ clone }: ProjectRecord): number => (clone ? 4 : 3)

export function migratedProject({ format: _, ...record }: ProjectRecord & { format: number }): ProjectRecord {
  return withDirectories(record)
}

/** Release 0.6.0 has the project directory only in the labels of the containers. */
function withDirectories(record: ProjectRecord): ProjectRecord {
  const services = Object.entries(record.services)
  const identities = record.containers.flatMap(({ Labels }) => composeIdentity(Labels) ?? [])
  if (identities.length === 0) return record
  // A later release has given a directory only to the services with containers.
  const isRewritten = services.some(([, { directory }]) => directory !== undefined)
  const located = services.map(([name, service]) => {
    const hasData = service.volumes.length > 0 || Object.keys(service.paths).length > 0
    if (service.directory !== undefined || (isRewritten && !hasData)) return [name, service]
    const identity = identities.find((each) => each.service === name) ?? identities[0]
    return [name, { ...service, directory: identity?.directory }]
  })
  return { ...record, services: Object.fromEntries(located) }
}
