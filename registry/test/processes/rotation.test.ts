/** The rotation of a secured cluster's CA, gossip key and hosts' tokens. The tests of a group continue each other. */
import assert from 'node:assert/strict'
import { Resolver } from 'node:dns/promises'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { rotationPath } from '../../src/api/plugin/rotation.ts'
import { type Host, run, until } from './cluster.ts'
import { hostToken, RotatedCluster } from './rotated-cluster.ts'

const retirePath = `${rotationPath}/retire`
const keysOf = ({ dataDir }: Host, pool = 'local'): string[] =>
  JSON.parse(readFileSync(join(dataDir, `serf/${pool}.keyring`), 'utf8'))
const authoritiesOf = ({ dataDir }: Host): string[] =>
  readFileSync(join(dataDir, 'security/identity.json'), 'utf8')
    .match(/"authorities": ?"[^"]*"/)![0]
    .match(/-----BEGIN[^-]*-----[^-]*/g)!
const hasText = ({ dataDir }: Host, text: string): boolean =>
  readdirSync(dataDir, { recursive: true, withFileTypes: true }).some(
    (entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text),
  )
const useToken = (host: Host, token: string) => host.http('GET', `/v1/acl/token/self?token=${token}`)

describe('a rotation in a cluster whose hosts all run', () => {
  const cluster = new RotatedCluster(4)
  const [one, two, three, client] = cluster.hosts as [Host, Host, Host, Host]
  const hosts = [one, two, three, client]
  let oldToken = ''
  let archive: ArrayBuffer

  before(async function () {
    this.timeout(120_000)
    await cluster.found([one, two, three])
    await cluster.add(client, await cluster.joinToken(one, 'client'), one)
  })
  after(() => cluster.end())

  /** Writes and resolves a name on every host until `work` has ended. */
  async function failuresDuring(work: () => Promise<void>): Promise<string[]> {
    const failures: string[] = []
    let isDone = false
    const clients = hosts.map(async (host) => {
      const dns = new Resolver()
      dns.setServers([`${host.address}:8600`])
      while (!isDone) {
        const requests = [cluster.ask(host, 'PUT', `/v1/kv/${host.name}`, 1), dns.resolve4('web.service.consul')]
        await Promise.all(requests).catch((error: Error) => failures.push(`${host.name}: ${error.message}`))
      }
    })
    try {
      await work()
    } finally {
      isDone = true
      await Promise.all(clients)
    }
    return failures
  }

  it('refuses to retire before a rotation, and to begin without management rights', async () => {
    await assert.rejects(cluster.ask(one, 'PUT', retirePath), /no rotation has begun/)
    await assert.rejects(two.http('PUT', `${rotationPath}?token=${hostToken(two, 'agent')}`), /403/)
    const status = await client.json(`${rotationPath}?token=${hostToken(client, 'distributed_client')}`)
    assert.deepEqual(status, { Number: 0, SwitchedAt: 0, Phase: 'idle', Waiting: [], LostHosts: [] })
  })

  it('replaces every secret twice, while no request fails and a lock holds', async function () {
    this.timeout(120_000)
    oldToken = hostToken(client, 'registrator')
    const service = { Name: 'web', Port: 80, Check: { TTL: '1h', Status: 'passing' } }
    await client.http('PUT', `/v1/agent/service/register?token=${oldToken}`, JSON.stringify(service))
    const { ID } = await cluster.ask<{ ID: string }>(client, 'PUT', '/v1/session/create', {})
    assert.equal(await cluster.ask(client, 'PUT', `/v1/kv/lock?acquire=${ID}`), true)
    for (const host of hosts) await cluster.ask(host, 'GET', '/v1/catalog/service/web?consistent')
    archive = await (await one.http('GET', `/v1/snapshot?token=${cluster.management}`)).arrayBuffer()

    const rotate = async () => {
      const old = { keys: keysOf(one), authorities: authoritiesOf(one), token: hostToken(client, 'registrator') }
      const begun = await cluster.command(client, 'secure', 'rotate')
      assertMentions(begun.output, 'registrator', 'registry secure rotate -retire')
      assert.notEqual(hostToken(client, 'registrator'), old.token)
      await useToken(two, old.token)
      const retired = await cluster.command(two, 'secure', 'rotate', '-retire')
      assert.equal(retired.code, 0, retired.output)
      await assert.rejects(useToken(two, old.token), /403/)
      await useToken(two, hostToken(client, 'registrator'))
      const keyrings = [...hosts.map((host) => keysOf(host)), keysOf(three, 'remote')]
      assert.equal(new Set(keyrings.flat()).size, 1)
      assert.notDeepEqual(keysOf(one), old.keys)
      assert.equal(new Set(hosts.flatMap(authoritiesOf)).size, 1)
      assert.notDeepEqual(authoritiesOf(one), old.authorities)
    }
    const startedAt = Date.now()
    assert.deepEqual(await failuresDuring(() => rotate().then(rotate)), [])
    const { SwitchedAt, ...status } = await cluster.ask<{ SwitchedAt: number }>(one, 'PUT', retirePath)
    assert.ok(SwitchedAt > startedAt)
    assert.deepEqual(status, {
      Number: 2,
      Phase: 'idle',
      Waiting: [],
      LostHosts: [],
    })
    const [lock] = await cluster.ask<{ Session: string }[]>(one, 'GET', '/v1/kv/lock')
    assert.equal(lock?.Session, ID)
  })

  it('keeps a service in sync that was registered with a retired token', async () => {
    await client.http('PUT', `/v1/agent/check/fail/service:web?token=${hostToken(client, 'registrator')}`)
    await until('the failure in the catalog', async () => {
      const [check] = await cluster.ask<{ Status: string }[]>(one, 'GET', '/v1/health/checks/web')
      return check?.Status === 'critical'
    })
  })

  it('deletes the old tokens again when an older archive is restored', async () => {
    const token = hostToken(client, 'registrator')
    const url = `http://${one.address}:8500/v1/snapshot?token=${cluster.management}`
    assert.equal((await fetch(url, { method: 'PUT', body: archive })).status, 200)
    await until('new tokens', () => hostToken(client, 'registrator') !== token)
    await until('the end of the old token', async () => {
      const tokens = await cluster.ask<{ SecretID: string }[]>(one, 'GET', '/v1/acl/tokens')
      return tokens.every(({ SecretID }) => SecretID !== oldToken)
    })
    await assert.rejects(useToken(one, oldToken), /403/)
  })

  it('does not count a server that leaves by itself as lost', async () => {
    await cluster.ask(three, 'PUT', '/v1/agent/leave')
    await cluster.untilVoters(one, 2)
    await cluster.ask(one, 'PUT', rotationPath)
    assert.deepEqual((await cluster.untilPhase(one, 'switched')).LostHosts, [])
  })
})

