/** The options of joining and coming back, as real processes; what Consul 1.8.7 does at the same was measured on the real one. */

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, Host, run, until } from './cluster.ts'
import { http, sees, serverOf } from './members.ts'

const alone = (host: Host) =>
  until(`${host.name} alone`, async () => (await host.members()).join() === host.name && (await host.leader()) === '')

describe('joining at the start', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(3)
  })
  afterEach(() => cluster.end())

  it('-retry-join goes on until one of those named is there', async () => {
    const [server, client, nobody] = cluster.hosts as [Host, Host, Host]
    const agent = client.start(`-retry-join=${nobody.address}`, `-retry-join=${server.address}`, '-retry-interval=1s')
    await agent.shows(/Join failed: 2 errors occurred:[\s\S]*connection refused[\s\S]*retrying in 1s/)
    await serverOf(server)
    await agent.shows(/Join completed\. Synced with 1 initial agents/)
    await sees(server, client.name, 1)
  })

  it('-retry-join goes on when nobody but itself is among those named yet', async () => {
    const [server, client] = cluster.hosts as [Host, Host]
    const agent = client.start(`-retry-join=${client.address}`, `-retry-join=${server.address}`, '-retry-interval=1s')
    matchSnapshot(await agent.showsLine('Synced with 1 initial agents'))
    await serverOf(server)
    await agent.shows(/Join completed\. Synced with [12] initial agents\n/)
    await sees(server, client.name, 1)
  })

  it('advertise_reconnect_timeout reaches the other members', async () => {
    const [server, client] = cluster.hosts as [Host, Host]
    client.start(`-retry-join=${server.address}`, '-retry-interval=1s', '-hcl=advertise_reconnect_timeout="1h"')
    await serverOf(server)
    await sees(server, client.name, 1)
    const members = await server.json<{ Name: string; Tags: Record<string, string> }[]>('/v1/agent/members')
    assert.equal(members.find(({ Name }) => Name === client.name)?.Tags.rc_tm, '1h0m0s')
  })

  it('retry_join in a file; -retry-max attempts, and it ends with 1', async () => {
    const [host, nobody] = cluster.hosts as [Host, Host]
    const file = join(cluster.folder, 'options.json')
    writeFileSync(file, JSON.stringify({ retry_join: [nobody.address], retry_max: 2, retry_interval: '200ms' }))
    const agent = host.start(`-config-file=${file}`)
    assert.deepEqual(await agent.ended, { code: 1, signal: null })
    assert.match(agent.output, /\[WARN\] agent: Join failed: 1 error occurred:/)
    assert.match(agent.output, /\[ERR\] agent: max join retry exhausted, exiting: 1 error occurred:/)
    assert.ok(agent.output.includes(`dial tcp ${nobody.address}:8301: connect: connection refused`), agent.output)
  })

  it('a -join that fails ends a fresh agent, whatever there is to -retry-join', async () => {
    const [server, client, nobody] = cluster.hosts as [Host, Host, Host]
    await serverOf(server)
    const agent = client.start(`-join=${nobody.address}`, `-retry-join=${server.address}`)
    assert.deepEqual(await agent.ended, { code: 1, signal: null })
    assertMentions(agent.lastError, '-retry-join')
    matchSnapshot(agent.lastError)
  })

  it('one of several that answers is enough; start_join in a file counts too', async () => {
    const [server, client, nobody] = cluster.hosts as [Host, Host, Host]
    await serverOf(server)
    const file = join(cluster.folder, 'options.json')
    writeFileSync(file, JSON.stringify({ start_join: [nobody.address] }))
    const agent = client.start(`-config-file=${file}`, `-join=${server.address}`)
    await agent.shows(/Join completed\. Synced with 1 initial agents/)
  })

  it('by name, by IPv6 address, and with a port', async () => {
    const [server, client] = cluster.hosts as [Host, Host]
    const first = 10_000 + ((3 * process.pid) % 20_000)
    const ports = [`-serf-lan-port=${first}`, `-server-port=${first + 1}`, `-serf-wan-port=${first + 2}`]
    // Bound to every address of both kinds; what it advertises is one of IPv4.
    await serverOf(server, '-bind=::', `-advertise=${server.address}`, ...ports)
    for (const target of ['localhost', '[::1]', server.address]) {
      const agent = client.start(`-join=${target}:${first}`)
      await agent.shows(/Join completed/)
      await sees(server, client.name, 1)
      assert.deepEqual(await run(['leave', http(client)]), { code: 0, output: 'Graceful leave complete\n' })
      await agent.ended
    }
    const unknown = await run(['join', http(server), 'no-such-host.invalid'])
    assert.equal(unknown.code, 1)
    assert.match(unknown.output, /Failed to join no-such-host\.invalid: lookup no-such-host\.invalid: /)
    // Both ways, datagrams between the two kinds of sockets: nobody is suspected for want of them.
    client.start(`-join=${server.address}:${first}`)
    await sees(server, client.name, 1)
    await client.put('by', 'name')
    // A refuted suspicion also names UDP, together with -advertise.
    const withoutUdp = /^\[WARN\] serf:(?!.*-advertise).*UDP/
    for (const { process } of [server, client]) assert.deepEqual(process?.lines(withoutUdp), [])
  })
})

