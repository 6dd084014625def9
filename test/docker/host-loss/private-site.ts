/** A second project serves the path /wiki from an internal network, which at first only host2 has. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { type EntryCluster, siteName } from './entry-cluster.ts'

const server = {
  ...program('http.createServer((_, response) => response.end(process.env.VERSION)).listen(8000)'),
  ...{ restart: 'unless-stopped', expose: ['8000'] },
}
const labels = {
  'traefik.enable': 'true',
  'traefik.http.routers.wiki.rule': `Host(\`${siteName}\`) && PathPrefix(\`/wiki\`)`,
}

export function privateSiteTests(cluster: EntryCluster): void {
  const { hosts } = cluster
  const wiki = new Project(cluster, 'wiki')

  async function deploy(VERSION: string, host: HostName, ports: string[] = []): Promise<void> {
    const web = {
      ...server,
      labels,
      ports,
      environment: { VERSION },
      deploy: { update_config: { order: 'start-first' } },
    }
    wiki.write('compose.yml', {
      services: { web, db: server },
      networks: { default: { internal: ports.length === 0 } },
    })
    wiki.place({ web: host, db: 'host2' })
    await wiki.compose('up -d')
    await until(`every proxy serves version ${VERSION}`, () =>
      names.every((each) => cluster.visit('/wiki', addresses[each]).stdout === VERSION),
    )
  }

  async function assertUninterrupted(work: () => Promise<unknown>): Promise<void> {
    const visits = await cluster.withVisitors(
      async (untilServed) => {
        await work()
        await untilServed()
      },
      { rate: 20, pathPrefix: '/wiki' },
    )
    assert.deepEqual(
      visits.filter(({ failure }) => failure !== ''),
      [],
    )
  }

  it('is served by every proxy, also on hosts that lack its network', async () => {
    await deploy('1', 'host2')
    assert.deepEqual(wiki.resources('network'), ['host2 wiki_default'])
    assert.equal(hosts.type('host2', 'docker port wiki-web-1'), '')
  })

  it('is reached only by Traefik, which reaches no other service of the project', () => {
    const reaches = (host: HostName, network: string, service: string): string => {
      const format = '{{.NetworkSettings.Networks.wiki_default.IPAddress}}'
      const address = hosts.type('host2', `docker inspect --format '${format}' wiki-${service}-1`)
      const probe = `timeout 2 bash -c "</dev/tcp/${address}/8000" 2>/dev/null && echo yes || echo no`
      return hosts.type(host, `docker run --rm --network ${network} --entrypoint bash ${server.image} -c '${probe}'`)
    }
    assert.equal(reaches('host2', 'container:wiki-web-1', 'db'), 'yes')
    for (const host of ['host1', 'host2'] as const) {
      const fromTraefik = ['web', 'db'].map((service) => reaches(host, 'container:rollcall-traefik', service))
      const fromOthers = ['bridge', 'rollcall', 'blog_default'].map((network) => reaches(host, network, 'web'))
      assert.deepEqual(
        [fromTraefik, fromOthers],
        [
          ['yes', 'no'],
          ['no', 'no', 'no'],
        ],
        host,
      )
    }
  })

  it("fails no request while the private network's containers restart", async () => {
    await cluster.moveAddressTo('host1')
    await assertUninterrupted(async () => {
      for (const host of ['host1', 'host2'] as const)
        hosts.type(host, 'docker restart $(docker ps -qf label=com.docker.compose.service=network)')
      await cluster.untilServing()
    })
  })

  it("fails no request during an update, or a move to the proxy's host", async () => {
    await assertUninterrupted(async () => {
      await deploy('2', 'host2')
      await deploy('3', 'host1')
    })
    assert.deepEqual(wiki.layout(), { db: 'host2', web: 'host1' })
  })

  it('keeps its visitors when a staging copy has the same labels, until the copy has the advised labels', async () => {
    const staging = new Project(cluster, 'staging')
    staging.write('compose.yml', { services: { web: { ...server, labels, environment: { VERSION: 'staging' } } } })
    const refusal = await staging.refused('up -d')
    assertMentions(refusal, `${siteName}/wiki`, 'project wiki')
    assert.deepEqual(staging.containers(), [])
    const [advice = ''] = /^services:\n( .*\n?)+/m.exec(refusal) ?? []
    const rule = `Host(\`${siteName}\`) && PathPrefix(\`/staging\`)`
    staging.write('compose.override.yml', advice.replace(/Host\(.*\)/, rule))
    await staging.compose('up -d')
    await until('Traefik serves the copy', () => cluster.visit('/staging').stdout === 'staging')
    for (let visit = 0; visit < 4; visit++) assert.equal(cluster.visit('/wiki').stdout, '3')
    await staging.compose('down')
  })

  it('is served at its private address although it publishes its port', async () => {
    await wiki.compose('down')
    await deploy('4', 'host2', ['8000'])
    const address = hosts.type(
      'host2',
      "docker inspect --format '{{.NetworkSettings.Networks.wiki_default.IPAddress}}' wiki-web-1",
    )
    assertMentions(cluster.network.registry('host1', 'services wiki-web').output, `${address}:8000`)
    await wiki.compose('down')
    await cluster.untilServing()
  })
}
