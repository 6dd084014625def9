import assert from 'node:assert/strict'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { choicesOf, parseConnectArguments } from '../deploy/src/cli/access/connect.ts'
import { tunnelUrl } from '../deploy/src/cli/access/discovery.ts'
import { enroll } from '../deploy/src/cli/access/enrollment.ts'
import { parseSshUrl } from '../deploy/src/cli/access/host-access.ts'
import { type OpenedCluster, openCluster } from '../deploy/src/cli/access/open-cluster.ts'
import { engineUrl, parseHosts, readSettings, writeSettings } from '../deploy/src/cli/access/settings.ts'
import { requireSupportedHosts } from '../deploy/src/engine/supported-release.ts'
import { ClusterDouble, type MachineDouble, tokens } from './cluster-double.ts'

describe("the plugin's access to a cluster", () => {
  let double: ClusterDouble
  let host1: MachineDouble
  let host2: MachineDouble
  let cluster: OpenedCluster
  const opened: OpenedCluster[] = []

  beforeEach(() => {
    double = new ClusterDouble()
    host1 = double.join('host1', '192.0.2.1')
    host2 = double.join('host2', '192.0.2.2')
  })
  afterEach(() => {
    for (const each of opened.splice(0)) each.close()
    double.close()
  })

  const connect = (variables = {}, ...pairs: string[]) =>
    enroll({ ...double.environment, ...variables }, double.newLogins(), {
      entry: 'ssh://admin@192.0.2.2',
      hosts: parseHosts(pairs),
    })
  /** Returns for each host its name, followed by why it is unreachable. */
  async function open(variables = {}): Promise<string[]> {
    double.logins.length = 0
    cluster = await openCluster({ ...double.environment, ...variables }, double.newLogins())
    opened.push(cluster)
    await cluster.hosts.reachable()
    return cluster.hosts.all.map((host) => cluster.hosts.failureOf(host)?.message ?? host.name)
  }

  it('lists the connected host first, and logs in once to each host as the same user', async () => {
    await connect()
    assert.deepEqual(await open(), ['host2', 'host1'])
    assert.deepEqual(double.logins, ['ssh://admin@192.0.2.2', 'ssh://admin@192.0.2.1'])
  })

  it('lists the other hosts by name, whichever responded first', async () => {
    double.join('host3', '192.0.2.3')
    host1.isDown = true
    await connect()
    await open()
    host1.isDown = false
    await open()
    assert.deepEqual(await open(), ['host2', 'host1', 'host3'])
  })

  it('lists members that only gossip or only the catalog knows, but neither external nodes nor members that left', async () => {
    await connect()
    double.join('gone', '192.0.2.3')
    double.gossip.at(-1)!.Status = 3
    double.join('forgotten', '192.0.2.4')
    double.gossip.pop()
    double.join('new', '192.0.2.5')
    double.catalog.pop()
    double.catalog.push({ Node: 'printer', Address: '192.0.2.6', isExternal: true })
    assert.deepEqual(await open(), ['host2', 'forgotten', 'host1', 'new'])
  })

  describe('with a host before the minimum release', () => {
    beforeEach(async () => {
      double.gossip[0]!.Tags = { rollcall: '0.8.0' }
      double.gossip[1]!.Tags = { rollcall: '0.10.0' }
      await connect()
    })

    it('refuses, and names that host and the remedy', async () => {
      await open()
      await assert.rejects(requireSupportedHosts(cluster.hosts), {
        message:
          'host1 runs Rollcall 0.8.0, but this plugin needs 0.9.0 or later. Run "docker rollcall host upgrade host1".',
      })
    })

    it('works while that host is down', async () => {
      host1.isDown = true
      await open()
      await assert.doesNotReject(requireSupportedHosts(cluster.hosts))
    })

    it('notices the upgrade of that host', async () => {
      await open()
      double.gossip[0]!.Tags = { rollcall: '0.9.0' }
      assert.equal(await cluster.isOutdated(), true)
      await open()
      await assert.doesNotReject(requireSupportedHosts(cluster.hosts))
    })
  })

  it('reads the list from a remembered host when the connected host is down', async () => {
    await connect()
    await open()
    host2.isDown = true
    double.join('host3', '192.0.2.3')
    assert.deepEqual(await open(), ['host2 is unreachable: No route to host', 'host1', 'host3'])
  })

  it('writes through an agent that has a leader, and changes the agent when its host fails', async () => {
    await connect({}, 'host1=192.0.2.1')
    host2.hasLeader = false
    await open()
    await cluster.registry.kv.put('a', '1')
    host1.isDown = true
    await cluster.registry.kv.put('a', '2')
    assert.deepEqual(
      double.writes.map(({ host }) => host),
      ['host1', 'host2'],
    )
  })

  it('notices that a host has joined', async () => {
    await connect()
    await open()
    assert.equal(await cluster.isOutdated(), false)
    double.join('host3', '192.0.2.3')
    assert.equal(await cluster.isOutdated(), true)
  })

  it("uses an alias in the user's ssh configuration, and shows its address", async () => {
    double.alias('host1', 'one.example.com', host1)
    await connect()
    assert.deepEqual(await open(), ['host2', 'host1'])
    assert.equal(double.logins[1], 'ssh://admin@host1')
    assert.equal(cluster.hosts.all[1]?.address, 'one.example.com')
  })

  it('refuses an alias that leads to a namesake in another cluster', async () => {
    double.alias('host1', 'staging.example.com', { name: 'host1', address: '198.51.100.1' })
    await connect()
    assertMentions((await open())[1], 'another machine', '198.51.100.1', 'connect host1=')
    assert.equal(readSettings(double.environment)?.hosts.length, 1)
  })

  it('passes no name or address to ssh that could be an option', async () => {
    await connect()
    double.join('-oProxyCommand=a', '192.0.2.3')
    double.join('host4', '-oProxyCommand=b')
    assertMentions((await open()).at(-1), 'host4', 'not an IP address')
    assert.deepEqual(
      double.logins.sort(),
      [1, 2, 3].map((number) => `ssh://admin@192.0.2.${number}`),
    )
  })

  it('follows a member to its new address', async () => {
    await connect()
    await open()
    host1.isDown = true
    double.join('host1', '192.0.2.9')
    assert.deepEqual(await open(), ['host2', 'host1'])
  })

  it('lists a member that ROLLCALL_ENGINES lacks as unreachable, unless it has no Docker', async () => {
    assertMentions((await open({ ROLLCALL_ENGINES: 'host2=ssh://192.0.2.2' }))[1], 'host1', 'ROLLCALL_ENGINES')
    assert.deepEqual(await open({ ROLLCALL_ENGINES: 'host2=ssh://192.0.2.2,host1=none' }), ['host2'])
  })

  it('rejects a name that is not a member, and malformed pairs', async () => {
    await assert.rejects(connect({}, 'host9=none'), mentioning('host9', 'host1, host2'))
    for (const pairs of ['host1', 'a=tcp://b', 'a=ssh://b/c;d', 'a=b,a=c'])
      await assert.rejects(open({ ROLLCALL_ENGINES: pairs }), mentioning('expected'))
  })

  it('reads settings without a format, and refuses invalid or newer settings without quoting the token', async () => {
    await connect()
    const file = join(double.directory, 'rollcall/settings.json')
    const { format, ...released } = JSON.parse(readFileSync(file, 'utf8'))
    const read = (changes: object | string) => {
      writeFileSync(file, typeof changes === 'string' ? changes : JSON.stringify({ ...released, ...changes }))
      return readSettings(double.environment)
    }
    assert.deepEqual(read({ added: 1 }), { ...released, added: 1 })
    assert.throws(() => read({ format: 2 }), mentioning(file, 'format 2', 'Upgrade'))
    assert.throws(() => read({ hosts: [{ url: 'none' }] }), mentioning(file, 'hosts.0.name'))
    assert.throws(() => read({ template: 'ssh://-oProxyCommand=a' }), mentioning('template'))
    assert.throws(() => read({ entry: 'host1' }), mentioning('entry'))
    assert.throws(
      () => read('{"token": secret}'),
      ({ message }: Error) => !message.includes('secret'),
    )
    assert.equal(format, 1)
  })

  describe('with hosts inside the tunnel', () => {
    let nas: MachineDouble
    beforeEach(() => {
      nas = double.joinTunnel('nas', 7)
    })
    const urlOfNas = async () => {
      assert.ok((await open()).includes('nas'))
      return readSettings(double.environment)?.hosts.find(({ name }) => name === 'nas')?.url
    }

    it('jumps through the connected host, and shows the public address of a host that has an endpoint', async () => {
      double.joinTunnel('cloud', 3, '198.51.100.7:4500')
      double.join('lan', '10.210.9.1')
      await connect()
      for (const round of ['new', 'remembered']) {
        assert.deepEqual((await open()).sort(), ['cloud', 'host1', 'host2', 'lan', 'nas'], round)
        const addressOf = (name: string) => cluster.hosts.all.find((host) => host.name === name)?.address
        assert.deepEqual(['cloud', 'nas'].map(addressOf), ['198.51.100.7', '10.210.7.1'])
        assert.deepEqual(double.logins.filter((url) => url.includes('10.210.')).sort(), [
          'ssh://admin@10.210.3.1?jump=admin@192.0.2.2',
          'ssh://admin@10.210.7.1?jump=admin@192.0.2.2',
          'ssh://admin@10.210.9.1',
        ])
      }
    })

    it("keeps the connected host's port for the jump alone, and takes the user from the member's Host entry", async () => {
      double.configure('nas', 'user pi')
      await enroll(double.environment, double.newLogins(), { entry: 'ssh://admin@192.0.2.2:2222', hosts: [] })
      assert.equal(await urlOfNas(), 'ssh://pi@10.210.7.1?jump=admin@192.0.2.2:2222')
    })

    it('jumps through a connected host that has an IPv6 address', async () => {
      const settings = { entry: 'ssh://admin@[2001:db8::1]', hosts: [] }
      const url = await tunnelUrl({ name: 'nas', address: '10.210.7.1' }, settings)
      assert.equal(parseSshUrl(engineUrl(url)).jump, 'admin@2001:db8::1')
    })

    it("leaves the way to the user's ProxyJump, unless that only leads to the connected host", async () => {
      double.configure('10.210.7.1', 'proxyjump bastion')
      await connect()
      assert.equal(await urlOfNas(), 'ssh://admin@10.210.7.1')
      double.configure('192.0.2.2', 'proxyjump bastion')
      await connect()
      assert.equal(await urlOfNas(), 'ssh://admin@10.210.7.1?jump=admin@192.0.2.2')
    })

    it('does not jump from a device that connected to a tunnel address', async () => {
      double.joinTunnel('cloud', 3)
      await enroll(double.environment, double.newLogins(), { entry: 'ssh://admin@10.210.3.1', hosts: [] })
      assert.equal(await urlOfNas(), 'ssh://admin@10.210.7.1')
    })

    it("prefers the user's alias or URL, and suggests the jump when the alias fails", async () => {
      double.alias('nas', '192.168.1.10', nas)
      await connect()
      assert.equal(await urlOfNas(), 'ssh://admin@nas')
      await connect({}, 'nas=me@10.210.7.1:22?jump=[2001:db8::1]:2200')
      assert.equal(await urlOfNas(), 'ssh://me@10.210.7.1:22?jump=[2001:db8::1]:2200')
      await connect()
      nas.isDown = true
      assertMentions((await open()).at(-1), "nas='USER@10.210.7.1?jump=admin@192.0.2.2'")
    })

    it('accepts no jump host that a shell or ssh could take for more than a name', () => {
      for (const jump of ['', '-oProxyCommand=a', "a'b", 'a b', 'a%h', 'a?jump=b', 'a/b'])
        assert.throws(() => parseHosts([`nas=nas?jump=${jump}`]), mentioning('expected'))
    })
  })

  describe('that is secured', () => {
    beforeEach(() => {
      double.isSecured = true
    })

    it('gets a token from the host, and saves it for the user alone', async () => {
      assert.equal((await connect()).token, tokens.deploy)
      assert.equal(statSync(join(double.directory, 'rollcall/settings.json')).mode & 0o777, 0o600)
      assert.deepEqual(await open(), ['host2', 'host1'])
    })

    it('gets a token from another host if the connected host has the previous release', async () => {
      host2.isOutdated = true
      assert.equal((await connect()).token, tokens.deploy)
      assert.deepEqual(
        double.writes.map(({ host }) => host),
        ['host1'],
      )
    })

    it('finds the shared token on another host of the previous release, and does not save the management token', async () => {
      host1.isOutdated = true
      host2.isOutdated = true
      host1.hasSharedToken = true
      assert.equal((await connect()).token, tokens.shared)
      assert.equal((await connect({ CONSUL_HTTP_TOKEN: tokens.management })).token, tokens.shared)
    })

    const reconnect = async (saved: string, token: string, ...words: string[]) => {
      await writeSettings(double.environment, { entry: saved, hosts: [{ name: 'host2', url: saved }], token })
      const logins = double.newLogins()
      return enroll(
        double.environment,
        logins,
        await choicesOf(double.environment, logins, parseConnectArguments(words, {})),
      )
    }

    for (const word of ['admin@192.0.2.2', 'host2=admin@192.0.2.2'])
      it(`does not receive the token of another cluster from "connect ${word}"`, async () => {
        assert.equal((await reconnect('ssh://198.51.100.1', 'foreign', word)).token, tokens.deploy)
        assert.equal(double.receivedTokens.has('foreign'), false)
      })

    it('keeps the token for a known host, also under another user or alias', async () => {
      double.alias('two', '192.0.2.2', host2)
      for (const words of [[], ['ann@192.0.2.2'], ['two']])
        assert.equal((await reconnect('ssh://admin@192.0.2.2', tokens.deploy, ...words)).token, tokens.deploy)
    })

    it('advises an upgrade if no host issues or has a token, and saves nothing', async () => {
      host1.isOutdated = true
      host2.isOutdated = true
      await assert.rejects(connect(), mentioning('host1', 'host2', 'docker rollcall host upgrade'))
      assert.equal(readSettings(double.environment), undefined)
    })
  })
})
