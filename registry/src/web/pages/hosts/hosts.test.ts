import assert from 'node:assert/strict'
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
    assert.match(await reader.read('hosts'), /^host10 has not been heard from /)
    reader.setServers({ golden: 'alive', host2: 'alive', host10: 'alive' })
    reader.register({ name: 'host10', serfHealth: 'passing' })
    assert.match(await reader.read('hosts'), /^Other agents do not hear golden /)
  })

  it('says first which host is silent, and keeps it at its place', async () => {
    const text = await threeHosts().read('hosts')
    assert.match(
      text,
      /^host10 has not been heard from 3 instances on 3 hosts, of which 3 are servers\. None of them may fail\./,
    )
    assert.deepEqual(order(text), ['golden', 'host2', 'host10'])
    assert.match(text, /✕ silent since 1970-01-01 00:00:00 UTC host10 10\.0\.0\.9 server 1 all out of DNS/)
  })

  it('tells the health of a host from that of its instances', async () => {
    const reader = new PageReader()
    reader.register({ name: 'host1', services: [{ name: 'web', checks: [{ id: 'up', status: 'critical' }] }] })
    assert.match(
      await reader.read('hosts'),
      /^All 2 hosts answer 1 .* 2 hosts ✓ 2 well .* ✓ answers host1 .* 1 ! all out of DNS$/,
    )
    reader.register({ name: 'host1', checks: [{ id: 'disk', status: 'warning' }] })
    assert.match(await reader.read('hosts'), /^All 2 hosts answer, but host1 needs attention .* ! 1 with problems/)
  })

  it('is sorted and searched by its address', async () => {
    const reader = threeHosts()
    assert.deepEqual(order(await reader.read('hosts?sort=health')), ['host10', 'golden', 'host2'])
    assert.deepEqual(order(await reader.read('hosts?sort=instances')), ['host2', 'host10', 'golden'])
    assert.deepEqual(order(await reader.read('hosts?q=redis')), ['host10'])
    assert.deepEqual(order(await reader.read('hosts?health=well&q=HOST')), ['host2'])
    assert.match(await reader.read('hosts?q=nothing'), /No host matches nothing\. Show all hosts/)
  })

  it('says how to see the others when there are too many', async () => {
    const reader = new PageReader()
    for (let number = 1; number <= 204; number++) reader.register({ name: `host${number}` })
    const text = await reader.read('hosts')
    assert.equal(order(text).length, 200)
    assert.match(text, /200 of 205 hosts: search for part of a name, an address or a service to see others\.$/)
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
    assert.match(await reader.read('hosts'), /Private network of containers Two hosts reach each other\. 2 checks pass/)
    join('host2', 'warning', 'host1 is silent. Is UDP 51820 open?')
    assert.match(
      await reader.read('hosts'),
      /host2 does not reach all others\. ! ?ways-host2 warning · host2, containers in 10\.210\.2\.0\/24 host1 is silent\. Is UDP 51820 open\?/,
    )
  })
})
