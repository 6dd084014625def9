/** `docker rollcall history PROJECT`: lists the revisions that a rollback can restore. Needs no quorum, and changes nothing. */

import { print } from 'registrator/print'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { isProjectName } from 'rollcall-core/model/host-paths'
import { union } from 'rollcall-core/model/lists'
import type { Revision, RevisionList, ServiceRevision } from 'rollcall-core/model/revision'
import type { Cluster } from '../../engine/cluster.ts'
import { describeChanges, revisionChanges } from '../../model/service-changes.ts'
import { revisionReader } from '../../operations/revisions/preview.ts'
import type { Resources } from '../../resources/resources.ts'
import { resourcesOf } from '../../resources/resources.ts'
import type { RevisionFiles } from '../../resources/revisions/revision-files.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { table } from './tables.ts'

export async function history(cluster: Cluster, args: string[], resources = resourcesOf(cluster)): Promise<number> {
  const { operands } = parseOperands('history', args, [])
  const [project = ''] = operands
  if (operands.length !== 1) throw new UsageError('history requires one project')
  const { revisions } = await requireRevisions(resources, project, 'stale')
  const files = revisionReader(resources, project)
  const rows: string[][] = []
  try {
    for (const [at, revision] of revisions.entries()) {
      const changes = await changesOf(cluster, files, revisions[at - 1], revision)
      const origin = revision.restores === undefined ? [] : [`rollback to ${revision.restores}`]
      const [first = '', ...others] = [...origin, ...(revision.commit ? [`commit ${revision.commit}`] : []), ...changes]
      rows.push(
        [`${revision.number}`, revision.at, revision.by || '(found running)', first],
        ...others.map((line) => ['', '', '', line]),
      )
    }
  } finally {
    await files.close()
  }
  print(table([['REVISION', 'DEPLOYED', 'BY', 'CHANGES'], ...rows]))
  return 0
}

/** @throws PluginError 404 if the project has no revision */
export async function requireRevisions(
  { registry, records }: Resources,
  project: string,
  freshness: 'stale' | 'consistent',
): Promise<RevisionList> {
  const list = isProjectName(project) ? await readRevisions(registry, project, freshness) : undefined
  if (list?.revisions.length) return list
  const projects = [...(await records.projects()).keys()]
  throw new PluginError(
    404,
    projects.includes(project)
      ? `project ${project} has no revision. The next successful "docker rollcall compose up" stores a revision, and "down" removes all revisions.`
      : `there is no project ${JSON.stringify(project)}. Recorded projects: ${projects.join(', ') || 'none'}`,
  )
}

async function changesOf(
  { log }: Cluster,
  files: RevisionFiles,
  previous: Revision | undefined,
  revision: Revision,
): Promise<string[]> {
  if (previous === undefined) return [`services: ${Object.keys(revision.services).sort().join(', ')}`]
  const lines: string[] = []
  for (const service of union(Object.keys(previous.services), Object.keys(revision.services)).sort()) {
    const before = previous.services[service]
    const after = revision.services[service]
    if (before?.hash === after?.hash) continue
    if (before === undefined || after === undefined) {
      lines.push(`${service}: ${after ? 'added' : 'removed'}`)
      continue
    }
    try {
      const { revision: from } = await files.read(previous.number, service, before, false)
      const { revision: to } = await files.read(revision.number, service, after, false)
      const counts =
        from.containers.length === to.containers.length
          ? []
          : [`replicas: ${from.containers.length} -> ${to.containers.length}`]
      const changes = revisionChanges(from, to)
      const images = changes.images.map((each) =>
        each.from === each.to
          ? { from: `${each.from} ${imageIdOf(from, each.from)}`, to: imageIdOf(to, each.to) }
          : each,
      )
      const details = [...describeChanges({ ...changes, images }), ...counts]
      lines.push(...(details.length > 0 ? details : ['recreated']).map((line) => `${service}: ${line}`))
    } catch (error) {
      log(`Warning: ${messageOf(error)}`)
      lines.push(`${service}: changed`)
    }
  }
  return lines
}

/** As `docker images` shows the ID. A version begins with a hash of the content. */
function imageIdOf({ containers }: ServiceRevision, name: string): string {
  const [content = 'unknown', id = content] =
    containers.at(-1)?.images.find((each) => each.name === name)?.version ?? []
  return id.replace('sha256:', '').slice(0, 12)
}
