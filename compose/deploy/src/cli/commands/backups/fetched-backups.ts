/** Chooses the backup from which `restore --to` and `restore --path` fetch files. */
import type { Millis } from 'registry/model'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { PluginError } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { likeliestFirst } from '../../../model/backups/backup-arrivals.ts'
import { chooseBackups } from '../../../model/backups/backup-choice.ts'
import { listBackups } from '../../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'

export interface FetchRequest {
  project: string
  /** Undefined for all services. */
  service: string | undefined
  /** '' unless the service has separate data on each host. */
  dataHost: string
  at: Millis | undefined
}

/** The newest first. @throws PluginError if there is none */
export async function backupsToFetch(
  resources: Resources,
  recovery: RecoveryHosts,
  { project, service, dataHost }: FetchRequest,
): Promise<Backup[]> {
  const title = service ?? `project ${project}`
  const named = service === undefined ? [] : [{ project, service, dataHost }]
  const { backups: listed, faults } = await listBackups(resources, recovery, { project, record: undefined, named })
  for (const fault of faults) resources.log(`Warning: a backup of ${title} may be missing from the choice: ${fault}`)
  const all = listed.filter((each) => each.service === (service ?? each.service))
  const backups = all.filter((each) => each.dataHost === dataHost)
  if (backups.length > 0) return backups
  const dataHosts = union(all.flatMap((each) => each.dataHost || []))
  const advice =
    dataHosts.length > 0
      ? `Add --host with one of ${listOf(dataHosts)}`
      : dataHost
        ? 'Leave out --host'
        : `To list the backups, run "docker rollcall backup ls ${project}"`
  throw new PluginError(404, `no backup found for ${title}${dataHost && ` with the data of ${dataHost}`}. ${advice}.`)
}

/**
 * @param backups of one service, the newest first
 * @param command to which the user can add `--at`
 * @param names the directories of the likeliest backup that matter. Default: all
 * @throws Refusal if the user must choose
 */
export function chooseSnapshot(
  backups: readonly Backup[],
  at: Millis | undefined,
  command: string,
  names?: readonly string[],
): Backup {
  const { service, dataHost, sizes, data } = likeliestFirst(backups, at, Date.now())[0] as Backup
  const wanted = (names ?? Object.keys(sizes)).map((name) => ({
    key: data?.[name]?.key ?? '',
    title: `the data of ${service}`,
    dataHost,
    mounts: [{ service, name }],
  }))
  const [choice] = chooseBackups(wanted, {
    backups,
    at,
    now: Date.now(),
    mountedKeys: [],
    command: () => command,
  }).values()
  return choice?.backup ?? (backups[0] as Backup)
}
