/** How the backups of a unit differ from the plugin's plan for the backups, after the hosts have changed their roles. */
import type { BackupChange, BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import type { Peer } from 'rollcall-core/model/failover/failover-plan'
import { type FailoverParts, isSpareHost, peerOf } from './failover-parts.ts'

/** Empty until the owner or the standby has changed. */
export function backupChangesOn(host: string, parts: FailoverParts): BackupChange[] {
  const { data, id, project, peers } = parts.plan
  const { swaps, isActive, containerIds, hasOtherStandby } = parts.file.state
  const { current, isOwner } = parts.machine
  const peer = peerOf(parts)
  if (data === undefined || (swaps === 0 && !hasOtherStandby)) return []
  if (current !== undefined && current.plan !== id && !isOwner) return []
  const backsUp = isActive && containerIds.length > 0 && !current?.isStarting
  const receives = !isOwner && !isSpareHost(host, parts.machine)
  const standby = isOwner ? peer : peers.find(({ name }) => name === current?.standby)
  return data.jobs.map((job, at) => {
    const { service, isNew, secretEpoch = job.epoch } = job
    const epoch = job.epoch + swaps
    const set = { project, service, dataHost: '', epoch }
    return {
      project,
      service,
      jobs: backsUp ? [{ ...job, epoch, receiver: addressOf(peer), isNew: isNew && swaps === 0, secretEpoch }] : [],
      received: receives ? [{ ...set, credential: peer?.credentials[at] }] : [],
      held: receives ? [] : [{ ...set, receiver: addressOf(standby) }],
    }
  })
}

const addressOf = (peer: Peer | undefined): BackupJob['receiver'] => peer && { name: peer.name, address: peer.address }
