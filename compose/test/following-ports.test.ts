/** What `up` makes of the label rollcall.publish. The hosts' announcements are written by the test. */
import assert from 'node:assert/strict'
import { type PortOwner, parsePorts, withPortOwners } from 'registrator/following-ports'
import { networksMeta } from 'registry/spanning-networks'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { runningTable } from '../deploy/src/cli/commands/tables.ts'
import { unsupportedKeys } from '../deploy/src/model/placement/unsupported.ts'
import { UnitBench } from './unit-bench.ts'

const ssh = { target: 22, published: '222' }
const dns = { target: 5353, published: '53', protocol: 'udp' }
const following = (value: string, ...ports: NonNullable<ComposeService['ports']>) => ({
  labels: { 'rollcall.publish': value, 'rollcall.public': '53/udp' },
  keys: { ports },
})

describe('the label rollcall.publish', function () {
  this.timeout(60_000)

  it('is refused with the cause and the remedy', () => {
    const faultsOf = (value: string, service: ComposeService) =>
      unsupportedKeys({
        name: 'git',
        services: { server: { labels: { 'rollcall.publish': value }, ...service } },
        networks: { back: { internal: true } },
      })
    assert.deepEqual(faultsOf('222 53/UDP', { ports: [{ ...ssh, host_ip: '0.0.0.0' }, dns] }), [])
    matchSnapshot({
      notation: faultsOf('222:22', { ports: [ssh] }),
      containerPort: faultsOf('22', { ports: [ssh] }),
      protocol: faultsOf('53', { ports: [dns] }),
      unpublished: faultsOf('1883', { ports: [{ target: 1883 }] }),
      oneAddress: faultsOf('222', { ports: [{ ...ssh, host_ip: '127.0.0.1' }] }),
      cluster: faultsOf('8500, 51820/udp', { ports: [{ target: 80, published: '8500' }] }),
      hostNetwork: faultsOf('222', { network_mode: 'host' }),
      internal: faultsOf('222', { ports: [ssh], networks: { back: null } }),
      many: faultsOf('10000-20000/udp', {}),
      misplaced: faultsOf('', { deploy: { labels: { 'rollcall.publish': '222' } } }),
    })
  })

  it("shows the port with the host's address in the table of up", () => {
    const Labels = {
      'com.docker.compose.project': 'git',
      'com.docker.compose.service': 'server',
      'com.docker.compose.container-number': '1',
      'com.docker.compose.oneoff': 'False',
      'rollcall.publish': '53/udp',
    }
    const Ports = [{ IP: '127.0.210.53', PrivatePort: 5353, PublicPort: 53, Type: 'udp' }]
    const container = { Labels, Ports, State: 'running' } as never
    assertMentions(runningTable([{ host: 'host1', container }], []), 'udp://host1:53 (on every host)')
  })

  describe('in a cluster', () => {
    let bench: UnitBench
    beforeEach(async () => {
      bench = new UnitBench()
      for (const host of ['host1', 'host2', 'host3']) await announce(host)
    })
    afterEach(() => bench.close())

    function announce(Node: string, owners: PortOwner[] = []) {
      const lists = { nameservers: [], ranges: [], projects: [], parts: [], routed: [], claims: [], forwarded: [] }
      const Meta = withPortOwners(networksMeta({ ...lists, mtu: 1420, forwardsPorts: true }), owners)
      const Service = { ID: 'rollcall-network-0', Service: 'rollcall-network', Meta }
      return bench.agent.json('/v1/catalog/register', 'PUT', JSON.stringify({ Node, Address: '10.0.0.1', Service }))
    }
    const owner = (project: string): PortOwner => ({
      name: `${project}-git-1`,
      project,
      generation: 0,
      state: 'stopped',
      ports: parsePorts('222').ports,
    })
    const warningsIn = (output: string) => output.match(/^Warning: .*/gm) ?? []

    it('is advised for the ports that do not follow a takeover', async () => {
      const output = await bench.apply({ git: following('222', ssh, { target: 1883, published: '1883' }) })
      matchSnapshot(warningsIn(output))
    })

    it('warns of the private addresses of clients only when a port is new', async () => {
      assertMentions(await bench.apply({ git: following('222', ssh) }), '222/tcp', 'private address')
      await announce('host1', [owner('shop')])
      assert.deepEqual(warningsIn(await bench.apply({ git: { ...following('222', ssh), image: 'app:2' } })), [])
      const [warning] = warningsIn(await bench.apply({ git: following('222 53/udp', ssh, dns) }))
      assertMentions(warning ?? '', 'reach 53/udp through', 'private address')
    })

    it("warns that port 22 usually belongs to the hosts' SSH servers", async () => {
      assertMentions(
        await bench.apply({ git: following('22', { target: 22, published: '22' }) }),
        'SSH server',
        '222:22',
      )
    })

    it("binds port 53 beside the agent's port, also after a takeover", async () => {
      for (const host of ['host1', 'host2', 'host3'] as const)
        bench.containerOn(host, 'network')!.Ports = [
          { IP: '172.17.0.1', PrivatePort: 8600, PublicPort: 53, Type: 'udp' } as never,
        ]
      await bench.apply({ git: following('222 53/udp', ssh, dns) })
      await bench.advance(60_000)
      await bench.untilRoles('host1 host2 armed', 'git')
      bench.cutPower('host1')
      await bench.untilRoles('host2 host3 unarmed', 'git')
      const bindings = bench.containerOn('host2', 'git')?.hostConfig.PortBindings
      assert.equal(bindings?.['5353/udp']?.[0]?.HostIp, '127.0.210.53')
      assert.ok(!bindings?.['22/tcp']?.[0]?.HostIp)
    })

    it('reserves its ports on every host, also while the container is stopped', async () => {
      await announce('host3', [owner('forge')])
      matchSnapshot(await bench.apply({ web: { keys: { ports: [ssh] } } }, 1))
      matchSnapshot(await bench.apply({ web: following('222', ssh) }, 1))
    })

    it('is refused if a container of another project has the port on any host', async () => {
      bench.settings = undefined
      bench.containerOn('host3', 'network')!.Ports = [{ PrivatePort: 22, PublicPort: 222, Type: 'tcp' }]
      assertMentions(await bench.apply({ git: following('222', ssh) }, 1), 'port 222/tcp of git', 'on host3')
    })

    it('is refused if another service of the project has the port', async () => {
      const file = { git: following('222', ssh), sftp: { keys: { ports: [ssh] }, host: 'host2' as const } }
      assertMentions(await bench.apply(file, 1), 'port 222/tcp of git', 'sftp publishes')
    })

    it('names the hosts without the private network', async () => {
      await bench.agent.json(
        '/v1/catalog/deregister',
        'PUT',
        JSON.stringify({ Node: 'host3', ServiceID: 'rollcall-network-0' }),
      )
      matchSnapshot(warningsIn(await bench.apply({ git: following('222', ssh) })).filter((line) => /host3/.test(line)))
    })
  })
})
