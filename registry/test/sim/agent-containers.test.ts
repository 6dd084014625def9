/** Services of containers over reboots of their hosts, and the cluster's way from names of images to names of projects. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { dockerCheckId, unconfirmedOutput } from '../../src/api/container-meta.ts'
import type { ClusterStatusShape, NameClaimsShape, NamesShape } from '../../src/api/shapes.ts'
import { hostAddress, serviceAddress } from '../../src/diagnosis/links.ts'
import { cluster, servers } from './server-trio.ts'

describe('the service of a container', () => {
  for (const seed of byEffort([1], [1, 2, 3])) {
    it(`is not handed out after a power cut until the registrator has seen it, and clients are told to try again (${seed})`, async () => {
      const { agents, until, register, lookUp, answersDuring, problems, reboot, ask } = await cluster(seed)
      await register('s2', 'web', 32768)
      await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'program', Port: 1 })
      await answersDuring('web', 5000)
      agents.down('s2', false)
      await until('s2 has failed', () => lookUp('s1', 'web') === 'NXDOMAIN' && lookUp('s3', 'web') === 'NXDOMAIN')
      reboot('s2')
      assert.deepEqual(await answersDuring('web', 40_000), ['NXDOMAIN', 'SERVFAIL'])
      assert.deepEqual([lookUp('s1', 'web'), lookUp('s1', 'program')], ['SERVFAIL', '1'])
      assert.deepEqual(await problems(), [`registrator/${hostAddress('s2')}`])
      await register('s2', 'web', 32769)
      await until('the new port', () => servers.every((name) => lookUp(name, 'web') === '32769'))
    })

    it(`is not handed out from a store of before a power cut of all hosts (${seed})`, async () => {
      const { agents, register, answersDuring, reboot } = await cluster(seed)
      await register('s3', 'web', 32768)
      await answersDuring('web', 5000)
      for (const name of servers) agents.down(name, false)
      for (const name of ['s1', 's2']) reboot(name)
      assert.deepEqual(await answersDuring('web', 10_000), ['SERVFAIL'])
      reboot('s3')
      assert.deepEqual(await answersDuring('web', 40_000), ['SERVFAIL'])
    })
  }

  it('is found by a server that has rebooted and has no quorum, where its host lives', async () => {
    const { agents, register, answersDuring, lookUp, reboot } = await cluster()
    agents.add('c1', { server: false, expect: 0 })
    agents.start('c1')
    await answersDuring('web', 5000)
    await register('c1', 'web', 32768)
    await answersDuring('web', 15_000)
    for (const name of servers) agents.down(name, true)
    reboot('s1')
    await answersDuring('web', 10_000)
    assert.equal(lookUp('s1', 'web'), '32768')
  })

  it('stays when its agent restarts alone, and not when the host has booted meanwhile', async () => {
    const { agents, settled, register, answersDuring, lookUp, reboot } = await cluster()
    await register('s2', 'web', 32768)
    await answersDuring('web', 5000)
    await settled(agents.stop('s2'))
    agents.start('s2')
    assert.deepEqual(await answersDuring('web', 10_000, ['s1', 's3']), ['32768'])
    assert.equal(lookUp('s2', 'web'), '32768')
    await settled(agents.stop('s2'))
    reboot('s2')
    await answersDuring('web', 10_000)
    assert.equal(lookUp('s1', 'web'), 'SERVFAIL')
  })

  it('stays out with its failed host until the registrator has seen it, though the agent takes itself for restarted alone', async () => {
    const { agents, settled, until, ask, register, answersDuring, lookUp } = await cluster()
    await register('s2', 'web', 32768)
    await settled(agents.stop('s2'))
    await until('s2 has failed', () => lookUp('s1', 'web') === 'NXDOMAIN' && lookUp('s3', 'web') === 'NXDOMAIN')
    agents.start('s2')
    assert.deepEqual(await answersDuring('web', 15_000, ['s1', 's3']), ['NXDOMAIN'])
    await register('s2', 'web', 32769)
    await ask('s2', 'GET', '/v1/rollcall/names/claims?seen=1')
    assert.deepEqual(await answersDuring('web', 5000, ['s1']), ['32769', 'NXDOMAIN'])
  })

  it('is not handed out on its own host after a restart until the registrator has seen it, for at most half a minute', async () => {
    const { agents, settled, ask, register, answersDuring, lookUp } = await cluster()
    const seen = () => ask('s2', 'GET', '/v1/rollcall/names/claims?seen=1')
    const restart = async () => {
      await settled(agents.stop('s2'))
      agents.start('s2')
    }
    await register('s2', 'web', 32768)
    await register('s1', 'db', 32768)
    await seen()
    await answersDuring('web', 5000)
    for (const _ of ['once', 'again, before the registrator was back']) {
      await restart()
      assert.deepEqual(await answersDuring('web', 5000, ['s2']), ['SERVFAIL'])
    }
    assert.equal(lookUp('s2', 'db'), '32768')
    await register('s2', 'web', 32769)
    await seen()
    assert.ok(!(await answersDuring('web', 2000, ['s2'])).includes('32768'))
    assert.equal(lookUp('s2', 'web'), '32769')
    await restart()
    assert.deepEqual(await answersDuring('web', 29_000, ['s2']), ['SERVFAIL'])
    await answersDuring('web', 2000)
    assert.equal(lookUp('s2', 'web'), '32769')
    // The registrator is gone for good.
    await restart()
    await answersDuring('web', 5000)
    assert.equal(lookUp('s2', 'web'), '32769')
  })

  it('leaves DNS with all others of its host when Docker stops, though the registrator reaches only the first', async () => {
    const { agents, agent, settled, ask, register, answersDuring, lookUp, until } = await cluster()
    for (const name of ['web', 'db']) await register('s2', name, 32768)
    const waiting = agent('s2').containers.awaitRegistrator()
    await ask('s2', 'PUT', '/v1/agent/check/register', {
      ID: dockerCheckId('web'),
      Name: 'Docker',
      ServiceID: 'web',
      IsAlive: true,
      TTL: '1h',
    })
    await ask('s2', 'PUT', `/v1/agent/check/update/${dockerCheckId('web')}`, {
      Status: 'critical',
      Output: unconfirmedOutput,
    })
    await settled(waiting)
    await settled(agents.stop('s2'))
    await until('the marks', () => lookUp('s1', 'db') === 'SERVFAIL' && lookUp('s3', 'db') === 'SERVFAIL')
    agents.start('s2')
    assert.deepEqual(await answersDuring('db', 10_000), ['SERVFAIL'])
  })
})

describe('the naming of containers', () => {
  it('is by project in a new cluster, which tells registrators who has a name', async () => {
    const { get, register, problems } = await cluster()
    await register('s2', 'app-web', 80, { 'registrator-application': 'nginx port 80 of app/web' })
    await register('s1', 'app-web', 80, { 'registrator-application': 'httpd port 80 of app/web' })
    assert.deepEqual(await get<NameClaimsShape>('s1', '/v1/rollcall/names/claims?name=app-web'), {
      Scheme: 'project',
      DefaultChecks: true,
      Claims: [
        {
          Name: 'app-web',
          IsFormer: false,
          IsRouted: false,
          Holders: [
            { Application: 'nginx port 80 of app/web', ServiceID: '', IsAlive: true },
            { Application: 'httpd port 80 of app/web', ServiceID: 'app-web', IsAlive: true },
          ],
        },
      ],
    })
    await register('s3', 'app-web-1a2b3c', 80, {
      'registrator-taken-name': 'app-web',
      'registrator-shared-alias': 'db',
    })
    await get('s1', '/v1/catalog/services')
    assert.deepEqual(await problems(), [
      `mixed-name/${serviceAddress('app-web')}`,
      `taken-name/${serviceAddress('app-web-1a2b3c')}`,
      `shared-alias/${hostAddress('s3')}/db`,
    ])
    matchSnapshot((await get<ClusterStatusShape>('s1', '/v1/rollcall/status')).Problems.map(({ Title }) => Title))
  })

  it('changes from images to both, and names the programs that ask for former names', async () => {
    const { until, during, ask, get, register, lookUp, problems } = await cluster()
    const names = () => get<NamesShape>('s1', '/v1/rollcall/names')
    assert.equal((await ask('s1', 'PUT', '/v1/rollcall/names?scheme=image')).status, 200)
    assert.equal((await ask('s1', 'PUT', '/v1/rollcall/names?scheme=both')).status, 200)
    await register('s2', 'postgres', 5432, { 'registrator-new-name': 'blog-db' })
    await register('s2', 'blog-db', 5432)
    await until('both names', () => lookUp('s1', 'blog-db') === '5432')
    assert.deepEqual(await names(), {
      Scheme: 'both',
      FormerNames: [{ Name: 'postgres', NewNames: ['blog-db'] }],
      Uses: [],
    })
    for (let round = 0; round < 2; round++) {
      // Caches would have the answers by the second round.
      for (let count = 0; count < 3; count++) lookUp('s3', 'postgres')
      await ask('s2', 'GET', '/v1/health/service/postgres')
      await during(() => true, 15_000)
      assert.deepEqual(
        (await names()).Uses.map(({ Name, Node, Client }) => `${Name} ${Node} ${/DNS|HTTP/.exec(Client)}`).sort(),
        ['postgres s2 HTTP', 'postgres s3 DNS'],
      )
      assert.deepEqual(await problems(), ['former-names'])
      matchSnapshot((await get<ClusterStatusShape>('s1', '/v1/rollcall/status')).Problems[0]?.Title)
      await ask('s1', 'PUT', '/v1/rollcall/names?scheme=both')
      assert.deepEqual(await problems(), [])
    }
  })
})
