/** What `init` and `host` change in the firewalls, the settings and the addresses of hosts, on the doubles. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { readSettings } from '../../deploy/src/cli/access/settings.ts'
import { HostBench } from './host-bench.ts'

describe("the hosts' settings", () => {
  let bench: HostBench
  beforeEach(() => {
    bench = new HostBench()
  })
  afterEach(() => bench.close())

  const three = ['host1', 'host2', 'host3']
  const init = (options = '', status = 0) =>
    bench.expectHosts(`init --yes ${options && `${options} `}root@host1 root@host2 root@host3`, status)
  const settingOn = (names: string[], key: string) => names.map((name) => bench.server(name).settings[key])
  const planIn = (output: string) => output.slice(output.indexOf('Plan:'), output.indexOf('[1/'))

  const withFormerJoinIp = () => three.filter((name) => bench.server(name).hasFormerJoinIp)

  function useUfw(): void {
    for (const server of bench.servers.values()) server.provided.firewall = 'ufw'
  }

  function installPreviousRelease(): void {
    for (const name of three) Object.assign(bench.server(name), { files: '0.9.0', images: '0.9.0', agent: '0.9.0' })
  }

  async function createUnsecuredCluster(): Promise<void> {
    await init()
    for (const name of three) bench.server(name).settings.COMPOSE_FILE = 'compose.yml'
  }

  describe('of the firewall', () => {
    beforeEach(useUfw)

    it('open only the fixed ports to containers', async () => {
      await init()
      await bench.expectHosts('host add --yes root@host4')
      for (const name of [...three, 'host4']) assert.equal(bench.server(name).containerPorts, 'fixed')
    })

    it('open all ports on a host without the private network', async () => {
      await createUnsecuredCluster()
      await bench.expectHosts('host add --yes root@host4')
      assert.equal(bench.server('host4').containerPorts, 'all')
    })

    it('open all ports on a host that gets the previous release', async () => {
      await init()
      installPreviousRelease()
      await bench.expectHosts('host add --yes root@host4')
      assert.equal(bench.server('host4').containerPorts, 'all')
    })
  })

  describe('of Docker', () => {
    it('stop init before the cluster exists, if a host denies signals in containers', async () => {
      bench.server('host3').deniesSignals = true
      assertMentions(await init('', 1), 'root@host3', 'signal')
      assert.equal(bench.membership.members.size, 0)
    })

    it('keep such a host from being added', async () => {
      await init()
      bench.server('host4').deniesSignals = true
      assertMentions(await bench.expectHosts('host add --yes root@host4', 1), 'root@host4', 'signal')
      assert.equal(bench.membership.members.size, 3)
    })
  })

  describe('of --allow-from', () => {
    const office = '198.51.100.0/24'

    it('reach the hosts of a new cluster, an added host and a successor', async () => {
      await init(`--allow-from ${office} --allow-from 2001:db8::7`)
      await bench.expectHosts('host add --yes root@host4')
      await bench.expectHosts('host replace --yes host1 root@host5')
      for (const value of settingOn(['host2', 'host3', 'host4', 'host5'], 'ALLOW_FROM'))
        assert.equal(value, `${office},2001:db8::7`)
    })

    it('change without a loss of the quorum, stay without the option, and are cleared by "none"', async () => {
      await init()
      matchSnapshot(planIn(await init(`--allow-from ${office}`)))
      await init()
      assert.deepEqual(settingOn(three, 'ALLOW_FROM'), [office, office, office])
      await init('--allow-from none')
      assert.deepEqual(settingOn(three, 'ALLOW_FROM'), ['', '', ''])
      assert.deepEqual(bench.quorumLosses, [])
    })

    it('warn that two hosts lose their quorum', async () => {
      await bench.expectHosts('init --yes root@host1 root@host2')
      assertMentions(
        await bench.expectHosts(`init --dry-run --allow-from ${office} root@host1 root@host2`),
        'no quorum',
      )
    })

    it('are refused for a bad range, for a part of the hosts, and for the previous release', async () => {
      await init()
      assertMentions(await init('--allow-from 198.51.100.0/33', 1), '198.51.100.0/33')
      assertMentions(await bench.expectHosts(`init --yes --allow-from ${office} root@host1`, 1), 'host2, host3')
      installPreviousRelease()
      assertMentions(await init(`--allow-from ${office}`, 1), 'host upgrade')
      assert.deepEqual(settingOn(three, 'ALLOW_FROM'), [undefined, undefined, undefined])
    })

    it('admit a new host to an unsecured cluster on public addresses', async () => {
      await createUnsecuredCluster()
      for (const name of three) bench.server(name).settings.ALLOW_FROM = office
      matchSnapshot(planIn(await bench.expectHosts('host add --yes root@host4')))
      for (const value of settingOn([...three, 'host4'], 'ALLOW_FROM'))
        assert.equal(value, `${office},203.0.113.1,203.0.113.2,203.0.113.3,203.0.113.4`)
      assert.deepEqual(bench.quorumLosses, [])
    })

    it('lose the address of a host that leaves an unsecured cluster', async () => {
      await createUnsecuredCluster()
      await bench.expectHosts('host add --yes root@host4')
      await bench.expectHosts('host remove --yes host2')
      for (const value of settingOn(['host1', 'host3', 'host4'], 'ALLOW_FROM'))
        assert.equal(value, '203.0.113.1,203.0.113.3,203.0.113.4')
      assert.deepEqual(bench.quorumLosses, [])
    })

    it('lose a removed host that the agents admit only through JOIN_IP', async () => {
      await createUnsecuredCluster()
      await bench.expectHosts('host add --yes root@host4')
      for (const server of bench.servers.values()) server.settings.ALLOW_FROM = office
      await bench.expectHosts('host remove --yes host1')
      assert.deepEqual([withFormerJoinIp(), bench.strangers(), bench.quorumLosses], [[], [], []])
    })

    it('lose the address of a single host that is replaced', async () => {
      await bench.expectHosts('init --yes root@host1')
      bench.server('host1').settings.COMPOSE_FILE = 'compose.yml'
      await bench.expectHosts('host replace --yes host1 root@host2')
      assert.equal(bench.server('host2').settings.ALLOW_FROM, '203.0.113.2')
    })

    it('are not needed in an unsecured cluster of the previous release', async () => {
      await createUnsecuredCluster()
      installPreviousRelease()
      await bench.expectHosts('host add --yes root@host4')
      assert.equal(bench.isAlive('host4'), true)
    })
  })

  describe('of --traefik-options', () => {
    const accessLog = '--accesslog=true'
    beforeEach(() => init(`--load-balancer --traefik-options ${accessLog}`))

    it('reach all entry hosts, stay without the option, and are removed by an empty value', async () => {
      await init()
      assert.deepEqual(settingOn(three, 'TRAEFIK_OPTIONS'), [accessLog, accessLog, accessLog])
      matchSnapshot(planIn(await init('--traefik-options=')))
      assert.deepEqual(settingOn(three, 'TRAEFIK_OPTIONS'), ['', '', ''])
    })

    it('stay as they were if Traefik refuses the new options', async () => {
      assertMentions(await init('--traefik-options --unknown', 1), 'host1')
      assert.deepEqual(settingOn(three, 'TRAEFIK_OPTIONS'), [accessLog, accessLog, accessLog])
    })

    it("are refused if the value is missing, or is not one of Traefik's options", async () => {
      assertMentions(await init('--traefik-options --dry-run', 1), 'requires a value')
      assertMentions(await init('--traefik-options accesslog', 1), '"accesslog"')
    })
  })

  describe('of the address', () => {
    const address = '203.0.113.77'
    const setAddress = (words = `host1 ${address}`, status = 0) =>
      bench.expectHosts(`host set-address --yes ${words}`, status)
    const addressOfMember = () => bench.membership.members.get('host1')?.address

    function attach(network = 'internet'): void {
      bench.server('host1').provided.addresses.push({ address, prefixLength: 32, device: 'eth0', network })
    }

    function loseFormerAddress(): void {
      bench.server('host1').provided.addresses[0]!.address = address
    }

    it('follow a host that has lost its address, also in the firewalls and in JOIN_IP', async () => {
      useUfw()
      await init()
      loseFormerAddress()
      matchSnapshot(await setAddress())
      assert.equal(addressOfMember(), address)
      bench.assertConnected()
      assert.deepEqual(bench.strangers(), [])
    })

    it('follow a single host', async () => {
      await bench.expectHosts('init --yes root@host1')
      loseFormerAddress()
      await setAddress()
      assert.equal(addressOfMember(), address)
    })

    it('save a new login', async () => {
      await init()
      loseFormerAddress()
      await setAddress(`--login admin@host1 host1 ${address}`)
      assert.equal(readSettings(process.env)?.hosts.find(({ name }) => name === 'host1')?.url, 'ssh://admin@host1')
    })

    it('change on a working host without a loss of the quorum, also in an unsecured cluster', async () => {
      await createUnsecuredCluster()
      attach()
      await setAddress()
      assert.equal(addressOfMember(), address)
      assert.deepEqual(bench.quorumLosses, [])
    })

    it('replace a lost address in the lists of an unsecured cluster', async () => {
      await createUnsecuredCluster()
      await bench.expectHosts('host add --yes root@host4')
      loseFormerAddress()
      await setAddress()
      for (const value of settingOn(['host2', 'host3', 'host4'], 'ALLOW_FROM'))
        assert.equal(value, `203.0.113.2,203.0.113.3,203.0.113.4,${address}`)
    })

    it('replace an address that the host still has, in the lists and the agents of an unsecured cluster', async () => {
      await createUnsecuredCluster()
      await bench.expectHosts('host add --yes root@host4')
      attach()
      await setAddress()
      assert.deepEqual(withFormerJoinIp(), [])
      // A repeated command must not exclude the new address.
      await setAddress()
      for (const value of settingOn(['host2', 'host3', 'host4'], 'ALLOW_FROM'))
        assert.equal(value, `203.0.113.2,203.0.113.3,203.0.113.4,${address}`)
    })

    it('stay while the cluster cannot spare the host', async () => {
      await init()
      attach()
      bench.cutPower('host3')
      assertMentions(await setAddress(undefined, 1), 'host3 is unreachable')
      assert.equal(addressOfMember(), '203.0.113.1')
      assert.deepEqual(bench.quorumLosses, [])
    })

    it('stay if the other hosts cannot reach the new address', async () => {
      await init()
      attach('elsewhere')
      assertMentions(await setAddress(undefined, 1), 'blocked', address)
      assert.equal(bench.server('host1').settings.PUBLIC_IP, '203.0.113.1')
    })

    it('are refused with the reason for each bad request', async () => {
      await init()
      const requests = [
        'host1',
        'host1 example.com',
        `host9 ${address}`,
        `host1 ${address}`,
        'host1 203.0.113.2',
        'host1 2001:db8:1::1',
        `--login root@host2 host1 ${address}`,
      ]
      const errors: string[] = []
      for (const request of requests) errors.push(await setAddress(request, 1))
      matchSnapshot(errors)
    })
  })
})
