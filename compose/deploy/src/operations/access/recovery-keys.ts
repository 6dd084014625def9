/**
 * Replaces the keys with which the hosts accept heartbeats, rounds, uploads and histories from each other. The backup password stays.
 *
 * The backup settings get a new key for histories and a new `keyVersion`. An ordinary deployment of each project then does the rest: the
 * senders create keys of that version, and each unit gets a new plan, which has a new key. The records show what is done, so a further call
 * continues an interrupted call.
 */
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import { previousReleaseHosts } from '../../engine/supported-release.ts'
import { replaceSettingsKeys } from '../../resources/backups/backup-settings.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { hasRecoveryProcess } from '../backups/host-processes.ts'
import { beginDeployment, type Deployment } from '../projects/deployment.ts'

interface PendingProject {
  project: string
  /** A clause without a full stop. */
  reason: string
}

/** @param rotation the time that identifies the running rotation @returns the projects that still have some of their former keys */
export async function rotateRecoveryKeys(cluster: Resources, rotation: number): Promise<{ pending: PendingProject[] }> {
  const projects = [...(await cluster.records.projects())].filter(([, record]) => hostsWithPlans(record).length > 0)
  const pendingOf = (project: string, error: unknown): PendingProject => ({
    project,
    reason: messageOf(error).replace(/\.$/, ''),
  })
  let keyVersion: number | undefined
  try {
    if (projects.length > 0) requireUpgradedHosts(cluster)
    await using recovery = new RecoveryHosts(cluster)
    keyVersion = await replaceSettingsKeys(cluster, recovery, rotation)
  } catch (error) {
    if (projects.length === 0) throw error
    return { pending: projects.map(([project]) => pendingOf(project, error)) }
  }

  const pending: PendingProject[] = []
  for (const [project, record] of projects)
    try {
      await requireReachable(cluster, hostsWithPlans(record))
      await rotateProject(cluster, project, rotation, keyVersion)
    } catch (error) {
      pending.push(pendingOf(project, error))
    }
  return { pending }
}

const hostsWithPlans = ({ recoveryHosts = {}, failovers = {} }: ProjectRecord): string[] =>
  union(Object.keys(recoveryHosts), ...Object.values(failovers).map(({ hosts }) => Object.keys(hosts)))

/** The previous release would ignore the versions of the keys. */
function requireUpgradedHosts({ hosts }: Resources): void {
  const names = previousReleaseHosts(hosts)
  if (names.length > 0) throw new Refusal(`${listOf(names)} must be upgraded first. Run "docker rollcall host upgrade"`)
}

async function requireReachable({ hosts }: Resources, names: readonly string[]): Promise<void> {
  await hosts.reachable()
  const down = hosts.all.filter((host) => names.includes(host.name) && hosts.failureOf(host)).map(({ name }) => name)
  if (down.length > 0) throw new Refusal(`${listOf(down)} ${down.length > 1 ? 'are' : 'is'} unreachable`)
}

/** @throws Error unless all hosts of the project have plans with the new keys */
async function rotateProject(
  cluster: Resources,
  project: string,
  rotation: number,
  keyVersion: number | undefined,
): Promise<void> {
  const deployment = await beginDeployment(cluster, project)
  deployment.failover.keyRotation = rotation
  await awaitUploads(cluster, deployment, keyVersion)
  const { isSetUp } = await deployment.end()

  const { state, backups, failover } = deployment
  await requireReachable(cluster, hostsWithPlans(state.record))
  const received = Object.values(state.record.backups ?? {}).filter(({ receiver }) => receiver)
  const units = Object.values(state.record.failovers ?? {}).filter(({ owner }) => owner !== '')
  const hasUploadKeys = received.every((each) => each.keyVersion === keyVersion && backups.failures.length === 0)
  const hasUnitKeys = units.every((each) => each.keyRotation === rotation)
  const missed = hostsWithPlans(state.record).filter((name) => state.unobservedHosts.includes(name))
  if (isSetUp && hasUploadKeys && hasUnitKeys && missed.length === 0) return
  const [failure] = [...backups.failures, ...failover.failures]
  throw new Error(failure ?? `its hosts have not received their new plans. Run "docker rollcall status ${project}"`)
}

/** A new key would end an upload that is under way. Never fails. */
async function awaitUploads(
  { hosts }: Resources,
  deployment: Deployment,
  keyVersion: number | undefined,
): Promise<void> {
  const { state, recovery } = deployment
  const outdated = Object.values(state.record.backups ?? {}).filter((each) => each.keyVersion !== keyVersion)
  for (const host of hosts.all)
    if (outdated.some((each) => each.host === host.name) && hasRecoveryProcess(state, host))
      await recovery.call(host, 'awaitUploads', state.name).catch((error) => deployment.warn(messageOf(error)))
}
