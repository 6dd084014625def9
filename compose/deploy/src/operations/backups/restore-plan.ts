/** Decides which backups a restore uses, on which host, and which containers it stops and creates. Changes nothing. */

import type { Millis } from 'registry/model'
import type { Host } from '../../engine/hosts.ts'
import { isWithin } from '../../helper/protocol.ts'
import { type Backup, chooseBackup, describeBackup, timeText } from '../../model/backups/backup-choice.ts'
import { type MountList, mountListOf } from '../../model/backups/mount-list.ts'
import { sharedWithHost } from '../../model/data-places.ts'
import { PluginError, Refusal } from '../../model/errors.ts'
import { union } from '../../model/observed-record.ts'
import { abandonAdvice, listOf } from '../../model/placement/wording.ts'
import type { RecordedContainer } from '../../model/project-record.ts'
import type { DataItem } from '../../recovery/data-items.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { unableHost } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { inRegistry } from '../../store/records.ts'
import { readRevisions } from '../../store/revision-records.ts'
import { originalsInStartOrder } from '../moves/move-plan.ts'
import type { Deployment } from '../projects/deployment.ts'
import { containersOf } from '../projects/project-state.ts'
import { inspectProject, type Original } from '../relocation/original.ts'
import { hasDataPerHost, serviceOf } from './backed-up-data.ts'
import { planRecreation, type Recreation } from './recreation.ts'

interface RestoreRequest {
  service: string
  /** Undefined for the newest backup. */
  at?: Millis | undefined
  host?: Host | undefined
}

export interface RestorePlan {
  service: string
  host: Host
  /** The backup of the service comes first, and then those of the services that move with it. */
  downloads: { backup: Backup; items: DataItem[]; highestEpoch: number }[]
  /** The containers on the host that use the data, in the order in which they start. */
  stopped: Original[]
  recreation: Recreation | undefined
  /** The containers on other hosts that the new containers replace. */
  replaced: RecordedContainer[]
  /** Sentences for the user. */
  lines: string[]
}

const aliveStatus = 1

