import assert from 'node:assert/strict'
import { Resolver } from 'node:dns/promises'
import { previousAgent } from '../../../test/released/program.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, Process, until } from './cluster.ts'

describe('dns-standby answers for an agent that is being replaced', () => {
  let cluster: Cluster
  let standby: Process | undefined
  beforeEach(() => {
    cluster = new Cluster(2)
  })
  afterEach(async () => {
    await standby?.signal('SIGTERM')
    await cluster.end()
  })

  const web = (Address: string) => JSON.stringify({ Name: 'web', Port: 80, Address })
  /** @returns a function that asks it for the addresses of a name */
  async function stand(host: Host): Promise<(name: string) => Promise<string[]>> {
    standby = new Process(['dns-standby', `-http-addr=${host.address}:8500`, `-listen=${host.address}:0`])
    const [, port] = await standby.shows(/^answers DNS .*?:(\d+)\D.*\[dns-ready\]/m)
    return resolverAt(host, Number(port))
  }
  function resolverAt(host: Host, port: number): (name: string) => Promise<string[]> {
    const resolver = new Resolver({ timeout: 2000 })
    resolver.setServers([`${host.address}:${port}`])
    return async (name) => (await resolver.resolve4(name)).sort()
  }

  it('with the options of an agent and the state of its cluster, when that is gone', async () => {
    const [only] = cluster.hosts as [Host]
    only.bundle = previousAgent()
    only.start('-server', '-bootstrap', '-domain=corp')
    await cluster.settled()
    await only.http('PUT', '/v1/agent/service/register', web('192.0.2.80'))
    await until(
      'web is in the catalog',
      async () => (await only.json<unknown[]>('/v1/catalog/service/web')).length === 1,
    )
    const resolve = await stand(only)
    await only.process?.signal('SIGKILL')
    assert.deepEqual(await resolve('web.service.corp'), ['192.0.2.80'])
    await assert.rejects(resolve('nobody.service.corp'), { code: 'ENOTFOUND' })
  })

  it('with changes made meanwhile, and with the services of its host, which go on', async () => {
    const [server, client] = cluster.hosts as [Host, Host]
    server.start('-server', '-bootstrap', '-dns-port=8600')
    await cluster.settled()
    client.start(`-join=${server.address}`)
    await cluster.settled()
    await client.http('PUT', '/v1/agent/service/register', web('192.0.2.80'))
    const elsewhere = resolverAt(server, 8600)
    await until('web is found', async () => (await elsewhere('web.service.consul')).length === 1)
    const resolve = await stand(client)
    await client.process?.signal('SIGKILL')
    await until('the cluster found its agent dead', async () => (await server.members(4)).includes(client.name))
    await until('the server names web no more', () =>
      elsewhere('web.service.consul').then(
        () => false,
        () => true,
      ),
    )
    await server.http('PUT', '/v1/agent/service/register', web('192.0.2.81'))
    await until('both are found', async () => (await resolve('web.service.consul')).join() === '192.0.2.80,192.0.2.81')
  })

  it('at another port, for containers of the private network: short names, and addresses there', async () => {
    const [only] = cluster.hosts as [Host]
    only.start('-server', '-bootstrap')
    await cluster.settled()
    const inside = { rollcall: { Address: '10.210.1.2', Port: 80 } }
    const web = { Name: 'web', Port: 8080, Address: '192.0.2.80', TaggedAddresses: inside }
    await only.http('PUT', '/v1/agent/service/register', JSON.stringify(web))
    await until(
      'web is in the catalog',
      async () => (await only.json<unknown[]>('/v1/catalog/service/web')).length === 1,
    )
    const places = [`-listen=${only.address}:0`, `-listen-network=${only.address}:0`]
    standby = new Process(['dns-standby', `-http-addr=${only.address}:8500`, ...places])
    const [, outside, network] = await standby.shows(/:(\d+)\D.*?:(\d+) .*\[dns-ready\]/)
    await only.process?.signal('SIGKILL')
    const resolve = resolverAt(only, Number(network))
    assert.deepEqual(await resolve('web.service.consul'), ['10.210.1.2'])
    assert.deepEqual(await resolve('web'), ['10.210.1.2'])
    assert.deepEqual(await resolverAt(only, Number(outside))('web.service.consul'), ['192.0.2.80'])
  })

  it('says why it cannot', async () => {
    const [host] = cluster.hosts as [Host]
    const attempt = async (...words: string[]) => {
      const process = new Process(['dns-standby', `-http-addr=${host.address}:8500`, ...words])
      return { ...(await process.ended), output: process.output }
    }
    const withoutAddress = await attempt()
    assert.equal(withoutAddress.code, 1)
    matchSnapshot(withoutAddress.output)
    host.start('-server', '-bootstrap-expect=3')
    await until('its faces', () => host.leader().then(() => true))
    const { code, output } = await attempt(`-listen=${host.address}:0`)
    assert.equal(code, 1)
    matchSnapshot(output)
  })
})
