/**
 * Wrong configurations, and input that was never meant for an agent. Each error names the value, the expectation and
 * the remedy, at the command line and in the log of both sides.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { Cluster, type Host, run, until } from './cluster.ts'
import { http, serverOf } from './members.ts'

/** Ends with 1; resolves to what it said. */
async function refused(host: Host, ...words: string[]): Promise<string> {
  const agent = host.start(...words)
  const { code } = await agent.ended
  assert.equal(code, 1, agent.output)
  return agent.output
}

describe('an agent that does not belong', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(3)
  })
  afterEach(() => cluster.end())

  it('into the datacenter', async () => {
    const [server, other] = cluster.hosts as [Host, Host]
    await serverOf(server)
    const facts = ['elsewhere', '-datacenter=dc1', '-join-wan'] as const
    const output = await refused(other, '-datacenter=elsewhere', `-join=${server.address}`)
    assertMentions(output, `Failed to join ${server.address}:8301: `, ...facts)
    await server.process?.showsLine('[WARN] serf:', 'host2', ...facts)
    // Asked for at the command line, of an agent that runs.
    await serverOf(other, '-datacenter=elsewhere')
    const joined = await run(['join', http(other), server.address])
    assert.equal(joined.code, 1)
    assertMentions(joined.output, ...facts)
    assert.deepEqual(await server.members(), [server.name])
  })

  it('in the folder of a Consul agent, whose state would seem lost', async () => {
    const [server] = cluster.hosts as [Host]
    mkdirSync(join(server.dataDir, 'raft'), { recursive: true })
    const database = join(server.dataDir, 'raft/raft.db')
    writeFileSync(database, 'x')
    const output = await refused(server, '-server', '-bootstrap')
    assertMentions(output, 'raft/raft.db', 'snapshot restore')
    matchSnapshot(cluster.portable(server.process?.lastError ?? ''))
    assert.deepEqual(readdirSync(server.dataDir, { recursive: true }).sort(), ['raft', 'raft/raft.db'])
    rmSync(database)
    await serverOf(server)
    // Later events are not part of this test.
    await server.process?.signal('SIGKILL')
    writeFileSync(database, 'x')
    await serverOf(server)
  })

  it('for it has another key, or none', async () => {
    const [server, other] = cluster.hosts as [Host, Host]
    const keys = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64')) as [string, string]
    await serverOf(server, `-encrypt=${keys[0]}`)
    const undecrypted = 'No installed keys could decrypt the message'
    assertMentions(
      await refused(other, `-encrypt=${keys[1]}`, `-join=${server.address}`),
      'Failed to join',
      undecrypted,
    )
    await server.process?.showsLine('[WARN] serf:', undecrypted)
    assert.match(
      await refused(other, `-data-dir=${other.dataDir}-2`, `-join=${server.address}`),
      /Failed to join .*encrypt/i,
    )
    assert.match(await refused(other, '-encrypt=short'), /encrypt has invalid key/)
    assert.deepEqual(await server.members(), [server.name])
  })

  it('for its name is taken, whoever it joins: both addresses are in both logs', async () => {
    const [server, holder, twin] = cluster.hosts as [Host, Host, Host]
    await serverOf(server)
    holder.start(`-join=${server.address}`)
    await until('two members', async () => (await server.members()).length === 2)
    for (const [at, target] of [holder, server].entries()) {
      await refused(twin, '-node=host2', `-data-dir=${twin.dataDir}-${at}`, `-join=${target.address}`)
      const [line = ''] = twin.process?.lines(`Failed to join ${target.address}:8301: `) ?? []
      assertMentions(line, `${holder.address}:8301`, `${twin.address}:8301`, '-node')
      matchSnapshot(cluster.portable(line.trim()))
    }
    for (const { process } of [holder, server]) {
      await process?.showsLine('Conflicting address for host2', `${holder.address}:8301`, `${twin.address}:8301`)
    }
    twin.start('-node=host2', `-retry-join=${server.address}`)
    const status = async () => (await run(['status', http(twin)])).output.replace(/\s+/g, ' ')
    await until('the conflict in its status', async () => {
      const { Problems } = await twin.json<ClusterStatusShape>('/v1/rollcall/status')
      return Problems.some(({ ID }) => ID === `name-${twin.address}:8301`)
    })
    assertMentions(await status(), `${twin.address}:8301`, '-node')
    assert.doesNotMatch(await status(), /join ADDRESS/)
    // The first is not disturbed.
    await holder.put('still', 'here')
    assert.deepEqual((await server.members()).sort(), ['host1', 'host2'])
  })

  it('for its data directory was copied', async () => {
    const [server, holder, twin] = cluster.hosts as [Host, Host, Host]
    await serverOf(server)
    holder.start(`-join=${server.address}`)
    await until('two members', async () => (await server.members()).length === 2)
    await cluster.savedEverywhere()
    cpSync(holder.dataDir, join(cluster.folder, 'copy'), { recursive: true })
    const agent = twin.start(
      '-node=host2',
      `-data-dir=${join(cluster.folder, 'copy')}`,
      `-retry-join=${holder.address}`,
    )
    matchSnapshot(cluster.portable((await agent.showsLine(`Failed to join ${holder.address}:8301: `)).trim()))
    assert.deepEqual((await server.members()).sort(), ['host1', 'host2'])
    await agent.killNow()
    // Under another name it takes an id of its own, as soon as the holder of this one refuses it.
    const renamed = twin.start(`-data-dir=${join(cluster.folder, 'copy')}`, `-join=${server.address}`)
    matchSnapshot(cluster.portable(await renamed.showsLine('[WARN] agent:', 'reason=')))
    await until('three members', async () => (await server.members()).length === 3)
    assert.notEqual(await twin.nodeId(), await holder.nodeId())
    await server.process?.showsLine('[WARN] serf:', 'host3', 'host2')
  })
})

