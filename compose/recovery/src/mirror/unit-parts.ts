/** Finds the volumes and paths of a unit on this host, from the unit's plan. The owner and the standby give each part the same key. */
import { isWithin } from 'rollcall-core/files/byte-paths'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { type FailoverData, type FailoverPlan, plannedMounts } from 'rollcall-core/model/failover/failover-plan'
import { type DataItem, dataItemsOf } from '../data/data-items.ts'
import type { RecoveryContext } from '../host/context.ts'

export type PlanWithData = FailoverPlan & { data: FailoverData }

export interface UnitPart {
  key: string
  /** The backups that have the item. */
  job: BackupJob
  item: DataItem
}

export interface UnitParts {
  all: UnitPart[]
  /** Services can share data, or mount a directory within the data of another service. These parts include all others. */
  outer: UnitPart[]
  /** Explains the first mount whose data no part has. */
  lacked: string | undefined
}

/** @param volumes replace Docker's answers @param isIncluded limits the parts */
export async function unitPartsOf(
  context: RecoveryContext,
  plan: PlanWithData,
  volumes: readonly InspectedVolume[],
  isIncluded: (part: UnitPart) => boolean = () => true,
): Promise<UnitParts> {
  const found: UnitPart[] = []
  for (const job of plan.data.jobs)
    for (const item of (await dataItemsOf(context, plannedMounts(plan, job.service), volumes)).items)
      found.push({ key: `${job.service}/${item.name}`, job, item })
  const all = found.filter(isIncluded)
  const outer = all.filter(({ item: { place } }, at) =>
    all.every(({ item }, other) =>
      item.place.path === place.path ? other >= at : !isWithin(place.path, item.place.path),
    ),
  )
  const { items, skipped } = await dataItemsOf(context, plannedMounts(plan), volumes)
  const uncovered = items.find(({ place }) => !all.some(({ item }) => isWithin(place.path, item.place.path)))
  // Without its disk, a path such as /run/media/usb would keep the data in memory.
  const unmounted = items.find(({ place }) => place.mountPoint === '/run')
  const lackedDisk = unmounted && `the disk of ${unmounted.title} is not mounted`
  return { all, outer, lacked: skipped[0] ?? lackedDisk ?? uncovered?.title }
}

/** Where Docker would create the plan's volumes. An empty volume on the standby would look like a second copy of the data. */
export async function futureVolumes({ engine }: RecoveryContext, { data }: PlanWithData): Promise<InspectedVolume[]> {
  const { DockerRootDir } = await engine.info()
  return data.volumes.map(({ Name, DriverOpts = null }) => ({
    Name,
    Driver: 'local',
    Options: DriverOpts,
    Mountpoint: `${DockerRootDir}/volumes/${Name}/_data`,
  }))
}
