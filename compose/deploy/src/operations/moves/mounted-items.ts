import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { modeOfMount } from 'rollcall-core/model/data-modes'
import { deviceOf, isSystemPath } from 'rollcall-core/model/data-places'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { Refusal } from 'rollcall-core/model/errors'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels, mountsLabel } from 'rollcall-core/model/labels'
import type { MovedItem } from 'rollcall-core/model/moves/move-record'
import { contains } from 'rollcall-core/model/placement/project-data'
import { dataModesOn } from 'rollcall-core/model/project-record'
import type { MoveContext } from './mover.ts'

/** The items whose place on this host corresponds to a mount of the containers, which may be on either host of the move. */
export async function mountedItems(
  { deployment, diskOf }: MoveContext,
  host: Host,
  side: 'from' | 'to',
  items: readonly MovedItem[],
  containers: readonly ContainerDetails[],
): Promise<MovedItem[]> {
  if (items.length === 0) return []
  const { name: project, record } = deployment.state
  const dataMounts = containers.flatMap(({ Config }) => mountsInLabels(Config.Labels)).filter(({ isData }) => isData)
  const adoptedDirectory = await deployment.adoptions.verify(host, undefined, dataMounts).then(
    () => record.adoptedDirectories[host.name],
    (error) => (error instanceof Refusal ? undefined : Promise.reject(error)),
  )
  const onHost = (path: string): string => pathOnHost({ project, adoptedDirectory }, { path, isData: true })
  const modes = dataModesOn(project, record, host.name)
  const mounts: { path: string; volume?: string }[] = dataMounts
    .map(({ path }) => ({ path: onHost(path) }))
    .filter(({ path }) => modes?.[path] !== 'shared')
  const written = containers.flatMap((each) => each.Mounts ?? []).filter(({ Type, RW }) => Type === 'bind' && RW)
  for (const { Config, Mounts } of containers) {
    const directory = Config.Labels?.[mountsLabel] ? undefined : composeIdentity(Config.Labels)?.directory
    for (const { Type, Name = '', Source } of Mounts ?? []) {
      if (modeOfMount(modes, { Type, Name, Source }) === 'shared') continue
      const volume = Type === 'volume' ? await host.engine.volumes.find(Name) : undefined
      const device = volume && deviceOf(volume)
      if (volume) mounts.push(device ? { path: device } : { path: volume.Mountpoint, volume: volume.Name })
      if (Type !== 'bind' || !written.some((each) => contains(Source, each.Source))) continue
      if (!isSystemPath(Source)) mounts.push({ path: Source })
      if (directory && contains(directory, Source)) mounts.push({ path: onHost(posix.relative(directory, Source)) })
    }
  }
  const places = await diskOf(host).call(
    'places',
    mounts.map(({ path }) => path),
  )
  return items.filter((item) =>
    mounts.some(({ volume }, at) => volume === item.volume && places[at]?.path === item[side]),
  )
}
