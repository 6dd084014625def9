/** Decides which host receives the backups of each service, and when a new epoch begins. */
import type { Host } from 'rollcall-core/engine/hosts'
import { recoveryAddress } from 'rollcall-core/engine/recovery-address'
import { sourcesOverlap } from 'rollcall-core/model/backups/backed-up-containers'
import { intervalText } from 'rollcall-core/model/backups/backup-policy'
import { type BackupAssignment, type DataSurvey, nextEpoch } from 'rollcall-core/model/backups/backup-records'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import { type HostContainer, isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { highestEpochOf } from 'rollcall-core/model/project-record'
import { inStartOrder } from 'rollcall-core/model/start-order'
import type { Resources } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { readRevisions } from '../../store/revision-records.ts'
import type { Standbys } from '../failover/project-failover.ts'
import type { LockedProject } from '../projects/locked-project.ts'
import { containersOf } from '../projects/project-state.ts'
import { type BackedUpData, dataMountsIn, serviceOf } from './backed-up-data.ts'

interface AssignmentFacts {
  /** The containers at the start of the deployment. */
  formerContainers: readonly HostContainer[]
  standbys: Standbys
  restoredServices: readonly string[]
  /** Whether to ask the hosts about unchanged mounts too. */
  surveysAll: boolean
}

interface SurveyedData extends BackedUpData {
  former: BackupAssignment | undefined
  survey: DataSurvey
  /** Whether the data is where it was, and was not restored. */
  staysInPlace: boolean
  /** Whether the mounts are the same, and the backups leave out the same mounts as before. */
  hasSameContent: boolean
  isNew: boolean
}

/** Changes the record. @returns the data that gets backups */
export async function assignBackups(
  resources: Resources,
  deployment: LockedProject,
  requested: readonly BackedUpData[],
  facts: AssignmentFacts,
): Promise<BackedUpData[]> {
  const { hosts, registry, inform, log } = resources
  const { state } = deployment
  const before = state.record.backups ?? {}
  const after = Object.fromEntries(
    Object.entries(before).filter(([, { host }]) => state.unobservedHosts.includes(host)),
  )
  const data: SurveyedData[] = []
  for (const each of requested) {
    const surveyed = await surveyData(deployment, each, facts)
    const hasData = Object.keys(surveyed.survey.data).length > 0
    if (hasData) data.push(surveyed)
    // `backup now` names these mounts with its results.
    for (const reason of facts.surveysAll && hasData ? [] : surveyed.survey.skipped)
      deployment.warnEachTime(`${reason}, and is not in the backup of ${each.service}.`)
    if (!hasData && (each.policy.isExplicit || surveyed.survey.skipped.length > 0))
      deployment.warnEachTime(
        `${each.service} writes to no volume or directory on its host's disk, so it gets no backup.`,
      )
  }
  const latest = data.length > 0 ? (await readRevisions(registry, state.name)).revisions.at(-1) : undefined
  const drained = data.length > 0 ? await markedHosts(registry, 'drained', 'stale') : new Map()
  const highestEpoch = highestEpochOf(state.record)
  const newEpoch = nextEpoch(Date.now(), highestEpoch)
  for (const each of data) {
    const { service, dataHost, host, policy, mounts, modes, former, survey, staysInPlace, isNew } = each
    // The backups of shared data are only comparable within one epoch.
    const sharing = inStartOrder([each], (one) =>
      data.filter((other) => other.host === host && sourcesOverlap(one.sources, other.sources)),
    )
    const continues = sharing.every(
      (other) => other.staysInPlace && other.hasSameContent && other.former?.epoch === former?.epoch,
    )
    const hash = latest?.services[service]?.hash ?? ''
    const kept = hosts.all.find((other) => other !== host && other.name === former?.receiver?.name)
    const others = (await deployment.recovery.capable()).filter((other) => other !== host && !drained.has(other.name))
    const receiver =
      facts.standbys.receivers.get(service) ??
      (kept && !(drained.has(kept.name) && others.length > 0)
        ? kept
        : await chooseReceiver(deployment, host, others, after))
    const address =
      receiver && (hosts.failureOf(receiver) ? former?.receiver?.address : await recoveryAddress(receiver.engine))
    after[repositoryNameOf(each)] = {
      service,
      dataHost,
      host: host.name,
      hash,
      sentImages: former?.sentImages,
      receiver: receiver && address ? { name: receiver.name, address } : undefined,
      epoch: continues && former ? former.epoch : newEpoch,
      // Another password would end an upload that is under way.
      secretEpoch: staysInPlace ? (former?.secretEpoch ?? (continues ? undefined : former?.epoch)) : undefined,
      keyVersion: former?.keyVersion,
      isNew: continues && former ? former.isNew : isNew,
      revision: former?.hash === hash ? former.revision : (latest?.number ?? 0),
      mounts,
      ...(modes.length > 0 && { modes }),
      survey,
    }
    if (receiver && (!staysInPlace || receiver !== kept))
      inform?.(`${host.name} backs up ${service} to ${receiver.name} every ${intervalText(policy.interval)}`)
  }
  for (const [name, { service }] of Object.entries(before))
    if (!Object.values(after).some((each) => each.service === service) && containersOf(state, service).length > 0)
      log(`Warning: ${service} gets no more backups of its own. The repository ${name} is kept.`)
  state.record.backups = after
  state.record.backupEpoch = Math.max(highestEpoch, highestEpochOf(state.record))
  return data
}

/** Only the host can tell what is behind a mount. After a move, the host also takes over the identities of the data. */
async function surveyData(
  { state, recovery }: LockedProject,
  data: BackedUpData,
  facts: AssignmentFacts,
): Promise<SurveyedData> {
  const { service, host, mounts, modes, lists } = data
  const former = state.record.backups?.[repositoryNameOf(data)]
  const isRestored = facts.restoredServices.includes(service)
  const staysInPlace = former?.host === host.name && !isRestored
  const formerMounts =
    former?.mounts ??
    dataMountsIn(
      facts.formerContainers.filter((each) => each.host === host.name && serviceOf(each.container) === service),
    )
  const hasSameMounts = `${formerMounts}` === `${mounts}`
  const isNew =
    !isRestored && (former === undefined || (staysInPlace && formerMounts.some((mount) => !mounts.includes(mount))))
  const ask = async (): Promise<DataSurvey> => {
    if (mounts.length === 0) return { data: {}, skipped: [] }
    const moved = staysInPlace || isRestored ? {} : withoutUnmountedVolumes(former?.survey?.data ?? {}, mounts)
    return recovery.call(host, 'surveyData', lists, moved)
  }
  const formerModes = former?.modes ?? []
  const isUnchanged = staysInPlace && hasSameMounts && `${formerModes}` === `${modes}`
  const known = isUnchanged && !facts.surveysAll ? former.survey : undefined
  // A backup with an empty directory must not arm a standby for data that is no longer disposable.
  const hasSameContent = hasSameMounts && `${omissionsIn(formerModes)}` === `${omissionsIn(modes)}`
  return { ...data, former, survey: known ?? (await ask()), staysInPlace, hasSameContent, isNew }
}

/** A move keeps the name of a volume, so a volume with another name has other data. @param mounts `TARGET=SOURCE` for each mount */
function withoutUnmountedVolumes(identities: DataSurvey['data'], mounts: readonly string[]): DataSurvey['data'] {
  const mayBeMounted = (key: string): boolean =>
    key.startsWith('/') || isAnonymousVolume(key) || mounts.some((mount) => mount.endsWith(`=${key}`))
  return Object.fromEntries(Object.entries(identities).filter(([, { key }]) => mayBeMounted(key)))
}

const omissionsIn = (modes: readonly string[]): string[] => modes.filter((each) => !each.endsWith('=write-once'))

/** A restore prefers the receiver, so the receiver should be able to run the same images, and should have all of a backup. */
async function chooseReceiver(
  { planner }: LockedProject,
  sender: Host,
  others: readonly Host[],
  assigned: Record<string, BackupAssignment>,
): Promise<Host | undefined> {
  const { hosts: facts } = await planner.survey()
  const architectureOf = ({ name }: Host): unknown => facts.find((each) => each.name === name)?.architecture
  const cost = (host: Host): number => {
    const received = Object.values(assigned).filter(({ receiver }) => receiver?.name === host.name)
    return (
      (architectureOf(host) === architectureOf(sender) ? 0 : 1000) +
      (received.some((each) => each.host === sender.name) ? -1 : received.length)
    )
  }
  return others.toSorted((a, b) => cost(a) - cost(b) || (a.name < b.name ? -1 : 1))[0]
}
