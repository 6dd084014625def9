/** Where several projects with failover go, and how `status`, `failover --to` and `protect` even them out. */
import assert from 'node:assert/strict'
import { dataUnit, ownershipKey } from 'registry/ownership'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { balanceLines } from '../../deploy/src/cli/balance/balance-report.ts'
import { put } from '../file-site.ts'
import type { ServiceEntry } from '../project-file.ts'
import { Applications, database, gib } from './applications.ts'

describe('several projects with failover', () => {
  let applications: Applications
  beforeEach(async () => {
    applications = new Applications()
    await applications.init(3)
  })
  afterEach(() => applications.close())

  async function deployAll(...projects: string[]): Promise<void> {
    for (const project of projects) await applications.deploy(project)
    await applications.untilArmed()
  }

  const withDatabase = (entry: ServiceEntry) => ({ db: { ...database.db, ...entry } })
  const withPort = (port: number) => withDatabase({ keys: { ports: [{ target: 80, published: `${port}` }] } })
  const ownerOf = async (project: string) => (await applications.roles())[project]?.split(' ')[0]

  describe('when they are new', () => {
    it('spread their owners and their standbys, also the standbys of each host', async () => {
      await deployAll('a', 'b', 'c', 'd', 'e', 'f')
      assert.deepEqual(await applications.counts('owner'), { host1: 2, host2: 2, host3: 2 })
      assert.equal(new Set(Object.values(await applications.roles())).size, 6)
      assert.equal(await applications.report(), undefined)
    })

    for (const [kind, capacity] of Object.entries({
      memory: { memory: gib, disk: 500 * gib },
      disk: { memory: 16 * gib, disk: 4 * gib },
    }))
      it(`avoid a host that lacks the ${kind}`, async () => {
        applications.capacities.host3 = capacity
        for (const project of ['a', 'b', 'c']) await applications.deploy(project, { memory: gib, disk: 2 * gib })
        assert.doesNotMatch(JSON.stringify(await applications.roles()), /host3/)
      })

    for (const [what, file] of Object.entries({
      'a port that does not follow': withPort(8080),
      'a path of the host': withDatabase({ volumes: ['/srv/rows:/rows'] }),
      'a list of hosts': withDatabase({ host: 'host1,host2,host3' }),
    }))
      it(`stay on the connected host with ${what}`, async () => {
        await applications.deploy('a')
        await applications.deploy('b', {}, file)
        assert.equal(await ownerOf('b'), 'host1')
      })

    it('leave a project without failover on the connected host', async () => {
      await applications.deploy('a')
      applications.bench.settings = undefined
      await applications.deploy('b', {}, { web: {} })
      assert.deepEqual(applications.bench.hostsOf('web'), ['host1'])
    })

    it('go to no drained host', async () => {
      await applications.type('drain host3')
      await deployAll('a', 'b', 'c')
      assert.deepEqual(await applications.counts('owner'), { host1: 2, host2: 1, host3: 0 })
    })
  })

  describe('after a host has returned', () => {
    beforeEach(async () => {
      await deployAll('a', 'b', 'c')
      await applications.lose('host2')
      await applications.returnHost('host2')
    })

    it('keep their hosts in `up`, and are even after the advice', async () => {
      const before = await applications.roles()
      await applications.deploy('c', {}, withDatabase({ image: 'db:2' }))
      await applications.untilArmed()
      assert.deepEqual(await applications.roles(), before)
      matchSnapshot(balanceLines(await applications.report(), 100).join('\n'))
      await applications.followAdvice()
      assert.deepEqual(await applications.counts('owner'), { host1: 1, host2: 1, host3: 1 })
      assert.equal(await applications.report(), undefined)
    })

    it('give that host standbys in `protect`, and move no container', async () => {
      const owners = await applications.counts('owner')
      await applications.type('protect')
      assert.deepEqual(await applications.counts('standby'), { host1: 1, host2: 1, host3: 1 })
      assert.deepEqual(await applications.counts('owner'), owners)
    })

    it('get no advice while a host is down', async () => {
      applications.bench.cutPower('host2')
      assert.equal(await applications.report(), undefined)
    })
  })

  it('get no advice to leave the address of a published port, or the hosts of a label', async () => {
    for (const port of [8080, 8081]) await applications.deploy(`port${port}`, {}, withPort(port))
    await applications.deploy('labelled', {}, withDatabase({ host: 'host1,host3' }))
    await applications.untilArmed()
    const commands = await applications.followAdvice()
    assert.deepEqual(
      commands.filter((each) => each.includes('failover')),
      ['docker rollcall failover --to host3 labelled'],
    )
  })

  it('get a warning, and another standby, if the standby lacks the memory for a takeover', async () => {
    await deployAll('a')
    applications.sizes.set('a', { memory: 3 * gib, disk: gib })
    applications.capacities.host2 = { memory: 2 * gib, disk: 500 * gib }
    matchSnapshot(balanceLines(await applications.report(), 100).join('\n'))
    assertMentions(await applications.bench.expectHosts('host reboot --dry-run host1'), 'host2 has 2 GiB')
    await applications.followAdvice()
    assert.deepEqual(await applications.roles(), { a: 'host1 host3' })
    assert.equal(await applications.report(), undefined)
  })

  describe('`failover --to`', () => {
    it('moves all units of a project with the latest write', async () => {
      await applications.deploy('a', {}, { ...database, front: { image: 'front:1' } })
      await applications.untilArmed()
      applications.write('a', 'latest')
      await applications.type('failover --yes --to host3 a')
      assert.deepEqual(await applications.roles(), { a: 'host3 host1' })
      assert.deepEqual(await applications.roles('front'), { a: 'host3 host1' })
      assert.equal(applications.read('a'), 'latest')
    })

    it('changes nothing for a target that cannot run the project, or without consent', async () => {
      await applications.deploy('a', {}, withDatabase({ host: 'host1,host2' }))
      await applications.untilArmed()
      const before = await applications.ownerships()
      assertMentions(await applications.type('failover --yes --to host9 a', 1), 'host9')
      assertMentions(await applications.type('failover --yes --to host3 a web', 1), '"web"')
      assertMentions(await applications.type('failover --to host3 a', 1), '--yes')
      assertMentions(await applications.type('failover --yes --to host3 a', 1), 'host3 cannot stand by')
      assertMentions(await applications.type('failover --yes --to host1 a'), 'Nothing')
      assert.deepEqual(await applications.ownerships(), before)
    })

    it('keeps the standby of an owner that is down', async () => {
      await deployAll('a')
      applications.bench.cutPower('host1')
      assertMentions(await applications.type('failover --yes --to host3 a', 1), 'without --to')
      assert.deepEqual(await applications.roles(), { a: 'host1 host2' })
    })

    it('keeps the standby whose mirror has the only copy of replaced data', async () => {
      await deployAll('a')
      const ownership = (await applications.ownerships()).get('a/_data')!
      const problem = { kind: 'replaced', text: 'the directory was replaced', since: 1 }
      const mirror = { epoch: ownership.epoch, standby: 'host2', loss: 0, problem }
      await applications.bench.agent.put(ownershipKey('a', dataUnit), JSON.stringify({ ...ownership, mirror }))
      assertMentions(await applications.type('failover --yes --to host3 a', 1), 'only the mirror on host2')
      assert.deepEqual(await applications.roles(), { a: 'host1 host2' })
    })

    it('returns to the former standby if the target cannot be prepared', async () => {
      const { bench } = applications
      for (const host of ['host1', 'host2']) put(bench.rootOf(host), { 'srv/keys/key': 'secret' })
      await applications.deploy('a', {}, withDatabase({ volumes: ['rows:/rows', '/srv/keys:/keys:ro'] }))
      await applications.untilArmed()
      assertMentions(await applications.type('failover --yes --to host3 a', 1), '/srv/keys', 'host3 cannot stand by')
      await applications.untilArmed()
      assert.deepEqual(await applications.roles(), { a: 'host1 host2' })
    })
  })
})
