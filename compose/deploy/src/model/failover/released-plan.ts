/** Format 1 of a failover plan has one container and one peer. A service with labels keeps this format, which all releases read. Pure. */
import type { Millis } from 'registry/model'
import type { BackupJob } from '../backups/recovery-plan.ts'
import type { Volume } from '../docker-shapes.ts'
import type { FailoverPlan, PlannedContainer } from './failover-plan.ts'

/** Field names are stored; never rename them. */
interface ReleasedPlan
  extends Pick<FailoverPlan, 'id' | 'project' | 'service' | 'epoch' | 'isExclusive' | 'dataModes' | 'sharedVolumes'> {
  containerId?: string | undefined
  peer?: { name: string; address: string; secret: string } | undefined
  container?: PlannedContainer | undefined
  data?: { lossMax: Millis; volumes: Volume[]; job: BackupJob; credential: string } | undefined
}

export const unitPlanFormat = 2

export type StoredPlan = ReleasedPlan | (FailoverPlan & { format: typeof unitPlanFormat })

export function storedPlanOf(plan: FailoverPlan): StoredPlan {
  if (plan.unit) return { ...plan, format: unitPlanFormat }
  const { containerIds, containers, peers, secret, data, ...common } = plan
  const [peer] = peers
  const receiver = peer && { name: peer.name, address: peer.address }
  return {
    ...common,
    containerId: containerIds[0],
    container: containers[0],
    peer: receiver && { ...receiver, secret },
    data: data && {
      lossMax: data.lossMax,
      volumes: data.volumes,
      job: { ...(data.jobs[0] as BackupJob), receiver },
      credential: peer?.credentials[0] ?? '',
    },
  }
}

export function migratedPlan(stored: StoredPlan): FailoverPlan {
  if ('peers' in stored) return stored
  const { containerId, container, peer, data, ...common } = stored
  return {
    ...common,
    containerIds: containerId ? [containerId] : [],
    containers: container ? [container] : [],
    peers: peer ? [{ name: peer.name, address: peer.address, credentials: data ? [data.credential] : [] }] : [],
    secret: peer?.secret ?? '',
    data: data && { lossMax: data.lossMax, volumes: data.volumes, jobs: [data.job] },
  }
}
