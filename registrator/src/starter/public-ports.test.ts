import assert from 'node:assert/strict'
import { publicPorts } from './public-ports.ts'

describe('the public ports of a host', () => {
  interface Running {
    port: number
    /** The address in `ports`; undefined for a port that is only exposed. */
    address?: string
    image?: string
    labels?: Record<string, string>
    network?: string
  }

  /** The kinds of the notices about a host with this container. */
  async function kindsOf(running: Running, hostAddress = '203.0.113.10'): Promise<string[]> {
    const { port, address, image = 'app', labels = {}, network = 'shop_default' } = running
    const bound =
      address === undefined ? [{}] : (address ? [address] : ['0.0.0.0', '::']).map((IP) => ({ IP, PublicPort: port }))
    const answers: Record<string, unknown> = {
      '/containers/json': [
        {
          Id: 'a',
          Names: ['/a'],
          Image: image,
          Labels: labels,
          HostConfig: { NetworkMode: network },
          Ports: bound.map((each) => ({ ...each, PrivatePort: port, Type: 'tcp' })),
          NetworkSettings: { Networks: { [network]: {} } },
        },
      ],
      '/containers/a/json': {
        HostConfig: { PortBindings: { [`${port}/tcp`]: [{ HostIp: address, HostPort: `${port}` }] } },
      },
      '/networks': [
        { Name: 'shop_default', Labels: { 'rollcall.network.id': 'abc' } },
        { Name: 'local', Labels: null },
      ],
    }
    return (await publicPorts(async (path) => answers[path], [hostAddress])).map(({ kind }) => kind)
  }
  const deployed = { 'rollcall.dns': '' }

  it('include a database on a public host, unless the user has named an address', async () => {
    assert.deepEqual(await kindsOf({ port: 5432, address: '' }), ['public-database'])
    assert.deepEqual(await kindsOf({ port: 5432, address: '' }, '192.168.1.10'), [])
    assert.deepEqual(await kindsOf({ port: 5432 }), [])
    assert.deepEqual(await kindsOf({ port: 9200, address: '', image: 'owncloud/ocis:7' }), [])
    for (const address of ['0.0.0.0', '10.210.1.1', '203.0.113.10'])
      assert.deepEqual(await kindsOf({ port: 5432, address }), [], address)
  })

  it("include a database in the host's network, unless the label lists its port", async () => {
    const cache = { port: 6379, image: 'redis:7', network: 'host' }
    assert.deepEqual(await kindsOf(cache), ['public-database'])
    assert.deepEqual(await kindsOf({ ...cache, labels: { 'rollcall.public': '6380' } }), ['public-database'])
    assert.deepEqual(await kindsOf({ ...cache, labels: { 'rollcall.public': '6379' } }), [])
  })

  it("include a site's port only if Traefik reaches the container privately", async () => {
    const site = { port: 80, address: '', labels: { ...deployed, 'traefik.enable': 'true' } }
    assert.deepEqual(await kindsOf(site), ['public-site'])
    assert.deepEqual(await kindsOf({ ...site, network: 'local' }), [])
    assert.deepEqual(await kindsOf({ ...site, labels: { ...site.labels, SERVICE_IP: '203.0.113.10' } }), [])
    assert.deepEqual(await kindsOf({ ...site, labels: { 'traefik.enable': 'true' } }), [])
    assert.deepEqual(await kindsOf({ ...site, labels: deployed }), [])
    assert.deepEqual(await kindsOf({ ...site, image: 'traefik:v3' }), [])
    const otherPort = { ...site.labels, 'traefik.http.services.web.loadbalancer.server.port': '3000' }
    assert.deepEqual(await kindsOf({ ...site, labels: otherPort }), [])
  })

  it('include a following mail port on any host, unless the label lists the port', async () => {
    const mail = { port: 25, address: '0.0.0.0', labels: { ...deployed, 'rollcall.publish': '25' } }
    assert.deepEqual(await kindsOf(mail, '192.168.1.10'), ['public-relay'])
    assert.deepEqual(await kindsOf({ ...mail, labels: { ...mail.labels, 'rollcall.public': '25' } }), [])
    assert.deepEqual(await kindsOf({ ...mail, labels: deployed }), [])
  })
})
