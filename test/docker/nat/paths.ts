/** The paths between `vps`, `nas`, `mini` and `pi`, and what a relay can do with the packets. Each host runs a peer container. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { until } from '../hosts.ts'
import type { TunnelCluster } from './cluster.ts'
import { type DockerMachine, lanAddresses, publicAddresses } from './internet.ts'

export function pathTests(cluster: TunnelCluster): void {
  const download = async (from: DockerMachine, to: DockerMachine, path: string) =>
    (await cluster.fromContainer(from, `peer-${from}`, `get http://peer-${to}.service.consul:8000/${path}`)).output
  const peerAddress = (machine: DockerMachine) =>
    until(
      `the peer on ${machine} is registered`,
      async () => (await cluster.resolve('vps', `peer-${machine}.service.consul`))[0],
    )

  it('uses the LAN within a home, and a relay between homes with the same addresses', async () => {
    await cluster.untilPath('nas', 'mini', 'lan')
    await cluster.untilPath('nas', 'pi', 'relay')
    await cluster.untilPath('pi', 'mini', 'relay')
    await cluster.untilPath('vps', 'pi', 'direct')
    assert.deepEqual(await cluster.path('nas', 'mini'), { kind: 'lan', address: lanAddresses.mini })
    assert.deepEqual(await cluster.path('vps', 'pi'), { kind: 'direct', address: publicAddresses['home-b'] })
    const table = await until('all hosts report their tunnels', () => cluster.registry('nas', 'network'))
    assertMentions(/^mini .*/m.exec(table)?.[0] ?? table, 'LAN', lanAddresses.mini)
    assertMentions(/^pi .*/m.exec(table)?.[0] ?? table, 'relayed by vps')
  })

  it('gives a vote only to the VPS, and finds no problem in that', async () => {
    type Configuration = { Servers: { Node: string; Voter: boolean }[] }
    const { Servers } = await cluster.request<Configuration>('vps', 'operator/raft/configuration')
    const votes = Object.fromEntries(Servers.map(({ Node, Voter }) => [Node, Voter]))
    assert.deepEqual(votes, { vps: true, nas: false, mini: false, pi: false })
    await until('the status is good', () => cluster.registry('pi', 'status'))
  })

  it('loses no ping on any path', async () => {
    const pings = (['vps', 'mini', 'pi'] as const).map(async (to) =>
      cluster.type('nas', `ping -q -c 100 -i 0.1 -W 30 ${await cluster.tunnelAddress(to)}`),
    )
    for (const output of await Promise.all(pings)) assertMentions(output, '100 received')
  })

  it('does not let the relay read the packets', async () => {
    for (const machine of ['nas', 'pi', 'vps'] as const) await peerAddress(machine)
    const packets = await cluster.capture('vps', 'rollcall', 'not port 8300 and not port 8301', async (text) => {
      assert.equal(await download('nas', 'pi', 'relayed-secret/500'), '7000')
      assert.equal(await download('nas', 'vps', 'direct-text/1'), '11')
      await until('the capture has the direct request', () => text().includes('direct-text'))
    })
    assert.match(packets, /\.52\d{3}: UDP, length \d{4}/)
    // The relay's own probes go to 10.210.N.254, which starts with the container's address, 10.210.N.2.
    const secrets = new RegExp(`relayed-secret|\\b${(await peerAddress('pi')).replaceAll('.', '\\.')}\\b`)
    const readableLines = packets.split('\n').filter((line) => secrets.test(line))
    assert.deepEqual(readableLines, [])
  })

  it('does not let the relay send with the address of a relayed container', async () => {
    const [victim, target, own] = [
      await peerAddress('nas'),
      await peerAddress('pi'),
      await cluster.tunnelAddress('vps'),
    ]
    const send = (source: string, text: string) =>
      cluster.type(
        'vps',
        `python3 -c 'from socket import *; s = socket(AF_INET, SOCK_DGRAM); s.setsockopt(SOL_IP, IP_TRANSPARENT, 1); s.bind(("${source}", 0)); s.sendto(b"${text}", ("${target}", 8000))'`,
      )
    await cluster.capture('vps', 'rollcall', `udp and src ${victim}`, async (text) => {
      await send(victim, 'forged')
      await until('the forged datagram enters the tunnel', () => text().includes('forged'))
    })
    await send(own, 'genuine')
    const log = () => cluster.type('pi', 'docker logs peer-pi')
    await until('the genuine datagram arrives', async () => (await log()).includes(`${own} sent genuine`))
    assert.doesNotMatch(await log(), /forged/)
  })

  it('passes large responses through a connection of 1400 bytes that drops fragments', async () => {
    // A router may otherwise pass several packets as one.
    await cluster.type('home-a', 'for link in wan host2 host4; do ip link set $link gso_max_segs 1; done')
    const restore = await cluster.drop(
      'home-a',
      'prerouting',
      'ip frag-off & 0x3fff != 0',
      'ip protocol udp ip length > 1400 meta length > 1400',
    )
    try {
      for (const [from, to] of [
        ['nas', 'pi'],
        ['pi', 'nas'],
        ['nas', 'vps'],
        ['vps', 'nas'],
      ] as const) {
        assert.equal(await download(from, to, 'ab/1000000'), '2000000', `${from} from ${to}`)
        for (const bytes of [1300, 4000]) {
          const { output } = await cluster.fromContainer(from, `peer-${from}`, `udp ${await peerAddress(to)} ${bytes}`)
          assert.equal(output, `${bytes}`, `a datagram from ${from} to ${to}`)
        }
      }
      await cluster.type('pi', `head -c 400000 /dev/urandom >${cluster.folder}/value`)
      await cluster.request('pi', 'kv/large', `-X PUT --data-binary @${cluster.folder}/value`)
      const [{ Value }] = await cluster.request<[{ Value: string }]>('nas', 'kv/large?consistent')
      assert.equal(Buffer.from(Value, 'base64').length, 400_000)
    } finally {
      await restore()
    }
  })
}
