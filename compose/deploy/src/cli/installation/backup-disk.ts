/** The restic repositories that a host has received, as files. Needs neither their password nor a certain release on the host. */

export interface StoredRepository {
  /** Below `repositoriesDirectory`. */
  path: string
  name: string
  snapshotIds: string[]
}

export interface BackupDisk {
  repositories(): Promise<StoredRepository[]>
  /** Copies a repository to the path `copiedRepository` of another disk of the same implementation, and keeps the times of its files. */
  send(repository: StoredRepository, destination: this): Promise<void>
  /** Moves the repository that `send` has brought. */
  keepCopy(name: string, path: string): Promise<void>
  /** The project's file with `x-rollcall.keep-backups`. Empty if there is no such file. */
  readRetention(project: string): Promise<string>
  writeRetention(project: string, text: string): Promise<void>
}
