/** A backup is one moment of a project, with the version that ran. */
import assert from 'node:assert/strict'
import { byEffort } from '../../effort.ts'
import { assertMentions } from '../../mentions.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, until } from '../hosts.ts'

const labels = { 'rollcall.backup': '1d' }
const idle = { image: 'rollcall/redis', user: 'root', init: true, command: 'sleep 1d', healthcheck: { disable: true } }

export function momentTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const album = new Project(cluster, 'album')
  const inApp = (words: string, options = '') =>
    hosts.type('host2', `docker exec ${options} album-app-1 sh -ec '${words}'`)
  const rowCount = () => Number(inApp('redis-cli -h db llen rows'))

  /** @returns the number of rows */
  function assertConsistent(): number {
    const rows = inApp('redis-cli -h db lrange rows 0 -1').split('\n')
    const files = new Set(inApp('find /uploads -type f -exec cat {} +').split('\n'))
    assert.deepEqual(
      rows.filter((row) => !files.has(row)),
      [],
    )
    assert.ok(files.size <= rows.length + 1, `${files.size} files for ${rows.length} rows`)
    return rows.length
  }

  before(async () => {
    const command = 'redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always'
    const healthcheck = { test: 'redis-cli -e llen rows', interval: '1s', retries: 60 }
    const db = { ...idle, labels, command, healthcheck, volumes: ['rows:/data'] }
    const volumes = ['uploads:/uploads', './motd:/motd:ro']
    const app = { ...idle, labels, healthcheck: { ...healthcheck, test: 'true' }, volumes, secrets: ['key'] }
    const secrets = { key: { file: './key' } }
    album.write('compose.yml', { services: { app, db }, volumes: { rows: {}, uploads: {} }, secrets })
    album.write('motd', 'welcome\n')
    album.write('key', 'secret\n')
    album.place({ app: 'host2', db: 'host2' })
    await album.compose('up -d --wait')
  })

  it('never restore a row that names a missing file', async function () {
    // This test runs up to 20 commands.
    this.timeout(3 * this.timeout())
    const store = 'echo $n >/uploads/$n; redis-cli -h db rpush rows $n; sleep 0.02'
    inApp(`n=0; while n=$((n + 1)); do ${store}; done >/dev/null`, '-d')
    const backups: { at: string; rows: number }[] = []
    while (backups.length < byEffort(3, 10)) {
      const rows = rowCount() + 1
      await until('the application adds a row', () => rowCount() >= rows)
      const output = await cluster.type('docker rollcall backup now album')
      backups.push({ rows, at: /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output) })
    }
    for (const [index, { at, rows }] of backups.entries()) {
      await cluster.type(`docker rollcall restore --yes album --at ${at}`)
      const count = assertConsistent()
      assert.ok(count >= rows && count < (backups[index + 1]?.rows ?? Infinity), `${count} rows at ${at}`)
    }
  })

  it('bring back the containers, the network, the secret and the files after `down` and a prune', async () => {
    const rows = rowCount()
    await cluster.type('docker rollcall backup now album')
    await album.compose('down')
    const prune = 'docker volume prune --force --filter label=com.docker.compose.project=album'
    hosts.type('host2', `${prune} ${hosts.engineRelease() < 23 ? '' : '--all'}`)
    hosts.type('host2', 'rm -rf /var/lib/rollcall-projects/album')
    assert.deepEqual([album.containers(), album.resources('volume'), album.resources('network')], [[], [], []])
    await cluster.type('docker rollcall restore --yes album')
    assert.deepEqual(album.layout(), { app: 'host2', db: 'host2' })
    assert.deepEqual([assertConsistent(), inApp('cat /motd /run/secrets/key')], [rows, 'welcome\nsecret'])
    await album.compose('up -d --wait')
    assert.equal(assertConsistent(), rows)
    await album.compose('down --volumes')
  })
}

export function migrationTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const crm = new Project(cluster, 'crm')
  const inDb = (words: string) => hosts.type(crm.layout().db as HostName, `docker exec crm-db-1 sh -ec '${words}'`)
  /** The version of the image, the format of the data, and the rows. */
  const state = () => inDb('echo $(cat /version /data/format /data/rows)')

  before(async () => {
    // Each version converts the data when it starts, and cannot read a later format.
    const script = 'grep -sqx 2 /data/format && grep -qx 1 /version && exit 1; cp /version /data/format; exec sleep 1d'
    const healthcheck = { test: 'grep -qf /version /data/format', interval: '1s', retries: 60 }
    const db = {
      ...idle,
      image: 'crm:$TAG',
      command: ['sh', '-c', script],
      healthcheck,
      labels,
      volumes: ['data:/data'],
    }
    const migrate = { ...idle, command: 'test $TAG = 1', depends_on: { db: { condition: 'service_healthy' } } }
    const web = { ...idle, depends_on: { migrate: { condition: 'service_completed_successfully' } } }
    crm.write('compose.yml', { services: { db, migrate, web }, volumes: { data: {} } })
    crm.write('Dockerfile', 'FROM node:26-bookworm-slim\nCOPY version /\n')
    for (const version of ['1', '2']) {
      crm.write('version', `${version}\n`)
      await cluster.type(`docker build --tag crm:${version} crm`)
    }
    await crm.compose('up -d', 'TAG=1')
  })

  it('let `rollback --with-data` return to the image and the data from before the update', async () => {
    inDb('echo before >>/data/rows')
    await crm.refused('up -d', 'TAG=2')
    inDb('echo after >>/data/rows')
    await cluster.type('docker rollcall backup now crm')
    assert.equal(state(), '2 2 before after')
    assertMentions(await cluster.type('docker rollcall rollback --yes --with-data crm'), 'crm_data')
    assert.equal(state(), '1 1 before')
  })

  it('are restored on another host with the image that wrote the data', async () => {
    await crm.refused('up -d', 'TAG=2')
    await cluster.type('docker rollcall backup now crm')
    const host = crm.layout().db === 'host3' ? 'host2' : 'host3'
    await cluster.type(`docker rollcall restore --yes crm db --host ${host}`)
    assert.deepEqual([crm.layout().db, state()], [host, '2 2 before'])
    await crm.compose('down --volumes', 'TAG=2')
  })
}
