/** `docker rollcall prune`: lists old images, data and backups, and deletes them after a confirmation. No project stays locked during the question. */
import { print } from 'registrator/print'
import type { Host } from 'rollcall-core/engine/hosts'
import { PluginError } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { type OldImage, releaseOldImage } from '../../operations/cleanup/old-images.ts'
import { type Prunable, prunableOf, unreachableHost } from '../../operations/cleanup/prunable.ts'
import { isRedundant } from '../../operations/cleanup/redundant-copies.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import type { LockedProject } from '../../operations/projects/locked-project.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { ImageRecords } from '../../store/image-records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { confirm } from '../confirmation.ts'
import { describeItems, type Item, keptItemsText, mayBeOnlyCopy, questionAbout } from './prune-list.ts'

/** What the command may delete. */
interface Scope {
  hasImages: boolean
  data: 'all' | 'redundant' | 'none'
}

/** Exits with status 1 if a project was skipped. */
export async function prune(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands, flags } = parseOperands('prune', args, ['yes', 'dry-run', 'images', 'redundant', 'allow-data-loss'])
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
    scopeOf(flags),
  )
  for (const note of notes) print(note)
  if (items.length > 0) print(describeItems(items))
  else if (isComplete) print('There is nothing to delete.')
  // On a terminal, the question names the possible only copies.
  const isAsked = !flags.has('yes')
  const kept = isAsked || flags.has('allow-data-loss') ? [] : items.filter(mayBeOnlyCopy)
  if (kept.length > 0) print(keptItemsText(kept))
  const chosen = items.filter((item) => !kept.includes(item))
  if (chosen.length === 0 || flags.has('dry-run')) return Number(!isComplete)
  await confirm(questionAbout(chosen), !isAsked)
  return Number(!(await deleteItems(resources, chosen)) || !isComplete)
}

function scopeOf(flags: ReadonlySet<string>): Scope {
  if (flags.has('redundant')) return { hasImages: flags.has('images'), data: 'redundant' }
  return { hasImages: true, data: flags.has('images') ? 'none' : 'all' }
}

async function knownProjects(resources: Resources): Promise<string[]> {
  const { hosts, records, registry, log } = resources
  await using recovery = new RecoveryHosts(resources)
  const capable = await recovery.capable()
  for (const host of hosts.all.filter((each) => !capable.includes(each))) {
    if (hosts.failureOf(host)) throw unreachableHost(host.name)
    log(`Warning: ${host.name} lacks the private network, so its old data is not listed.`)
  }
  const entries = [...(await new ImageRecords(registry).list()).values()].flatMap(({ projects }) => projects)
  return union(
    [...(await records.projects()).keys()],
    entries.flatMap(({ name, isAdopted }) => (isAdopted ? name : [])),
    ...(await Promise.all(capable.map((host) => recovery.call(host, 'projectsWithLeftovers')))),
  ).sort()
}

async function findItems(
  resources: Resources,
  projects: readonly string[],
  scope: Scope,
): Promise<{ items: Item[]; notes: string[]; isComplete: boolean }> {
  const items: Item[] = []
  const notes: string[] = []
  const oldImages: OldImage[] = []
  const isComplete = await inEachProject(resources, projects, async (project, prunable, locked) => {
    if (scope.hasImages) oldImages.push(...prunable.images)
    if (scope.data === 'none') return
    for (const each of scope.data === 'all' ? prunable.repositories : [])
      if (each.verdict === 'kept') notes.push(`Keeping ${each.path} on ${each.host.name}, because ${each.reason}`)
    for (const [host, search] of prunable.searches)
      for (const leftover of await locked.recovery.call(host, 'listLeftovers', search)) {
        if (leftover.kind === 'repository' && !unneededSnapshots(prunable, host, leftover.name)) continue
        const item: Item = {
          ...leftover,
          projects: [project],
          host: host.name,
          isRedundant: await isRedundant(locked, host, leftover),
        }
        if (item.isRedundant || scope.data === 'all') items.push(item)
      }
  })
  for (const [name, found] of Map.groupBy(oldImages, (image) => image.name)) {
    const { projects: users, copies } = found[0] as OldImage
    if (found.length >= users.length)
      for (const { host, size } of copies)
        items.push({ projects: users, kind: 'image', host: host.name, name, size, id: '', isRedundant: false })
  }
  return { items, notes, isComplete }
}

/** Undefined if the repository must stay. */
function unneededSnapshots({ repositories }: Prunable, host: Host, path: string): string[] | undefined {
  const repository = repositories.find((each) => each.host === host && each.path === path)
  return repository?.verdict === 'unneeded' ? repository.snapshotIds : undefined
}

/** Deletes only what the user has seen, and what is still unneeded. */
function deleteItems(resources: Resources, items: readonly Item[]): Promise<boolean> {
  return inEachProject(
    resources,
    union(...items.map(({ projects }) => projects)),
    async (project, prunable, locked) => {
      const { images, searches } = prunable
      const own = items.filter(({ projects }) => projects.includes(project))
      for (const image of images.filter(({ name }) => own.some((item) => item.name === name)))
        if (await releaseOldImage(resources, project, image)) print(`Deleted the image ${image.name}`)
      // A helper that has read a backup for its images holds the repository's lock until the helper ends.
      if (own.some(({ kind }) => kind === 'repository')) await locked.recovery.close()
      for (const [host, search] of searches)
        for (const item of own.filter((each) => each.kind !== 'image' && each.host === host.name)) {
          const { kind, name } = item
          const snapshotIds = unneededSnapshots(prunable, host, name)
          const isUnneeded =
            kind === 'repository'
              ? snapshotIds !== undefined
              : !item.isRedundant || (await isRedundant(locked, host, item))
          const isDeleted =
            isUnneeded && (await locked.recovery.call(host, 'removeLeftover', search, name, snapshotIds))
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
  work: (project: string, prunable: Prunable, locked: LockedProject) => Promise<void>,
): Promise<boolean> {
  let isComplete = true
  for (const project of projects)
    try {
      const locked = await beginDeployment(resources, project)
      await prunableOf(resources, locked)
        .then((prunable) => work(project, prunable, locked))
        .finally(() => locked.release())
    } catch (error) {
      if (!(error instanceof PluginError)) throw error
      resources.log(`Error: cannot prune project ${project}: ${error.message}`)
      isComplete = false
    }
  return isComplete
}
