/**
 * The project of `released-project.ts` with two revisions, backups and an armed standby. The recorder and the
 * upgrade test share this project. `db` is backed up once on host2 in revision 1, and twice on host3 in revision 2. Its last row is in no backup.
 */
import assert from 'node:assert/strict'
import { S3Server } from '../backups/s3-server.ts'
import { untilOwnership } from '../failover/worker.ts'
import type { HostName } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { ReleasedProject } from './released-project.ts'

export interface KnownBackup {
  /** As `backup now` prints it. */
  time: string
  revision: number
  /** The host that has the backup. S3 has every backup. */
  receiver: HostName
  rows: readonly string[]
}

export class RecoverableProject extends ReleasedProject {
  readonly s3: S3Server
  /** Oldest first, without the scheduled backups. */
  readonly backups: KnownBackup[] = []
  readonly #interval: string

  /** @param interval of the scheduled backups, at most 1h */
  constructor(cluster: DeployCluster, name: string, interval: string) {
    super(cluster, name)
    this.s3 = new S3Server(cluster.hosts)
    this.#interval = interval
  }

  protected override async deploy(): Promise<void> {
    const labels = {
      'rollcall.host': 'host2,host3',
      'rollcall.backup': this.#interval,
      'rollcall.failover': 'exclusive',
      'rollcall.max-data-loss': '3h',
    }
    this.write('compose.override.yml', { services: { db: { labels } } })
    await this.s3.start()
    await this.cluster.type(`${this.s3.credentials} docker rollcall backup target ${this.s3.url}`)
    await this.deployVersion(1)
    this.addRow()
    await this.#backUp(1, 'host3')

    await this.deployVersion(2)
    await this.moveDatabase('host3')
    this.addRow()
    await this.#backUp(2, 'host2')
    this.addRow()
    await this.#backUp(2, 'host2')
    this.addRow()
    await this.untilArmed('host3')
  }

  /** Changes a variable of both services, the secret and the read-only directory. */
  async deployVersion(version: number): Promise<void> {
    this.write('.env', `VERSION=${version}\n`)
    this.write('password.txt', `password ${version}`)
    this.write('site/index.html', `page ${version}`)
    await this.compose('up -d --wait')
  }

  untilArmed(owner: HostName): Promise<void> {
    return untilOwnership(this.cluster, `${this.name}/db`, { owner, isArmed: true })
  }

  /** Stops the S3 server and the hosts. */
  stop(): void {
    this.s3.stop()
    this.cluster.stop()
  }

  async #backUp(revision: number, receiver: HostName): Promise<void> {
    const output = await this.cluster.type(`docker rollcall backup now ${this.name}`)
    const time = /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output)
    this.backups.push({ time, revision, receiver, rows: this.rows })
  }
}
