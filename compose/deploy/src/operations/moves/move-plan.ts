import { posix } from 'node:path'
import { isNeverData } from 'registry/data-paths'
import { sizeText } from 'registry/size-text'
import { containerRootOf } from 'rollcall-core/engine/container-root'
import type { Host } from 'rollcall-core/engine/hosts'
import { modeOfMount } from 'rollcall-core/model/data-modes'
import { deviceOf, hostLogs, isSystemPath } from 'rollcall-core/model/data-places'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { listOf, union } from 'rollcall-core/model/lists'
import { changeId } from 'rollcall-core/model/moves/move-paths'
import type { MovedItem, MoveRecord } from 'rollcall-core/model/moves/move-record'
import { dataPathsOf, isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { contains } from 'rollcall-core/model/placement/project-data'
import { dataModesOn } from 'rollcall-core/model/project-record'
import { sharedContainers } from 'rollcall-core/model/requested-project'
import { inStartOrder } from 'rollcall-core/model/start-order'
import type { Content, Place } from 'rollcall-recovery/moves/survey'
import type { HostDisk } from '../../helper/host-disk.ts'
import { manifestEntryOf } from '../../resources/files/project-files.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { copyRequest } from '../relocation/copy-request.ts'
import type { Original } from '../relocation/original.ts'
import { displacedItems, planData, type SurveyedMount, spaceConflicts } from './data-plan.ts'

interface MoveRequest {
  service: string
  source: Host
  target: Host
  /** All containers that move together. */
  originals: Original[]
}

export interface MovePlan {
  record: MoveRecord
  /** In the order of `record.containers`. */
  originals: Original[]
  /** In the order of `record.items`. */
  contents: Content[]
  /** The disposable data that the target has already. */
  displaced: MovedItem[]
  lines: string[]
  conflicts: string[]
}

type UnsurveyedMount = Omit<SurveyedMount, 'from' | 'to'> & { destination: string }

const noContent: Content = { bytes: 0, inodes: 0, isSource: false, digest: '' }

export async function planMove(
  resources: Resources,
  state: ProjectState,
  request: MoveRequest,
  diskOf: (host: Host) => HostDisk,
): Promise<MovePlan> {
  const { service, source, target } = request
  const originals = originalsInStartOrder(request.originals)
  const [[dockerRoot = '', targetRoot = ''], owners] = await Promise.all([
    Promise.all([source, target].map(async ({ engine }) => (await engine.info()).DockerRootDir)),
    Promise.all([source, target].map(containerRootOf)),
  ])
  const found = await mountsOf(state, request, targetRoot)
  const [from, to] = await Promise.all([
    placesOf(diskOf(source), found, 'source'),
    placesOf(diskOf(target), found, 'destination'),
  ])
  const mounts = found.map((mount, at) => ({ ...mount, from: from[at] as Place, to: to[at] as Place }))
  const id = changeId(state.name, Date.now())
  const input = { id, source: source.name, target: target.name, mounts, dockerRoot }
  const { items, notes, conflicts } = planData(input)
  const displaced = displacedItems(input, items)

  const copies: { item: MovedItem; to: Place; content: Content }[] = []
  for (const item of items) {
    const mount = mounts.find((each) => each.from.path === item.from) as SurveyedMount
    const content = item.mode === 'disposable' ? noContent : await diskOf(source).call('measure', item.from)
    // The user's code and settings stay where the user edits them.
    if (mount.adopted && content.isSource) delete item.oldCopy
    copies.push({ item, to: mount.to, content })
  }
  conflicts.push(...spaceConflicts(target.name, copies))
  if (items.length > 0 && JSON.stringify(owners[0]) !== JSON.stringify(owners[1]))
    conflicts.push(
      `${source.name} and ${target.name} map users differently (userns-remap), so the service would not own its files.`,
    )

  const copied = mounts.filter((mount) => items.some((item) => contains(item.from, mount.from.path)))
  const volumes = mounts.flatMap(({ volume }) => volume?.from.Name ?? [])
  const isShared = (key: string): boolean =>
    state.record.dataModes?.[key] === 'shared' ||
    mounts.some(({ mode, source: path }) => mode === 'shared' && key === `path:${path}`)
  const keys = union(...originals.map(({ summary, identity }) => dataPathsOf(summary, identity.directory)))
  const paths = keys.filter((key) => !isShared(key))
  conflicts.push(...(await otherUsers(resources, state, request, copied)))
  const containers = originals.map(({ summary, name, identity, details }) => ({
    id: summary.Id,
    name,
    service: identity.service,
    number: identity.number,
    wasRunning: ['running', 'restarting', 'paused'].includes(summary.State),
    restartPolicy: details.HostConfig.RestartPolicy,
    ports: [],
  }))
  const lines = [
    `Stop ${listOf(containers.map(({ name }) => name))} on ${source.name}.`,
    ...copies.map(({ item, content }) => describeCopy(request, item, content)),
    ...displaced.map(({ title }) => `Keep the present content of ${title} on ${target.name} under another name.`),
    ...notes,
    `Start ${listOf(containers.flatMap(({ name, wasRunning }) => (wasRunning ? name : []))) || 'no container'} on ${target.name}.`,
  ]
  const record: MoveRecord = {
    id,
    service,
    source: source.name,
    target: target.name,
    step: 'preparing',
    containers,
    items,
    volumes,
    paths,
  }
  return { record, originals, contents: copies.map(({ content }) => content), displaced, lines, conflicts }
}

function describeCopy({ source, target }: MoveRequest, item: MovedItem, { bytes }: Content): string {
  const { title, volume, from, to, mode, oldCopy } = item
  const oldPlace = `The old copy stays ${oldCopy ? 'under another name' : 'in place'}.`
  if (mode === 'disposable')
    return `${title} is disposable, and starts empty on ${target.name}, with the same owner and mode. ${oldPlace}`
  const places = volume ? '' : ` from ${from} on ${source.name} to ${to} on ${target.name}`
  const timing =
    mode === 'write-once' ? ' It is write-once, so it is copied before the stop, and only its changes afterwards.' : ''
  return `Copy ${title} (${sizeText(bytes)})${places}.${timing} ${oldPlace}`
}

/** In the order of the mounts. The server of a share may hang. */
function placesOf(
  disk: HostDisk,
  mounts: readonly UnsurveyedMount[],
  side: 'source' | 'destination',
): Promise<Place[]> {
  const paths = mounts.map((mount) => mount[side])
  if (!mounts.some(({ mode }) => mode === 'shared')) return disk.call('places', paths)
  return Promise.all(
    mounts.map(async (mount) => {
      const [place] = await disk.call(mount.mode === 'shared' ? 'untouchedPlaces' : 'places', [mount[side]])
      return place as Place
    }),
  )
}

/** Leaves out the read-only files of the project, which `prepareCopy` copies. */
async function mountsOf(
  { name: project, record }: ProjectState,
  { source, target, originals }: MoveRequest,
  targetRoot: string,
): Promise<UnsurveyedMount[]> {
  const all = originals.flatMap(({ summary }) => summary.Mounts ?? [])
  const written = all.flatMap(({ Type, RW, Source }) =>
    Type === 'bind' && RW && !isNeverData(Source) && !hostLogs.test(Source) ? Source : [],
  )
  const projectMounts = originals.flatMap((each) => each.projectMounts)
  const placeOn = ({ name }: Host) => ({ project, adoptedDirectory: record.adoptedDirectories[name] })
  const modes = dataModesOn(project, record, source.name)
  const volumes = union(all.flatMap(({ Type, Name = '' }) => (Type === 'volume' ? Name : []))).map(async (name) => {
    const from = await source.engine.volumes.inspect(name)
    const to = await target.engine.volumes.find(name)
    const device = deviceOf(from)
    const title = isAnonymousVolume(name)
      ? `the anonymous volume at ${all.find(({ Name }) => Name === name)?.Destination}`
      : `the volume ${name}`
    const isLocal = from.Driver === 'local' && (device !== undefined || !from.Options?.type)
    return {
      title,
      isData: true,
      source: isLocal ? (device ?? from.Mountpoint) : '/',
      destination: isLocal ? (device ?? `${targetRoot}/volumes/${name}/_data`) : '/',
      volume: { from, to },
      mode: modeOfMount(modes, { Type: 'volume', Name: name, Source: '' }),
    }
  })
  const binds = union(all.flatMap(({ Type, Source }) => (Type === 'bind' ? posix.resolve(Source) : []))).flatMap(
    (path): UnsurveyedMount[] => {
      const mount = projectMounts.find((each) => each.source === path)
      const isData = written.some((each) => contains(each, path) || contains(path, each))
      const mode = modeOfMount(modes, { Type: 'bind', Source: path })
      const facts = { source: path, mode, isReadOnly: !written.some((each) => posix.resolve(each) === path) }
      if (mount === undefined) return [{ ...facts, title: `the path ${path}`, destination: path, isData }]
      if (!mount.isData) return []
      const directory = record.adoptedDirectories[source.name]
      const adopted = directory === undefined ? undefined : contains(path, directory) ? 'directory' : 'below'
      const manifests = { from: manifestEntryOf(placeOn(source), mount), to: manifestEntryOf(placeOn(target), mount) }
      const isProjectDirectory = mount.path === '.'
      const title = isProjectDirectory ? 'the project directory' : `the path ./${mount.path}`
      const destination = pathOnHost(placeOn(target), mount)
      return [{ ...facts, title, destination, isData: true, manifests, adopted, isProjectDirectory }]
    },
  )
  return [...(await Promise.all(volumes)), ...binds]
}

/** Containers that stay behind would lose the data or the namespace, and containers on the target would see the data appear. */
async function otherUsers(
  { records, log }: Resources,
  state: ProjectState,
  { source, target, originals }: MoveRequest,
  copied: readonly (SurveyedMount & UnsurveyedMount)[],
): Promise<string[]> {
  const others = [
    ...state.containers,
    ...state.otherContainers.map(({ host, value }) => ({ host: host.name, container: value })),
  ].filter(
    ({ container }) =>
      !originals.some(({ summary }) => summary.Id === container.Id) && !container.Labels['rollcall.helper'],
  )
  const overlaps = (path: string, paths: string[]) =>
    path.startsWith('/') &&
    paths.some(
      (each) =>
        contains(each, path) || (contains(path, each) && !isSystemPath(path) && !/\/docker(\/volumes)?$/.test(path)),
    )
  const recorded = await records.projects()
  for (const [name, { message }] of recorded.faults)
    log(`Warning: cannot tell whether project ${name} shares the data: ${message}`)
  const projects = [...recorded].filter(([name]) => name !== state.name)
  const conflicts = copied.flatMap(({ title, volume, source: path, destination, from, to }) => {
    const paths = { [source.name]: [path, from.path], [target.name]: [destination, to.path] }
    const containers = others.filter(
      ({ host, container }) =>
        host in paths &&
        container.Mounts?.some(
          ({ Name, Source }) => (volume && Name === volume.from.Name) || overlaps(Source, paths[host] ?? []),
        ),
    )
    const sharing = projects.filter(([, { services }]) =>
      Object.values(services).some(
        (each) => each.volumes.includes(volume?.from.Name ?? '') || each.paths[`path:${path}`]?.includes(source.name),
      ),
    )
    return [
      ...containers.map(
        ({ host, container }) =>
          `container ${container.Names[0]?.slice(1)} on ${host} also uses ${title}, and is not part of this move. Remove the container first.`,
      ),
      ...sharing.map(
        ([name]) => `project ${name} also uses ${title}. If it no longer does, run \`docker rollcall forget ${name}\`.`,
      ),
    ]
  })
  for (const { container } of others) {
    const mode = container.HostConfig?.NetworkMode
    const owner = originals.find(({ summary, name }) =>
      [`container:${summary.Id}`, `container:${name}`].includes(`${mode}`),
    )
    if (owner)
      conflicts.push(
        `container ${container.Names[0]?.slice(1)} uses the network of ${owner.name}, and is not part of this move. Remove the container first.`,
      )
  }
  return conflicts
}

/** A container follows those whose namespaces it shares, and the services on which it depends. */
export function originalsInStartOrder(originals: readonly Original[]): Original[] {
  return inStartOrder(originals, (original) => {
    const dependencies =
      original.summary.Labels['com.docker.compose.depends_on']?.split(',').map((each) => each.split(':')[0]) ?? []
    const needed = [...sharedContainers(copyRequest(original)), ...dependencies]
    return originals.filter(({ summary, name, identity }) =>
      [summary.Id, name, identity.service].some((each) => needed.includes(each)),
    )
  })
}
