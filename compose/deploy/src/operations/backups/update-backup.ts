/** The backup before an update. A host responds as soon as it has a local copy of the data, and uploads that copy during the update. */
import { shellWord } from 'registry/shell-word'
import type { Host } from 'rollcall-core/engine/hosts'
import type { BackupAssignment } from 'rollcall-core/model/backups/backup-records'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { union } from 'rollcall-core/model/lists'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { Resources } from '../../resources/resources.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { backedUpData } from './backed-up-data.ts'
import { hasRecoveryProcess } from './host-processes.ts'

/**
 * @param words those after `docker rollcall compose`
 * @returns the hosts that were asked for a backup
 * @throws Refusal if a required backup fails
 */
export async function backUpBeforeUpdate(
  resources: Resources,
  deployment: LockedProject,
  { isRequired, words }: { isRequired: boolean; words: readonly string[] },
): Promise<Host[]> {
  const { state, recovery } = deployment
  const asked: Host[] = []
  const backUp = async (name: string): Promise<string[]> => {
    const host = (await recovery.capable()).find((each) => each.name === name)
    if (host === undefined) throw new Error(`${name} is unreachable, or lacks the private network`)
    if (!hasRecoveryProcess(state, host)) throw new Error(`the recovery process of ${name} is not running`)
    asked.push(host)
    return recovery.call(host, 'backUpBeforeUpdate', state.name)
  }
  resources.log(`Backing up project ${state.name} before the update`)
  const assignmentsByHost = Map.groupBy(Object.values(state.record.backups ?? {}), ({ host }) => host)
  const results = await Promise.all(
    [...assignmentsByHost].map(async ([name, assignments]) => {
      // If the host itself fails, the backup of each service has failed.
      const failures = await backUp(name).catch((error) => assignments.map(() => messageOf(error)))
      const isFatal =
        isRequired && failures.length > 0 && !(await isUnavoidable(resources, deployment, assignments, failures))
      return {
        isFatal,
        reasons: failures.map((each) => `cannot back up before the update: ${each.replace(/\.$/, '')}.`),
      }
    }),
  )
  const fatal = union(...results.map(({ isFatal, reasons }) => (isFatal ? reasons : [])))
  if (fatal.length > 0)
    throw new Refusal(
      [
        ...fatal,
        'The update has not begun. Fix the cause, and run the command again. To deploy a hotfix without the backup, run:',
        `  ROLLCALL_REQUIRE_BACKUP=0 docker rollcall compose ${words.map(shellWord).join(' ')}`,
      ].join('\n'),
    )
  for (const reason of results.flatMap(({ reasons }) => reasons)) deployment.warn(`${reason} The update continues.`)
  return asked
}

/** Whether the failures of one host follow from the state of the project, so that no repair before the update could help. */
async function isUnavoidable(
  resources: Resources,
  { state, recovery }: LockedProject,
  assignments: readonly BackupAssignment[],
  failures: readonly string[],
): Promise<boolean> {
  const present = backedUpData(state, resources.hosts.all)
  const lacksData = async ({ service, host }: BackupAssignment): Promise<boolean> => {
    const data = present.find((each) => each.service === service && each.host.name === host)
    // The update cannot change the data of a removed container, or of an unreachable host.
    if (data === undefined) return true
    const survey = await recovery.call(data.host, 'surveyData', data.lists, {}).catch(() => undefined)
    return survey !== undefined && Object.keys(survey.data).length === 0
  }
  // The host reports one failure for each service without data.
  if (failures.length <= (await Promise.all(assignments.map(lacksData))).filter(Boolean).length) return true
  // A cluster of one host can have failover, and so backups, before any place can receive them.
  if (assignments.some(({ receiver }) => resources.hosts.all.some(({ name }) => name === receiver?.name))) return false
  const settings = await readSettings(recovery, await settingsVersion(resources, 'stale'))
  return !settings?.targets.length
}
