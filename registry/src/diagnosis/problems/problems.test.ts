import assert from 'node:assert/strict'
import { PageReader } from '../../../test/web/page-reader.ts'
import { notAnsweredYetOutput } from '../../container-marks.ts'
import { NoLeader } from '../../errors.ts'
import type { Member } from '../../model.ts'

const failing = { id: 'docker', status: 'critical', output: 'connection refused' }

/** The problems that the overview lists. */
async function attention(reader: PageReader): Promise<string> {
  const text = await reader.read('')
  return text.slice(0, text.indexOf(' Where everything runs'))
}

describe('problems', () => {
  it('are none where everything answers', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host1: 'alive', host2: 'alive' })
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [{ id: 'http', status: 'passing' }] }] })
    const text = /^Everything answers 1 service, 1 instance, 3 hosts\. One of the 3 servers may fail\.$/
    assert.match(await attention(reader), text)
  })

  it('are none where instances have no check that counts, and nothing says that these answer', async () => {
    const heartbeat = { id: 'service:web:heartbeat', status: 'passing' }
    const waiting = { id: 'service:web:port', status: 'passing', output: notAnsweredYetOutput }
    for (const checks of [[], [heartbeat], [waiting]]) {
      const reader = new PageReader()
      reader.register({ name: 'host1', services: [{ name: 'web', id: 'web', checks }] })
      assert.match(await attention(reader), /^Everything runs .* 1 instance is not checked\.$/)
      for (const page of ['services', 'services/web', 'hosts/host1'])
        assert.match(await reader.read(page), /○ runs, not checked/, page)
    }
  })

  it('tell of a host that is silent with what follows, as one problem', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'failed' })
    reader.register({ name: 'host2', services: [{ name: 'web' }] })
    reader.register({ name: 'host3', services: [{ name: 'web' }, { name: 'redis' }, { name: 'grafana' }] })
    reader.register({ name: 'host3', serfHealth: 'critical' })
    const text = await attention(reader)
    assert.match(text, /^One thing needs attention/)
    assert.match(text, /host3 has not been heard from since 1970-01-01 00:00:00 UTC/)
    assert.match(text, /Its 3 instances are out of DNS\. Nothing else answers for grafana and redis\./)
    assert.match(text, /The cluster still agrees: 2 of 3 servers, and can lose none\. What to do$/)
  })

  it('name the check of a service that does not answer', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'redis', checks: [failing] }] })
    assert.match(
      await attention(reader),
      /redis does not answer Its only instance, on host1, has failed its check "docker" since 1970-.* UTC: connection refused\. See the check$/,
    )
  })
  it('tell of instances that are out of DNS on purpose, with what answers instead', async () => {
    const reader = new PageReader()
    const draining = { id: 'Docker', status: 'critical', output: 'The container is being stopped' }
    const maintenance = { id: '_service_maintenance:redis', status: 'critical', notes: 'new disk' }
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [draining] }] })
    reader.register({ name: 'host2', services: [{ name: 'web' }, { name: 'redis', checks: [maintenance] }] })
    const text = await attention(reader)
    assert.match(
      text,
      /web on host1 is being stopped Out of DNS since 1970-.* UTC, while its container finishes\. 1 other instance answers\./,
    )
    assert.match(
      text,
      /redis on host2 is in maintenance Out of DNS since .*: new disk\. Nothing else answers for redis\./,
    )
  })

  it('tell of the registrator instead of each instance that it does not report', async () => {
    const reader = new PageReader()
    const silent = (name: string) => ({ name, checks: [{ id: `service:${name}:heartbeat`, status: 'critical' }] })
    reader.register({ name: 'host1', services: [silent('web'), silent('redis')] })
    const text = await attention(reader)
    assert.match(text, /^One thing needs attention/)
    assert.match(text, /The registrator on host1 has not reported .* leaves out its 2 instances there: redis and web\./)
  })

  it('tell of a check of a host instead of each instance on it', async () => {
    const reader = new PageReader()
    const disk = { id: 'disk', status: 'critical', output: 'full' }
    reader.register({ name: 'host1', checks: [disk], services: [{ name: 'web' }, { name: 'redis' }] })
    const text = await attention(reader)
    assert.match(text, /^One thing needs attention/)
    assert.match(text, /host1 fails its check "disk" It says: full\. DNS leaves out its 2 instances\./)
  })

  it('are one row for many of a kind', async () => {
    const reader = new PageReader()
    const names = ['a', 'b', 'c', 'd', 'e', 'f']
    reader.register({ name: 'host1', services: names.map((name) => ({ name, checks: [{ ...failing, id: name }] })) })
    const text = await attention(reader)
    assert.match(text, /^One thing needs attention/)
    assert.match(text, /6 services have no healthy instance a, b, c and 3 more\. See the services$/)
  })

  it('come with the servers that are needed while there is no leader', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.surface, { leader: () => '' })
    assert.match(
      await attention(reader),
      /The cluster has no leader 1 of 3 servers answers, and 2 are needed\. Names still resolve; nothing can be written\./,
    )
  })

  it('warn of two servers, which agree only together, and not of one that was meant to be alone', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive' })
    assert.doesNotMatch(await attention(reader), /attention/)
    reader.setServers({ golden: 'alive', host2: 'alive' })
    assert.match(
      await attention(reader),
      /The cluster can lose no server It has 2 servers, and they agree only together\./,
    )
  })
  it('name the hosts with each version of Rollcall while there are several', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host1: 'alive', host2: 'alive' })
    for (const name of ['host1', 'host2']) reader.register({ name })
    const builds = ['0.2.0', '0.2.0', '0.3.0']
    for (const [at, member] of reader.surface.members('lan').entries()) member.tags.rollcall = builds[at] as string
    assert.match(
      await attention(reader),
      /different versions of Rollcall 0\.2\.0 on golden and host1; 0\.3\.0 on host2\./,
    )
  })
  it('give the reason for the maintenance of a host, if there is one', async () => {
    const reader = new PageReader()
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=true')
    assert.match(await attention(reader), /golden is in maintenance How to end it/)
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=false')
    await reader.node.request('PUT', '/v1/agent/maintenance?enable=true&reason=new+disk')
    assert.match(await attention(reader), /golden is in maintenance The reason: new disk\. How to end it/)
  })

  it('do not speak of the only instance on a host where there are more', async () => {
    const reader = new PageReader()
    const web = (id: string, checks: { id: string; status: string }[] = []) => ({ name: 'web', id, checks })
    const critical = (id: string) => web(id, [{ id: `${id}-up`, status: 'critical' }])
    reader.register({ name: 'host1', services: [critical('a'), critical('b'), web('c')] })
    assert.match(
      await attention(reader),
      /2 of 3 instances of web are out of DNS One on host1 fails its check "a-up"\./,
    )
  })

  it('name agents that do not let this one in, ask for the name of another, or get no datagrams', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive' })
    const [, host2] = reader.surface.members('lan') as [Member, Member]
    reader.node.poolFaults = {
      withoutDatagrams: [host2],
      nameConflicts: [{ name: 'host3', owner: '10.0.0.3:8301', other: '10.0.0.9:8301' }],
      refusals: [{ address: '10.0.0.8:8301', reason: 'it is full', channel: 'lan' }],
    }
    const text = await attention(reader)
    assert.match(text, /golden is not let in by the agent at 10\.0\.0\.8:8301 It says: it is full\./)
    assert.match(
      text,
      /Two agents are called host3 .* at 10\.0\.0\.9:8301 does not get in: start that with another -node\./,
    )
    assert.match(text, /host2 is reached over TCP, but not over UDP .* UDP port 8301 through/)
  })

  it('replace the advice to join on the pages of an agent that is not let in', async () => {
    const reader = new PageReader()
    reader.setServers({})
    const noAnswer = () => Promise.reject(new NoLeader())
    Object.assign(reader.surface, {
      leader: () => '',
      peers: () => [],
      operator: { servers: noAnswer, health: noAnswer },
    })
    reader.node.poolFaults = {
      refusals: [{ address: '10.0.0.2:8301', reason: 'it is of datacenter "home"', channel: 'lan' }],
    }
    for (const page of ['', 'cluster']) {
      const text = await reader.read(page)
      assert.match(text, /golden is not let in by the agent at 10\.0\.0\.2:8301/)
      assert.doesNotMatch(text, /registry join/)
    }
  })
})
