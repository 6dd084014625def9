import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'

function threeHosts(): PageReader {
  const reader = new PageReader()
  reader.setServers({ golden: 'alive', host2: 'alive', host10: 'failed' })
  reader.register({ name: 'host10', services: [{ name: 'redis' }] })
  reader.register({ name: 'host10', serfHealth: 'critical' })
  reader.register({ name: 'host2', services: [{ name: 'web' }, { name: 'web', id: 'web-2' }] })
  return reader
}

const order = (text: string) => [...text.matchAll(/(golden|host\d+) (?:127|10)\./g)].map(([, name]) => name)

describe('page Hosts', () => {
  it('does not say of its own host that it has not been heard from', async () => {
    const reader = threeHosts()
    reader.register({ name: 'golden', serfHealth: 'critical' })
    matchSnapshot((await reader.open('hosts')).heading)
    reader.setServers({ golden: 'alive', host2: 'alive', host10: 'alive' })
    reader.register({ name: 'host10', serfHealth: 'passing' })
    matchSnapshot((await reader.open('hosts')).heading)
  })

  it('says first which host is silent, and keeps it at its place', async () => {
    const { text, lines } = await threeHosts().open('hosts')
    matchSnapshot(lines)
    assert.deepEqual(order(text), ['golden', 'host2', 'host10'])
  })

  it('tells the health of a host from that of its instances', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [{ id: 'up', status: 'critical' }] }] })
    matchSnapshot((await reader.open('hosts')).lines)
    reader.register({ name: 'host1', checks: [{ id: 'disk', status: 'warning' }] })
    matchSnapshot((await reader.open('hosts')).lead)
  })

  it('is sorted and searched by its address', async () => {
    const reader = threeHosts()
    assert.deepEqual(order(await reader.read('hosts?sort=health')), ['host10', 'golden', 'host2'])
    assert.deepEqual(order(await reader.read('hosts?sort=instances')), ['host2', 'host10', 'golden'])
    assert.deepEqual(order(await reader.read('hosts?q=redis')), ['host10'])
    assert.deepEqual(order(await reader.read('hosts?health=well&q=HOST')), ['host2'])
    matchSnapshot((await reader.open('hosts?q=nothing')).lead)
  })

  it('says how to see the others when there are too many', async () => {
    const reader = new PageReader()
    for (let number = 1; number <= 204; number++) reader.register({ name: `host${number}` })
    const { text, lines } = await reader.open('hosts')
    assert.equal(order(text).length, 200)
    assertMentions(lines.at(-1), 200, 205)
    matchSnapshot(lines.at(-1))
  })

  it('shows which hosts of the private network reach each other, and what one says that does not', async () => {
    const reader = new PageReader()
    const join = (name: string, status: string, output: string) =>
      reader.register({
        name,
        services: [
          {
            name: 'rollcall-network',
            id: `rollcall-network-10.210.${name.slice(-1)}.0`,
            checks: [{ id: `ways-${name}`, status, output }],
          },
        ],
      })
    join('host1', 'passing', 'host2 at 10.0.0.2')
    join('host2', 'passing', 'host1 at 10.0.0.1')
    matchSnapshot((await reader.open('hosts')).lines)
    join('host2', 'warning', 'host1 is silent. Is UDP 51820 open?')
    matchSnapshot((await reader.open('hosts')).lines)
  })
})
