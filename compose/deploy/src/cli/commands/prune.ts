/** `docker rollcall prune`: lists old images, data and backups, and deletes them after a confirmation. No project stays locked during the question. */
import { print } from 'registrator/print'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import { sizeText } from '../../model/data-places.ts'
import { PluginError } from '../../model/errors.ts'
import { union } from '../../model/lists.ts'
import { type OldImage, releaseOldImage } from '../../operations/cleanup/old-images.ts'
import { type Prunable, prunableOf, unreachableHost } from '../../operations/cleanup/prunable.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { Leftover } from '../../recovery/leftovers.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { ImageRecords } from '../../store/image-records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { table } from './tables.ts'

interface Item {
  projects: string[]
  kind: 'image' | Leftover['kind']
  host: string
  name: string
  size: number
}

const kindTitles: Record<Item['kind'], string> = {
  image: 'image',
  volume: 'old volume',
  path: 'old data',
  repository: 'backups',
}

/** Exits with status 1 if a project was skipped. */
export async function prune(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('prune', args, ['yes', 'dry-run', 'images'])
  if (operands.length > 1) throw new UsageError('prune takes at most the name of one project')
  const projects = await knownProjects(resources)
  if (operands.some((name) => !projects.includes(name)))
    throw new PluginError(
      404,
      `there is no project ${JSON.stringify(operands[0])}. The projects are: ${projects.join(', ') || 'none'}.`,
    )
  const { items, notes, isComplete } = await findItems(
    resources,
    operands.length > 0 ? operands : projects,
    flags.has('images'),
  )
  for (const note of notes) print(note)
  if (items.length > 0) print(describeItems(items))
  else if (isComplete) print('There is nothing to delete.')
  if (items.length === 0 || flags.has('dry-run')) return Number(!isComplete)
  await confirm('Delete all of these permanently?', flags.has('yes'))
  return Number(!(await deleteItems(resources, items)) || !isComplete)
}

async function knownProjects(resources: Resources): Promise<string[]> {
  const { hosts, records, registry, log } = resources
  const recovery = new RecoveryHosts(resources)
  try {
    const current = await recovery.knowingJobs()
    for (const host of hosts.all.filter((each) => !current.includes(each))) {
      if (hosts.failureOf(host)) throw unreachableHost(host.name)
      log(`Warning: ${host.name} lacks the private network or this release of Rollcall, so its old data is not listed.`)
    }
    const entries = [...(await new ImageRecords(registry).list()).values()].flatMap(({ projects }) => projects)
    return union(
      [...(await records.projects()).keys()],
      entries.flatMap(({ name, isAdopted }) => (isAdopted ? name : [])),
      ...(await Promise.all(current.map((host) => recovery.call(host, 'projectsWithLeftovers')))),
    ).sort()
  } finally {
    await recovery.close()
  }
}

async function findItems(
  resources: Resources,
  projects: readonly string[],
  isOnlyImages: boolean,
): Promise<{ items: Item[]; notes: string[]; isComplete: boolean }> {
  const items: Item[] = []
  const notes: string[] = []
  const oldImages: OldImage[] = []
  const isComplete = await inEachProject(resources, projects, async (project, prunable, recovery) => {
    oldImages.push(...prunable.images)
    if (isOnlyImages) return
    for (const each of prunable.repositories)
      if (each.verdict === 'kept') notes.push(`Keeping ${each.path} on ${each.host.name}, because ${each.reason}`)
    for (const [host, search] of prunable.searches)
      for (const leftover of await recovery.call(host, 'listLeftovers', search))
        if (leftover.kind !== 'repository' || unneededSnapshots(prunable, host, leftover.name))
          items.push({ ...leftover, projects: [project], host: host.name })
  })
  for (const [name, found] of Map.groupBy(oldImages, (image) => image.name)) {
    const { projects: users, copies } = found[0] as OldImage
    if (found.length === users.length)
      for (const { host, size } of copies) items.push({ projects: users, kind: 'image', host: host.name, name, size })
  }
  return { items, notes, isComplete }
}

/** Undefined if the repository must stay. */
function unneededSnapshots({ repositories }: Prunable, host: Host, path: string): string[] | undefined {
  const repository = repositories.find((each) => each.host === host && each.path === path)
  return repository?.verdict === 'unneeded' ? repository.snapshotIds : undefined
}

function describeItems(items: readonly Item[]): string {
  const rows = items.map(({ projects, kind, host, name, size }) => [
    projects.join(', '),
    kindTitles[kind],
    host,
    name,
    sizeText(size),
  ])
  const has = (...kinds: Item['kind'][]): boolean => items.some(({ kind }) => kinds.includes(kind))
  return [
    `${table([['PROJECT', 'TYPE', 'HOST', 'NAME', 'SIZE'], ...rows.sort()])}\n`,
    `Total: ${sizeText(items.reduce((sum, { size }) => sum + size, 0))}${has('image') ? ', or less if images share layers' : ''}.`,
    has('volume', 'path') && 'Old volumes and old data can have writes that are in no backup.',
    has('repository') && 'The backups belong to removed projects, and can be the last copy of their data.',
  ]
    .filter(Boolean)
    .join('\n')
}

/** Deletes only what the user has seen, and what is still unneeded. */
function deleteItems(resources: Resources, items: readonly Item[]): Promise<boolean> {
  return inEachProject(
    resources,
    union(...items.map(({ projects }) => projects)),
    async (project, prunable, recovery) => {
      const { images, searches } = prunable
      const own = items.filter(({ projects }) => projects.includes(project))
      for (const image of images.filter(({ name }) => own.some((item) => item.name === name)))
        if (await releaseOldImage(resources, project, image)) print(`Deleted the image ${image.name}`)
      for (const [host, search] of searches)
        for (const { kind, name } of own.filter((item) => item.kind !== 'image' && item.host === host.name)) {
          const snapshotIds = unneededSnapshots(prunable, host, name)
          const isUnneeded = kind !== 'repository' || snapshotIds !== undefined
          const isDeleted = isUnneeded && (await recovery.call(host, 'removeLeftover', search, name, snapshotIds))
          print(
            isDeleted
              ? `Deleted ${name} on ${host.name}`
              : `Skipped ${name} on ${host.name}, which is gone or needed again`,
          )
        }
    },
  )
}

/** A failure affects only its own project. @returns whether all work has succeeded */
async function inEachProject(
  resources: Resources,
  projects: readonly string[],
  work: (project: string, prunable: Prunable, recovery: RecoveryHosts) => Promise<void>,
): Promise<boolean> {
  let isComplete = true
  for (const project of projects)
    try {
      const locked = await beginDeployment(resources, project)
      await prunableOf(resources, locked)
        .then((prunable) => work(project, prunable, locked.recovery))
        .finally(() => locked.release())
    } catch (error) {
      if (!(error instanceof PluginError)) throw error
      resources.log(`Error: cannot prune project ${project}: ${error.message}`)
      isComplete = false
    }
  return isComplete
}
