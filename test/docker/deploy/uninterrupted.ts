/** Updates, broken versions and a drain under load. The tests depend on their order. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { addresses, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { healthcheck, ProxiedSite, program, webService, withoutFailedRequests } from './proxied-site.ts'

interface Scenario {
  replicas: 1 | 3
  updates: number
  /** The Traefik of join.sh runs on host1. */
  hasTraefik?: boolean
}

const migration =
  "console.log('migrating to ' + process.env.VERSION); process.exitCode = +(process.env.VERSION === 'unmigratable')"

/** One replica is an unedited file with a `container_name` and no health check. Three replicas have `update_config` and a health check. */
export function uninterruptedTests(cluster: DeployCluster, { replicas, updates, hasTraefik }: Scenario): void {
  const isUnedited = replicas === 1
  const name = isUnedited ? 'news-desk' : 'atlas_3'
  const rolling = { healthcheck, deploy: { replicas, update_config: { order: 'start-first' } } }
  const routed = {
    ports: ['8000'],
    labels: ['traefik.enable=true', `traefik.http.routers.site.rule=Path(\`/${name}\`)`],
  }
  const urls = () => [site.url, ...(hasTraefik ? [`http://${addresses.host1}/${name}`] : [])]
  const underLoad = (work: () => Promise<unknown>) => withoutFailedRequests(cluster, urls(), work)
  const forEachProxy = (versions: string[]) => urls().map(() => versions)
  const latest = `v${updates}`
  let site: ProxiedSite

  before(async () => {
    site = new ProxiedSite(cluster, name, 8080 + replicas, {
      web: {
        ...webService,
        ...(isUnedited ? { container_name: 'frontpage' } : rolling),
        ...(hasTraefik && routed),
        depends_on: { migrate: { condition: 'service_completed_successfully' } },
      },
      migrate: { ...program(migration), environment: webService.environment },
    })
    if (isUnedited) site.write('.env', 'ROLLCALL_ROLLING=1\n')
    await site.launch('v0')
    for (const url of urls()) await until(url, () => cluster.type(`curl -fsS --noproxy '*' '${url}?[1-6]'`))
  })
  after(() => site.compose('down -t 0'))

  it('fails no request in several updates', async () => {
    const others = () => site.containers().filter(({ service }) => service === 'nginx')
    const [before, names] = [others(), site.webContainers().map(({ name }) => name)]
    const versions = Array.from({ length: updates + 1 }, (_, at) => `v${at}`)
    const seen = await underLoad(async () => {
      for (const version of versions.slice(1)) await site.up(version)
    })
    assert.deepEqual(seen, forEachProxy(versions))
    assert.deepEqual(others(), before)
    assert.deepEqual(
      site.webContainers().map(({ name }) => name),
      names,
    )
  })

  it('fails no request when a version is broken, and shows the log', async () => {
    const before = site.webContainers()
    const faults = {
      unmigratable: ['exited with status 1', 'migrating to unmigratable'],
      crashing: ['the configuration is invalid'],
      ...(isUnedited ? { deaf: ['port 8000', 'starting deaf'] } : { unhealthy: ['unhealthy', 'starting unhealthy'] }),
    }
    const seen = await underLoad(async () => {
      for (const [version, facts] of Object.entries(faults)) {
        const options = version === 'deaf' ? '--wait-timeout 5' : ''
        assertMentions(
          await site.refused(`up -d ${options}`, `VERSION=${version}`),
          `previous version: ${before.map(({ name }) => name).join(', ')}`,
          ...facts,
        )
        assert.deepEqual(site.webContainers(), before)
      }
    })
    assert.deepEqual(seen, forEachProxy([latest]))
    const listed = await site.compose("ps web --format '{{.Name}} {{.State}}'")
    assert.deepEqual(
      listed.split('\n'),
      before.map(({ name }) => `${name} running`),
    )
  })

  it('fails no request in a drain', async () => {
    const host = isUnedited ? 'host1' : 'host2'
    try {
      const seen = await underLoad(async () => {
        const { code, output } = await cluster.start(`docker rollcall drain ${host}`).result
        // nginx stays on host1, because it has a fixed port.
        assert.equal(code, host === 'host1' ? 3 : 0, output)
      })
      assert.deepEqual(seen, forEachProxy([latest]))
      assert.deepEqual(
        site.webContainers().map((each) => each.state === 'running' && each.host !== host),
        Array(replicas).fill(true),
      )
    } finally {
      await cluster.type(`docker rollcall undrain ${host}`)
    }
  })
}