/** @throws Refusal */
export async function planRestore(
  resources: Resources,
  deployment: Deployment,
  request: RestoreRequest,
): Promise<RestorePlan> {
  const { state } = deployment
  const { recovery } = deployment.backups
  const { service } = request
  const isPerHost = hasDataPerHost(state, service)
  const present = state.record.containers.filter((each) => serviceOf(each) === service)
  if (isPerHost && !containersOf(state, service).some(({ host }) => host === request.host?.name))
    throw new Refusal(
      `${service} has separate data on each host. Add --host with a reachable host that runs the service, or fetch the files with --to.`,
    )
  const dataHost = isPerHost ? (request.host?.name ?? '') : ''
  const backupsOf = backupFinder(resources, deployment, dataHost)
  const backups = await backupsOf(service)
  if (backups.length === 0)
    throw new PluginError(
      404,
      `no backup found for ${service}. To list the backups, run "docker rollcall backup ls ${state.name}".`,
    )
  const now = Date.now()
  const backup = chooseBackup(backups, request.at, now)
  const from = dataHost || (present[0]?.host ?? state.record.services[service]?.replicas[1] ?? '')
  const capable = await recovery.capable()
  const isPreferred = (host: Host): number =>
    host.name === from ? 2 : Number(backup.copies.some(({ place }) => place === host.name))
  const candidates = request.host ? [request.host] : capable.toSorted((a, b) => isPreferred(b) - isPreferred(a))
  const own = containersOf(state, service).filter(({ host }) => host === (request.host?.name ?? from))
  const isInPlace = own.length > 0 && !state.record.restore?.created.includes(service)
  const recreation = isInPlace ? undefined : await planRecreation(resources, deployment, service, from, candidates)
  const host = recreation?.host ?? deployment.reachableHost(own[0]?.host ?? '', service)
  const created = recreation?.services.map((each) => each.service) ?? []
  const replaced = state.record.containers.filter(
    (each) => each.host !== host.name && created.includes(serviceOf(each)),
  )
  await requireSilent(
    resources,
    state.unobservedHosts.filter((name) => replaced.some((each) => each.host === name)),
    service,
  )

  const unable = replaced.find(
    (each) => !state.unobservedHosts.includes(each.host) && !capable.some(({ name }) => name === each.host),
  )
  if (unable) throw new Refusal(unableHost(unable.host))

  const planned = recreation?.volumes.map((each) => each.planned) ?? []
  const locate = async (lists: readonly MountList[]): Promise<DataItem[]> =>
    (await recovery.call(host, 'locate', lists, planned)).items
  const downloads: RestorePlan['downloads'] = []
  const isCovered = ({ place }: DataItem): boolean =>
    downloads.some(({ items }) => items.some((item) => isWithin(place.path, item.place.path)))
  const mountsOf = (name: string): MountList[] =>
    recreation?.services.find((each) => each.service === name)?.mounts ??
    own.map(({ container }) => mountListOf(container))
  for (const name of union([service], created)) {
    // The data of the other services is still there.
    if (name !== service && host.name === from) break
    const items = (await locate(mountsOf(name))).filter((item) => !isCovered(item))
    const all = items.length === 0 ? [] : await backupsOf(name)
    if (all.length === 0) continue
    const chosen = name === service ? backup : chooseBackup(all, request.at, now)
    const lacked = items.find((item) => !(item.name in chosen.sizes))
    if (lacked)
      throw new Refusal(
        `the backup of ${name} from ${timeText(chosen.at)} lacks ${lacked.title}, and ${name} must not start with partial data. Choose a newer backup, roll back to the mounts of revision ${chosen.revision}, or fetch the files with --to.`,
      )
    downloads.push({ backup: chosen, items, highestEpoch: Math.max(...all.map(({ epoch }) => epoch)) })
  }
  if (downloads[0]?.backup !== backup)
    throw new Refusal(
      `${service} no longer writes to any data on ${host.name}. To fetch the files of the backup, add --to.`,
    )
  const shared = downloads
    .flatMap(({ items }) => items)
    .find(({ place }) => sharedWithHost.test(place.path) && !place.isEmpty)
  if (shared && host.name !== from)
    throw new Refusal(
      `${shared.title} exists on ${host.name}, and may belong to that host. Move its content elsewhere, choose another host with --host, or fetch the files with --to.`,
    )
  for (const { service: name, dataMounts } of recreation?.services ?? []) {
    const lacked = (await locate(dataMounts)).find(
      (item) => !isCovered(item) && (host.name !== from || item.place.type === 'missing'),
    )
    if (lacked)
      throw new Refusal(
        `${name} must run with ${service}, but no backup has ${lacked.title}. To start with that data empty, abandon the lost host, run "docker rollcall compose up -d", and then restore ${service}.`,
      )
  }
  const stopped = await usersToStop(
    resources,
    deployment,
    host,
    downloads.flatMap(({ items }) => items),
    created,
  )
  const plan = { service, host, downloads, stopped, recreation, replaced }
  return { ...plan, lines: await linesOf(resources, deployment, plan, now) }
}

/** Warns of each place that may have a newer backup. */
function backupFinder(
  resources: Resources,
  deployment: Deployment,
  dataHost: string,
): (service: string) => Promise<Backup[]> {
  const { state, backups } = deployment
  const found = new Map<string, Backup[]>()
  return async (service) => {
    if (found.has(service)) return found.get(service) as Backup[]
    const set = { project: state.name, service, dataHost }
    const list = await listBackups(
      resources,
      backups.recovery,
      state.name,
      [set],
      (each) => each.service === service && each.dataHost === dataHost,
    )
    const { receiver } =
      Object.values(state.record.backups ?? {}).find(
        (each) => each.service === service && each.dataHost === dataHost,
      ) ?? {}
    const faults = [
      ...list.faults,
      ...(receiver && state.unobservedHosts.includes(receiver.name) ? [`${receiver.name} is unreachable`] : []),
    ]
    for (const fault of faults) deployment.warn(`a backup of ${service} may be missing from the choice: ${fault}`)
    found.set(service, list.backups)
    return list.backups
  }
}

