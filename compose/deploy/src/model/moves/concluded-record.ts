/** Writes the outcome of a move into the project's record. */

import { union } from 'rollcall-core/model/lists'
import type { MoveRecord } from 'rollcall-core/model/moves/move-record'
import type { Outcome } from 'rollcall-core/model/moves/steps'
import { projectPathsOn, serviceRecordIn } from 'rollcall-core/model/observed-record'
import { contains } from 'rollcall-core/model/placement/project-data'
import type { ProjectRecord, VolumeRecord } from 'rollcall-core/model/project-record'

export function concludeIn(record: ProjectRecord, move: MoveRecord, outcome: Outcome): void {
  const { source, target, containers, items } = move
  delete record.move
  for (const { service, number } of containers)
    serviceRecordIn(record, service).replicas[number] = outcome === 'moved' ? target : source
  if (outcome === 'undone') return
  record.containers = record.containers.filter(({ Id }) => !containers.some(({ id }) => id === Id))
  const isMoved = (key: string): boolean => move.paths.some((each) => contains(asPath(each), asPath(key)))
  const movedVolumes = localVolumesOf(record, move)
  // A service without containers may share the data.
  for (const { paths, volumes, replicas } of Object.values(record.services)) {
    const keys = Object.keys(paths).filter((key) => isMoved(key) && paths[key]?.includes(source))
    for (const key of keys)
      paths[key] = union(
        paths[key]?.filter((host) => host !== source),
        [target],
      )
    if (keys.length === 0 && !volumes.some((name) => movedVolumes.includes(name))) continue
    for (const [number, host] of Object.entries(replicas)) if (host === source) replicas[Number(number)] = target
  }
  if (items.some(({ manifests, oldCopy }) => manifests && !oldCopy))
    record.outdatedDirectories = union(record.outdatedDirectories, [source])
  if (items.some(({ manifests }) => manifests) && projectPathsOn(record, source).length === 0)
    delete record.adoptedDirectories[source]
}

/** The source still has a shared volume, and other services may go on using it there. */
export const localVolumesOf = ({ dataModes }: ProjectRecord, { volumes }: MoveRecord): string[] =>
  volumes.filter((name) => dataModes?.[`volume:${name}`] !== 'shared')

export function movedVolume(record: VolumeRecord, { source, target }: MoveRecord): VolumeRecord {
  const { [source]: _, ...others } = record.hosts
  return { ...record, hosts: { ...others, [target]: 'created' } }
}

const asPath = (key: string): string => `/${key.replace(':', '/')}`
