/** `docker rollcall backup ls`: lists the backups of a project, or sums up the backups of all projects. */
import { print } from 'registrator/print'
import { ageText } from 'registry/age'
import type { Millis } from 'registry/model'
import { sizeText } from 'registry/size-text'
import { type Backup, isInFuture, timeText } from 'rollcall-core/model/backups/backup-order'
import { keepForText } from 'rollcall-core/model/backups/keep-backups'
import { defaultKeepFor } from 'rollcall-core/model/backups/retention'
import { sizeOf } from 'rollcall-core/model/backups/snapshots'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import { highestEpochOf, type ProjectRecord } from 'rollcall-core/model/project-record'
import { delayOf, genuineCopies, isMisdated } from '../../../model/backups/backup-arrivals.ts'
import { type BackupSummary, summaryOf } from '../../../model/backups/backup-summary.ts'
import { listBackups, projectsAtTargets } from '../../../resources/backups/backup-list.ts'
import type { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'
import { parseOperands } from '../../command-line.ts'
import { table } from '../tables.ts'
import { labelAdvice, requireProject, titleOf } from './backup-operands.ts'
import { logBackupTests } from './backup-test-lines.ts'

/** Exits with status 1 if a repository cannot be read. */
export async function list(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { hosts, log } = resources
  const [project, ...services] = parseOperands('backup', args, []).operands
  const faults = await (project === undefined
    ? listProjects(resources, recovery)
    : listProject(resources, recovery, project, services))
  for (const { name } of hosts.all.filter((host) => hosts.failureOf(host)))
    log(`Warning: ${name} is unreachable, so its backups are not listed.`)
  for (const fault of union(faults)) log(`Error: ${fault}`)
  return Number(faults.length > 0)
}

/** @returns why the list may be incomplete */
async function listProject(
  resources: Resources,
  recovery: RecoveryHosts,
  project: string,
  services: readonly string[],
): Promise<string[]> {
  const { log } = resources
  const record = (await resources.records.projects()).get(project)
  const named = services.map((service) => ({ project, service, dataHost: '' }))
  const { backups: all, faults } = await listBackups(resources, recovery, { project, record, named })
  // Other services, and the same service under a former name, may have backed up the same data.
  const keys = Object.values(record?.backups ?? {}).flatMap(({ service, survey }) =>
    services.includes(service) ? Object.values(survey?.data ?? {}).map(({ key }) => key) : [],
  )
  const backups = all.filter(
    ({ service, data = {} }) =>
      services.length === 0 || services.includes(service) || Object.values(data).some(({ key }) => keys.includes(key)),
  )
  const unknown = services.find((name) => !Object.hasOwn(record?.services ?? {}, name))
  if (backups.length > 0) {
    print(backupTable(backups, Date.now()))
    // Scripts read the rows from standard output.
    log(`\n${table([summaryTitles, await summaryRow(recovery, project, record, all)])}`)
    await logBackupTests(resources, [project])
  } else if (record === undefined && faults.length === 0) await requireProject(resources, project)
  else if (record && unknown !== undefined)
    throw new PluginError(
      404,
      `project ${project} has no service ${JSON.stringify(unknown)}. Its services: ${listOf(Object.keys(record.services))}`,
    )
  else log(`No backups found. ${record?.backups ? `The first backup starts within a minute after "up".` : labelAdvice}`)
  return faults
}

/** Includes the projects that only the hosts or the further targets still know. @returns why the list may be incomplete */
async function listProjects(resources: Resources, recovery: RecoveryHosts): Promise<string[]> {
  const records = await resources.records.projects()
  const { projects: names, faults } = await projectsAtTargets(resources, recovery)
  names.push(...[...records].flatMap(([name, record]) => (highestEpochOf(record) > 0 ? name : [])))
  for (const host of await recovery.capable())
    await recovery.call(host, 'projectsWithLeftovers').then(
      (found) => names.push(...found),
      (error) => faults.push(messageOf(error)),
    )
  const rows: string[][] = []
  for (const project of union(names).sort()) {
    const record = records.get(project)
    const found = await listBackups(resources, recovery, { project, record })
    faults.push(...found.faults)
    if (found.backups.length > 0) rows.push(await summaryRow(recovery, project, record, found.backups))
    else if (record?.backups) rows.push([project, 'no backup', keepText(record), '-', '-'])
  }
  if (rows.length > 0) print(table([summaryTitles, ...rows]))
  else resources.log(`No backups found. ${records.size > 0 ? labelAdvice : targetAdvice}`)
  await logBackupTests(
    resources,
    rows.map(([project = '']) => project),
  )
  return faults
}

const targetAdvice =
  'To use the backups of a previous cluster, add their target with "docker rollcall backup target URL".'

/** New columns go at the end, and appear only if a row needs them. */
function backupTable(backups: readonly Backup[], now: Millis): string {
  const showsClusters = backups.some(({ otherCluster }) => otherCluster)
  const showsNotes = backups.some((each) => notesOf(each).length > 0)
  const rows = backups
    .toSorted((one, other) => titleOf(one).localeCompare(titleOf(other)))
    .map((each) => [
      titleOf(each),
      timeText(each.at),
      isInFuture(each.at, now) ? 'in the future' : ageText(now - each.at),
      sizeText(sizeOf(each)),
      `${each.revision || '-'}`,
      union(genuineCopies(each.copies).map(({ place }) => place))
        .sort()
        .join(', '),
      ...(showsClusters ? [each.otherCluster ?? 'this cluster'] : []),
      ...(showsNotes ? [notesOf(each).join('; ')] : []),
    ])
  const optionalTitles = [...(showsClusters ? ['CLUSTER'] : []), ...(showsNotes ? ['NOTE'] : [])]
  return table([['SERVICE', 'TIME', 'AGE', 'SIZE', 'REVISION', 'STORED ON', ...optionalTitles], ...rows])
}

function notesOf(backup: Backup): string[] {
  const delay = delayOf(backup)
  const others = backup.copies.length - union(genuineCopies(backup.copies).map(({ place }) => place)).length
  return [
    backup.isBeforeUpdate ? 'before an update' : '',
    isMisdated(backup) ? `arrived ${ageText(Math.abs(delay))} ${delay > 0 ? 'later' : 'earlier'}` : '',
    others > 0 ? `${others} more ${others === 1 ? 'upload claims' : 'uploads claim'} this time` : '',
  ].filter((note) => note !== '')
}

const summaryTitles = ['PROJECT', 'REACH', 'KEEP-BACKUPS', 'SIZE ON HOSTS', 'GROWTH PER DAY']

async function summaryRow(
  recovery: RecoveryHosts,
  project: string,
  record: ProjectRecord | undefined,
  backups: readonly Backup[],
): Promise<string[]> {
  const summary = summaryOf(backups, record)
  const { growth } = summary
  return [
    project,
    reachText(summary, Date.now()),
    keepText(record),
    await sizesText(recovery, project, backups),
    typeof growth === 'number' ? sizeText(growth) : growth,
  ]
}

function reachText({ oldestAt, elsewhere }: BackupSummary, now: Millis): string {
  const reach = ageText(now - oldestAt)
  if (elsewhere === 'same') return reach
  return `${reach} (${elsewhere === 'none' ? 'nothing' : ageText(now - elsewhere.oldestAt)} on another host)`
}

const keepText = (record: ProjectRecord | undefined): string =>
  record ? keepForText(record.keepBackups ?? defaultKeepFor) : 'unknown'

/** Such as "3.1 GB on host1, unknown on host2". */
async function sizesText(recovery: RecoveryHosts, project: string, backups: readonly Backup[]): Promise<string> {
  const holders = union(
    backups.flatMap(({ copies }) => copies.flatMap(({ place, isOnHost }) => (isOnHost ? place : []))),
  )
  const capable = await recovery.capable()
  const texts = holders.sort().map(async (name) => {
    const host = capable.find((each) => each.name === name)
    const bytes = host && (await recovery.call(host, 'repositoryBytes', project).catch(() => undefined))
    return `${bytes === undefined ? 'unknown' : sizeText(bytes)} on ${name}`
  })
  return (await Promise.all(texts)).join(', ') || '-'
}
