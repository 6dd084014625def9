/** Decides whether a service can fail over, and to which hosts. Pure. */

import { hasJobLabel } from 'registry/container-reports'
import { type BackupPolicy, backupLabel, intervalText } from '../backups/backup-policy.ts'
import { isSystemPath, sharedWithHost } from '../data-places.ts'
import { obstacleOf } from '../placement/assignment.ts'
import type { ComposeService } from '../placement/compose-project.ts'
import { drainObstacleOf, hostState, usesHardware } from '../placement/drained-hosts.ts'
import { type Group, groupsOf, replicaCountOf } from '../placement/groups.ts'
import type { PlacementInput } from '../placement/placement.ts'
import { networksOf } from '../placement/project-networks.ts'
import { describeData } from '../placement/wording.ts'
import { type FailoverPolicy, failoverLabel, lossLabel } from './failover-policy.ts'
import { timing } from './ownership-machine.ts'

interface StandbyQuestion {
  /** `previous` has the hosts on which the services run, or will run. */
  input: PlacementInput
  service: string
  policy: FailoverPolicy
  backup: BackupPolicy | undefined
  voters: number
  /** The hosts that can run the recovery process, or that are down. */
  capable: readonly string[]
}

export interface StandbyChoice {
  /** In the order of `input.hosts`. Empty if there is an obstacle. */
  hosts: string[]
  /** Follows "because". Ends with advice. */
  obstacle?: string | undefined
  /** Whether the obstacle is part of the service's definition. ROLLCALL_FAILOVER skips such a service. */
  isInherent: boolean
  hasData: boolean
}

const votersMin = 3

export function chooseStandbys(question: StandbyQuestion): StandbyChoice {
  const { input, service, voters, capable } = question
  const group = groupsOf(input, 'ignore').find(({ services }) => services.includes(service)) as Group
  const hasData = group.mounts.length > 0 || input.anonymousVolumes.includes(service)
  const refusal = (obstacle: string, isInherent: boolean): StandbyChoice => ({
    hosts: [],
    obstacle,
    isInherent,
    hasData,
  })
  const inherent = obstacleInService(question, group) ?? (hasData ? obstacleInData(question, group) : undefined)
  if (inherent !== undefined) return refusal(inherent, true)
  const [owner = ''] = Object.values(input.previous[service] ?? {})
  const others = input.hosts.map(({ name }) => name).filter((name) => name !== owner)
  const pin = group.requirements.find(({ kind, hosts }) => kind === 'choice' && hosts.every((each) => each === owner))
  if (pin !== undefined && others.length > 0) return refusal(`${pin.reason}. Allow a second host`, true)
  if (voters < votersMin)
    return refusal(`the cluster has ${voters} voting servers, and a takeover needs ${votersMin}. Add hosts`, false)
  const obstacleOn = (host: string): string | undefined => {
    if (!capable.includes(host)) return `${host} lacks the private network or this release of Rollcall`
    const residents = Object.entries(input.previous).flatMap(([name, replicas]) =>
      Object.values(replicas).flatMap((each) => (each === host && name !== service ? name : [])),
    )
    const unmet = group.requirements.find(({ kind, hosts }) => kind !== 'data' && !hosts.includes(host))
    return (unmet ?? obstacleOf(input, host, residents, { containers: [{ service }] }) ?? drainObstacleOf(input, host))
      ?.reason
  }
  if (!capable.includes(owner)) return refusal(`${obstacleOn(owner)}. Run scripts/join.sh --network there`, false)
  const hosts = others.filter((host) => obstacleOn(host) === undefined)
  if (hosts.length > 0) return { hosts, isInherent: false, hasData }
  return refusal(
    `no second host suits it: ${[...new Set(others.map(obstacleOn))].join('; ')}. Add, undrain or allow another host`,
    false,
  )
}

function obstacleInService({ input, service: name, policy }: StandbyQuestion, group: Group): string | undefined {
  const { services } = input.project
  const service = services[name] as ComposeService
  const removal = `Remove the label ${failoverLabel}`
  if (replicaCountOf(service) > 1 || service.deploy?.mode === 'global')
    return `it has replicas, which survive the loss of a host already. ${removal}`
  const isAwaited = ({ depends_on }: ComposeService): boolean =>
    (depends_on?.[name] as { condition?: string })?.condition === 'service_completed_successfully'
  if (hasJobLabel(service.labels) || Object.values(services).some(isAwaited)) return `it is a job. ${removal}`
  const tie = group.ties.find((each) => each.services.length > 1)
  if (tie !== undefined) return `${tie.reason}, and only a single service can fail over. ${removal}`
  if (usesHardware(service)) return `it uses devices or the network of its host. ${removal}`
  const system = service.volumes?.find(({ source = '' }) => hostState.test(source))
  if (system !== undefined) return `it mounts ${system.source} of its host. ${removal}`
  const networks = networksOf(input).filter((each) => each.services.includes(name))
  const local = networks.find(({ localKey, existing }) => localKey !== undefined || existing?.spansHosts === false)
  if (local !== undefined) return `the network ${local.name} does not span hosts. Use another network`
  if (!policy.isExplicit && service.deploy?.update_config?.order === 'stop-first') return 'it must not run twice'
  if (!policy.isExclusive) return undefined
  const { network_mode, privileged, cap_add = [] } = service
  const bypass = [
    network_mode && network_mode !== 'none' && `network_mode: ${network_mode}`,
    networks.some((each) => each.name === 'rollcall') && 'the network rollcall',
    privileged && 'privileged',
    cap_add.find((each) => /^(CAP_)?(NET_ADMIN|ALL)$/i.test(each))?.replace(/^/, 'cap_add: '),
  ].find(Boolean)
  return bypass ? `${bypass} would bypass the fence of an exclusive service. Remove that setting` : undefined
}

function obstacleInData({ input, service, policy, backup }: StandbyQuestion, group: Group): string | undefined {
  const { lossMax } = policy
  const [first] = group.mounts
  if (!policy.isExclusive || lossMax === undefined || backup === undefined)
    return `it has data in ${first ? describeData(first) : 'an anonymous volume'}, and would start from a backup. To accept that loss, set the labels ${failoverLabel}: exclusive, ${backupLabel}: 5m and ${lossLabel}: 15m`
  // After a clean shutdown, the owner counts as writing for as long as its last promise holds.
  const lossMin = Math.max(2 * backup.interval, backup.interval + timing.longPromise.exclusive + 60_000)
  if (lossMax < lossMin)
    return `a backup every ${intervalText(backup.interval)} can lose more than ${intervalText(lossMax)}. Set ${lossLabel} to at least ${intervalText(lossMin)}, or back up more often`
  if (input.project.services[service]?.labels?.['rollcall.data'] === 'per-host')
    return `each host has separate data. Remove the label ${failoverLabel}`
  const isRemote = (name: string): boolean =>
    Object.values(input.project.volumes ?? {}).some(
      ({ driver = 'local', driver_opts, ...each }) => each.name === name && (driver !== 'local' || driver_opts),
    )
  for (const mount of group.mounts) {
    if (!mount.isWritable) return `no backup has ${describeData(mount)}, which it only reads. Let it write there`
    if (
      mount.kind === 'volume'
        ? isRemote(mount.name)
        : isSystemPath(mount.source ?? '') || sharedWithHost.test(mount.source ?? '')
    )
      return `${describeData(mount)} belongs to the host or to another system. Use a volume without a driver`
  }
  return undefined
}
