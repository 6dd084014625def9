/** Finds the volumes and paths of a unit on this host, from the unit's plan. The owner and the standby give each part the same key. */
import { isNeverData } from 'registry/data-paths'
import { isWithin } from 'rollcall-core/files/byte-paths'
import { MountTable } from 'rollcall-core/files/mount-table'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { InspectedVolume } from 'rollcall-core/model/docker-shapes'
import { type FailoverData, type FailoverPlan, plannedMounts } from 'rollcall-core/model/failover/failover-plan'
import { boundPathOf } from 'rollcall-core/model/shared-data'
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
  const table = new MountTable(context.root)
  const found: UnitPart[] = []
  for (const job of plan.data.jobs)
    for (const item of (await dataItemsOf(context, plannedMounts(plan, job.service), volumes, table)).items)
      found.push({ key: `${job.service}/${item.name}`, job, item })
  const all = found.filter(isIncluded)
  const outer = all.filter(({ item: { place } }, at) =>
    all.every(({ item }, other) =>
      item.place.path === place.path ? other >= at : !isWithin(place.path, item.place.path),
    ),
  )
  const { items, skipped } = await dataItemsOf(context, plannedMounts(plan), volumes, table)
  const uncovered = items.find(({ place }) => !all.some(({ item }) => isWithin(place.path, item.place.path)))
  return { all, outer, lacked: skipped[0] ?? uncovered?.title }
}

/** A writable path such as /run/media/usb whose disk is not mounted, so that the data would be in memory. */
export function pathWithoutDisk({ root }: RecoveryContext, plan: PlanWithData): string | undefined {
  const written = plannedMounts(plan).flatMap(({ mounts }) => mounts.flatMap(({ RW, Source }) => (RW ? Source : [])))
  const bound = plan.data.volumes.flatMap((volume) => boundPathOf(volume) ?? [])
  const paths = [...written, ...bound].filter((path) => /^(\/var)?\/run\//.test(path) && !isNeverData(path))
  if (paths.length === 0) return undefined
  const table = new MountTable(root)
  return paths.find((path) => table.mountOf(table.resolve(path)).point === '/run')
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
