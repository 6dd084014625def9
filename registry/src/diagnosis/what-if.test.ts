import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { PageReader } from '../../test/web/page-reader.ts'
import { notAnsweredYetOutput } from '../api/container-meta.ts'
import { networksMeta } from '../api/spanning-networks.ts'
import type { WhatIfShape } from '../api/what-if-shape.ts'
import { privateNetworkService } from '../model.ts'
import { whatIfSteps } from './what-if.ts'

describe('the cluster without some hosts', () => {
  let reader: PageReader
  const without = (...hosts: string[]) => [...whatIfSteps(reader.api, hosts, 0)].at(-1) as WhatIfShape
  const words = (...hosts: string[]) => without(...hosts).Consequences.map(({ Status, Text }) => `${Status}: ${Text}`)
  const statuses = (...hosts: string[]) => without(...hosts).Consequences.map(({ Status }) => Status)
  beforeEach(() => {
    reader = new PageReader()
    reader.setServers({ host1: 'alive', host2: 'alive', host3: 'alive' })
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.register({ name: 'host2', services: [{ name: 'Web' }, { name: 'db' }, { name: 'db', id: 'db2' }] })
    reader.register({ name: 'host3' })
  })

  it('loses the services that are there alone, and goes on with the others', () => {
    assert.deepEqual(statuses('HOST2', 'host2'), ['critical', 'passing', 'passing'])
    assert.deepEqual(without('HOST2', 'host2').Servers, { Voters: 3, Answering: 2, Needed: 2 })
    assert.equal(statuses('host3')[0], 'passing')
    for (const hosts of [['HOST2', 'host2'], ['host3'], ['host1']]) matchSnapshot(words(...hosts))
  })

  it('writes nothing without a majority', () => {
    assert.deepEqual(statuses('host1', 'host2'), ['critical', 'critical'])
    matchSnapshot(words('host1', 'host2'))
  })

  it('does not count on instances that fail, or are on a host in maintenance', () => {
    reader.register({ name: 'host1', services: [{ name: 'db', checks: [{ id: 'up', status: 'critical' }] }] })
    const checks = [{ id: '_node_maintenance', status: 'critical' }]
    reader.register({ name: 'host3', checks, services: [{ name: 'db' }] })
    assert.deepEqual(without('host2').Services[0], { Name: 'db', Elsewhere: [] })
  })

  it('does not count on an instance until its port has answered', () => {
    const elsewhere = (output: string) => {
      reader.register({
        name: 'host1',
        services: [{ name: 'db', checks: [{ id: 'port', status: 'passing', output }] }],
      })
      return without('host2').Services[0]?.Elsewhere
    }
    assert.deepEqual(elsewhere(notAnsweredYetOutput), [])
    matchSnapshot(words('host2'))
    assert.deepEqual(elsewhere('connected'), ['host1'])
  })

  it('does not count on a host that is away, and loses its vote once', () => {
    reader.setServers({ host1: 'failed', host2: 'alive', host3: 'alive' })
    assert.deepEqual(
      without('host2').Services.map(({ Elsewhere }) => Elsewhere),
      [[], []],
    )
    assert.deepEqual([without('host2').Servers.Answering, without('host1').Servers.Answering], [1, 2])
  })

  it('loses no vote with a host that has none', () => {
    reader.register({ name: 'nas' })
    assert.deepEqual(without('nas').Servers, { Voters: 3, Answering: 3, Needed: 2 })
  })

  it('names every service that is lost, and counts many that go on', () => {
    const services = Array.from({ length: 20 }, (_, at) => ({ name: `app${at + 1}` }))
    for (const name of ['host1', 'host3']) reader.register({ name, services })
    matchSnapshot(words('host3')[0])
    assertMentions(words('host1', 'host3')[0], 20, ...services.map(({ name }) => name))
  })

  it('suggests draining a host with deployed containers, or abandoning it when it is down', () => {
    const lists = { nameservers: [], ranges: [], parts: [], routed: [], claims: [], forwarded: [] }
    const meta = networksMeta({ ...lists, mtu: 1420, projects: ['shop'] })
    reader.register({ name: 'host3', services: [{ name: privateNetworkService, meta }] })
    const advice = (host: string) => without(host).Consequences.filter(({ Topic }) => Topic === 'deployments')
    assert.deepEqual(advice('host2'), [])
    matchSnapshot(advice('host3'))
    reader.setServers({ host1: 'alive', host2: 'alive', host3: 'failed' })
    matchSnapshot(advice('host3'))
  })

  it('suggests a host for a name that none has', () => {
    const { Mistakes } = without('hots2', 'host1', 'printer')
    assertMentions(Mistakes[0], 'hots2', 'host2')
    matchSnapshot(Mistakes)
  })
})
