import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { notAnsweredYetOutput } from '../../api/container-meta.ts'
import { NoLeader } from '../../errors.ts'
import type { Member } from '../../model.ts'

const failing = { id: 'docker', status: 'critical', output: 'connection refused' }

/** Asserts which problems the overview lists, and pins their wording. */
async function assertProblems(reader: PageReader, ids: string[]): Promise<void> {
  const { problemIds, lead } = await reader.open('')
  assert.deepEqual(problemIds, ids)
  matchSnapshot(lead)
}

describe('problems', () => {
  it('are none where everything answers', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host1: 'alive', host2: 'alive' })
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [{ id: 'http', status: 'passing' }] }] })
    await assertProblems(reader, [])
  })

  it('are none where instances have no check that counts, and nothing says that these answer', async () => {
    const heartbeat = { id: 'service:web:heartbeat', status: 'passing' }
    const waiting = { id: 'service:web:port', status: 'passing', output: notAnsweredYetOutput }
    for (const checks of [[], [heartbeat], [waiting]]) {
      const reader = new PageReader()
      reader.register({ name: 'host1', services: [{ name: 'web', id: 'web', checks }] })
      await assertProblems(reader, [])
      for (const page of ['services', 'services/web', 'hosts/host1'])
        assertMentions(await reader.read(page), '○ no health check')
    }
  })

  it('tell of a host that is silent with what follows, as one problem', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'failed' })
    reader.register({ name: 'host2', services: [{ name: 'web' }] })
    reader.register({ name: 'host3', services: [{ name: 'web' }, { name: 'redis' }, { name: 'grafana' }] })
    reader.register({ name: 'host3', serfHealth: 'critical' })
    await assertProblems(reader, ['silent/hosts/host3'])
  })

  it('name the check of a service that does not answer', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'redis', checks: [failing] }] })
    await assertProblems(reader, ['dead/services/redis'])
  })
  it('tell of instances that are out of DNS on purpose, with what answers instead', async () => {
    const reader = new PageReader()
    const draining = { id: 'Docker', status: 'critical', output: 'The container is being stopped' }
    const maintenance = { id: '_service_maintenance:redis', status: 'critical', notes: 'new disk' }
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [draining] }] })
    reader.register({ name: 'host2', services: [{ name: 'web' }, { name: 'redis', checks: [maintenance] }] })
    await assertProblems(reader, ['planned/services/web', 'planned/services/redis'])
  })

  it('tell of the registrator instead of each instance that it does not report', async () => {
    const reader = new PageReader()
    const silent = (name: string) => ({ name, checks: [{ id: `service:${name}:heartbeat`, status: 'critical' }] })
    reader.register({ name: 'host1', services: [silent('web'), silent('redis')] })
    await assertProblems(reader, ['registrator/hosts/host1'])
  })

  it('tell of a check of a host instead of each instance on it', async () => {
    const reader = new PageReader()
    const disk = { id: 'disk', status: 'critical', output: 'full' }
    reader.register({ name: 'host1', checks: [disk], services: [{ name: 'web' }, { name: 'redis' }] })
    await assertProblems(reader, ['unwell/hosts/host1'])
  })

  it('are one row for many of a kind', async () => {
    const reader = new PageReader()
    const names = ['a', 'b', 'c', 'd', 'e', 'f']
    reader.register({ name: 'host1', services: names.map((name) => ({ name, checks: [{ ...failing, id: name }] })) })
    await assertProblems(reader, ['dead'])
  })

  it('come with the servers that are needed while there is no leader', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    await assertProblems(reader, ['leader'])
  })

  it('warn of two servers, which agree only together, and not of one that was meant to be alone', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive' })
    assert.deepEqual((await reader.open('')).problemIds, [])
    reader.setServers({ golden: 'alive', host2: 'alive' })
    await assertProblems(reader, ['spare'])
  })
  it('name the hosts with each version of Rollcall while there are several', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host1: 'alive', host2: 'alive' })
    for (const name of ['host1', 'host2']) reader.register({ name })
    const builds = ['0.2.0', '0.2.0', '0.3.0']
    for (const [at, member] of reader.api.members('lan').entries()) member.tags.rollcall = builds[at] as string
    await assertProblems(reader, ['builds'])
  })
  it('give the reason for the maintenance of a host, if there is one', async () => {
    const reader = new PageReader()
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=true')
    await assertProblems(reader, ['unwell/hosts/golden'])
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=false')
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=true&reason=new+disk')
    await assertProblems(reader, ['unwell/hosts/golden'])
  })

  it('do not speak of the only instance on a host where there are more', async () => {
    const reader = new PageReader()
    const web = (id: string, checks: { id: string; status: string }[] = []) => ({ name: 'web', id, checks })
    const critical = (id: string) => web(id, [{ id: `${id}-up`, status: 'critical' }])
    reader.register({ name: 'host1', services: [critical('a'), critical('b'), web('c')] })
    await assertProblems(reader, ['failing/services/web'])
  })

  it('name agents that do not let this one in, ask for the name of another, or get no datagrams', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive' })
    const [, host2] = reader.api.members('lan') as [Member, Member]
    reader.node.poolState = {
      withoutDatagrams: [host2],
      nameConflicts: [{ name: 'host3', owner: '10.0.0.3:8301', other: '10.0.0.9:8301' }],
      refusals: [{ address: '10.0.0.8:8301', reason: 'it is full', channel: 'lan' }],
    }
    await assertProblems(reader, ['refused-10.0.0.8:8301', 'name-10.0.0.9:8301', 'datagrams-host2'])
  })

  it('replace the advice to join on the pages of an agent that is not let in', async () => {
    const reader = new PageReader()
    reader.setServers({})
    const noAnswer = () => Promise.reject(new NoLeader())
    Object.assign(reader.api, {
      leader: () => '',
      peers: () => [],
      operator: { servers: noAnswer, health: noAnswer },
    })
    reader.node.poolState = {
      refusals: [{ address: '10.0.0.2:8301', reason: 'it is of datacenter "home"', channel: 'lan' }],
    }
    for (const page of ['', 'cluster']) {
      const text = await reader.read(page)
      assertMentions(text, '10.0.0.2:8301', 'it is of datacenter "home"')
      assert.doesNotMatch(text, /registry join/)
    }
  })
})
