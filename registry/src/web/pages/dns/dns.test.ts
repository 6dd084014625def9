/** The page DNS: a name as somebody types it, the answer, and the reasons. */
import assert from 'node:assert/strict'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { Store } from '../../../store/store.ts'

function setPort({ surface }: PageReader, port: number): void {
  Object.assign(surface, { configuration: () => ({ DNSPort: port, DNSAddrs: [`udp://172.17.0.1:${port}`] }) })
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

const ask = (name: string, more = {}) => cluster().read(`dns?${new URLSearchParams({ name, ...more })}`)

describe('the page DNS', () => {
  it('shows the answer as dig prints it, and why each instance is missing', async () => {
    const text = await ask('web.service.consul')
    assert.match(text, /^web\.service\.consul leads to 1 of 2 instances/)
    assert.match(text, /;; NOERROR, authoritative ;; ANSWER SECTION: web\.service\.consul\. 0 IN A 10\.0\.0\.1 Why/)
    assert.match(text, /10\.0\.0\.2:8080 is left out: the check "up" on host1 is critical: connection refused/)
  })

  it('does not say that a name is missing while its instances are only left out', async () => {
    const reader = new PageReader()
    const checks = [{ id: 'up', status: 'critical' }]
    reader.register({ name: 'host1', services: [{ name: 'web', checks, tags: ['v1'] }] })
    assert.match(
      await reader.read('dns?name=v1.web.service.consul'),
      /^v1\.web\.service\.consul leads to no instance now/,
    )
    assert.match(await reader.read('dns?name=v2.web.service.consul'), /^v2\.web\.service\.consul does not exist/)
  })

  it('takes a name without its end for a service, and says what a container needs for that', async () => {
    const text = await ask('web')
    assert.match(text, /^web\.service\.consul leads to .* asks for web alone needs --dns-search service\.consul/)
  })

  it('says why there is no answer, and what may have been meant', async () => {
    const reasons = {
      'wep.service.consul':
        /^wep\.service\.consul does not exist .* No service is called wep\. There is web\.service\.consul\./,
      'v2.web.service.consul':
        /No instance of web has the tag v2\. There are web\.service\.consul, v1\.web\.service\.consul\./,
      '_web.service.consul': /two parts with an underscore: _web\._tcp\.service\.consul/,
      'WEP.service.consul': /Capital letters are not the reason/,
      'host2.node.consul': /No host is called host2\. There is host1\.node\.consul\./,
      'web.service': /does not end in consul: this agent has no recursors .* There is web\.service\.consul\./,
      'v1.web': /There is v1\.web\.service\.consul\./,
      'example.com': /^example\.com gets no answer here/,
      'web.service.dc9.consul': /No datacenter is called dc9\./,
      'web.consul': /Below consul there are NAME\.service/,
      'a..b': /Expected a name of labels of 1 to 63 octets, received "a\.\.b"\./,
    }
    for (const [name, reason] of Object.entries(reasons)) assert.match(await ask(name), reason, name)
  })

  it('knows no names while it has not heard from a leader', async () => {
    const reader = cluster()
    reader.node.store = new Store()
    const text = await reader.read('dns?name=web')
    assert.match(text, /^web\.service\.consul cannot be answered now .* has not heard from a leader yet/)
  })

  it('asks for any type, over UDP or TCP, and for the name of an address', async () => {
    assert.match(await ask('web', { type: 'SRV', over: 'tcp' }), /web\.service\.consul SRV \+tcp .* IN SRV 1 1 8080 /)
    assert.match(await ask('10.0.0.9'), /9\.0\.0\.10\.in-addr\.arpa PTR .* PTR host1\.node\.dc1\.consul\./)
  })

  it("shows users' texts as text, and quotes them for a shell", async () => {
    const text = await ask('$(id);<b>.service.consul')
    assert.match(text, /dig @172\.17\.0\.1 -p 8600 '\$\(id\);<b>\.service\.consul'/)
  })

  it('has the questions that find most reasons, with their commands', async () => {
    const text = await cluster().read('dns')
    assert.match(
      text,
      /^What a container gets when it asks .* Does this agent answer\?.* dig @172\.17\.0\.1 -p 8600 web\.service\.consul/,
    )
    assert.match(text, /getent hosts web\.service\.consul .* docker exec CONTAINER cat \/etc\/resolv\.conf$/)
  })

  it('says that the DNS port is off, and answers all the same', async () => {
    const reader = cluster()
    setPort(reader, -1)
    assert.match(await reader.read('dns?name=web'), /The DNS port of this agent is off.* IN A 10\.0\.0\.1/)
  })
})
