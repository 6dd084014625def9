import assert from 'node:assert/strict'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { Notice } from '../../notices.ts'

const notice = (given: Partial<Notice>): Notice => ({
  ...{ kind: '', subject: '', service: '', reason: '', since: 0, facts: {} },
  ...given,
})

describe('faults of a Docker host', () => {
  const table: [Partial<Notice>, RegExp][] = [
    [{ kind: 'forwarding-off' }, /Forwarding of packets is off on golden since .* is 0\. .* recover nothing/],
    [{ kind: 'docker-rules-gone' }, /Docker's firewall rules are gone on golden .* when it is restarted/],
    [
      { kind: 'dns-blocked', subject: '172.17.0.1' },
      /A firewall keeps containers from the registry on golden .* 172\.17\.0\.1:53 .* ufw allow in on \$each in its place/,
    ],
    [
      { kind: 'engine-unusable', reason: 'connect EACCES' },
      /The registrator cannot use Docker on golden .* The reason: connect EACCES\. With userns-remap/,
    ],
    [
      { kind: 'recursors-silent', facts: { servers: '10.0.0.1', origin: 'configuration' } },
      /No name server answers the agent on golden .* told to ask 10\.0\.0\.1\. .* remove RECURSOR/,
    ],
    [{ kind: 'recursors-silent', facts: { servers: '10.0.0.1', origin: 'host' } }, /of its host \(10\.0\.0\.1\): mend/],
  ]

  it('are problems for as long as their notices last', async () => {
    const reader = new PageReader()
    reader.register({ name: 'golden', services: [{ name: 'web' }] })
    for (const [given, words] of table) {
      reader.surface.notices.tell('test', [notice(given)])
      assert.match(await reader.read(''), new RegExp(`^One thing needs attention.*${words.source}`))
    }
    reader.surface.notices.tell('test', [])
    assert.match(await reader.read(''), /^Everything runs/)
  })

  it('come before the hosts that seem to be lost by them', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    reader.register({ name: 'host2', serfHealth: 'critical' })
    reader.surface.notices.tell('test', [notice({ kind: 'forwarding-off' })])
    assert.match(await reader.read(''), /Forwarding of packets is off on golden.*host2 has not been heard from/)
  })

  it('do not tell twice of a registrator whose instances have left DNS', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'service:web:heartbeat', status: 'critical' }]
    reader.register({ name: 'golden', services: [{ name: 'web', checks }] })
    reader.surface.notices.tell('test', [notice({ kind: 'engine-unusable' })])
    assert.match(await reader.read(''), /^One thing needs attention.*The registrator on golden has not reported/)
  })
})
