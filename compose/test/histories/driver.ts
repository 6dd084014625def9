/** What a history needs of a cluster. A driver observes the engines and the disks directly, never through the plugin. */
import type { OverviewShape } from 'registry/overview'
import type { ProjectFile } from '../project-file.ts'

export interface Mount {
  /** The source in the Compose file, such as `v1` or `./d2/d3`. */
  source: string
  target: string
  /** The content of the file `stamp`, or ''. */
  stamp: string
}

export interface Container {
  service: string
  host: string
  image: string
  isRunning: boolean
  /** The label `rollcall.backup`. */
  interval: string | undefined
  /** Only the writable mounts. */
  mounts: Mount[]
  /** Whether something else has taken the place of the read-only file. */
  lacksSettings: boolean
}

export interface Outcome {
  status: number
  output: string
}

export interface Driver {
  readonly project: string
  readonly targetUrl: string
  /** Whether the project has `x-rollcall: {failover: true}` instead of labels. */
  readonly hasFailover?: boolean
  /** Missing on real hosts, which share this machine's clock, and start scheduled backups in the middle of any step. */
  readonly simulation?: {
    setClockError(host: string, error: number): void
    /** Without running the schedules. */
    skip(duration: number): void
    /** @param hasSameDisks whether the new hosts begin with copies of the repositories on the present hosts */
    secondCluster(hasSameDisks?: boolean): Driver
    status(): Promise<OverviewShape>
    /** Runs `restore --to`, which takes no time. @returns the stamp in each mount, by its target */
    fetch(service: string, time: string): Promise<Record<string, string>>
    /** Takes a snapshot of the host's disk. @returns a function that reboots the host with that snapshot */
    saveDisk(host: string): () => Promise<void>
    /** Other files take the free space of the host's disk, or give it back. */
    setDiskFull(host: string, isFull: boolean): void
  }
  now(): number
  /** Writes the Compose file, and the file `settings`. */
  define(file: ProjectFile, settings: string): void
  /** @param line without `docker rollcall` @param duringMigration runs before the job `migrate` ends */
  type(line: string, duringMigration?: () => Promise<void>): Promise<Outcome>
  /** The containers on the running hosts. */
  observe(): Container[]
  write(service: string, mount: Mount): void
  /** Returns when these services, whose interval is `1m`, have had time for a backup. */
  runSchedules(services: string[]): Promise<void>
  /** Removes the unused volumes. */
  prune(): void
  cutPower(host: string): Promise<void>
  setTargetHanging(isHanging: boolean): Promise<void>
  close(): Promise<void>
}

/** Translates the name of a volume, or a path on a host, to `Mount.source`. */
export const sourceOf = (name: string): string => name.replace(/^.*\/files\//, './').replace(/^[\w-]+_/, '')
