/** The printed join command alone joins a host behind NAT, and the VPS has no open TCP port afterwards. The tests depend on their order. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { until } from '../hosts.ts'
import type { TunnelCluster } from './cluster.ts'
import { type Machine, publicAddresses } from './internet.ts'
import { pastedCommand } from './without-tunnel.ts'

const agentPorts = [8300, 8301, 8302, 8500, 8501]
const allPorts = [53, ...agentPorts, 8400, 8510, 8654, 8656]

export function joiningTests(cluster: TunnelCluster): void {
  let command = ''

  async function openPorts(from: Machine, address: string): Promise<number[]> {
    const attempt = `timeout 3 bash -c ": </dev/tcp/${address}/$port" 2>/dev/null && echo $port`
    const output = await cluster.type(from, `for port in ${allPorts.join(' ')}; do ${attempt} & done; wait`)
    return allPorts.filter((port) => output.split('\n').includes(`${port}`))
  }

  before(async () => {
    await cluster.type('home-a', 'nft insert rule ip router source oifname wan masquerade fully-random')
    const output = await cluster.found()
    const singleUse = await cluster.registry('vps', 'secure join-token -token-only -uses=1')
    command = `${pastedCommand(cluster, output).replace(/--secure \S+/, `--secure ${singleUse}`)} --name nas`
  })

  it('fails and names the port while UDP 51820 is closed, before the agent starts', async () => {
    const open = await cluster.drop('vps', 'prerouting', 'udp dport 51820')
    const { code, output } = await cluster.try('nas', command)
    await open()
    assert.equal(code, 1, output)
    assertMentions(output, `${publicAddresses.vps}:51820`, 'provider', '15s')
    assert.equal(await cluster.type('nas', "docker ps -q --filter 'name=rollcall-registry'"), '')
  })

  it('finishes with the same command, whose token is spent, and the host does not vote', async () => {
    await cluster.type('nas', command)
    cluster.members.push('nas')
    await cluster.write('nas')
    type Configuration = { Servers: { Node: string; Address: string; Voter: boolean }[] }
    const { Servers } = await cluster.request<Configuration>('vps', 'operator/raft/configuration')
    assert.deepEqual(Servers.map(({ Node, Address, Voter }) => `${Node} ${Address} ${Voter}`).sort(), [
      'nas 10.210.2.1:8300 false',
      'vps 10.210.1.1:8300 true',
    ])
  })

  it('leaves no TCP port open after the hand-out, also for a neighbour with a route to the tunnel address', async () => {
    assert.deepEqual(await openPorts('outsider', publicAddresses.vps), [8510])
    await cluster.type('vps', 'docker rm -fv rollcall-join-files')
    await cluster.type('outsider', `ip route add 10.210.1.1 via ${publicAddresses.vps}`)
    const outside = [publicAddresses.vps, '10.210.1.1'].map((address) => openPorts('outsider', address))
    assert.deepEqual(await Promise.all(outside), [[], []])
    await until('the same ports are open through the tunnel', async () => {
      assert.deepEqual(await openPorts('nas', '10.210.1.1'), agentPorts)
      return true
    })
  })
}
