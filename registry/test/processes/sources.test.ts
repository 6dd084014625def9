/** The check of sources, with real agents in network namespaces that are asked from public addresses. Needs root. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { type Process, program, until } from './cluster.ts'
import { ip, type Machine, PublicNetwork } from './public-network.ts'

/** The environment that compose/compose.yml gives the agent. */
const ofCompose = (allowFrom = '', httpBind = '0.0.0.0') => ({
  ROLLCALL_ALLOW_FROM: `private ${allowFrom}`,
  ROLLCALL_HTTP_BIND: httpBind,
})

const running = (agent: Process) => agent.shows(/agent running!/)
const leaderUrl = ({ address }: Machine, port = 8500) => `http://${address}:${port}/v1/status/leader`

async function readLocal<T>(host: Machine, path: string): Promise<T> {
  return JSON.parse((await host.request(`http://127.0.0.1:8500${path}`)).body)
}

async function liveMembers(host: Machine): Promise<string[]> {
  const members = await readLocal<{ Name: string; Status: number }[]>(host, '/v1/agent/members')
  return members.filter(({ Status }) => Status === 1).map(({ Name }) => Name)
}

const leads = (host: Machine) =>
  until(`a leader at ${host.name}`, async () => (await readLocal(host, '/v1/status/leader')) !== '')

const hasMembers = (host: Machine, ...names: string[]) =>
  until(`${names} at ${host.name}`, async () => `${(await liveMembers(host)).sort()}` === `${names}`)

