/**
 * `docker rollcall abandon HOST`: gives up a host that has failed permanently, in all projects. The mark comes first, so that the host is kept
 * out (`registry/abandoned-hosts`) before any service can start with empty data. Repeating the command continues it.
 */

import { print } from 'registrator/print'
import { abandonedCheckId } from 'registry/abandoned-hosts'
import { ageText } from 'registry/age'
import { type BackupReport, newestBackupTime } from 'registry/backup-reports'
import { nextIndex } from 'registry/client'
import { entryService } from 'registry/entry-point'
import { dataUnit } from 'registry/ownership'
import { Hosts } from 'rollcall-core/engine/hosts'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { composeIdentity } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { type MoveRecord, mayHaveStarted, moveCommand } from 'rollcall-core/model/moves/move-record'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import { readOwnerships } from 'rollcall-core/store/ownership-records'
import type { Cluster } from '../../engine/cluster.ts'
import { removalCommand } from '../../model/clones/clone-refusals.ts'
import { concludeIn, movedVolume } from '../../model/moves/concluded-record.ts'
import { dataOnHost, dropHost, mentionsHost } from '../../model/recorded-data.ts'
import { beginDeployment } from '../../operations/projects/deployment.ts'
import { reportedBackups } from '../../resources/backups/backup-list.ts'
import { type Resources, resourcesOf } from '../../resources/resources.ts'
import { markedHosts, markHost, unmarkHost } from '../../store/host-records.ts'
import { confirm } from '../confirmation.ts'
import { takeOverFromMirrors, warnOfMirrors } from './abandon-mirrors.ts'
import { acceptsRecreation, adviseDeployment, recreateProjects } from './abandon-recreation.ts'
import { hostNamed, parseHostArguments } from './hosts.ts'
import { table } from './tables.ts'

const alive = 1
const leaderTimeout = 10_000

interface Abandonment {
  name: string
  isConfirmed: boolean
  /** Restores the backups, and recreates the containers on other hosts. */
  restores: boolean
  /** False within `host remove` and `host replace`, which take the next steps. */
  advises: boolean
}

/** @param cluster includes the abandoned hosts */
export async function abandon(cluster: Cluster, args: string[], open = resourcesOf): Promise<number> {
  const { name, isConfirmed } = parseHostArguments('abandon', args, ['yes', 'restore'])
  const restores = args.includes('--restore')
  const { lacksServices } = await abandonHost(cluster, { name, isConfirmed, restores, advises: true }, open)
  return Number(lacksServices)
}

