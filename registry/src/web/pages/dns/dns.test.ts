/** The page DNS: a name as somebody types it, the answer, and the reasons. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { Store } from '../../../store/store.ts'

function setPort({ api }: PageReader, port: number): void {
  Object.assign(api, { configuration: () => ({ DNSPort: port, DNSAddrs: [`udp://172.17.0.1:${port}`] }) })
}

function cluster(): PageReader {
  const reader = new PageReader()
  setPort(reader, 8600)
  const checks = [{ id: 'up', status: 'critical', output: 'connection refused' }]
  const web = { name: 'web', port: 8080, tags: ['v1'] }
  reader.register({
    name: 'host1',
    services: [
      { ...web, id: 'w1', address: '10.0.0.1' },
      { ...web, id: 'w2', address: '10.0.0.2', checks },
    ],
  })
  return reader
}

const ask = (name: string, more = {}) => cluster().open(`dns?${new URLSearchParams({ name, ...more })}`)

describe('the page DNS', () => {
  it('shows the answer as dig prints it, and why each instance is missing', async () => {
    const { text, withoutLastSection } = await ask('web.service.consul')
    matchSnapshot(withoutLastSection)
    assert.match(text, /;; NOERROR, authoritative ;; ANSWER SECTION: web\.service\.consul\. 0 IN A 10\.0\.0\.1 /)
  })

  it('does not say that a name is missing while its instances are only left out', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'up', status: 'critical' }]
    reader.register({ name: 'host1', services: [{ name: 'web', checks, tags: ['v1'] }] })
    matchSnapshot((await reader.open('dns?name=v1.web.service.consul')).heading)
    matchSnapshot((await reader.open('dns?name=v2.web.service.consul')).heading)
  })

  it('takes a name without its end for a service, and says what a container needs for that', async () => {
    const { withoutLastSection } = await ask('web')
    matchSnapshot(withoutLastSection)
  })

  it('says why there is no answer, and what may have been meant', async () => {
    const names = [
      'wep.service.consul',
      'v2.web.service.consul',
      '_web.service.consul',
      'WEP.service.consul',
      'host2.node.consul',
      'web.service',
      'v1.web',
      'example.com',
      'web.service.dc9.consul',
      'web.consul',
      'a..b',
    ]
    for (const name of names) matchSnapshot((await ask(name)).withoutLastSection)
  })

  it('knows no names while it has not heard from a leader', async () => {
    const reader = cluster()
    reader.node.store = new Store()
    const { withoutLastSection } = await reader.open('dns?name=web')
    matchSnapshot(withoutLastSection)
  })

  it('asks for any type, over UDP or TCP, and for the name of an address', async () => {
    assert.match(
      (await ask('web', { type: 'SRV', over: 'tcp' })).text,
      /web\.service\.consul SRV \+tcp .* IN SRV 1 1 8080 /,
    )
    matchSnapshot((await ask('10.0.0.9')).withoutLastSection)
  })

  it("shows users' texts as text, and quotes them for a shell", async () => {
    const { text } = await ask('$(id);<b>.service.consul')
    assert.match(text, /dig @172\.17\.0\.1 -p 8600 '\$\(id\);<b>\.service\.consul'/)
  })

  it('has the questions that find most reasons, with their commands', async () => {
    const { text, lines } = await cluster().open('dns')
    matchSnapshot(lines)
    assert.match(text, /getent hosts web\.service\.consul .* docker exec CONTAINER cat \/etc\/resolv\.conf$/)
  })

  it('says that the DNS port is off, and answers all the same', async () => {
    const reader = cluster()
    setPort(reader, -1)
    matchSnapshot((await reader.open('dns?name=web')).withoutLastSection)
  })
})