describe('a join of something that is no agent', () => {
  const cluster = new Cluster(3)
  const [server, client, strange] = cluster.hosts as [Host, Host, Host]
  const listening: Server[] = []
  const sockets: Socket[] = []
  const listen = (act: (socket: Socket) => void) =>
    new Promise<number>((resolve) => {
      const each = createServer((socket) => {
        sockets.push(socket)
        socket.on('error', () => {})
        act(socket)
      })
      listening.push(each)
      each.listen(0, strange.address, () => resolve((each.address() as AddressInfo).port))
    })
  before(async () => {
    await serverOf(server)
    client.start(`-join=${server.address}`)
    await until('two members', async () => (await server.members()).length === 2)
  })
  after(async () => {
    for (const socket of sockets) socket.destroy()
    for (const each of listening) each.close()
    await cluster.end()
  })
  const answering = (act: (socket: Socket) => void) => async () => `${strange.address}:${await listen(act)}`
  const table: [title: string, target: () => Promise<string>, fact: string | RegExp][] = [
    ['HTTP', async () => `${server.address}:8500`, /HTTP.*-serf-lan-port/],
    ['SSH', answering((socket) => socket.write('SSH-2.0-OpenSSH_9.2p1\r\n')), /SSH.*-serf-lan-port/],
    ['another banner', answering((socket) => socket.write('220 mail ESMTP\r\n')), '220 mail ESMTP'],
    ['somebody who says nothing', answering(() => {}), '-serf-lan-port'],
    ['somebody who hangs up', answering((socket) => socket.end()), '-serf-lan-port'],
    ['nobody', async () => `${strange.address}:9`, 'connect: connection refused'],
    ['the WAN port of a server', async () => `${server.address}:8302`, '-wan'],
    ['what is no address', async () => 'a b', 'host:port'],
  ]
  for (const [title, target, fact] of table) {
    it(title, async () => {
      const where = await target()
      const { code, output } = await run(['join', http(client), where])
      assert.equal(code, 1, output)
      assertMentions(output, `Error joining address '${where}'`, fact)
      matchSnapshot(output.replaceAll(where, '<target>'))
      assert.deepEqual((await client.members()).sort(), ['host1', 'host2'])
    })
  }

  it('the WAN pool joined at a LAN port', async () => {
    const { code, output } = await run(['join', '-wan', http(server), `${client.address}:8301`])
    assert.equal(code, 1, output)
    assertMentions(output, 'host1.dc1', 8302)
    matchSnapshot(cluster.portable(output))
  })
})

