/** Rolling updates of services that must not run twice, their pace, and interruptions. The tests depend on their order. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { addresses, type HostName, until } from '../hosts.ts'
import { followLifeEvents } from '../life-events.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'
import { healthcheck, ProxiedSite, webService, withoutFailedRequests } from './proxied-site.ts'

/** The starts and ends of the project's containers on a host during `work`, such as "start die". */
async function lifeEvents(project: Project, host: HostName, work: () => Promise<unknown>): Promise<string> {
  const events = followLifeEvents(project.cluster.hosts, [host], project.name)
  await work()
  return events()
    .map(({ action }) => action)
    .join(' ')
}

export function exclusiveServiceTests(cluster: DeployCluster): void {
  const app = new Project(cluster, 'old-wiki')
  const up = (version: string) => app.compose('up -d 2>&1', `VERSION=${version}`)
  const serves = (version: string) =>
    until(
      `${version} responds`,
      async () => (await cluster.type(`curl -fsS --noproxy '*' ${addresses.host2}:8090`)) === version,
    )

  before(async () => {
    const deploy = { update_config: { order: 'start-first' } }
    const web = {
      ...webService,
      container_name: 'wiki',
      restart: 'always',
      ports: ['8090:8000'],
      volumes: ['pages:/pages'],
      deploy,
    }
    app.write('compose.yml', { services: { web }, volumes: { pages: {} } })
    app.place({ web: 'host2' })
    await up('v1')
    await serves('v1')
  })
  after(() => app.compose('down -v -t 0'))

  it('says in the plan that the service never runs twice', async () =>
    assert.match(
      await cluster.type(`cd ${app.directory}; docker rollcall plan`),
      /^web +stop-first .*never runs twice.*_pages$/m,
    ))

  it('stops the previous container first', async () => {
    assert.equal(
      await lifeEvents(app, 'host2', async () => assertMentions(await up('v2'), 'stops before', '_pages')),
      'die start',
    )
    await serves('v2')
  })

  it('starts the previous container again if the new one exits', async () => {
    const identities = () => app.containers().map(({ id, name, state }) => ({ id, name, state }))
    const before = identities()
    assertMentions(await app.refused('up -d', 'VERSION=crashing'), 'the configuration is invalid')
    assert.deepEqual(identities(), before)
    await serves('v2')
  })

  it('runs only the new container after a power cut during the update', async () => {
    const update = cluster.start(app.command('up -d', 'VERSION=deaf'))
    const states = () => app.containers(['host2']).map(({ name, state }) => `${name} ${state}`)
    const expected = ['wiki.rollcall-starting running', 'wiki.rollcall-stopping exited']
    await until('the new container runs', () => `${states()}` === `${expected}`)
    cluster.hosts.hosts('kill', 'host2')
    assert.notEqual((await update.result).code, 0)
    cluster.boot('host2')
    await cluster.untilRecovered()
    assert.deepEqual(states(), expected)
    await up('v3')
    await serves('v3')
  })

  it('leaves a new container running that may be converting the data', async () => {
    assertMentions(await app.refused('up -d --wait-timeout 3', 'VERSION=deaf'), 'port 8000', 'new container stays')
    assert.deepEqual(
      app.containers().map(({ name, state }) => `${name} ${state}`),
      ['wiki running'],
    )
    assertMentions(await app.compose('logs'), 'starting deaf')
  })
}

export function paceTests(cluster: DeployCluster): void {
  const names = ['forum-web-1', 'forum-web-2', 'forum-web-3']
  const containerNames = () => site.webContainers().map(({ name }) => name)
  let site: ProxiedSite

  before(async () => {
    const update_config = { order: 'start-first', parallelism: '$PARALLELISM', delay: '$DELAY' }
    const web = {
      ...webService,
      healthcheck,
      labels: { 'rollcall.host': 'host1' },
      deploy: { replicas: 3, update_config },
    }
    site = new ProxiedSite(cluster, 'forum', 8091, { web })
    site.write('.env', 'PARALLELISM=0\nDELAY=0s\n')
    await site.launch('v1')
  })
  // Docker 20.10 can lose count of a network's endpoints under parallel changes, and then refuses to remove the network.
  after(() => site.compose('rm --stop --force'))

  it('replaces as many containers at a time as parallelism allows', async () => {
    const update = () => site.compose('up -d --wait', 'VERSION=v2 PARALLELISM=2')
    assert.equal(await lifeEvents(site, 'host1', update), 'start start die die start die')
  })

  it('lets a long request finish', async () => {
    const update = cluster.start(site.command('up -d', 'VERSION=v3'))
    await until('the successors start', () => containerNames().length > 3)
    const responses = await Promise.all([1, 2, 3].map(() => site.get('slow')))
    assert.equal((await update.result).code, 0)
    assert.ok(responses.includes('v2'), `${responses}`)
  })

  it('moves a pool of keep-alive connections without cutting a response', async () => {
    const update = async () => assert.doesNotMatch(await site.up('pooled'), /Warning/)
    const seen = await withoutFailedRequests(cluster, [`${site.url}pooled/`, `${site.url}pooled/streamed`], update)
    assert.deepEqual(seen, [
      ['v3', 'pooled'],
      ['v3.', 'pooled.'],
    ])
  })

  it('waits for the delay, and keeps all containers serving after Ctrl-C', async () => {
    await withoutFailedRequests(cluster, [site.url], async () => {
      const [first, ...others] = site.webContainers()
      const update = await cluster.background(`(${site.command('up -d', 'VERSION=v4 PARALLELISM=1 DELAY=1h')})`)
      const kept = () => site.webContainers().filter(({ id }) => [first, ...others].some((each) => each?.id === id))
      await until('one container is replaced', () => kept().length === 2 && /Started/.test(update.output()))
      await update.stop()
      assert.equal(kept().length, 2)
      assert.deepEqual(containerNames(), names)
    })
  })

  for (const phase of ['starting', 'stopping']) {
    it(`continues after the plugin was killed in the phase ${phase}`, async () => {
      const seen = await withoutFailedRequests(cluster, [site.url], async () => {
        const running = `docker ps -q --filter name=rollcall-${phase}`
        await cluster.type(
          `set -m; (${site.command('up -d', `VERSION=${phase}`)}) &
           until [[ -n $(${running}) ]]; do kill -0 $! || exit; done; kill -KILL -- -$!`,
        )
        assertMentions(await site.up(phase), 'interrupted update')
        assert.deepEqual(containerNames(), names)
      })
      assert.equal(seen[0]?.at(-1), phase)
    })
  }
}
