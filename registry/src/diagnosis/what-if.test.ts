import assert from 'node:assert/strict'
import { PageReader } from '../../test/web/page-reader.ts'
import type { WhatIfShape } from '../api/what-if-shape.ts'
import { whatIfSteps } from './what-if.ts'

describe('the cluster without some hosts', () => {
  let reader: PageReader
  const without = (...hosts: string[]) => [...whatIfSteps(reader.surface, hosts)].at(-1) as WhatIfShape
  const words = (...hosts: string[]) => without(...hosts).Consequences.map(({ Status, Text }) => `${Status}: ${Text}`)
  beforeEach(() => {
    reader = new PageReader()
    reader.setServers({ host1: 'alive', host2: 'alive', host3: 'alive' })
    reader.register({ name: 'host1', services: [{ name: 'web' }] })
    reader.register({ name: 'host2', services: [{ name: 'Web' }, { name: 'db' }, { name: 'db', id: 'db2' }] })
    reader.register({ name: 'host3' })
  })

  it('loses the services that are there alone, and goes on with the others', () => {
    assert.deepEqual(words('HOST2', 'host2'), [
      'critical: 1 service has no instance left: db.',
      'passing: 1 service goes on elsewhere: web (host1).',
      'passing: Writes go on: 2 of 3 servers answer, and 2 are needed.',
    ])
    assert.equal(words('host3')[0], 'passing: No service loses an instance.')
    assert.match(words('host1').join(), /Writes go on after an election/)
  })

  it('writes nothing without a majority', () => {
    assert.deepEqual(words('host1', 'host2'), [
      'critical: 2 services have no instance left: db and web.',
      'critical: Nothing can be written: 1 of 3 servers answers, and 2 are needed. DNS goes on handing out the lost instances.',
    ])
  })

  it('does not count on instances that fail, or are on a host in maintenance', () => {
    reader.register({ name: 'host1', services: [{ name: 'db', checks: [{ id: 'up', status: 'critical' }] }] })
    const checks = [{ id: '_node_maintenance', status: 'critical' }]
    reader.register({ name: 'host3', checks, services: [{ name: 'db' }] })
    assert.deepEqual(without('host2').Services[0], { Name: 'db', Elsewhere: [] })
  })

  it('does not count on a host that is away, and loses its vote once', () => {
    reader.setServers({ host1: 'failed', host2: 'alive', host3: 'alive' })
    assert.equal(words('host2')[0], 'critical: 2 services have no instance left: db and web.')
    assert.deepEqual([without('host2').Servers.Answering, without('host1').Servers.Answering], [1, 2])
  })

  it('loses no vote with a host that has none', () => {
    reader.register({ name: 'nas' })
    assert.deepEqual(without('nas').Servers, { Voters: 3, Answering: 3, Needed: 2 })
  })

  it('names every service that is lost, and counts many that go on', () => {
    const services = Array.from({ length: 20 }, (_, at) => ({ name: `app${at + 1}` }))
    for (const name of ['host1', 'host3']) reader.register({ name, services })
    assert.match(
      words('host3')[0] ?? '',
      /20 services go on elsewhere: app1 \(host1\), .*app11 \(host1\) and 9 more\.$/,
    )
    assert.match(words('host1', 'host3')[0] ?? '', /app19 and app20\.$/)
  })

  it('suggests a host for a name that none has', () => {
    assert.deepEqual(without('hots2', 'host1', 'printer').Mistakes, [
      'No host is called "hots2". Did you mean host2?',
      'No host is called "printer". Known hosts: golden, host1, host2 and host3.',
    ])
  })
})
