/** The installer on a VPS and a host behind NAT: joining, later runs, upgrades, a new public address, and leaving. The tests depend on their order. */
import assert from 'node:assert/strict'
import type { NetworkPeersShape } from '../../../registry/src/api/network-peers.ts'
import { assertMentions } from '../../mentions.ts'
import { skipAfterFailure, until } from '../hosts.ts'
import { TunnelCluster } from '../nat/cluster.ts'
import { type DockerMachine, publicAddresses } from '../nat/internet.ts'
import { joiningTests } from '../nat/joining.ts'
import { changeImages, runningImages, wantedImages } from '../nat/new-images.ts'
import { pastedCommand } from '../nat/without-tunnel.ts'

const newAddress = '203.0.113.77'

describe('the installer on hosts in the tunnel', () => {
  const cluster = new TunnelCluster('nat-hosts')
  const run = (machine: DockerMachine, words: string) => cluster.type(machine, cluster.script(machine, words))
  const handOut = () =>
    cluster.type('vps', `CONSUL_HTTP_TOKEN=${cluster.managementToken} ${cluster.script('vps', 'join.sh --hand-out')}`)
  const rows = async () => {
    const { Hosts } = await cluster.request<NetworkPeersShape>('vps', 'rollcall/network/peers')
    return Hosts.map(({ Name, Endpoint }) => `${Name} ${Endpoint}`.trim())
  }

  skipAfterFailure()
  before(() => cluster.up())
  after(() => cluster.down())

  joiningTests(cluster)

  it('changes nothing in a run without options', async () => {
    for (const machine of cluster.members) {
      const started = "docker inspect --format '{{.Id}} {{.State.StartedAt}}' $(docker compose ps -q)"
      const state = () => cluster.type(machine, `cd ${cluster.folder}/${machine}/compose && cat .env && ${started}`)
      const before = await state()
      await run(machine, 'join.sh')
      assert.equal(await state(), before)
    }
  })

  it("serves the HTTP API to containers at docker0 and at the host's name, and runs the demo", async () => {
    await run('nas', 'join.sh --with app --with client')
    for (const host of ['172.17.0.1', 'nas.node.consul', 'vps.node.consul']) {
      const program = `fetch("http://${host}:8500/v1/status/leader").then((r) => r.text()).then(console.log)`
      const leader = await cluster.type('nas', `docker run --rm node:26-bookworm-slim node -e '${program}'`)
      assert.equal(leader, '"10.210.1.1:8300"')
    }
    await until('the client finds the application', async () =>
      (await cluster.type('nas', 'docker logs rollcall-distributed_client-1')).includes('on node nas (10.210.2.1)'),
    )
  })

  it('does not roll back the upgrade of a host without a vote', async () => {
    await cluster.type('nas', changeImages('registry', 'network'))
    await run('nas', 'upgrade.sh --no-build')
    assert.equal(await cluster.type('nas', runningImages), await cluster.type('nas', wantedImages))
    await cluster.write('nas')
  })

  it('comes back after a restart of Docker', async () => {
    await cluster.type('nas', 'systemctl restart docker')
    await until('nas writes', () => cluster.write('nas'))
  })

  it('follows a new public address of the VPS, after the join command has run again', async () => {
    const device = await cluster.type('vps', `ip -o address show to ${publicAddresses.vps} | awk '{ print $2 }'`)
    const addresses = `ip -4 address flush dev ${device} && ip address add ${newAddress}/24 dev ${device}`
    await cluster.type('vps', `${addresses} && ip route replace default via 203.0.113.1`)
    await run('vps', `join.sh --public-ip ${newAddress}`)
    assert.deepEqual(await rows(), ['nas', `vps ${newAddress}:51820`])
    await until('nas has failed', async () => /^nas .* failed/m.test(await cluster.registry('vps', 'members')))
    await cluster.type('nas', pastedCommand(cluster, await handOut()))
    await cluster.write('nas')
  })

  it('warns before the last relay leaves', async () => {
    const { code, output } = await cluster.try('vps', cluster.script('vps', 'leave.sh'))
    assert.equal(code, 1, output)
    assertMentions(output, 'relay', 'nas')
  })

  it('leaves through the tunnel, and the cluster forgets the host and its key', async () => {
    assert.doesNotMatch(await run('nas', 'leave.sh'), /could not|cannot revoke|did not confirm/)
    assert.equal((await cluster.try('nas', 'docker ps -aq; ip -o link | grep rollcall')).output, '')
    await until('the row is gone', async () => (await rows()).length === 1)
    assert.doesNotMatch(await cluster.registry('vps', 'acl token list'), / of nas/)
  })

  it('needs a join command to come back', async () => {
    const { code, output } = await cluster.try('nas', cluster.script('nas', 'join.sh'))
    assert.equal(code, 1, output)
    assertMentions(output, '--hand-out')
    await cluster.type('nas', pastedCommand(cluster, await handOut()))
    await cluster.write('nas')
  })
})