describe('a rotation after the loss of a server', function () {
  this.timeout(120_000)
  const cluster = new RotatedCluster(6)
  const [one, two, three, lost, client, late] = cluster.hosts as [Host, Host, Host, Host, Host, Host]
  let lostToken = ''

  before(async () => {
    await cluster.found([one, two, three, lost])
    await cluster.add(client, await cluster.joinToken(one, 'client'), one)
    lostToken = hostToken(lost, 'agent')
  })
  after(() => cluster.end())

  /** Starts a copy of the lost server's disk, and checks that the copy gets nothing. */
  async function assertCopyStaysOut(refusal: RegExp): Promise<void> {
    const copy = cluster.copyOf(lost)
    await copy.start().shows(refusal, 45_000)
    await cluster.ask(one, 'PUT', '/v1/kv/news', 'written after the loss')
    assert.equal((await cluster.aliveMembers(one)).includes(lost.name), false)
    const { Servers } = await cluster.ask<{ Servers: unknown[] }>(one, 'GET', '/v1/operator/raft/configuration')
    assert.equal(Servers.length, 3)
    await copy.process?.killNow()
    assert.equal(hasText(copy, 'written after the loss'), false)
  }

  it('is advised by the status', async () => {
    await Promise.all([cluster.fail(lost, one), cluster.fail(client, one)])
    await cluster.ask(one, 'PUT', `/v1/agent/force-leave/${lost.name}`)
    await until('the lost host', async () => (await cluster.rotation(two)).LostHosts.join() === lost.name)
    assertMentions((await cluster.command(two, 'status')).output, lost.name, 'docker rollcall access rotate')
  })

  it('waits for a host that is down, and voids earlier join tokens', async () => {
    const earlier = await cluster.joinToken(one, 'client')
    await cluster.ask(two, 'PUT', rotationPath)
    await cluster.restartLeader(one)
    await cluster.untilPhase(one, 'trusting', client)
    assert.equal((await cluster.ask<{ Number: number }>(three, 'PUT', rotationPath)).Number, 1)
    await assert.rejects(cluster.ask(one, 'PUT', retirePath), new RegExp(client.name))
    assertMentions(
      (await cluster.command(two, 'status')).output,
      `rotation of the cluster's secrets is waiting for ${client.name}`,
    )
    assertMentions((await cluster.admit(late, earlier, one)).output, 'unknown join token')
  })

  it("keeps a copy of the lost server's disk out meanwhile", () => assertCopyStaysOut(/new join token/))

  it('admits a new host, and continues when the host that was down returns', async () => {
    const follower = (await one.leader()) === `${two.address}:8300` ? three : two
    await cluster.add(late, await cluster.joinToken(follower, 'client'), follower)
    await cluster.untilPhase(one, 'trusting', client)
    await cluster.fail(late, one)
    await cluster.startAndWait(client)
    await cluster.untilPhase(one, 'switching', late)
    await cluster.restartLeader(one)
    await cluster.startAndWait(late)
    await cluster.untilPhase(one, 'switched')
    await cluster.restartLeader(one)
    await useToken(one, lostToken)
  })

  it('ends when a host that is down is removed', async () => {
    await cluster.fail(late, one)
    await cluster.ask(two, 'PUT', retirePath)
    await cluster.restartLeader(one)
    assert.deepEqual((await cluster.untilPhase(one, 'retiring', late)).LostHosts, [lost.name])
    await cluster.ask(one, 'PUT', `/v1/agent/force-leave/${late.name}?prune`)
    assert.deepEqual((await cluster.untilPhase(one, 'idle')).LostHosts, [])
    await assert.rejects(useToken(one, lostToken), /403/)
  })

  it("keeps a copy of the lost server's disk out afterwards", () => assertCopyStaysOut(/encryption key/))

  it('lets the lost server join again with a new join token', async () => {
    await cluster.add(lost, await cluster.joinToken(one, 'server'), one)
    await cluster.untilVoters(one, 4)
    assert.deepEqual(keysOf(lost, 'remote'), keysOf(one))
  })

  it('counts the servers that a recovery leaves behind as lost', async () => {
    await cluster.ask(one, 'PUT', '/v1/kv/last', 1)
    await Promise.all([one, two, three, lost].map((host) => host.process?.killNow()))
    const { code, output } = await run(['recover', `-data-dir=${one.dataDir}`, '-yes'])
    assert.equal(code, 0, output)
    await cluster.startAndWait(one)
    const names = [two, three, lost].map(({ name }) => name).join()
    await until('the lost hosts', async () => (await cluster.rotation(one)).LostHosts.sort().join() === names, 45_000)
  })
})
