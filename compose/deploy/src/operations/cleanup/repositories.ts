/** Which repositories of a project without containers `prune` may delete. */
import { posix } from 'node:path'
import type { Host } from 'rollcall-core/engine/hosts'
import { type DataSet, repositoriesDirectory, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { type KeepReason, keepReasonOf, type RemovalFacts } from 'rollcall-core/model/backups/removed-backups'
import { HostUnreachable, messageOf } from 'rollcall-core/model/errors'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'

export type JudgedRepository = { host: Host; path: string } & (
  | { verdict: 'unneeded'; snapshotIds: string[] }
  /** `reason` has a clause, and a sentence that tells how to delete the repository. */
  | { verdict: 'kept'; reason: string }
)

/** @param hasData whether the records know a volume or path of the project */
export async function judgeRepositories(
  resources: Resources,
  { state, recovery }: LockedProject,
  volumes: RemovalFacts['volumes'],
  hasData: boolean,
): Promise<JudgedRepository[]> {
  const found: { host: Host; set: DataSet }[] = []
  for (const host of await recovery.capable())
    for (const set of await recovery.call(host, 'repositories', state.name)) found.push({ host, set })
  if (found.length === 0) return []
  const settings = await readSettings(recovery, await settingsVersion(resources, 'consistent'))
  const facts: RemovalFacts = { cluster: settings?.cluster, record: state.record, volumes }
  const judged: JudgedRepository[] = []
  for (const { host, set } of found) {
    const path = posix.join(repositoriesDirectory, repositoryNameOf(set))
    const manually = `To delete it anyway, run "rm -r ${path}" as root on ${host.name}.`
    try {
      const contents = await recovery.call(host, 'surveyRepository', { kind: 'local' }, set)
      const reason = keepReasonOf(set.service, contents, facts) ?? (hasData ? 'not-removed' : undefined)
      judged.push(
        reason
          ? { host, path, verdict: 'kept', reason: reasonText(reason, set, manually) }
          : { host, path, verdict: 'unneeded', snapshotIds: contents.ids },
      )
    } catch (error) {
      if (error instanceof HostUnreachable) throw error
      const reason = `it cannot be read: ${messageOf(error).replace(/\.$/, '')}. ${manually}`
      judged.push({ host, path, verdict: 'kept', reason })
    }
  }
  return judged
}

function reasonText(reason: KeepReason, { project }: DataSet, manually: string): string {
  const texts: Record<KeepReason, string> = {
    'other-cluster': `it has backups of another cluster. ${manually}`,
    'other-program': `it has snapshots of another program. ${manually}`,
    'unknown-cluster': `it has backups without the ID of a cluster, which may belong to another cluster. ${manually}`,
    unrecorded: `it has backups that the record of project ${project} does not know, and that may await a restore. ${manually}`,
    'not-removed': `the data of project ${project} has not been removed. To give the data up, run "docker rollcall compose down --volumes" or "docker rollcall forget ${project}". To delete single backups, use "docker rollcall backup rm".`,
  }
  return texts[reason]
}
