/** The uploads that follow from the plans of this host. */
import type { BackupReport } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import {
  type BackupJob,
  type DataSet,
  type FurtherTarget,
  repositoryNameOf,
} from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from '../host/context.ts'
import { presentTargetsOf, repositoriesOf } from '../host/repositories.ts'
import type { Repository } from '../restic/restic.ts'

export interface Task extends DataSet {
  kind: BackupReport['kind']
  /** In the `TaskHistory`. */
  key: string
  target: string
  isFurtherTarget: boolean
  epoch: number
  interval: Millis
  firstDelay: Millis
  /** @throws Error if the host lacks the settings */
  repository(): Repository
}

export interface UploadTask extends Task {
  job: BackupJob
  /** In the `TaskHistory`. Unlike `key`, this key outlasts the epoch. */
  repositoryKey: string
}

/** A database needs some time to create its files, or to recover after a restore. */
const firstBackupDelay: Millis = 50_000

export function uploadsOf(context: RecoveryContext, job: BackupJob): UploadTask[] {
  const { project, service, dataHost, epoch, receiver } = job
  const receiverName = receiver?.name ?? 'another host'
  const uploadTo = (target: string, interval: Millis, repository: Task['repository']): UploadTask => ({
    kind: 'upload',
    project,
    service,
    dataHost,
    target,
    epoch,
    interval,
    repository,
    job,
    isFurtherTarget: target !== receiverName,
    key: `upload ${repositoryNameOf(job)} ${epoch} ${target}`,
    repositoryKey: `repository ${repositoryNameOf(job)} ${target}`,
    firstDelay: firstBackupDelay,
  })
  try {
    const repositories = repositoriesOf(context, job)
    const targets = presentTargetsOf(context)
    if (repositories.length > 0)
      return repositories.map((each) => uploadTo(each.title, intervalAt(each.title, job, targets), () => each))
    throw new Error('the backup has no target. Add a host to the cluster, or run "docker rollcall backup target URL"')
  } catch (error) {
    return [
      uploadTo(receiverName, job.interval, () => {
        throw error
      }),
    ]
  }
}

export const isMainUpload = ({ isFurtherTarget, job }: UploadTask): boolean =>
  !isFurtherTarget || job.receiver === undefined

/** The longer of the two intervals. A service without a receiver keeps its own interval at its most frequent target. */
function intervalAt(title: string, job: BackupJob, targets: readonly FurtherTarget[]): Millis {
  const { interval = 0 } = targets.find(({ url }) => url === title) ?? {}
  const isMain = job.receiver === undefined && targets.every((other) => (other.interval ?? 0) >= interval)
  return isMain ? job.interval : Math.max(job.interval, interval)
}
