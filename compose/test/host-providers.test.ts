/** `init` and `host add` on servers as providers deliver them. Each case ends in a working cluster, at once or after the advised remedy. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { HostBench } from './hosts/host-bench.ts'
import { type ProvidedAddress, type Provider, providers } from './hosts/providers.ts'

describe('servers from a provider', () => {
  let bench: HostBench
  afterEach(() => bench.close())

  const init = 'init --yes root@host1 root@host2 root@host3'
  const firstAddress = () => bench.membership.members.get('host1')?.address
  const errorIn = (output: string) => output.slice(output.lastIndexOf('Error: '))

  function assertWorking(size: number): void {
    assert.equal(bench.membership.voters.length, size)
    bench.assertConnected()
    assert.deepEqual(bench.strangers(), [])
  }

  function attach(name: string, address: string, network: string): void {
    const added: ProvidedAddress = { address, prefixLength: 24, device: 'eth9', network }
    bench.server(name).provided.addresses.push(added)
  }

  const working: [Provider, string][] = [
    ['a public /32', '203.0.113.1'],
    ['1:1 NAT', '172.31.1.7'],
    ["a private network behind the provider's firewall", '10.0.0.2'],
    ['an anchor address', '203.0.113.1'],
    ["Oracle's rules", '10.0.0.11'],
    ['IPv6 alone', '2001:db8:1::1'],
  ]
  for (const [provider, address] of working)
    it(`with ${provider} form a cluster, and get a further host`, async () => {
      bench = new HostBench(provider)
      await bench.expectHosts(init)
      assert.equal(firstAddress(), address)
      await bench.expectHosts('host add --yes root@host4')
      assertWorking(4)
    })

  for (const [provider, address] of working.filter(([provider]) => !provider.includes('firewall')))
    it(`with ${provider} grow from a single host, whose address nobody has tested`, async () => {
      bench = new HostBench(provider)
      await bench.expectHosts('init --yes root@host1')
      assert.equal(firstAddress(), address)
      await bench.expectHosts('host add --yes root@host2 root@host3')
      assertWorking(3)
    })

  it("keep in ufw only the addresses that the cluster uses, if the provider's firewall blocks the first choice", async () => {
    bench = new HostBench("a private network behind the provider's firewall")
    for (const server of bench.servers.values()) server.provided.firewall = 'ufw'
    matchSnapshot(await bench.expectHosts(init))
    assertWorking(3)
  })

  it('use only the addresses in --subnet', async () => {
    bench = new HostBench("a private network behind the provider's firewall")
    assertMentions(await bench.expectHosts(init.replace('--yes', '--yes --subnet 203.0.113.0/24'), 1), 'blocked')
    assert.equal(firstAddress(), undefined)
  })

  it("form a cluster once the provider's firewall allows the ports", async () => {
    bench = new HostBench('1:1 NAT behind a firewall')
    matchSnapshot(errorIn(await bench.expectHosts(init, 1)))
    assert.equal(firstAddress(), undefined)
    for (const server of bench.servers.values()) server.provided.filtered = []
    await bench.expectHosts(init)
    assertWorking(3)
  })

  it('in separate networks form a cluster once they share a network', async () => {
    bench = new HostBench('1:1 NAT in separate networks')
    assertMentions(await bench.expectHosts(init, 1), 'one private network', 'VPN')
    for (const number of [1, 2, 3]) attach(`host${number}`, `100.80.0.${number}`, 'vpn')
    await bench.expectHosts(init)
    assertWorking(3)
  })

  it("join once they are in the members' private network", async () => {
    bench = new HostBench("a private network behind the provider's firewall")
    await bench.expectHosts(init)
    bench.server('host4').provided = providers['a public /32'](4)
    matchSnapshot(errorIn(await bench.expectHosts('host add --yes root@host4', 1)))
    assert.equal(firstAddress(), '10.0.0.2')
    attach('host4', '10.0.0.5', 'private')
    await bench.expectHosts('host add --yes root@host4')
    assertWorking(4)
  })

  it("join a single host at its public address once the provider's firewall allows the ports", async () => {
    bench = new HostBench("a private network behind the provider's firewall")
    await bench.expectHosts('init --yes root@host1')
    matchSnapshot(errorIn(await bench.expectHosts('host add --yes root@host2', 1)))
    for (const server of bench.servers.values()) server.provided.filtered = []
    await bench.expectHosts('host add --yes root@host2')
    assertWorking(2)
  })

  it('behind NAT cannot join members with public addresses', async () => {
    bench = new HostBench()
    await bench.expectHosts(init)
    bench.server('host4').provided = providers['1:1 NAT'](4)
    assertMentions(await bench.expectHosts('host add --yes root@host4', 1), 'public address', 'docs/guides/nat.md')
    assertWorking(3)
  })
})
