/**
 * Turns `x-rollcall`, the label `rollcall.failover` and ROLLCALL_FAILOVER into units of one shape. Later code acts on the description of a
 * unit, and not on the setting that has asked for the unit. Pure.
 */
import type { Millis } from 'registry/model'
import { dataUnit } from 'registry/ownership'
import { type BackupPolicy, backupPolicyOf, durationIn } from 'rollcall-core/model/backups/backup-policy'
import {
  asksForOwnFailover,
  failoverLabel,
  isExclusive,
  lossLabel,
  lossRange,
} from 'rollcall-core/model/failover/failover-policy'
import { timing } from 'rollcall-core/model/failover/ownership-machine'
import { type FailoverSettings, mirrorIntervalMax, settingsKey } from 'rollcall-core/model/failover/project-settings'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { defaultBackupOf, type ServiceDefaults } from './service-defaults.ts'
import { dataMembersOf, hasDataIn, hasSharedDataIn } from './unit-members.ts'

export interface UnitDescription {
  /** The name of the unit: `dataUnit`, or the name of its only service. */
  service: string
  /** Sorted. */
  members: string[]
  /** Whether only one copy may use the network. */
  isExclusive: boolean
  /** Whether a member stores data on its host, as opposed to a network share. */
  hasData: boolean
  hasMirror: boolean
  /** The time between the rounds of the mirror. Undefined leaves the choice to the owner. */
  mirrorInterval: Millis | undefined
  /** The least time between the owner's last heartbeat and a takeover. */
  takeoverAfter: Millis
  /** Undefined if the user accepts no loss. */
  lossMax: Millis | undefined
  /** The most frequent backups among the members with data. */
  backup: BackupPolicy | undefined
  /**
   * A group may have several containers, including replicas and jobs. Its containers have `unitLabel`, its plans have `GroupSettings`, and
   * the record and the key list its members. Any other unit is exactly one container.
   */
  isGroup: boolean
  /** Whether a third host is prepared too. The load of the hosts then decides between the standby and that spare host. */
  hasSpare: boolean
  /** Whether `up` deploys the unit to a cluster that is still too small for a takeover. */
  mayAwaitHosts: boolean
  /** Whether a service that cannot fail over is left out, instead of being refused. */
  isOptional: boolean
  /** The setting that messages advise the user to change. */
  setting: typeof settingsKey | typeof failoverLabel
}

type Members = Pick<UnitDescription, 'service' | 'members' | 'hasData' | 'backup'>

/** Leaves out the services that do not ask for failover. */
export function describeUnits(
  input: PlacementInput,
  services: ReadonlyMap<string, ServiceDefaults>,
): UnitDescription[] {
  const withData = dataMembersOf(input, input.anonymousVolumes)
  const units = Map.groupBy(services, ([name, { failoverSettings }]) =>
    failoverSettings && withData.includes(name) ? dataUnit : name,
  )
  return [...units].flatMap(([service, entries]) => {
    const writers = entries.filter(([name]) => hasDataIn(input, name))
    const [backup] = writers
      .flatMap(
        ([name, defaults]) => backupPolicyOf(input.project.services[name]?.labels, defaultBackupOf(defaults)) ?? [],
      )
      .sort((a, b) => a.interval - b.interval)
    const unit = { service, members: entries.map(([name]) => name).sort(), hasData: writers.length > 0, backup }
    const settings = entries.flatMap(([, { failoverSettings }]) => failoverSettings ?? [])
    if (settings.length > 0) return withProjectSettings(input, unit, settings)
    const labels = input.project.services[service]?.labels
    return asksForOwnFailover(labels, services.get(service)?.defaultFailover) ? withLabels(input, unit) : []
  })
}

/** A scheduled job can run on the hosts that could stand by for this unit. */
export const describeJob = (service: string): UnitDescription => ({
  service,
  members: [service],
  isExclusive: false,
  hasData: false,
  hasMirror: false,
  mirrorInterval: undefined,
  takeoverAfter: 0,
  lossMax: undefined,
  backup: undefined,
  isGroup: true,
  hasSpare: false,
  mayAwaitHosts: false,
  isOptional: false,
  setting: settingsKey,
})

/** @param settings of each member. After an `up` of only some members, the more careful settings apply */
function withProjectSettings(
  input: PlacementInput,
  unit: Members,
  settings: readonly FailoverSettings[],
): UnitDescription {
  const isDataUnit = unit.service === dataUnit
  const lossMax = Math.min(...settings.map((each) => each.lossMax))
  // The fence does not block access to network shares, so a unit with shared data waits as long as a unit with local data.
  const hasAnyData = unit.hasData || (isDataUnit && unit.members.some((name) => hasSharedDataIn(input, name)))
  const intervals = isDataUnit ? settings.flatMap((each) => each.mirrorInterval ?? []) : []
  const shortest = Math.min(...intervals)
  return {
    ...unit,
    isExclusive: true,
    hasMirror: isDataUnit && unit.hasData,
    // Another member may have brought a `max-data-loss` that the interval cannot keep.
    mirrorInterval: shortest <= mirrorIntervalMax(lossMax) ? shortest : undefined,
    takeoverAfter: hasAnyData ? Math.max(...settings.map((each) => each.takeoverAfter)) : timing.promise.exclusive,
    lossMax,
    isGroup: true,
    hasSpare: true,
    mayAwaitHosts: true,
    isOptional: false,
    setting: settingsKey,
  }
}

/** Without the label, ROLLCALL_FAILOVER stands for `rollcall.failover: "true"`. */
function withLabels({ project }: PlacementInput, unit: Members): UnitDescription {
  const { labels = {} } = project.services[unit.service] ?? {}
  return {
    ...unit,
    isExclusive: isExclusive(labels),
    // A standby keeps one mirror for each project.
    hasMirror: false,
    mirrorInterval: undefined,
    takeoverAfter: unit.hasData ? timing.waitWithData : 0,
    lossMax: durationIn(labels[lossLabel] ?? '', lossRange),
    isGroup: false,
    hasSpare: false,
    mayAwaitHosts: false,
    isOptional: labels[failoverLabel] === undefined,
    setting: failoverLabel,
  }
}