/** A host that only this machine cannot reach still serves its clients. */
export async function requireSilent({ registry }: Resources, hosts: readonly string[], service: string): Promise<void> {
  const { value: members } = hosts.length === 0 ? { value: [] } : await inRegistry(() => registry.agent.members())
  const { Name } = members.find(({ Name, Status }) => hosts.includes(Name) && Status === aliveStatus) ?? {}
  if (Name !== undefined)
    throw new Refusal(
      `this machine cannot reach Docker on ${Name}, but the other hosts still reach its agent, so ${service} may be running there. Repair the access to its Docker, or shut ${Name} down and try again.`,
    )
}

async function usersToStop(
  resources: Resources,
  { state, backups }: Deployment,
  host: Host,
  items: readonly DataItem[],
  created: readonly string[],
): Promise<Original[]> {
  const users = await backups.recovery.call(host, 'users', items)
  const originals = (await inspectProject(resources, state)).filter((each) => each.host === host)
  const ids = users.map(({ Id }) => Id)
  const foreign = users.find(
    ({ Id, State }) =>
      /^(running|paused)$/.test(State) &&
      !originals.some(({ summary }) => summary.Id === Id) &&
      !state.record.replacedContainers?.[Id],
  )
  if (foreign)
    throw new Refusal(
      `the container ${foreign.Names[0]?.slice(1)} on ${host.name} also uses the data. Stop the container first.`,
    )
  // A container loses its network when the owner of that network restarts.
  const isAffected = ({ summary, details }: Original): boolean =>
    ids.includes(summary.Id) ||
    // A host of release 0.7.0 overlooks a volume that the image declares.
    items.some(({ volume }) => volume !== undefined && summary.Mounts?.some(({ Name }) => Name === volume)) ||
    ids.some((id) => details.HostConfig.NetworkMode === `container:${id}`) ||
    summary.Id in (state.record.restore?.stopped ?? {})
  return originalsInStartOrder(originals.filter((each) => isAffected(each) && !created.includes(each.identity.service)))
}

async function linesOf(
  { registry }: Resources,
  { state }: Deployment,
  { host, downloads, stopped, recreation, replaced }: Omit<RestorePlan, 'lines'>,
  now: Millis,
): Promise<string[]> {
  const { revisions } = await readRevisions(registry, state.name)
  const hashIn = (number: number | undefined, service: string): unknown =>
    revisions.find((each) => each.number === number)?.services[service]?.hash
  const isOlder = ({ service, revision }: Backup): boolean =>
    revision > 0 &&
    hashIn(revision, service) !== hashIn(revisions.at(-1)?.number, service) &&
    !Object.values(state.record.backups ?? {}).some((each) => each.service === service && each.revision === revision)
  const kept = downloads.flatMap(({ items }) => items).filter(({ place }) => !place.isEmpty)
  const created = recreation?.services.flatMap(({ stored }) => stored.revision.containers.map(({ name }) => name)) ?? []
  return [
    ...downloads.map(
      ({ backup }) =>
        `Download the backup of ${backup.service} from ${describeBackup(backup, now)}. Later changes will be missing.`,
    ),
    ...(stopped.length > 0 ? [`Stop ${listOf(stopped.map(({ name }) => name))}.`] : []),
    ...[...Map.groupBy(replaced, (each) => each.host)].map(([name, containers]) => {
      const text = `${listOf(containers.map(({ Names }) => Names[0]?.slice(1) ?? ''))} from ${name}, and keep the data there under another name`
      return state.unobservedHosts.includes(name)
        ? `If ${name} returns, remove ${text}. ${abandonAdvice(name).replace(/\.$/, ' afterwards.')}`
        : `Remove ${text}.`
    }),
    ...(kept.length > 0
      ? [`Keep the present content of ${listOf(kept.map(({ title }) => title))} on ${host.name} under another name.`]
      : []),
    created.length > 0
      ? `Create ${listOf(created)} on ${host.name} from revision ${revisions.at(-1)?.number}.`
      : 'Start the containers again.',
    ...downloads.flatMap(({ backup }) =>
      isOlder(backup)
        ? `The backup of ${backup.service} was made with revision ${backup.revision}, but the service starts in its current version.`
        : [],
    ),
    ...(downloads.some(({ backup }) => backup.hasManifests)
      ? ['Deployed files in writable mounts also return to their state in the backup, until the next `up`.']
      : []),
    ...(recreation?.notes ?? []),
  ]
}