/** @returns whether a restore has left services without a container */
export async function abandonHost(
  cluster: Cluster,
  { name, isConfirmed, restores, advises }: Abandonment,
  open: typeof resourcesOf,
): Promise<{ lacksServices: boolean }> {
  const { registry, log } = cluster
  const abandoned = await markedHosts(registry, 'abandoned')
  if (restores && !abandoned.has(name)) {
    await requireGone(cluster, name)
    const members = new Hosts(cluster.hosts.all.filter((each) => !abandoned.has(each.name)))
    await takeOverFromMirrors(open({ ...cluster, hosts: members }), name, isConfirmed).finally(() => members.close())
  }
  const hosts = new Hosts(cluster.hosts.all.filter((each) => each.name !== name && !abandoned.has(each.name)))
  const resources = open({ ...cluster, hosts })
  const records = await resources.records.projects()
  for (const [project, { failovers }] of records) if (failovers) await requireNoTakeover(resources, project, name)
  const volumes = await resources.records.volumes('consistent')
  for (const { message } of [...records.faults.values(), ...volumes.faults.values()])
    log(`Warning: ${message} Then run this command again, because the record may name ${name}.`)
  const isInMove = ({ move }: ProjectRecord): boolean => move?.source === name || move?.target === name
  const projects = [...records].filter(([, record]) => mentionsHost(record, name) || isInMove(record))
  const recordedVolumes = [...volumes].flatMap(([volume, { hosts }]) => (hosts[name] ? volume : []))
  const moves = projects.flatMap(([project, { move }]): [string, MoveRecord][] => (move ? [[project, move]] : []))
  // The record keeps the hosts of services after `down`.
  const deployed = projects.flatMap(([project, { containers }]) =>
    containers.map(({ Labels }) => `${project}/${composeIdentity(Labels)?.service}`),
  )
  // The lists show the services and their data where the unfinished moves will leave them.
  for (const [project, move] of moves) {
    const isCommitted = move.step === 'publishing' || mayHaveStarted(move)
    const isMoved = isCommitted && (move.target !== name || (mayHaveStarted(move) && abandoned.has(move.source)))
    concludeIn(records.get(project) as ProjectRecord, move, isMoved ? 'moved' : 'undone')
    for (const [volume, record] of volumes)
      if (isMoved && move.volumes.includes(volume)) volumes.set(volume, movedVolume(record, move))
    if (!isMoved && mayHaveStarted(move))
      log(
        `Warning: ${project}/${move.service} was moving to ${name}. Only its old copy on ${move.source} will remain, without later writes.`,
      )
  }
  const lost = dataOnHost(records, volumes, name)
  if (!abandoned.has(name)) {
    if (projects.length + lost.length === 0) hostNamed(cluster, name)
    await requireGone(cluster, name)
  }
  // Any command drops the recorded containers of a host that has left the cluster.
  const isMember = cluster.hosts.all.some((each) => each.name === name)
  const services = projects.flatMap(([project, { services, containers }]) => {
    const mayRun = !isMember && (containers.length > 0 || lost.some((each) => each.project === project))
    return Object.entries(services)
      .filter(([, { replicas }]) => Object.values(replicas).includes(name))
      .map(([service]) => `${project}/${service}`)
      .filter((service) => mayRun || deployed.includes(service))
  })
  log(`Services on ${name}: ${services.join(', ') || 'none'}`)
  const reports = await reportsAbout(cluster, name, lost)
  log(describeLostData(name, lost, reports))
  if (services.length > 0) log('The same applies to the anonymous volumes of these services.')
  if (!restores && !abandoned.has(name)) await warnOfMirrors(resources, name)
  const { value: proxies } = await inRegistry(() => registry.catalog.service(entryService))
  if (advises && proxies.length > 0 && proxies.every(({ Node }) => Node === name))
    log(
      `Only ${name} runs Traefik. Run "docker rollcall init --https EMAIL USER@HOST" for another host, and point your domains there.`,
    )
  await confirm(`Abandon ${name}?`, isConfirmed)

  // The leader removes the host's addresses from the catalog.
  const predecessors = await resources.networks.announcedContainers(name)
  await markHost(registry, name, 'abandoned')
  await unmarkHost(registry, name, 'drained')
  await untilKeptOut(cluster, name)
  try {
    for (const [project] of projects) {
      const deployment = await beginDeployment(resources, project, { resumesMove: true, resumesRestore: true })
      // A move needs the records of its hosts, and drops an abandoned host when it ends.
      if (!isInMove(deployment.state.record)) dropHost(deployment.state.record, name)
      await deployment.save().finally(() => deployment.end())
    }
    for (const volume of recordedVolumes) {
      await resources.records.changeVolume(volume, (stored) => {
        delete stored?.hosts[name]
        return stored
      })
    }
  } catch (error) {
    hosts.close()
    throw new Refusal(
      `${messageOf(error)}\nThe records still name ${name}. To finish, run "docker rollcall abandon ${name}" again.`,
    )
  }
  print(`${name} is abandoned. If it returns, its services stay out of DNS and the private network.`)
  for (const [project, move] of moves) print(`To end the unfinished move, run "${moveCommand(project, move)}".`)
  // A clone has neither backups nor revisions, and `up` refuses a clone.
  const clones = new Map([...records].filter(([, { clone }]) => clone?.isIsolated))
  for (const [project, { clone }] of clones)
    if (clone?.host === name)
      print(`The clone ${project} was on ${name}. To delete the clone, run "${removalCommand(project)}".`)
  let affected = union(
    services.map((service) => service.split('/')[0] ?? ''),
    moves.map(([project]) => project),
  ).filter((project) => !clones.has(project))
  const recreates = restores || (affected.length > 0 && (await acceptsRecreation(name, isConfirmed)))
  // An earlier run has removed the host from the records.
  const earlier = abandoned.has(name) ? [...records.keys()].filter((project) => !clones.has(project)) : []
  if (recreates)
    affected = await recreateProjects(resources, affected, earlier, predecessors).finally(() => hosts.close())
  else if (reports.some(({ at, oldestAt }) => at > 0 || oldestAt !== undefined))
    print(`To restore the backups before "up" starts with empty data, run "docker rollcall abandon --restore ${name}".`)
  hosts.close()
  await adviseDeployment(resources, affected)
  if (advises && isMember) print(`To remove its vote from the cluster, run "docker rollcall host remove ${name}".`)
  return { lacksServices: recreates && affected.length > 0 }
}

