import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'

describe('page of a host', () => {
  it('says what follows when it is silent, and how to bring it back or let it go', async () => {
    const reader = new PageReader()
    reader.setServers({ golden: 'alive', 'host 3': 'failed' })
    reader.register({ name: 'host 3', services: [{ name: 'web' }] })
    reader.register({ name: 'host 3', serfHealth: 'critical' })
    const { lines } = await reader.open('hosts/host%203')
    matchSnapshot(lines)
  })

  it('tells how to remove a host that only the API knows', async () => {
    const reader = new PageReader()
    reader.register({ name: "o'ne", serfHealth: 'critical' })
    assert.match(await reader.read("hosts/o'ne"), /catalog\/deregister -d '\{"Node":"o'\\''ne"\}'/)
  })

  it('shows each check with what it said as text, and a long output folded', async () => {
    const reader = new PageReader()
    const output = '\u001b[31m<b>refused</b>\u001b[0m'
    const long = 'line\n'.repeat(100)
    reader.register({
      name: 'host1',
      checks: [{ id: 'disk', status: 'warning', output: long }],
      services: [{ name: 'web', checks: [{ id: 'http', status: 'critical', output }] }],
    })
    const { lines } = await reader.open('hosts/host1')
    matchSnapshot(lines)
  })

  it('shows whether its registrator reports', async () => {
    const reader = new PageReader()
    const heartbeat = { id: 'service:web:heartbeat' }
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [heartbeat] }] })
    matchSnapshot((await reader.open('hosts/host1')).lines)
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [{ ...heartbeat, status: 'critical' }] }] })
    matchSnapshot((await reader.open('hosts/host1')).lines)
  })

  it('has the nearest names for one that no host has, and news of a host that left', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1' })
    const { status } = await reader.render('hosts/hots1')
    assert.equal(status, 404)
    matchSnapshot((await reader.open('hosts/hots1')).lead)
    reader.node.apply({ type: 'catalog.deregister', node: 'host1' })
    matchSnapshot((await reader.open('hosts/host1')).lead)
  })
})
