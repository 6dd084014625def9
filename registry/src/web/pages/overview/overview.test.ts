import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { projectContainer } from '../../../../test/web/sample-projects.ts'
import { SampleSites } from '../../../../test/web/sample-sites.ts'
import { containerMarks } from '../../../api/container-meta.ts'

const services = (number: number) =>
  Array.from({ length: number }, (_, at) => ({ name: `service-${at}`, port: 8000 + at }))

describe('page Overview', () => {
  it('has the first steps with their commands while there is no service', async () => {
    const { text, lines } = await new PageReader().open('')
    matchSnapshot(lines)
    assert.match(text, /docker run -d --name registrator .* docker run -d -p 8080:80/)
  })

  it('shows on each host what runs there, and what happened last', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', port: 8080 }] })
    const { lines } = await reader.open('')
    matchSnapshot(lines)
  })

  it('says once that there is no leader, as other pages do', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    for (const address of ['', 'cluster', 'keys']) {
      const body = String((await reader.render(address)).body)
      const inFrame = body.match(/class="notice warn" role="status"/g)?.length ?? 0
      assert.equal(inFrame, address === 'keys' ? 1 : 0, address)
      matchSnapshot((await reader.open(address)).lead)
    }
  })

  it('counts what answers where there is no room for it, and shows what does not', async () => {
    const reader = new PageReader()
    const failing = { name: 'z', checks: [{ id: 'z', status: 'critical' }] }
    reader.register({ name: 'host1', services: [...services(20), failing] })
    const { lines } = await reader.open('')
    matchSnapshot(lines)
  })

  it('has a line for each of many hosts', async () => {
    const reader = new PageReader()
    for (let number = 1; number <= 20; number++) reader.register({ name: `host${number}`, services: services(2) })
    const text = await reader.read('')
    assert.match(text, /✓ ?host1 ?2\D+✓ ?host2 ?2\D/)
  })
})

describe('projects by host', () => {
  /** The words in each host's cell. */
  async function cells(sites: SampleSites, id: string): Promise<string[]> {
    const [row = ''] = new RegExp(`<tr id="${id}">.*?</tr>`).exec(String((await sites.render('')).body)) ?? []
    return row
      .split('<td>')
      .slice(1)
      .map((cell) => cell.match(/(?<="word">)[^<]*/g)?.join(', ') ?? '')
  }

  it('follow a database from its armed standby through a takeover', async () => {
    const sites = await SampleSites.create()
    const db = () => cells(sites, 'projects/blog/db')
    sites.backUp('host3', {}, { target: 'host1' })
    assert.deepEqual(await db(), ['backup', 'standby', 'healthy'])
    await sites.own('db', { isArmed: false })
    assert.deepEqual(await db(), ['backup', 'standby, not ready', 'healthy, single point of failure'])
    await sites.beginTakeover()
    assert.deepEqual(await db(), ['backup', 'taking over', 'unknown'])
  })

  it('mark a single proxy, and count replicas of which one fails a check of the catalog', async () => {
    const sites = await SampleSites.create({ proxies: ['host2'] })
    assert.deepEqual(await cells(sites, 'proxies'), ['', 'holds 10.0.0.50, single point of failure', ''])
    const second = projectContainer('blog', 'web')
    sites.run('host1', 'blog', 'web', second)
    sites.offer('host1', 'metrics', { [containerMarks.container]: second.id }, 'critical')
    assert.deepEqual(await cells(sites, 'projects/blog/web'), ['1 of 2 unhealthy', 'healthy', 'healthy'])
  })

  it('are followed only by the services outside projects', async () => {
    const sites = await SampleSites.create()
    assert.doesNotMatch(await sites.read(''), /other service/i)
    sites.offer('host2', 'grafana')
    assert.match(await sites.read(''), /1 other service.*Other services by host ?host2[^✓]*✓ ?grafana ?\d+ Recent/)
  })
})
