/**
 * `docker rollcall forget PROJECT [SERVICE...]`: deletes the records of where services and their data were. Touches no container and no
 * data. The next `up` looks for the data on every host again, and `prune` may delete their backups.
 */

import { posix } from 'node:path'
import { discardBackups } from 'rollcall-core/model/backups/removed-backups'
import { PluginError } from 'rollcall-core/model/errors'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { projectPathsOn } from 'rollcall-core/model/observed-record'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import type { Cluster } from '../../engine/cluster.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'

export async function forget(
  cluster: Cluster,
  [project = '', ...named]: string[],
  resources = resourcesOf(cluster),
): Promise<number> {
  const projects = await resources.records.projects()
  if (projects.get(project) === undefined) {
    const problem =
      project === '' ? 'expected the name of a project' : `there is no record of a project ${JSON.stringify(project)}`
    throw new PluginError(400, `${problem}. Recorded projects: ${[...projects.keys()].join(', ') || 'none'}`)
  }
  const deployment = await beginDeployment(resources, project)
  try {
    const { record } = deployment.state
    const known = Object.keys(record.services)
    const unknown = named.find((name) => !known.includes(name))
    if (unknown !== undefined) {
      throw new PluginError(
        400,
        `project ${project} has no record of a service ${JSON.stringify(unknown)}. Recorded services: ${known.join(', ') || 'none'}`,
      )
    }
    await forgetVanishedDirectories(resources, record)
    discardBackups(record, named.length > 0 ? named : undefined)
    for (const name of named.length > 0 ? named : known) {
      const { volumes = [], paths = {} } = record.services[name] ?? {}
      for (const volume of volumes)
        await resources.records.changeVolume(
          volume,
          (stored) =>
            stored && { ...stored, hosts: {}, forgottenHosts: union(stored.forgottenHosts, Object.keys(stored.hosts)) },
        )
      // Other services may share the data.
      for (const key of Object.keys(paths)) for (const other of Object.values(record.services)) delete other.paths[key]
      delete record.services[name]
      record.containers = record.containers.filter(({ Labels }) => composeIdentity(Labels)?.service !== name)
      cluster.log(`Forgot where ${name} ran and where its data was.`)
    }
    await deployment.save()
    const remaining = deployment.state.containers.filter(
      ({ container }) => !(String(composeIdentity(container.Labels)?.service) in record.services),
    )
    for (const { host, container } of remaining) {
      cluster.log(
        `Warning: container ${container.Names[0]?.slice(1)} still exists, and keeps its service on ${host} until you remove it.`,
      )
    }
    return 0
  } finally {
    await deployment.end()
  }
}

/** No search can find an adopted directory again, so its record stays while the directory may have the data. */
async function forgetVanishedDirectories({ hosts, files }: Resources, record: ProjectRecord): Promise<void> {
  for (const [name, directory] of Object.entries(record.adoptedDirectories)) {
    const host = hosts.all.find((each) => each.name === name)
    if (host !== undefined && hosts.failureOf(host) !== undefined) continue
    const paths = projectPathsOn(record, name).map((path) => posix.resolve(directory, path))
    const facts = host === undefined ? [] : await files.examine(host, paths.length > 0 ? paths : [directory])
    if (!facts.some(({ exists }) => exists)) delete record.adoptedDirectories[name]
  }
}
