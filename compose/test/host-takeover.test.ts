import assert from 'node:assert/strict'
import { dataUnit, ownershipKey } from 'registry/ownership'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { UnitBench } from './unit-bench.ts'

describe('failover --from', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = { failover: true, 'takeover-after': '1h' }
  })
  afterEach(() => bench.close())

  async function rolesOf(project: string): Promise<{ owner: string; standby: string }> {
    return JSON.parse((await bench.agent.client.kv.text(ownershipKey(project, dataUnit))) ?? assert.fail(project))
  }

  /** Deploys wiki and shop on host1, each with one row that the standby has. @returns the standbys */
  async function deployBoth(): Promise<string[]> {
    for (const [project, service] of Object.entries({ wiki: 'pages', shop: 'db' })) {
      bench.projectName = project
      await bench.apply({ [service]: { image: 'db:1', volumes: ['rows:/rows'], host: 'host1,host2,host3' } })
      bench.writeFile(service, '/rows/file', `row of ${project}`)
      await bench.advance(60_000)
      await bench.pass(15)
      if ((await rolesOf(project)).owner !== 'host1') assert.fail(`${project} is not on host1`)
    }
    return [(await rolesOf('wiki')).standby, (await rolesOf('shop')).standby]
  }

  it('takes over all projects of a lost host, but only after a confirmation, and only once', async () => {
    const standbys = await deployBoth()
    assertMentions(await bench.expect('failover --yes --from host1', 1), 'host1 is reachable', 'drain host1')
    bench.cutPower('host1')
    assertMentions(await bench.expect('failover --from host1', 1), 'project shop', 'project wiki', '--yes')
    assert.equal((await rolesOf('shop')).owner, 'host1')
    assertMentions(await bench.during(bench.expect('failover --yes --from host1')), 'shop: db runs', 'wiki: pages runs')
    assert.deepEqual([bench.find('pages')?.host, bench.find('db')?.host], standbys)
    assert.equal(bench.readFile('pages', '/rows/file'), 'row of wiki')
    assert.equal(bench.readFile('db', '/rows/file'), 'row of shop')
    matchSnapshot(await bench.expect('failover --yes --from host1'))
  })

  it('continues with the other projects if one project is refused', async () => {
    await deployBoth()
    bench.cutPower('host1')
    const suspended = JSON.stringify({ ...(await rolesOf('shop')), isSuspended: true })
    await bench.agent.client.kv.put(ownershipKey('shop', dataUnit), suspended)
    const output = await bench.during(bench.expect('failover --yes --from host1', 1))
    assertMentions(output, /shop: .*has no standby/, 'wiki: pages runs', 'Not all services of shop')
  })

  it('names an unknown host, and a project that cannot be combined with the option', async () => {
    matchSnapshot(await bench.expect('failover --from host9', 1))
    assert.notEqual(await bench.type('failover --from host1 shop'), 0)
    assertMentions(bench.log, '"shop"')
  })
})
