/** The parts of a unit that the doubles lack: namespaces, the volumes of images, permits and the context. `soak.sh host-loss` has a whole site. */
import assert from 'node:assert/strict'
import type { Ownership } from 'registry/ownership'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, until } from '../hosts.ts'
import { untilMirrored } from './mirror.ts'
import { untilOwnership } from './worker.ts'

export function unitTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const wiki = new Project(cluster, 'wiki')
  const untilUnit = (wanted: Partial<Ownership>) => untilOwnership(cluster, 'wiki/_data', wanted)
  const run = (host: HostName, container: string, words: string) =>
    hosts.type(host, `docker exec wiki-${container} sh -c '${words}'`)
  cluster.serveContext()

  function define(version: string): void {
    const common = {
      image: 'rollcall/redis',
      user: 'root',
      init: true,
      healthcheck: { disable: true },
      command: 'sleep 1d',
      labels: { 'rollcall.host': 'host2,host3' },
    }
    const services = {
      db: {
        ...common,
        image: 'wiki-db',
        build: '.',
        command: 'redis-server --dir /rows --appendonly yes --appendfsync always',
        restart: 'always',
      },
      sidecar: { ...common, network_mode: 'service:db', restart: 'always' },
      web: { ...common, volumes: ['./pages:/pages'], environment: { VERSION: version }, deploy: { replicas: 2 } },
      agent: { ...common, volumes_from: ['web'] },
    }
    wiki.write('compose.yml', { services })
    wiki.write('compose.override.yml', 'x-rollcall: {failover: true, takeover-after: 10m}')
    wiki.write('Dockerfile', 'FROM rollcall/redis\nVOLUME /rows\n')
  }

  async function assertServes(host: HostName, version: string): Promise<void> {
    await until(`the unit runs on ${host}`, () => {
      assert.deepEqual(wiki.layout(), { agent: host, db: host, sidecar: host, web: `${host} ${host}` })
      const answers = [
        run(host, 'sidecar-1', 'redis-cli get row'),
        run(host, 'agent-1', 'cat /pages/a'),
        run(host, 'web-2', 'echo $VERSION'),
      ]
      assert.deepEqual(answers, ['stored', 'page', version])
      return true
    })
  }

  it('is preserved by the context, and handed over with all its data', async () => {
    define('1')
    await wiki.compose('up -d')
    run('host2', 'sidecar-1', 'redis-cli set row stored')
    run('host2', 'web-1', 'echo page >/pages/a')
    define('2')
    await cluster.type(`cd ${wiki.directory} && docker --context rollcall compose up -d`)
    await untilUnit({ isArmed: true, members: ['agent', 'db', 'sidecar', 'web'] })
    await cluster.type('docker rollcall failover --yes wiki')
    await assertServes('host3', '2')
  })

  it('returns after a reboot, with and without restart policies', async () => {
    await untilUnit({ owner: 'host3', isArmed: true })
    hosts.hosts('kill', 'host3')
    cluster.boot('host3')
    await assertServes('host3', '2')
    await cluster.untilRecovered()
  })

  it('keeps its data through `up`, and leaves nothing after `down`', async () => {
    define('3')
    await wiki.compose('up -d')
    await assertServes('host3', '3')
    await untilUnit({ isArmed: true })
    await untilMirrored(wiki, 'host2')
    await wiki.compose('down --volumes')
    const leftovers =
      "docker ps -aq --filter name=rollcall-standby-wiki; find /var/lib/rollcall-projects -name '.rollcall-mirror-*' -o -path '*/mirrors/wiki.json'"
    assert.deepEqual([hosts.type('host2', leftovers), wiki.resources('network')], ['', []])
  })
}