type LostData = ReturnType<typeof dataOnHost>

/** Includes the repositories on other hosts, because a host may be lost after a move and before its first backup. */
async function reportsAbout(cluster: Cluster, name: string, lost: LostData): Promise<BackupReport[]> {
  const hasLostData = ({ project, service, oldestAt }: BackupReport): boolean =>
    oldestAt !== undefined && lost.some((each) => each.project === project && each.service === service)
  return (await reportedBackups(cluster)).filter((report) => report.host === name || hasLostData(report))
}

function describeLostData(name: string, lost: LostData, reports: readonly BackupReport[]): string {
  const rows = lost.map(({ project, service = '-', data }) => {
    const sharing = lost.filter((other) => other.data === data && other.project === project)
    const byService = sharing.map((other) =>
      reports.filter((each) => each.project === project && each.service === other.service),
    )
    const at = Math.max(...byService.map(newestBackupTime))
    const repository = byService.flat().find(({ target, oldestAt }) => target !== name && oldestAt !== undefined)
    const withoutTime = repository ? `earlier backups on ${repository.target}` : 'no backup'
    return [project || '-', service, data, at > 0 ? `${ageText(Date.now() - at)} old` : withoutTime]
  })
  return rows.length === 0
    ? `No named volume or data directory is recorded on ${name}.`
    : `This data is on ${name}, and will start empty on another host unless you restore it:\n${table([['PROJECT', 'SERVICE', 'DATA', 'BACKUP'], ...rows])}`
}

/** A host that only this machine cannot reach still serves its clients. */
async function requireGone({ hosts, registry }: Cluster, name: string): Promise<void> {
  const [reachable, { value: members }] = await Promise.all([
    hosts.reachable(),
    inRegistry(() => registry.agent.members()),
  ])
  if (reachable.some((each) => each.name === name))
    throw new Refusal(
      `${name} is reachable. Run "docker rollcall drain ${name}", and then "docker rollcall move" for each service with data.`,
    )
  if (members.some(({ Name, Status }) => Name === name && Status === alive)) {
    throw new Refusal(
      `the other hosts still reach the agent of ${name}, so its containers may be running. Repair the access to its Docker, or shut ${name} down and try again.`,
    )
  }
}

async function untilKeptOut({ registry, log }: Cluster, name: string): Promise<void> {
  const deadline = Date.now() + leaderTimeout
  for (let index = 0; Date.now() < deadline;) {
    const { value: checks, ...result } = await inRegistry(() => registry.health.node(name, { index, wait: 1000 }))
    if (checks.length === 0 || checks.some(({ CheckID }) => CheckID === abandonedCheckId)) return
    index = nextIndex(index, result.index)
  }
  log(
    `Warning: the leader has not yet confirmed that it keeps ${name} out. Check the cluster with "docker rollcall status" before you start ${name}.`,
  )
}

/** An `up` would start the service with empty data before its standby has taken over. Also records the volumes that have failed over. */
async function requireNoTakeover({ records, registry }: Resources, project: string, host: string): Promise<void> {
  await records.project(project)
  for (const [service, ownership] of await inRegistry(() => readOwnerships(registry, project, 'consistent')))
    if (ownership?.owner === host && ownership.isArmed)
      throw new Refusal(
        `${ownership.standby} stands by for ${unitTitle(ownership.members ?? [service])} of project ${project}, and has not taken over yet. First run "docker rollcall failover ${project}${service === dataUnit ? '' : ` ${service}`}".`,
      )
}
