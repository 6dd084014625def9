import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { Notice } from '../../api/notices.ts'
import { privateNetworkService } from '../../model.ts'

const notice = (given: Partial<Notice>): Notice => ({
  ...{ kind: '', subject: '', service: '', reason: '', since: 0, facts: {} },
  ...given,
})

describe('faults of a Docker host', () => {
  const problems: Partial<Notice>[] = [
    { kind: 'forwarding-off' },
    { kind: 'docker-rules-gone' },
    { kind: 'dns-blocked', subject: '172.17.0.1' },
    { kind: 'engine-unusable', reason: 'connect EACCES' },
    { kind: 'recursors-silent', facts: { servers: '10.0.0.1', origin: 'configuration' } },
    { kind: 'recursors-silent', facts: { servers: '10.0.0.1', origin: 'host' } },
  ]

  it('are problems for as long as their notices last', async () => {
    const reader = new PageReader()
    reader.register({ name: 'golden', services: [{ name: 'web' }] })
    for (const given of problems) {
      reader.api.notices.report('test', [notice(given)])
      const { problemIds, lead } = await reader.open('')
      assert.equal(problemIds.length, 1)
      matchSnapshot(lead)
    }
    reader.api.notices.report('test', [])
    assert.deepEqual((await reader.open('')).problemIds, [])
  })

  it('name the DNS ports of the private network on a host that has it', async () => {
    const reader = new PageReader()
    reader.register({ name: 'golden', services: [{ name: privateNetworkService }] })
    reader.api.notices.report('test', [notice({ kind: 'dns-blocked', subject: '172.17.0.1' })])
    assertMentions(`${(await reader.open('')).lead}`, 8654, 8656, 'proto udp to any port 53,')
  })

  it('come before the hosts that seem to be lost by them', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', host2: 'failed', host3: 'failed' })
    reader.register({ name: 'host2', serfHealth: 'critical' })
    reader.api.notices.report('test', [notice({ kind: 'forwarding-off' })])
    assert.deepEqual((await reader.open('')).problemIds, ['forwarding-off/hosts/golden', 'silent/hosts/host2'])
  })

  it('do not tell twice of a registrator whose instances have left DNS', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'service:web:heartbeat', status: 'critical' }]
    reader.register({ name: 'golden', services: [{ name: 'web', checks }] })
    reader.api.notices.report('test', [notice({ kind: 'engine-unusable' })])
    assert.deepEqual((await reader.open('')).problemIds, ['registrator/hosts/golden'])
  })
})