describe('garbage on the ports of an agent', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  before(() => serverOf(host))
  after(() => cluster.end())
  const send = (port: number, bytes: Uint8Array) =>
    new Promise<void>((resolve) => {
      const socket = connect(port, host.address, () => socket.end(bytes))
      socket.on('error', () => {})
      socket.on('close', () => resolve())
      socket.resume()
    })
  /** As one frame, so that it gets further. */
  const framed = (body: Uint8Array) => {
    const frame = Buffer.alloc(4 + body.length)
    frame.writeUInt32BE(body.length)
    frame.set(body, 4)
    return frame
  }

  it('however much of it, is a line for each kind and port', async () => {
    const udp = createSocket('udp4')
    for (let round = 0; round < 100; round++) {
      const noise = randomBytes(100)
      // A length that no frame has: the first byte says 16 MiB or more.
      noise[0] = 0xff
      const sent: Promise<void>[] = []
      for (const port of [8300, 8301, 8302]) {
        sent.push(
          send(port, noise),
          send(port, framed(noise)),
          send(port, framed(Buffer.concat([Buffer.of(round % 4), noise]))),
        )
      }
      for (const port of [8301, 8302]) udp.send(noise, port, host.address)
      await Promise.all(sent)
    }
    await new Promise<void>((resolve) => udp.close(resolve))
    await host.put('after', 'noise')
    const noisy = host.process?.lines(/^\[WARN\] (network|serf|rpc):/) ?? []
    assertMentions(noisy, '[WARN] network:', '[WARN] rpc:')
    const gossipKinds = new Set(noisy.flatMap((line) => /(?<=serf: )[^:]+/.exec(line) ?? []))
    assert.ok(gossipKinds.size >= 2, `expected one line for datagrams and another for frames:\n${noisy.join('\n')}`)
    assert.ok(noisy.length <= 15, `${noisy.length} lines for 1100 pieces of garbage:\n${noisy.join('\n')}`)
  })
})

describe('an address that is advertised or bound', () => {
  const cluster = new Cluster(3)
  const [host, server, nobody] = cluster.hosts as [Host, Host, Host]
  after(() => cluster.end())

  it('cannot be everybody', async () => {
    for (const address of ['0.0.0.0', '::', '[::]']) {
      const output = await refused(host, `-advertise=${address}`)
      assertMentions(output, 'Advertise address cannot be', 'advertise_addr')
      matchSnapshot(host.process?.lines(/\badvertise_addr\b/))
    }
    assertMentions(await refused(host, '-server', '-advertise-wan=::'), /advertise_addr_wan.*::/)
  })

  it('must be one, or a template that finds one', async () => {
    for (const [given, fact, ...facts] of [
      ['-bind=here', 'bind_addr', '{{ GetPrivateIP }}', '"here"'],
      ['-bind=10.0.0.1 10.0.0.2', 'bind_addr cannot contain multiple addresses', '10.0.0.1 10.0.0.2'],
      ['-bind={{ GetInterfaceIP "none0" }}', 'bind_addr', '{{ GetInterfaceIP "none0" }}'],
      ['-advertise={{ GetAnything }}', 'advertise_addr', '{{ GetPrivateIP }}', '{{ GetAnything }}'],
      ['-client={{ GetAnything }}', 'client_addr', '{{ GetPrivateIP }}'],
    ] as const) {
      assertMentions(await refused(host, given), fact, ...facts)
    }
    await refused(host, '-bind=192.0.2.250', '-advertise=192.0.2.250')
    assertMentions(host.process?.lastError, '192.0.2.250:8301', 'tcp', '-bind')
  })

  it('that nobody has is said at the start, and on both sides when nobody gets through to it', async () => {
    const agent = host.start('-server', '-bootstrap', `-advertise=${nobody.address}`)
    await until('a leader', async () => (await host.leader()) !== '')
    server.start(`-join=${host.address}`)
    await server.process?.shows(/Suspect host1 has failed, no acks received/)
    matchSnapshot(cluster.portable(await agent.showsLine('[WARN] serf:', `${nobody.address}:8301`, '-advertise')))
    await agent.signal('SIGTERM')
    await server.process?.signal('SIGKILL')
    const note = host.start('-advertise=192.0.2.250', `-data-dir=${host.dataDir}-2`)
    await note.showsLine('[INFO] agent:', '192.0.2.250', 'NAT')
    await note.signal('SIGTERM')
  })

  it('of another kind than the one bound, or of the loopback, is a warning', async () => {
    const first = 10_000 + ((3 * process.pid) % 20_000)
    const wide = host.start(
      '-bind=::1',
      `-serf-lan-port=${first}`,
      `-advertise=${host.address}`,
      `-data-dir=${host.dataDir}-3`,
    )
    matchSnapshot(cluster.portable(await wide.showsLine('[WARN] agent:', host.address, '::1')))
    await wide.signal('SIGTERM')
    const all = host.start(
      '-bind=0.0.0.0',
      `-serf-lan-port=${first}`,
      `-advertise=${host.address}`,
      `-data-dir=${host.dataDir}-3`,
    )
    await all.showsLine('[WARN] agent:', host.address, 'loopback')
    await all.signal('SIGTERM')
  })

  it('whose port is taken', async () => {
    const taken = createSocket('udp4')
    await new Promise<void>((resolve) => taken.bind(8301, host.address, resolve))
    await refused(host, '-server', `-data-dir=${host.dataDir}-4`)
    await new Promise<void>((resolve) => taken.close(resolve))
    assertMentions(host.process?.lastError, `${host.address}:8301`, 'udp', '-serf-lan-port')
  })
})
