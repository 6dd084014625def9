/** What a project's record says about its backups and restores. Field names are stored; never rename them. Pure. */
import { Refusal } from '../errors.ts'
import type { DataSet } from './recovery-plan.ts'

/** Which host backs up one data set, and which host receives the backups. */
export interface BackupAssignment extends Omit<DataSet, 'project'> {
  host: string
  receiver?: { name: string; address: string } | undefined
  epoch: number
  isNew: boolean
  /** The revision in which the service last changed, and the hash of the service in that revision. */
  revision: number
  hash: string
  /** Changes whenever the receiver needs other images. */
  sentImages?: string | undefined
}

/** From the first change to a container until the service may start. Repeating the restore begins again with the download. */
export interface RestoreRecord {
  service: string
  host: string
  /** The time of the backup, as `--at` takes it. */
  at: string
  /** The services whose containers the restore creates from their revision. */
  created: string[]
  /** How the containers that the restore has stopped were before, by ID. */
  stopped: Record<string, { restartPolicy: unknown; wasRunning: boolean }>
}

const restoreCommand = (project: string, { service, at, host }: RestoreRecord): string =>
  `docker rollcall restore ${project} ${service} --at ${at} --host ${host}`

export const unfinishedRestore = (project: string, restore: RestoreRecord): Refusal =>
  new Refusal(
    `the restore of ${restore.service} on ${restore.host} is unfinished, and its data there may be incomplete. Do not start its containers. ` +
      `Run \`${restoreCommand(project, restore)}\`. If ${restore.host} has failed, name another host.`,
  )

/** Higher than any earlier epoch, even if the record was lost. */
export const nextEpoch = (now: number, ...earlier: number[]): number =>
  Math.max(Math.floor(now / 1000), ...earlier.map((epoch) => epoch + 1))