describe('an agent that checks sources', () => {
  let network: PublicNetwork
  let one: Machine
  let two: Machine
  let stranger: Machine
  before(function () {
    if (process.getuid?.() !== 0) this.skip()
  })
  beforeEach(() => {
    network = new PublicNetwork()
    one = network.add('one', '203.0.113.1')
    two = network.add('two', '203.0.113.2')
    stranger = network.add('stranger', '198.51.100.9')
  })
  afterEach(() => network.end())

  it('serves private and allowed addresses, and tells a stranger only the remedy', async () => {
    const agent = one.startServer(['-bootstrap'], ofCompose('192.0.2.0/24,203.0.113.2'))
    await leads(one)
    for (const client of [one, two, network.add('lan', '10.1.2.3'), network.add('vpn', '100.64.0.7')])
      assert.equal((await client.request(leaderUrl(one))).status, 200, client.name)
    const base = `http://${one.address}:8500`
    const refusal = await stranger.request(leaderUrl(one))
    assert.equal(refusal.status, 403)
    assertMentions(refusal.body, stranger.address, 'ALLOW_FROM')
    for (const [url, ...options] of [
      [leaderUrl(one, 8400)],
      [`${base}/`],
      [`${base}/ui/`],
      [`${base}/v1/kv/key`],
      [`${base}/v1/kv/key`, '-X', 'PUT', '-d', 'value'],
      [`${base}/v1/rollcall/security/join`, '-d', '{}'],
      [leaderUrl(one), '-H', 'X-Forwarded-For: 127.0.0.1', '-H', 'Forwarded: for=10.0.0.1'],
    ] as [string, ...string[]][])
      assert.deepEqual(await stranger.request(url, ...options), refusal, url)
    assert.equal((await one.request(`${base}/v1/kv/key`)).status, 404)
    await agent.showsLine(stranger.address, 'ALLOW_FROM')
    assert.equal(agent.lines(stranger.address).length, 1)
  })

  it('admits an allowed host to an unsecured cluster, and tells a stranger why it stays out', async () => {
    const agent = one.startServer(['-bootstrap'], ofCompose(two.address))
    await leads(one)
    const datagram = `require('node:dgram').createSocket('udp4').send('x', 8301, '${one.address}', () => process.exit())`
    await stranger.run([process.execPath, '-e', datagram])
    await agent.showsLine(stranger.address, 'ALLOW_FROM')
    await stranger.startServer([`-retry-join=${one.address}`]).showsLine('Failed to join', 'ALLOW_FROM')
    for (const port of [8300, 8302]) {
      const { body } = await stranger.request(`http://${one.address}:${port}`, '--http0.9')
      assertMentions(body, 'REFUSED', 'ALLOW_FROM')
    }
    two.startServer([`-retry-join=${one.address}`], ofCompose('192.0.2.1'))
    await leads(two)
    await hasMembers(one, 'one', 'two')
    assert.deepEqual(agent.lines('malformed'), [])
  })

  it('does not start unsecured on a public address without an allow list', async () => {
    const agent = two.startServer([`-retry-join=${one.address}`], ofCompose())
    assert.equal((await agent.ended).code, 1)
    assertMentions(agent.output, 'ALLOW_FROM=203.0.113.2,203.0.113.1')
    assert.equal(existsSync(join(two.dataDir, 'node.json')), false)
  })

  it('keeps the members of a cluster that had no check, one host at a time and after a stop of all', async () => {
    const three = network.add('three', '203.0.113.3')
    const hosts = [one, two, three]
    const flagsOf = (host: Machine) => [host === one ? '-bootstrap-expect=3' : `-retry-join=${one.address}`]
    const isWhole = async () => {
      for (const host of hosts) await hasMembers(host, 'one', 'three', 'two')
      for (const host of hosts) {
        const write = () => host.request('http://127.0.0.1:8500/v1/kv/key', '-X', 'PUT')
        await until(`a write at ${host.name}`, async () => (await write()).status === 200)
      }
    }
    for (const host of hosts) host.startServer(flagsOf(host))
    await isWhole()
    for (const host of hosts) {
      await host.stop()
      host.startServer(flagsOf(host), ofCompose())
      await isWhole()
    }
    await Promise.all(hosts.map((host) => host.stop('SIGKILL')))
    for (const host of hosts) host.startServer(flagsOf(host), ofCompose())
    await isWhole()
    assert.equal((await three.request(leaderUrl(two))).status, 200)
    assert.equal((await stranger.request(leaderUrl(two))).status, 403)
  })

  it('admits a member that gossip has forgotten, until the member is pruned', async () => {
    const startFirst = (allowFrom: string) => one.startServer(['-bootstrap'], ofCompose(allowFrom))
    const startSecond = () => two.startServer(['-read-replica', `-retry-join=${one.address}`])
    startFirst(two.address)
    startSecond()
    await leads(two)
    await two.stop()
    // As autopilot does with a server that has stopped.
    await one.run([program, 'force-leave', 'two'])
    await until('one server', async () => (await readLocal<string[]>(one, '/v1/status/peers')).length === 1)
    await one.stop()
    // As after three days: only the remembered addresses still name the member.
    const path = join(one.dataDir, 'node.json')
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')).document, members: [], hosts: [] }))
    startFirst('')
    await leads(one)
    startSecond()
    await hasMembers(one, 'one', 'two')
    await two.stop()
    await one.run([program, 'force-leave', '-prune', 'two'])
    await until('a refusal', async () => (await two.request(leaderUrl(one))).status === 403)
  })

  it('forgets a running member that leaves for good', async () => {
    one.startServer(['-bootstrap'], ofCompose(two.address))
    two.startServer(['-read-replica', `-retry-join=${one.address}`])
    await leads(two)
    await one.stop()
    one.startServer(['-bootstrap'], ofCompose())
    await leads(one)
    await hasMembers(one, 'one', 'two')
    await two.run([program, 'leave'])
    await until('a refusal', async () => (await two.request(leaderUrl(one))).status === 403)
  })

  it('admits a host with a join token to a secured cluster, directly and through the port of the join files', async () => {
    const hostFlags = ({ name, dataDir }: Machine) => [`-node=${name}`, `-data-dir=${dataDir}`]
    const { output } = await one.run([program, 'secure', 'init', ...hostFlags(one)])
    const CONSUL_HTTP_TOKEN = /[0-9a-f]{8}-[0-9a-f-]{27}/.exec(output)?.[0] ?? assert.fail(output)
    one.startServer([], ofCompose())
    const joinToken = await until('a join token', async () => {
      const made = await one.run([program, 'secure', 'join-token', '-token-only', '-uses=2'], { CONSUL_HTTP_TOKEN })
      return made.code === 0 ? made.output.trim() : undefined
    })
    writeFileSync(join(network.folder, 'SHA256SUMS'), '')
    const joinFiles = join(import.meta.dirname, '../../../compose/image/join-files.mjs')
    await one.start([process.execPath, joinFiles, network.folder, '8510', '5', '127.0.0.1:8501']).shows(/8510/)
    const read = async (client: Machine, port: number, path = '/v1/status/leader') =>
      (await client.request(`https://${one.address}:${port}${path}`, '-H', `X-Consul-Token: ${CONSUL_HTTP_TOKEN}`))
        .status
    for (const port of [8501, 8510]) {
      assert.equal(await read(stranger, port), 403, `${port}`)
      assert.equal(await read(stranger, port, '/ui/'), 403, `${port}`)
    }
    for (const port of [8300, 8301, 8302]) {
      const { body } = await stranger.request(`http://${one.address}:${port}`, '--http0.9')
      assert.doesNotMatch(body, /ALLOW_FROM/, `${port}`)
    }
    const guess = JSON.stringify({ Secret: 'wrong', Node: 'stranger', PublicKey: 'key' })
    const guessed = await stranger.request(`https://${one.address}:8501/v1/rollcall/security/join`, '-d', guess)
    assertMentions(guessed.body, 'unknown join token')
    const three = network.add('three', '203.0.113.3')
    for (const [host, port] of [
      [two, 8501],
      [three, 8510],
    ] as const) {
      const joined = await host.run([
        program,
        'secure',
        'join',
        ...hostFlags(host),
        `${one.address}:${port}`,
        joinToken,
      ])
      assert.equal(joined.code, 0, joined.output)
    }
    two.startServer([`-retry-join=${one.address}`], ofCompose())
    await leads(two)
    assert.equal(await read(two, 8501), 200)
  })

  it("does not trust the gateway if Docker's proxy publishes the API on IPv6", async () => {
    const container = network.add('container', '172.18.0.2')
    const gateway = network.add('gateway', '172.18.0.1')
    ip(`-n ${container.namespace} route replace default via ${gateway.address} dev eth0 onlink`)
    const agent = container.startServer(['-bootstrap'], ofCompose('', '[::]'))
    await running(agent)
    assert.equal((await gateway.request(leaderUrl(container))).status, 403)
    await agent.showsLine(gateway.address, 'host-network.yml')
    assert.equal((await gateway.request(leaderUrl(container, 8400))).status, 200)
    await container.stop()
    await running(container.startServer(['-bootstrap'], ofCompose()))
    assert.equal((await gateway.request(leaderUrl(container))).status, 200)
  })

  it('is not a plain agent, which serves everybody, but takes cluster traffic only at its advertised address', async () => {
    ip(`-n ${one.namespace} address add 192.0.2.1/32 dev eth0`)
    await running(one.startServer(['-bootstrap']))
    assert.equal((await stranger.request('http://192.0.2.1:8500/v1/status/leader')).status, 200)
    const couldNotConnect = 7
    for (const port of [8300, 8301, 8302]) {
      const { code } = await stranger.run(['curl', '-s', '--noproxy', '*', '-m', '5', `http://192.0.2.1:${port}`])
      assert.equal(code, couldNotConnect, `${port}`)
    }
  })
})
