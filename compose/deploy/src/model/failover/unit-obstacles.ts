/** What in the definitions of a unit's services rules out a failover, and how to change that. Pure. */

import { posix } from 'node:path'
import { backupLabel, backupPolicyOf, intervalText } from 'rollcall-core/model/backups/backup-policy'
import { isSystemPath, sharedWithHost } from 'rollcall-core/model/data-places'
import { failoverLabel, lossLabel } from 'rollcall-core/model/failover/failover-policy'
import { unitTitle } from 'rollcall-core/model/failover/failover-records'
import { timing } from 'rollcall-core/model/failover/ownership-machine'
import { failoverBackups, settingsKey } from 'rollcall-core/model/failover/project-settings'
import { listOf } from 'rollcall-core/model/lists'
import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { hostState, usesHardware } from 'rollcall-core/model/placement/drained-hosts'
import { type Group, replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { contains, type Mount } from 'rollcall-core/model/placement/project-data'
import { networksOf } from 'rollcall-core/model/placement/project-networks'
import { foreignContainersOf, requirementsOf } from 'rollcall-core/model/placement/requirements'
import { describeData } from 'rollcall-core/model/placement/wording'
import { boundPathOf, declaredVolume, isNetworkVolume, sharingAdvice } from 'rollcall-core/model/shared-data'
import { inStartOrder } from 'rollcall-core/model/start-order'
import { hasOptions } from 'rollcall-core/model/volume-requests'
import type { StandbyQuestion } from './standby-choice.ts'
import type { UnitDescription } from './unit-description.ts'
import { hasDataIn, isInMemory, isJobIn } from './unit-members.ts'

export interface UnitObstacle {
  subject: string
  /** Follows "because". May end with advice. */
  reason: string
  /** A sentence, and the lines to add to the Compose file. */
  addition?: string[] | undefined
}

/** Without advice, the service can only do without failover. */
type Cause = [reason: string, advice?: string]

export const obstacleText = ({ subject, reason, addition }: UnitObstacle): string =>
  `${subject} cannot fail over, because ${reason}.${addition ? ` ${addition.join('\n  ')}` : ''}`

/** @param groups the placement groups that contain the members */
export function inherentObstacles(question: StandbyQuestion, groups: readonly Group[]): UnitObstacle[] {
  const { input, unit } = question
  const { service, members } = unit
  const ties = groups.flatMap((group) => group.ties).filter(({ isUnit }) => !isUnit)
  const mounts = groups.flatMap((group) => group.mounts)
  const causesOf = (name: string): Cause[] => [
    ...causesInService(question, name, ties),
    ...(hasDataIn(input, name) ? causesInData(question, name, mounts) : []),
    ...causesInPlacement(input, name),
  ]
  const unmarked = members.flatMap((name) => unmarkedVolumeObstacles(input, name, mounts))
  if (unit.setting === failoverLabel && unmarked.length > 0) return unmarked
  if (unit.setting === failoverLabel)
    return causesOf(service)
      .slice(0, 1)
      .map(([reason, advice = `Set the label ${failoverLabel} to "false"`]) => ({
        subject: service,
        reason: `${reason}. ${advice}`,
      }))
  const obstacles = members.flatMap((name) => {
    const tied = inStartOrder([name], (each) =>
      ties.flatMap(({ services }) => (services.includes(each) ? services : [])),
    ).sort()
    const addition = [
      `To deploy ${listOf(tied)} without failover, add:`,
      'services:',
      ...tied.flatMap((each) => [`  ${each}:`, '    labels:', `      ${failoverLabel}: "false"`]),
    ]
    return causesOf(name).map((cause): UnitObstacle => ({ subject: name, reason: cause.join('. '), addition }))
  })
  for (const [at, obstacle] of obstacles.entries())
    if (obstacles.slice(at + 1).some(({ addition }) => `${addition}` === `${obstacle.addition}`))
      delete obstacle.addition
  return [...unmarked, ...obstacles, ...(members.some((name) => hasDataIn(input, name)) ? settingObstacles(unit) : [])]
}

function unmarkedVolumeObstacles(
  { project, directory }: PlacementInput,
  name: string,
  all: readonly Mount[],
): UnitObstacle[] {
  return all
    .filter(({ service, kind }) => service === name && kind === 'volume')
    .filter((mount) => isNetworkVolume(declaredVolume(project, mount.name)))
    .map((mount) => ({
      subject: name,
      reason: `${describeData(mount)} belongs to another system`,
      addition: sharingAdvice(project, directory, mount),
    }))
}

function* causesInService({ input, unit }: StandbyQuestion, name: string, ties: Group['ties']): Generator<Cause> {
  const { members, isGroup } = unit
  const service = input.project.services[name] as ComposeService
  if (!isGroup && (replicaCountOf(service) > 1 || service.deploy?.mode === 'global'))
    yield ['it has replicas, which survive the loss of a host already']
  if (!isGroup && isJobIn(input.project, name)) yield ['it is a job']
  const networks = networksOf(input).filter((each) => each.services.includes(name))
  const local = networks.find(({ localKey, existing }) => localKey !== undefined || existing?.spansHosts === false)
  // A service without containers joins the unit when it is deployed.
  const companions = isGroup
    ? [...members, ...(input.project.unitMembers ?? []).filter((each) => !input.existing?.[each])]
    : members
  const tie = (local?.localKey ? [] : ties).find(
    ({ services }) => services.includes(name) && services.some((each) => !companions.includes(each)),
  )
  if (tie && isGroup)
    yield [
      `${tie.reason}, but they would not fail over together`,
      `Remove any label ${failoverLabel} from both, and deploy all services`,
    ]
  else if (tie)
    yield [
      `${tie.reason}, and the label covers only a single service`,
      `Remove the label ${failoverLabel}, and add "${settingsKey}: {failover: true}" to the Compose file`,
    ]
  if (usesHardware(service)) yield ['it uses devices or the network of its host']
  const system = service.volumes?.find(({ source = '' }) => hostState.test(source))
  if (system !== undefined) yield [`it mounts ${system.source} of its host`]
  if (isGroup && service.use_api_socket) yield ["use_api_socket gives it access to its host's Docker"]
  for (const container of foreignContainersOf(input, service)) yield [`it uses the container ${container}`]
  if (local !== undefined)
    yield [
      `the network ${local.name} does not span hosts`,
      local.localKey || local.isExternal
        ? 'Use another network'
        : 'Run "docker rollcall compose down", which keeps volumes, and then "up" again',
    ]
  if (unit.isOptional && service.deploy?.update_config?.order === 'stop-first') yield ['it must not run twice']
  const { network_mode = 'none', privileged, cap_add = [] } = service
  const bypasses = [
    !/^(none$|host$|service:|container:)/.test(network_mode) && `network_mode: ${network_mode}`,
    networks.some((each) => each.name === 'rollcall') && 'the network rollcall',
    privileged && 'privileged',
    cap_add.find((each) => /^(CAP_)?(NET_ADMIN|ALL)$/i.test(each))?.replace(/^/, 'cap_add: '),
  ]
  const alternative =
    unit.setting === settingsKey && !hasDataIn(input, name)
      ? `, or set the label ${failoverLabel}: "true" if ${name} may run twice`
      : ''
  for (const bypass of unit.isExclusive ? bypasses.filter(Boolean) : [])
    yield [`${bypass} would bypass the fence of an exclusive service`, `Remove that setting${alternative}`]
}

function* causesInPlacement(input: PlacementInput, name: string): Generator<Cause> {
  const pin = requirementsOf(input, name, [], 'ignore').find(({ kind, hosts }) => kind === 'choice' && hosts.length < 2)
  if (pin !== undefined && input.hosts.length > 1) yield [pin.reason, 'Allow a second host']
}

function* causesInData({ input, unit }: StandbyQuestion, name: string, all: readonly Mount[]): Generator<Cause> {
  const { labels = {} } = input.project.services[name] ?? {}
  const mounts = all.filter((mount) => mount.service === name && !isInMemory(input.project, mount))
  const data = mounts[0] ? describeData(mounts[0]) : 'an anonymous volume'
  const excess = excessiveLoss(unit)
  // `settingObstacles` advises on the keys of `x-rollcall`.
  const advisesLabels = unit.setting === failoverLabel
  if (!advisesLabels && backupLabel in labels && !backupPolicyOf(labels))
    yield [`it has data in ${data}, and its backups are off`, `Remove the label ${backupLabel}`]
  if (advisesLabels && (!unit.isExclusive || unit.lossMax === undefined || unit.backup === undefined))
    yield [
      `it has data in ${data}, and would start from a backup`,
      `To accept that loss, set the labels ${failoverLabel}: exclusive, ${backupLabel}: 5m and ${lossLabel}: 15m`,
    ]
  if (advisesLabels && excess)
    yield [excess.reason, `Set ${lossLabel} to at least ${excess.lossMin}, or back up more often`]
  if (labels['rollcall.data'] === 'per-host') yield ['each host has separate data']
  for (const mount of mounts) {
    const { key, kind, source = '' } = mount
    const covers = (other: Mount): boolean =>
      other.isWritable && (other.key === key || Boolean(other.source && source && contains(other.source, source)))
    if (kind === 'volume' && isNetworkVolume(declaredVolume(input.project, mount.name))) continue
    if (!all.some(covers))
      yield [
        `no backup has ${describeData(mount)}, which it only reads`,
        `Let it write there${unit.isGroup ? ', or deploy the service that does' : ''}`,
      ]
    else if (!isOwnData(input.project, mount))
      yield [
        `${describeData(mount)} belongs to the host or to another system`,
        'Use a volume without options, or a directory that only the project uses',
      ]
  }
}

/** Whether a takeover can put the data in the same place on another host. */
function isOwnData(project: ComposeProject, { kind, name }: Mount): boolean {
  const isOwnPath = (path: string): boolean => !isSystemPath(path) && !sharedWithHost.test(path)
  if (kind !== 'volume') return kind === 'project' || isOwnPath(name)
  const volume = declaredVolume(project, name)
  const boundPath = boundPathOf(volume)
  return boundPath === undefined ? !hasOptions(volume) : isOwnPath(posix.resolve(boundPath))
}

function settingObstacles(unit: UnitDescription): UnitObstacle[] {
  const { members, backup, hasMirror } = unit
  const subject = unitTitle(members)
  const excess = excessiveLoss(unit)
  if (backup === undefined)
    return [
      {
        subject,
        reason: 'it has data, and backups are off',
        addition: [
          'Set:',
          `${settingsKey}:`,
          `  backup: ${hasMirror ? failoverBackups.withMirror : failoverBackups.withoutMirror}`,
        ],
      },
    ]
  if (excess === undefined) return []
  return [
    {
      subject,
      reason: excess.reason,
      addition: ['Back up more often, or set:', `${settingsKey}:`, `  max-data-loss: ${excess.lossMin}`],
    },
  ]
}

/** Undefined if a mirror or the backups alone can keep `max-data-loss`. */
function excessiveLoss({
  lossMax = 0,
  backup,
  hasMirror,
}: UnitDescription): { reason: string; lossMin: string } | undefined {
  if (backup === undefined || hasMirror) return undefined
  // After a clean shutdown, the owner counts as writing for as long as its last promise holds.
  const lossMin = Math.max(2 * backup.interval, backup.interval + timing.longPromise.exclusive + 60_000)
  const reason = `a backup every ${intervalText(backup.interval)} can lose more than ${intervalText(lossMax)}`
  return lossMax < lossMin ? { reason, lossMin: intervalText(lossMin) } : undefined
}
