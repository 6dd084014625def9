/** `docker rollcall backup rm`: lists chosen backups, and deletes them after a confirmation. Needs no quorum, and no room on the hosts. */
import { print } from 'registrator/print'
import { sizeText } from 'registry/size-text'
import type { Host } from 'rollcall-core/engine/hosts'
import { type Backup, type BackupCopy, timeText } from 'rollcall-core/model/backups/backup-order'
import { type BackupSettings, readableTargets, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { directoriesOf } from 'rollcall-core/model/backups/target-directories'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { genuineCopies } from '../../../model/backups/backup-arrivals.ts'
import { chosenBackups, type RemovalChoice } from '../../../model/backups/removal-choice.ts'
import { listBackups } from '../../../resources/backups/backup-list.ts'
import { readSettings, settingsVersion } from '../../../resources/backups/backup-settings.ts'
import { type RecoveryHosts, unableHost } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'
import { parseOperands, UsageError } from '../../command-line.ts'
import { confirm } from '../../confirmation.ts'
import { table } from '../tables.ts'
import { deletionTimeOption } from '../time-argument.ts'
import { requireProject, titleOf } from './backup-operands.ts'

const noticeableBytes = 1e6
const littleRoomAdvice =
  'Other backups share that data, or the disk has no room for repacking. To free more, delete more backups, or free a few hundred megabytes.'

/** Exits with status 1 if a place cannot be read, or a deletion fails. */
export async function removeBackups(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { hosts, log } = resources
  const { operands, flags, values } = parseOperands(
    'backup',
    args,
    ['yes', 'dry-run', 'allow-data-loss'],
    ['at', 'before', 'after', 'from'],
  )
  const [project, ...services] = operands
  if (project === undefined) throw new UsageError('backup rm requires a project')
  const choice = choiceOf(values)
  const settings = await readSettings(recovery, await settingsVersion(resources, 'stale'))
  requirePlace(choice.place, [...hosts.all.map(({ name }) => name), ...readableTargets(settings).map(({ url }) => url)])
  const { backups, faults } = await backupsOf(resources, recovery, project, services)
  for (const { name } of hosts.all.filter((host) => hosts.failureOf(host)))
    if ((choice.place ?? name) === name) faults.push(`${name} is unreachable, so its backups stay`)
  for (const fault of faults) log(`Error: ${fault}`)

  const chosen = deletableOf(chosenBackups(backups, choice), settings, log)
  if (chosen.length === 0) {
    const advice = `Run "docker rollcall backup ls ${project}" to see the times`
    throw new PluginError(404, `no backup of ${project} that may be deleted matches these options. ${advice}`)
  }
  print(removalTable(chosen))
  for (const warning of warningsOf(backups, chosen)) log(`Warning: ${warning}.`)
  if (flags.has('dry-run')) return Number(faults.length > 0)
  if (flags.has('yes') && !flags.has('allow-data-loss')) requireRemainingBackups(backups, chosen)
  await confirm('Delete these backups permanently?', flags.has('yes'))
  let status = Number(faults.length > 0)
  for (const place of union(chosen.flatMap(({ copies }) => copies.map((copy) => copy.place))))
    if (!(await deleteFrom(resources, recovery, settings, place, chosen))) status = 1
  return status
}

function choiceOf({ at, before, after, from }: Partial<Record<string, string>>): RemovalChoice {
  if ((at ?? before ?? after) === undefined)
    throw new UsageError('backup rm requires --at, --before or --after, to choose the backups')
  const choice = {
    at: deletionTimeOption(at, 'at'),
    // A date alone otherwise means the end of that day.
    before: deletionTimeOption(before?.replace(/^\s*(\d{4}-\d\d-\d\d)\s*$/, '$1 00:00'), 'before'),
    after: deletionTimeOption(after, 'after'),
    place: from?.replace(/\/+$/, ''),
  }
  if ((choice.after ?? -Infinity) >= (choice.before ?? Infinity))
    throw new UsageError(`--after is ${JSON.stringify(after)}; expected an earlier time than that of --before`)
  return choice
}

function requirePlace(place: string | undefined, places: readonly string[]): void {
  if (place !== undefined && !places.includes(place))
    throw new PluginError(404, `--from is ${JSON.stringify(place)}; expected one of: ${places.join(', ')}`)
}

/** @throws PluginError 404 for an unknown project, and for a service without backups */
async function backupsOf(
  resources: Resources,
  recovery: RecoveryHosts,
  project: string,
  services: readonly string[],
): Promise<{ backups: Backup[]; faults: string[] }> {
  const record = (await resources.records.projects()).get(project)
  const named = services.map((service) => ({ project, service, dataHost: '' }))
  const { backups, faults } = await listBackups(resources, recovery, { project, record, named })
  if (backups.length === 0 && faults.length === 0) await requireProject(resources, project)
  const known = union(backups.map(({ service }) => service))
  const unknown = services.find((name) => !known.includes(name))
  if (unknown !== undefined && faults.length === 0)
    throw new PluginError(
      404,
      `project ${project} has no backups of a service ${JSON.stringify(unknown)}. Services with backups: ${known.join(', ') || 'none'}`,
    )
  return { backups: backups.filter(({ service }) => services.length === 0 || services.includes(service)), faults }
}

/** Says what it leaves out. */
function deletableOf(chosen: readonly Backup[], settings: BackupSettings | undefined, log: Resources['log']): Backup[] {
  const own = chosen.filter(({ otherCluster }) => otherCluster === undefined)
  if (own.length < chosen.length) log(`Skipping ${countText(chosen.length - own.length)} of another cluster.`)
  const obstacleOf = ({ place, isOnHost }: BackupCopy): string => {
    const target = settings?.targets.flatMap(directoriesOf).find(({ url }) => url === place)
    if (isOnHost || (target && !target.isAppendOnly)) return ''
    return target
      ? `Skipping ${place}, which is append-only. To delete backups there, grant the right to delete, and run "docker rollcall backup target ${place}" without --append-only.`
      : `Skipping ${place}, which is read-only.`
  }
  for (const obstacle of union(own.flatMap(({ copies }) => copies.map(obstacleOf))).filter(Boolean)) log(obstacle)
  return own
    .map((backup) => ({ ...backup, copies: backup.copies.filter((copy) => obstacleOf(copy) === '') }))
    .filter(({ copies }) => copies.length > 0)
}

function removalTable(chosen: readonly Backup[]): string {
  const rows = chosen
    .toSorted((one, other) => titleOf(one).localeCompare(titleOf(other)))
    .flatMap((backup) =>
      backup.copies.map(({ place, snapshot: { arrivedAt } }) => [
        titleOf(backup),
        timeText(backup.at),
        arrivedAt === undefined ? '-' : timeText(arrivedAt),
        place,
        backup.isBeforeUpdate ? 'before an update' : '',
      ]),
    )
  return table([['SERVICE', 'TIME', 'ARRIVED', 'STORED ON', 'NOTE'], ...rows])
}

/** This cluster's backups, by repository. */
function seriesOf(backups: readonly Backup[]): Backup[][] {
  const own = backups.filter(({ otherCluster }) => otherCluster === undefined)
  return [...Map.groupBy(own, repositoryNameOf).values()]
}

const copiesOf = (backups: readonly Backup[]): Set<BackupCopy> => new Set(backups.flatMap(({ copies }) => copies))

/** A script that deletes old backups would otherwise delete the last backup of a service whose backups have stopped. @throws Refusal */
function requireRemainingBackups(backups: readonly Backup[], chosen: readonly Backup[]): void {
  const deleted = copiesOf(chosen)
  const emptied = seriesOf(backups).filter((series) => copiesOf(series).isSubsetOf(deleted))
  if (emptied.length > 0)
    throw new Refusal(
      `the last backup of ${listOf(emptied.map((series) => titleOf(series[0] as Backup)))} may be the only copy of the data, so nothing was deleted. Choose fewer backups, or add --allow-data-loss.`,
    )
}

/** @param backups the newest first */
function warningsOf(backups: readonly Backup[], chosen: readonly Backup[]): string[] {
  const deleted = copiesOf(chosen)
  return seriesOf(backups).flatMap((series) => {
    const newest = series[0] as Backup
    const title = titleOf(newest)
    if (copiesOf(series).isSubsetOf(deleted))
      return `this deletes the last backup of ${title}. Its data cannot be restored until the next backup`
    const places = genuineCopies(newest.copies).flatMap((copy) => (deleted.has(copy) ? copy.place : []))
    if (places.length === 0) return []
    return `this deletes the newest backup of ${title} from ${listOf(union(places))}. A restore or a takeover may then use older data`
  })
}

/** Reports the outcome. @returns false after a failure */
async function deleteFrom(
  { hosts, log }: Resources,
  recovery: RecoveryHosts,
  settings: BackupSettings | undefined,
  place: string,
  chosen: readonly Backup[],
): Promise<boolean> {
  const holder = hosts.all.find(({ name }) => name === place)
  const source = holder ? ({ kind: 'local' } as const) : ({ kind: 'target', url: place } as const)
  let isComplete = true
  for (const series of Map.groupBy(chosen, repositoryNameOf).values()) {
    const { project, service, dataHost } = series[0] as Backup
    const set = { project, service, dataHost }
    const ids = series.flatMap(({ copies }) => copies.flatMap((copy) => (copy.place === place ? copy.snapshot.id : [])))
    if (ids.length === 0) continue
    try {
      const host = await deletingHost(recovery, holder)
      if (settings && !holder) await recovery.call(host, 'writeSettings', settings)
      const freed = await recovery.call(host, 'removeSnapshots', source, set, ids)
      const room = freed === null ? '' : `, and freed ${sizeText(freed)}`
      print(`Deleted ${countText(ids.length)} of ${titleOf(set)} from ${place}${room}.`)
      if (freed !== null && freed < noticeableBytes) log(littleRoomAdvice)
    } catch (error) {
      log(`Error: cannot delete the backups of ${titleOf(set)} from ${place}: ${messageOf(error)}`)
      isComplete = false
    }
  }
  return isComplete
}

const countText = (count: number): string => `${count} ${count === 1 ? 'backup' : 'backups'}`

/** @param holder undefined for a further target, which any host can reach */
async function deletingHost(recovery: RecoveryHosts, holder: Host | undefined): Promise<Host> {
  const host = (await recovery.capable()).find((each) => each === (holder ?? each))
  if (host === undefined) throw new Error(unableHost(holder?.name ?? 'a host'))
  return host
}
