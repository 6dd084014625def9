/** Restores snapshots in a tunnel cluster, and replaces its lost VPS as docs/guides/backup-and-recovery.md says. The tests depend on their order. */
import assert from 'node:assert/strict'
import type { NetworkPeersShape } from 'registry/network-peers'
import { assertMentions } from '../../mentions.ts'
import { skipAfterFailure, until } from '../hosts.ts'
import { TunnelCluster } from '../nat/cluster.ts'
import { type DockerMachine, publicAddresses } from '../nat/internet.ts'

const homes = ['nas', 'mini'] as const
const setDataAside =
  "docker stop rollcall-registry-1 && docker run --rm --volumes-from rollcall-registry-1 -w /data --entrypoint sh rollcall/registry -c 'mkdir old && mv node.json raft security serf old'"

describe('a tunnel cluster with one voter', () => {
  const cluster = new TunnelCluster('nat-recovery')
  const [earlySnapshot, lastSnapshot] = [`${cluster.folder}/early.snap`, `${cluster.folder}/last.snap`]
  const peerAddresses = new Map<DockerMachine, string>()
  let [applicationToken, homesBefore, joinCommand] = ['', '', '']

  const joinScript = (machine: DockerMachine, words: string) =>
    cluster.type(machine, `CONSUL_HTTP_TOKEN=${cluster.managementToken} ${cluster.script(machine, `join.sh ${words}`)}`)
  const table = async (machine: DockerMachine) => {
    const { Hosts, Devices } = await cluster.request<NetworkPeersShape>(machine, 'rollcall/network/peers')
    return [...Hosts.map(({ Name, Subnet }) => `${Name} ${Subnet}`), ...Devices.map(({ Name }) => Name)]
  }
  /** The tunnel addresses, and the start times of the users' containers. */
  async function homeFacts(): Promise<string> {
    const facts = homes.flatMap((home) => [
      cluster.tunnelAddress(home),
      cluster.type(home, `docker inspect --format '{{.State.Running}} {{.State.StartedAt}}' peer-${home}`),
    ])
    return (await Promise.all(facts)).join('\n')
  }
  async function untilPeersAnswer(from: DockerMachine): Promise<void> {
    for (const [home, address] of peerAddresses) {
      await until(`${from} resolves and reaches peer-${home}`, async () => {
        assert.deepEqual(await cluster.resolve(from, `peer-${home}.service.consul`), [address])
        return cluster.type(from, `ping -c1 -W2 ${address}`)
      })
    }
  }

  skipAfterFailure()
  before(async () => {
    await cluster.up('mini', 'cloud')
    await cluster.found()
    await cluster.join('nas')
    await cluster.registry('nas', 'kv put colour green')
    await cluster.registry('nas', `snapshot save ${earlySnapshot}`)
    await cluster.join('mini')
    for (const home of homes) peerAddresses.set(home, await cluster.startPeer(home))
    homesBefore = await homeFacts()
  })
  after(() => cluster.down())

  it('keeps a newer host and a newer device when it restores a snapshot', async () => {
    await cluster.registry('vps', 'network add-device phone')
    await cluster.registry('vps', 'kv put colour red')
    const before = await table('vps')
    await cluster.registry('nas', `snapshot restore ${earlySnapshot}`)
    await joinScript('mini', '--secure')
    assert.equal(await cluster.registry('mini', 'kv get colour'), 'green')
    assert.deepEqual(await table('vps'), before)
    await untilPeersAnswer('vps')
  })

  it('has its data at home after the VPS is lost', async () => {
    const token = await cluster.request<{ SecretID: string }>(
      'nas',
      'acl/token',
      `-X PUT -d '{"ServiceIdentities": [{"ServiceName": "printer"}]}'`,
    )
    applicationToken = token.SecretID
    await cluster.type(
      'nas',
      `CONSUL_HTTP_TOKEN=${applicationToken} /usr/local/bin/registry services register -name=printer -port=631`,
    )
    await cluster.registry('nas', 'kv put colour blue')
    cluster.power('vps', 'kill')
    await until('nas has no leader', async () => (await cluster.request('nas', 'status/leader')) === '')
    await cluster.registry('nas', `snapshot save -stale ${lastSnapshot}`)
  })

  it('continues on a new VPS with the old management token', async () => {
    const options = `--tunnel --name cloud --public-ip ${publicAddresses.cloud}`
    const created = await cluster.type('cloud', cluster.script('cloud', `join.sh ${options}`))
    const temporaryToken = /Management token.*: (\S+)/.exec(created)?.[1]
    await cluster.type(
      'cloud',
      `CONSUL_HTTP_TOKEN=${temporaryToken} /usr/local/bin/registry snapshot restore ${lastSnapshot}`,
    )
    await until('the catalog has only the new VPS', async () => {
      const nodes = await cluster.request<{ Node: string }[]>('cloud', 'catalog/nodes')
      return nodes.map(({ Node }) => Node).join() === 'cloud'
    })
    await joinScript('cloud', '--secure')
    const handOut = `JOIN_FILES_PORT=8510 CONSUL_HTTP_TOKEN=${cluster.managementToken} ${cluster.script('cloud', 'join.sh --hand-out')}`
    const output = await cluster.type('cloud', handOut)
    joinCommand = /^ {2}sh -c .*/m.exec(output)?.[0] ?? assert.fail(output)
    assert.equal(await cluster.registry('cloud', 'kv get colour'), 'blue')
  })

  it('refuses the join command on a host that still has the old data', async () => {
    const { code, output } = await cluster.try('mini', joinCommand)
    assert.equal(code, 1, output)
    assertMentions(output, 'backup-and-recovery.md')
    await until('mini still has the data', () => cluster.registry('mini', 'kv get -stale colour'))
  })

  it('takes the hosts at home in any order, with their addresses, containers and services', async () => {
    for (const home of homes.toReversed()) {
      await cluster.type(home, setDataAside)
      await cluster.type(home, joinCommand)
      await cluster.write(home)
    }
    assert.equal(await homeFacts(), homesBefore)
    for (const machine of ['cloud', ...homes] as const) await untilPeersAnswer(machine)
    await until('the service of the agent on nas', async () => {
      assert.deepEqual(await cluster.resolve('cloud', 'printer.service.consul'), [await cluster.tunnelAddress('nas')])
      return true
    })
    await cluster.type('mini', `CONSUL_HTTP_TOKEN=${applicationToken} /usr/local/bin/registry acl token read -self`)
    assert.deepEqual(await cluster.request('nas', 'status/peers'), ['10.210.1.1:8300'])
  })

  it('has no problem left after the lost VPS is removed, and the new VPS relays', async () => {
    await cluster.registry('cloud', 'force-leave -prune vps')
    assert.doesNotMatch(await cluster.registry('cloud', 'acl token list'), / of vps/)
    await until('a healthy cluster', () => cluster.registry('cloud', 'status'))
    await cluster.drop('nas', 'prerouting', 'ip saddr 192.168.1.11')
    await cluster.untilPath('nas', 'mini', 'relay')
    await untilPeersAnswer('nas')
  })
})
