/** What `docker rollcall prune` may delete of one project. */
import type { Host } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import { dataModesOn } from 'rollcall-core/model/project-record'
import type { LeftoverSearch } from 'rollcall-recovery/cleanup/leftovers'
import type { Resources } from '../../resources/resources.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { type OldImage, oldImagesOf } from './old-images.ts'
import { type JudgedRepository, judgeRepositories } from './repositories.ts'

export interface Prunable {
  images: OldImage[]
  searches: Map<Host, LeftoverSearch>
  /** Empty while the project is deployed. Of the repositories that a search finds, only the `unneeded` may be deleted. */
  repositories: JudgedRepository[]
}

/** @throws Refusal unless all hosts are reachable */
export async function prunableOf(resources: Resources, deployment: LockedProject): Promise<Prunable> {
  const { state, recovery } = deployment
  const { name: project, record, containers, unobservedHosts } = state
  if (unobservedHosts[0]) throw unreachableHost(unobservedHosts[0])
  const isDeployed = containers.length > 0 || (await readRevisions(resources.registry, project)).revisions.length > 0
  const volumes = await resources.records.volumes('consistent')
  const hasData = Object.values(record.services).some(
    (service) =>
      Object.values(service.paths).flat().length > 0 ||
      service.volumes.some(
        (name) => volumes.faults.has(name) || Object.keys(volumes.get(name)?.hosts ?? {}).length > 0,
      ),
  )
  const repositories = isDeployed ? [] : await judgeRepositories(resources, deployment, volumes, hasData)
  const isRemoved = !isDeployed && !hasData && repositories.every(({ verdict }) => verdict === 'unneeded')
  const searches = (await recovery.capable()).map((host): [Host, LeftoverSearch] => [
    host,
    {
      project,
      paths: dataPathsOn(state, host),
      includesRepositories: repositories.some((each) => each.host === host && each.verdict === 'unneeded'),
      modes: dataModesOn(project, record, host.name),
    },
  ])
  // After `down`, only the image records know which versions belong to the data.
  const images =
    isDeployed || isRemoved
      ? await oldImagesOf(resources, deployment).catch((error) =>
          deployment.warn(`project ${project} keeps its images: ${messageOf(error)}`),
        )
      : []
  return { images: images ?? [], searches: new Map(searches), repositories }
}

export const unreachableHost = (name: string): Refusal =>
  new Refusal(
    `${name} is unreachable, so the old data on the other hosts may be the only copy. Run "docker rollcall prune" again when ${name} is back or abandoned.`,
  )

function dataPathsOn({ name: project, record }: ProjectState, host: Host): string[] {
  return Object.values(record.services).flatMap(({ paths, dataKeys, directory }) =>
    union(Object.keys(paths), dataKeys).flatMap((key) => {
      const [kind, path = ''] = key.split(/:(.*)/s)
      if (kind !== 'project') return kind === 'path' ? path : []
      // A move ends the adoption of a directory.
      return [undefined, record.adoptedDirectories[host.name], directory].map((adoptedDirectory) =>
        pathOnHost({ project, adoptedDirectory }, { path, isData: true }),
      )
    }),
  )
}
