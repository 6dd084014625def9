/** S3 and SFTP with real servers, and the manual's steps for a restore without any cluster. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Ledger } from '../deploy/ledger.ts'
import { addresses, root, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'

const s3 = 's3:http://10.0.77.1:9000/backups'
const credentials = 'AWS_ACCESS_KEY_ID=shop AWS_SECRET_ACCESS_KEY=s3cr3t-of-the-shop'

export function targetTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const shop = new Ledger(cluster, 'shop')
  const folder = `${dirname(hosts.disk('host1'))}/targets`
  const sftp = `sftp:root@${addresses.host3}:${folder}/sftp`
  const status = () => cluster.network.registry('host1', 'status')
  let server: ChildProcess | undefined

  async function startS3(): Promise<void> {
    const rclone = [
      hosts.must(['scripts/tools/peer-s3.sh']).trim(),
      'serve',
      's3',
      `${folder}/s3`,
      '--config=/dev/null',
    ]
    const options = ['--addr=10.0.77.1:9000', '--auth-key=shop,s3cr3t-of-the-shop']
    server = spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...rclone, ...options], { stdio: 'ignore' })
    await until(
      'the S3 server responds',
      () => behindSwitch(hosts, 'curl', '-s', '--noproxy', '*', 'http://10.0.77.1:9000').code === 0,
    )
  }

  before(async () => {
    mkdirSync(`${folder}/s3/backups`, { recursive: true })
    await startS3()
    shop.define().write('.env', 'ROLLCALL_BACKUP=1d\n')
    await shop.startOn('host2')
  })
  after(async () => {
    server?.kill()
    // A failed test must not leave its targets to the next group.
    await cluster.type('docker rollcall backup target | xargs -rn1 docker rollcall backup target --remove')
  })

  it('are refused with wrong credentials', async () => {
    assertMentions(
      await cluster.refused(`${credentials}-wrong docker rollcall backup target ${s3}`),
      'rejects the credentials',
    )
    assertMentions(
      await cluster.refused(`docker rollcall backup target --identity ${cluster.sshFolder}/host ${sftp}`),
      'rejects the credentials',
    )
    assert.equal(await cluster.type('docker rollcall backup target'), '')
  })

  it('receive each backup, and keep their secrets out of the registry', async () => {
    await cluster.type(`${credentials} docker rollcall backup target ${s3}`)
    await cluster.type(`docker rollcall backup target --identity ${cluster.sshFolder}/user ${sftp}`)
    assertMentions(await cluster.type('docker rollcall backup now shop'), 'host1', s3, sftp)
    assertMentions(await cluster.type('docker rollcall backup ls shop'), `host1, ${s3}, ${sftp}`)
    const password = await cluster.type('docker rollcall backup password')
    const logs = `find ${hosts.disk('host1')}/data/volumes/*registry-data/_data/raft -type f -exec cat {} + | tr -cd '[:print:]'`
    const stored = hosts.try('host1', logs).stdout
    assertMentions(stored, 'rollcall/deploy/backup-settings')
    const keyLine = readFileSync(`${cluster.sshFolder}/user`, 'utf8').split('\n')[3]!
    for (const secret of [password, 's3cr3t-of-the-shop', keyLine]) assert.ok(!stored.includes(secret), secret)
  })

  it('fail one at a time, as a problem of the cluster', async () => {
    server?.kill()
    assertMentions(
      await cluster.refused('docker rollcall backup now shop'),
      `Backed up db to host1 and ${sftp}`,
      `to ${s3} has failed`,
      'connection refused',
    )
    await until(
      'status reports the failure',
      () => status().code !== 0 && status().output.includes(`The backup of shop-db to ${s3} has failed`),
    )
    await startS3()
    shop.addRow()
    await cluster.type('docker rollcall backup now shop')
    await until('status reports no problem', () => status().code === 0)
  })

  it("restore the data when the other host's copy is damaged", async () => {
    hosts.type('host1', 'find /var/lib/rollcall-backups/shop.db/data -type f -exec truncate -s 100 {} +')
    const output = await cluster.type('docker rollcall restore --yes shop db 2>&1')
    assertMentions(output, 'Trying another copy', `from ${s3}`)
    shop.assertRows()
  })

  it("are enough for the manual's steps after the loss of the whole cluster", async () => {
    const password = await cluster.type('docker rollcall backup password')
    await shop.compose('down --volumes')
    for (const url of [s3, sftp]) await cluster.type(`docker rollcall backup target --remove ${url}`)
    const page = readFileSync(`${root}/docs/guides/backups.md`, 'utf8')
    const steps =
      /## Restore with plain restic.*?```console\n(.*?)```/s.exec(page)?.[1]?.match(/(?<=^ *\$ ).*/gm) ?? assert.fail()
    const script = steps
      .join('\n')
      .replace('s3:s3.amazonaws.com/my-backups', s3)
      .replace('PASSWORD_THAT_YOU_SAVED', password)
    const path = `PATH=${hosts.must(['scripts/tools/peer-restic.sh']).trim()}:$PATH RESTIC_CACHE_DIR=/var/local/restic-cache`
    await cluster.type(`set -e; export ${credentials} ${path}\n${script}`)
    const words = `docker run -d --name plain -u 0 -v /var/local/restored/data/_data:/data rollcall/redis redis-server --dir /data --appendonly yes`
    hosts.type('host1', words)
    await until(
      'Redis has the rows',
      () => hosts.type('host1', 'docker exec plain redis-cli lrange rows 0 -1') === 'row0\nrow1',
    )
    hosts.type('host1', 'docker rm -f plain')
  })
}
