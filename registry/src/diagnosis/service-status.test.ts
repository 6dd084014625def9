import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { completed } from '../../test/completed.ts'
import { PageReader } from '../../test/web/page-reader.ts'
import { startingOutput } from '../api/container-meta.ts'
import { serviceStatusSteps } from './service-status.ts'

describe('the instances of a service', () => {
  it('say in words why they do not answer, and come first then', () => {
    const reader = new PageReader()
    const maintenance = { id: '_service_maintenance:web', status: 'critical', notes: 'new disk' }
    reader.register({ name: 'host1', services: [{ name: 'web', port: 80, address: '10.0.0.1' }] })
    reader.register({ name: 'host2', services: [{ name: 'web', checks: [maintenance] }] })
    reader.register({ name: 'host3', serfHealth: 'critical', services: [{ name: 'web' }] })
    const failure = { id: 'up', name: 'answers', status: 'critical', output: 'refused' }
    reader.register({ name: 'host4', services: [{ name: 'web', checks: [failure] }] })
    const { Headline, DNSNames, Instances } = completed(serviceStatusSteps(reader.api, 'WEB', 0))
    matchSnapshot(Headline)
    assert.equal(DNSNames[0], 'web.service.consul')
    assert.deepEqual(
      Instances.map(({ Node, Health, Reason, Answering }) => [Node, Health, Reason, Answering]),
      [
        ['host2', 'in maintenance', 'new disk', false],
        ['host3', 'host silent', '', false],
        ['host4', 'critical', 'answers: refused', false],
        ['host1', 'runs, not checked', '', true],
      ],
    )
    assert.deepEqual([Instances[3]?.Address, Instances[3]?.Port], ['10.0.0.1', 80])
  })

  it('are those that gossip hears while there is no leader', () => {
    const reader = new PageReader()
    for (const name of ['host1', 'host2']) reader.register({ name, services: [{ name: 'web' }] })
    reader.setServers({ host1: 'alive', host2: 'failed', host3: 'failed' })
    Object.assign(reader.api, { leader: () => '' })
    const { Instances, Leader } = completed(serviceStatusSteps(reader.api, 'web', 0))
    assert.equal(Leader, null)
    assert.deepEqual(
      Instances.map(({ Node, Health }) => [Node, Health]),
      [
        ['host2', 'host silent'],
        ['host1', 'runs, not checked'],
      ],
    )
  })

  it('are starting while all wait for their first health check', () => {
    const reader = new PageReader()
    const db = (output: string) => [{ name: 'db', checks: [{ id: 'Docker', status: 'critical', output }] }]
    reader.register({ name: 'host1', services: db(startingOutput) })
    matchSnapshot(completed(serviceStatusSteps(reader.api, 'db', 0)).Headline)
    reader.register({ name: 'host2', services: db('refused') })
    matchSnapshot(completed(serviceStatusSteps(reader.api, 'db', 0)).Headline)
  })

  it('are none of an unknown service, and others may have been meant', () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'postgres' }, { name: 'web' }] })
    const { Headline, Instances, NearNames } = completed(serviceStatusSteps(reader.api, 'postgers', 0))
    assert.deepEqual([Instances, NearNames], [[], ['postgres']])
    matchSnapshot(Headline)
  })
})