describe('coming back', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(5)
  })
  afterEach(() => cluster.end())

  it('after an explicit leave only with -rejoin; killed, always', async () => {
    const [server, client] = cluster.hosts as [Host, Host]
    await serverOf(server)
    client.start(`-join=${server.address}`)
    await sees(server, client.name, 1)
    await cluster.savedEverywhere()
    const left = async () => {
      assert.equal((await run(['leave', http(client)])).code, 0)
      assert.deepEqual(await client.process?.ended, { code: 0, signal: null })
      await sees(server, client.name, 3)
    }

    await left()
    await client.start('-rejoin').shows(/Re-joined to previously known node/)
    await sees(server, client.name, 1)

    await client.process?.signal('SIGKILL')
    await client.start().shows(/Re-joined to previously known node/)
    await sees(server, client.name, 1)

    await left()
    await client.start().shows(/Log data will now stream/)
    await alone(client)
    assert.doesNotMatch(client.process?.output ?? '', /Re-joined/)
    // And it has forgotten them.
    await client.process?.signal('SIGKILL')
    await client.start('-rejoin').shows(/Log data will now stream/)
    await alone(client)
    assert.deepEqual(await server.members(3), [client.name])
  })

  it('a server and an observer at other addresses, with their data directories, take their places by themselves', async () => {
    const [one, two, three, client, later] = cluster.hosts as [Host, Host, Host, Host, Host]
    await cluster.begin([one, two, three])
    client.start(`-join=${one.address}`)
    await sees(one, client.name, 1)
    await one.put('before', 'kept')
    const where = async (asked: Host, name: string) => {
      const nodes = await asked.json<{ Node: string; Address: string; ID: string }[]>('/v1/catalog/nodes')
      return nodes.find(({ Node }) => Node === name)
    }
    await until('all in the catalog', async () => (await where(one, client.name)) && (await where(one, two.name)))

    for (const [host, words] of [
      [two, ['-server']],
      [client, []],
    ] as [Host, string[]][]) {
      const id = await host.nodeId()
      await host.process?.signal('SIGKILL')
      // The spare host's address, under the old name and with the old disk; nobody is told where to look.
      const moved = new Host(host.name, later.address, cluster.folder)
      cluster.hosts.push(moved)
      moved.start(...words)
      await until(
        `${moved.name} at its new address`,
        async () => (await where(one, host.name))?.Address === moved.address,
        60_000,
      )
      assert.equal((await where(one, host.name))?.ID, id)
      for (const asked of [one, three]) {
        // The catalog may know first: an observer says itself where it is, gossip waits until nobody answers where it was.
        const alive = async () => {
          const members = await asked.json<{ Name: string; Addr: string; Status: number }[]>('/v1/agent/members')
          const found = members.filter(({ Name }) => Name === host.name)
          return found.length === 1 && found[0]?.Addr === moved.address && found[0].Status === 1
        }
        await until(`${host.name} alive there, as ${asked.name} sees it`, alive)
      }
      assert.equal(await moved.get('before'), 'kept')
      await moved.put(`by/${host.name}`, 'moved')
      if (words.length > 0) {
        await until('its voter at the new address', async () => {
          const voters = await one.json<string[]>('/v1/status/peers')
          return voters.length === 3 && voters.includes(`${moved.address}:8300`)
        })
        // It counts there: with it and without the third there is a majority.
        await three.process?.signal('SIGKILL')
        await until('a write by two', () => one.put('two', 'of three').then(() => true))
        three.start('-server')
        await sees(one, three.name, 1)
      }
      await moved.process?.signal('SIGTERM')
    }
  })

  it('two that have come to the addresses of one another, with nobody else there', async () => {
    const [one, two] = cluster.hosts as [Host, Host]
    await cluster.begin([one, two])
    for (const host of [one, two]) await host.process?.signal('SIGKILL')
    const swapped = [
      new Host(one.name, two.address, cluster.folder),
      new Host(two.name, one.address, cluster.folder),
    ] as const
    cluster.hosts.push(...swapped)
    // The first is up, and has found itself there, before the second comes.
    await swapped[0].start('-server').shows(/Log data will now stream/)
    await alone(swapped[0])
    swapped[1].start('-server')
    for (const host of swapped) {
      await until(`both at ${host.name}`, async () => (await host.members()).length === 2)
      await until(`a leader at ${host.name}`, async () => (await host.leader()) !== '')
    }
  })
})
