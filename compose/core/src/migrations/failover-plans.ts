/** Reads the failover plans of all releases as the present `FailoverPlan`. Pure. */
import type { Millis } from 'registry/model'
import type { BackupJob } from '../model/backups/recovery-plan.ts'
import type { Volume } from '../model/docker-shapes.ts'
import { type FailoverPlan, type PlannedContainer, planFormat } from '../model/failover/failover-plan.ts'
import { timing } from '../model/failover/ownership-machine.ts'
import { readOnlyPathsOf } from '../model/failover/start-requirements.ts'

/** Release 0.9.0 has added `readOnlyPaths`, and release 0.10.0 the other fields. */
type AddedFields = 'readOnlyPaths' | 'takeoverAfter' | 'hasMirror'

type Format2 = Omit<FailoverPlan, AddedFields> & Partial<Pick<FailoverPlan, AddedFields>>

/** Up to release 0.9.0, the plan of a service with labels has one container and one peer. */
interface Format1 extends Omit<Format2, 'format' | 'containerIds' | 'containers' | 'peers' | 'secret' | 'data'> {
  containerId?: string | undefined
  peer?: { name: string; address: string; secret: string } | undefined
  container?: PlannedContainer | undefined
  data?: { lossMax: Millis; volumes: Volume[]; job: BackupJob; credential: string } | undefined
}

export type StoredPlan = Format1 | Format2

export function migratedPlan(stored: StoredPlan): FailoverPlan {
  const plan = 'peers' in stored ? stored : asFormat2(stored)
  const { containers, data, unit } = plan
  return {
    ...plan,
    // Without the list, the standby can tell only whether a path is missing.
    readOnlyPaths:
      plan.readOnlyPaths ?? readOnlyPathsOf(containers, data?.volumes).map((path) => ({ path, hasContent: false })),
    takeoverAfter: plan.takeoverAfter ?? unit?.takeoverAfter ?? (data ? timing.waitWithData : 0),
    hasMirror: plan.hasMirror ?? (unit !== undefined && data !== undefined),
  }
}

function asFormat2({ containerId, container, peer, data, ...common }: Format1): Format2 {
  return {
    ...common,
    format: planFormat,
    containerIds: containerId ? [containerId] : [],
    containers: container ? [container] : [],
    peers: peer ? [{ name: peer.name, address: peer.address, credentials: data ? [data.credential] : [] }] : [],
    secret: peer?.secret ?? '',
    data: data && { lossMax: data.lossMax, volumes: data.volumes, jobs: [data.job] },
  }
}
