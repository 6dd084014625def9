/** Docker gives an empty volume the owner of the image's directory, which the doubles only imitate. */
import assert from 'node:assert/strict'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, until } from '../hosts.ts'
import { untilMirrored } from './mirror.ts'
import { untilOwnership } from './worker.ts'

export function disposableTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const gallery = new Project(cluster, 'gallery')
  /** The image has a file in /cache, and an empty /spool. Only /spool is ordinary data. */
  const directories = '/cache /spool /thumbnails'
  const run = (host: HostName, words: string, user = '1234') =>
    hosts.type(host, `docker exec --user ${user} gallery-web-1 sh -c '${words}'`)
  const setOwners = () => run('host2', `chown 1234:4321 ${directories} /photos && chmod 2750 ${directories}`, 'root')
  const untilArmed = (owner: HostName) => untilOwnership(cluster, 'gallery/_data', { owner, isArmed: true })

  async function deploy(failover: object): Promise<void> {
    const web = {
      image: 'gallery-web',
      build: '.',
      user: '1234',
      init: true,
      healthcheck: { disable: true },
      entrypoint: 'sleep 1d',
      restart: 'always',
      labels: { 'rollcall.host': 'host2,host3' },
      volumes: ['photos:/photos', 'cache:/cache', 'spool:/spool', './thumbnails:/thumbnails'],
    }
    const data = { photos: 'write-once', cache: 'disposable', './thumbnails': 'disposable' }
    const volumes = { photos: {}, cache: {}, spool: {} }
    gallery.write('compose.yml', { services: { web }, volumes, 'x-rollcall': { ...failover, backup: '1h', data } })
    gallery.write('Dockerfile', 'FROM rollcall/redis\nUSER root\nRUN mkdir /cache /spool && echo image >/cache/seed\n')
    await gallery.compose('up -d')
  }

  /** Leaves a file in each disposable directory. */
  async function assertStartsEmpty(host: HostName): Promise<void> {
    await until(`web runs on ${host}`, () => gallery.layout().web === host)
    assert.deepEqual(run(host, `stat -c "%n %u:%g %a" ${directories}`).split('\n'), [
      '/cache 1234:4321 2750',
      '/spool 1234:4321 2750',
      '/thumbnails 1234:4321 2750',
    ])
    assert.equal(run(host, `find ${directories} -mindepth 1`), '/cache/seed')
    assert.equal(run(host, 'cat /photos/first'), 'photo')
    run(host, 'touch /cache/page /thumbnails/small')
  }

  it('starts empty after a handover, with the owner that the service has set', async () => {
    await deploy({ failover: true, 'takeover-after': '20s' })
    setOwners()
    run('host2', 'echo photo >/photos/first && touch /cache/page /thumbnails/small')
    await untilArmed('host2')
    await cluster.type('docker rollcall failover --yes gallery')
    await assertStartsEmpty('host3')
  })

  it('starts empty after a takeover', async () => {
    await untilArmed('host3')
    await untilMirrored(gallery, 'host2')
    hosts.hosts('kill', 'host3')
    await until('host2 has taken over', () => gallery.containers(['host2'])[0]?.state === 'running')
    cluster.boot('host3')
    await cluster.untilRecovered()
    await untilArmed('host2')
    await assertStartsEmpty('host2')
  })

  it('starts empty after a move, and sets an old cache aside', async () => {
    await deploy({})
    // Compose has created the container again.
    setOwners()
    const oldCache = hosts.type(
      'host3',
      "docker volume inspect -f '{{.Mountpoint}}' $(docker volume create gallery_cache)",
    )
    hosts.type('host3', `touch ${oldCache}/stale`)
    assert.match(await cluster.type('docker rollcall move --yes gallery web host3'), /copied before the stop/)
    await assertStartsEmpty('host3')
  })

  it('starts empty after a restore on the same host', async () => {
    await cluster.type('docker rollcall backup now gallery')
    await cluster.type('docker rollcall restore --yes gallery')
    await assertStartsEmpty('host3')
  })

  it('starts empty after a restore on another host', async () => {
    await cluster.type('docker rollcall restore --yes --host host2 gallery')
    await assertStartsEmpty('host2')
  })

  it("gets the image's owner from Docker alone, if its volume is empty at the creation of a container", async () => {
    hosts.type(
      'host2',
      'docker rm $(docker create -v gallery_spool:/spool $(docker inspect -f {{.Image}} gallery-web-1))',
    )
    assert.equal(run('host2', 'stat -c "%u:%g %a" /spool'), '0:0 755')
    await gallery.compose('down --volumes')
  })
}
