/** A recovery drill. The same hosts stand for the spare cluster, after they have lost all that the plugin has stored. */
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Ledger } from '../deploy/ledger.ts'
import { type HostName, names } from '../hosts.ts'
import { S3Server } from './s3-server.ts'

export function drillTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const s3 = new S3Server(hosts)
  const books = new Ledger(cluster, 'books')
  const objects = () => readdirSync(s3.bucket, { recursive: true }).sort()
  let password: string

  before(async () => {
    await s3.start()
    await cluster.type(`${s3.credentials} docker rollcall backup target ${s3.url}`)
    books.define().write('.env', 'ROLLCALL_BACKUP=1d\n')
    await books.startOn('host2')
    await cluster.type('docker rollcall backup now books')
    password = await cluster.type('docker rollcall backup password')
    await books.compose('down --volumes')
    for (const host of names) {
      hosts.type(host, 'docker ps -aq --filter name=rollcall-recovery | xargs -r docker rm -f')
      hosts.type(host, 'find /var/lib/rollcall-projects /var/lib/rollcall-backups -mindepth 1 -delete')
    }
    assert.equal(cluster.network.registry('host1', 'kv delete -recurse rollcall/deploy/').code, 0)
  })
  after(() => s3.stop())

  it('are restored without `up` from a read-only target, which stays as it is', async () => {
    const before = objects()
    const variables = `${s3.credentials} ROLLCALL_BACKUP_PASSWORD=${password}`
    await cluster.type(`${variables} docker rollcall backup target --read-only ${s3.url}`)
    await cluster.type('docker rollcall restore --yes books')
    assert.equal(hosts.type(books.layout().db as HostName, 'docker exec books-db-1 redis-cli lrange rows 0 -1'), 'row0')
    await books.compose('up -d --wait')
    books.addRow()
    await cluster.type('docker rollcall backup now books')
    await cluster.type('docker rollcall restore --yes books')
    books.assertRows()
    assert.deepEqual(objects(), before)
    await books.compose('down --volumes')
  })
}
