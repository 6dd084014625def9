/** The tokens of laptops and of read-only colleagues, with two real servers and a client agent. The last tests stop a server. */
import assert from 'node:assert/strict'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mock } from 'node:test'
import { personKinds } from 'registry/people'
import { run } from '../../../registry/test/processes/cluster.ts'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { access } from '../../deploy/src/cli/access/access-command.ts'
import { choicesOf, disconnect, parseConnectArguments } from '../../deploy/src/cli/access/connect.ts'
import { revokeDeployTokens } from '../../deploy/src/cli/access/deploy-token.ts'
import { enroll } from '../../deploy/src/cli/access/enrollment.ts'
import { openCluster } from '../../deploy/src/cli/access/open-cluster.ts'
import { readSettings, type Settings, writeSettings } from '../../deploy/src/cli/access/settings.ts'
import { LoopbackHosts } from './loopback-hosts.ts'

/** What the work prints, on both streams. */
async function outputOf(work: () => Promise<unknown>): Promise<string> {
  const lines: string[] = []
  const methods = (['log', 'error'] as const).map((name) =>
    mock.method(console, name, (line: string) => lines.push(line)),
  )
  await work().finally(() => {
    for (const method of methods) method.mock.restore()
  })
  return lines.join('\n')
}

class Laptop {
  readonly environment: NodeJS.ProcessEnv
  readonly #agents: LoopbackHosts

  constructor(agents: LoopbackHosts) {
    this.#agents = agents
    const home = mkdtempSync(join(agents.cluster.folder, 'laptop-'))
    this.environment = { HOME: home, DOCKER_HOST: `unix://${home}/none` }
  }

  get settings(): Settings {
    return readSettings(this.environment) ?? assert.fail('the laptop is not connected')
  }

  get name(): string {
    return this.settings.laptop ?? assert.fail('the laptop has no name')
  }

  get token(): string {
    return this.settings.token ?? assert.fail('the laptop has no token')
  }

  async connect(hostNumber = 1, variables: NodeJS.ProcessEnv = {}): Promise<this> {
    const { knownHosts } = this.#agents
    const environment = { ...this.environment, ...variables }
    const words = [knownHosts[hostNumber - 1]!.url, ...knownHosts.map(({ name, url }) => `${name}=${url}`)]
    const logins = this.#agents.newLogins()
    await enroll(environment, logins, await choicesOf(environment, logins, parseConnectArguments(words, {})))
    return this
  }

  /** As the previous release has saved the settings. */
  async useToken(token: string): Promise<this> {
    const hosts = this.#agents.knownHosts
    await writeSettings(this.environment, { entry: hosts[0]!.url, hosts, token })
    return this
  }

  async writeRecord(): Promise<void> {
    const cluster = await openCluster(this.environment, this.#agents.newLogins())
    await cluster.registry.kv.put('rollcall/deploy/test', 'written').finally(() => cluster.close())
  }

  access(line: string): Promise<string> {
    return outputOf(() => access(this.environment, this.#agents.newLogins(), line.split(' ')))
  }

  disconnect(): Promise<string> {
    return outputOf(() => disconnect(this.environment, this.#agents.newLogins()))
  }
}

describe('the people of a secured cluster', () => {
  let agents: LoopbackHosts
  const newLaptop = () => new Laptop(agents)
  const host = (number: number) => agents.cluster.host(number)
  const names = async () => (await agents.manager.people.list()).map(({ Name }) => Name)

  async function createToken(Description: string): Promise<string> {
    const Policies = [{ Name: personKinds.laptop.policy.name }]
    return (await agents.manager.acl.token.create({ Description, Policies })).SecretID ?? assert.fail()
  }

  async function addColleague(name: string): Promise<{ token: string; output: string }> {
    const output = await (await newLaptop().connect()).access(`add --read-only ${name}`)
    return { token: /^Token: (\S+)$/m.exec(output)?.[1] ?? assert.fail(output), output }
  }

  before(async () => {
    agents = new LoopbackHosts(3)
    await agents.startSecured(2)
  })
  beforeEach(async () => {
    for (const name of await names()) await agents.manager.people.revoke(name)
  })
  after(() => agents.end())

  it('gives laptops with the same user and host name their own tokens, through any host, without the management token', async () => {
    const laptops = await Promise.all([1, 2, 3].map((number) => newLaptop().connect(number)))
    assert.equal(new Set(laptops.map(({ token }) => token)).size, 3)
    assert.deepEqual(new Set(await names()), new Set(laptops.map(({ name }) => name)))
    for (const laptop of laptops) await laptop.writeRecord()
  })

  it('keeps one token for a laptop that connects again, also with the management token or after another cluster', async () => {
    const laptop = await newLaptop().connect()
    const { token } = laptop
    assert.equal((await laptop.connect(2)).token, token)
    assert.equal((await laptop.connect(3, { CONSUL_HTTP_TOKEN: agents.managementToken })).token, token)
    const hosts = [{ name: 'staging', url: 'unix:///staging' }]
    await writeSettings(laptop.environment, { ...laptop.settings, entry: 'unix:///staging', hosts, token: 'foreign' })
    assert.equal((await laptop.connect()).token, token)
    assert.deepEqual(await names(), [laptop.name])
  })

  it("lets a CI runner's token expire a day after its last connect", async () => {
    const hoursLeft = async () => {
      const [{ ExpirationTime = '' } = {}] = await agents.manager.people.list()
      return Math.round((Date.parse(ExpirationTime) - Date.now()) / 3_600_000)
    }
    const runner = await newLaptop().connect(2, { CI: 'true' })
    const { name, token } = runner
    assert.equal(await hoursLeft(), 24)
    await agents.manager.people.grant({ Name: name, Kind: 'laptop', TTL: '1h' })
    assert.equal(await hoursLeft(), 1)
    assert.equal((await runner.connect(2, { CI: 'true' })).token, token)
    assert.equal(await hoursLeft(), 24)
    await runner.writeRecord()
  })

  it('saves a token that the user has made, and creates none', async () => {
    await agents.manager.people.revoke((await newLaptop().connect()).name)
    const token = await createToken('CI')
    const laptop = await newLaptop().connect(1, { CONSUL_HTTP_TOKEN: token })
    assert.equal(laptop.token, token)
    assert.equal((await laptop.connect()).token, token)
    assert.deepEqual(await names(), [])
  })

  it("refuses every token but a management token and the server's own", async () => {
    const laptop = await newLaptop().connect()
    const refused = {
      none: '',
      laptop: laptop.token,
      colleague: (await addColleague('bob')).token,
      registrator: agents.tokenOf(host(1), 'registrator'),
      application: agents.tokenOf(host(1), 'distributed_client'),
      'client agent': agents.tokenOf(host(3), 'agent'),
      'other server': agents.tokenOf(host(2), 'agent'),
    }
    const before = await names()
    for (const [title, token] of Object.entries(refused))
      for (const number of [1, 3]) {
        const { people } = agents.clientAt(host(number), token)
        const message = `${title} at host${number}`
        await assert.rejects(people.list(), { status: 403 }, message)
        await assert.rejects(people.grant({ Name: 'eve', Kind: 'laptop' }), { status: 403 }, message)
        await assert.rejects(people.revoke(laptop.name), { status: 403 }, message)
      }
    assert.deepEqual(await names(), before)
    const { acl } = agents.clientAt(host(1), agents.tokenOf(host(1), 'agent'))
    await assert.rejects(acl.token.create({ Description: 'more' }), { status: 403 })
  })

  it('refuses a bad name, kind or lifetime', async () => {
    const { people } = agents.manager
    await assert.rejects(people.grant({ Name: 'a b', Kind: 'laptop' }), mentioning('400', '"a b"'))
    await assert.rejects(people.grant({ Name: 'a', Kind: 'shared' as 'laptop' }), mentioning('400', '"shared"'))
    await assert.rejects(people.grant({ Name: 'a', Kind: 'laptop', TTL: '-1h' }), mentioning('400', '"-1h"'))
    await assert.rejects(people.revoke('nobody'), { status: 404 })
  })

  it('lets a laptop work with the shared token, lists that token, and replaces it at the next connect', async () => {
    await agents.manager.people.revoke((await newLaptop().connect()).name)
    const shared = await createToken('docker rollcall, saved on host1')
    const laptop = await newLaptop().useToken(shared)
    await laptop.writeRecord()
    assertMentions(await laptop.access('ls'), /^shared-host1 +shared +\S+Z +this laptop$/m, 'docker rollcall connect')
    assert.notEqual((await laptop.connect()).token, shared)
    const listed: { Name: string; Kind: string; IsThisLaptop: boolean }[] = JSON.parse(
      await laptop.access('ls --format json'),
    )
    assert.deepEqual(
      new Set(listed.map(({ Name, Kind, IsThisLaptop }) => ({ Name, Kind, IsThisLaptop }))),
      new Set([
        { Name: laptop.name, Kind: 'laptop', IsThisLaptop: true },
        { Name: 'shared-host1', Kind: 'shared', IsThisLaptop: false },
      ]),
    )
  })

  it('revokes one laptop, which is told to connect again', async () => {
    const own = await newLaptop().connect()
    const other = await newLaptop().connect(2)
    const { token } = other
    matchSnapshot((await own.access(`revoke ${other.name}`)).replace(other.name, '<name>'))
    await assert.rejects(other.writeRecord(), matchSnapshot)
    await own.writeRecord()
    await assert.rejects(own.access('revoke nobody'), mentioning('"nobody"', own.name))
    assert.notEqual((await other.connect()).token, token)
    await other.writeRecord()
  })

  it('revokes the token of a laptop that disconnects', async () => {
    const laptop = await newLaptop().connect(2)
    const { name } = laptop
    assertMentions(await laptop.disconnect(), 'Revoked', name)
    assert.deepEqual(await names(), [])
  })

  it("ends the laptops' tokens and the shared token for a rotation, and no other token", async () => {
    const laptop = await newLaptop().connect()
    const { token } = laptop
    await agents.manager.people.grant({ Name: 'bob', Kind: 'read-only' })
    await createToken('docker rollcall, saved on host2')
    const ofUser = await newLaptop().useToken(await createToken('CI'))
    assert.deepEqual(new Set(await revokeDeployTokens(agents.manager)), new Set([laptop.name, 'shared-host2']))
    assert.deepEqual(await names(), ['bob'])
    await ofUser.writeRecord()
    assert.notEqual((await laptop.connect(1, { CONSUL_HTTP_TOKEN: agents.managementToken })).token, token)
    await laptop.writeRecord()
  })

  describe('a read-only colleague', () => {
    const secret = 'hunter2hunter2'

    before(async () => {
      await agents.manager.kv.put('rollcall/deploy/secret', secret)
      await agents.manager.agent.registerService({
        Name: 'shop',
        Port: 80,
        Tags: ['traefik.enable=true', `traefik.http.middlewares.login.basicauth.users=ann:${secret}`],
        Meta: { password: secret },
      })
    })

    it('sees the status over HTTPS with the printed steps', async () => {
      const { token, output } = await addColleague('bob')
      const [certificate = ''] = /-----BEGIN.*END CERTIFICATE-----/s.exec(output) ?? []
      const file = join(agents.cluster.folder, 'ca.pem')
      writeFileSync(file, certificate)
      const command = /registry (status .*)/.exec(output)?.[1]?.replace('ca.pem', file) ?? assert.fail(output)
      const status = await run(command.split(' '), undefined, { CONSUL_HTTP_TOKEN: token })
      assertMentions(status.output, 'host1', 'host2', 'host3')
      assert.doesNotMatch(status.output, /permission|token/i)
      matchSnapshot(
        agents.cluster.portable(output.replace(certificate, '<certificate>')).replace(/<host\d>/g, '<host>'),
      )
    })

    it('sees the pages, which show no secret', async () => {
      const { token } = await addColleague('bob')
      const root = `http://${host(1).address}:8500/ui/`
      const body = new URLSearchParams({ secret: token })
      const headers = { 'sec-fetch-site': 'same-origin' }
      const signIn = await fetch(`${root}sign-in`, { method: 'POST', body, headers, redirect: 'manual' })
      const cookie = signIn.headers.getSetCookie()[0]?.split(';')[0] ?? assert.fail(await signIn.text())
      const page = async (path: string) => (await fetch(root + path, { headers: { cookie } })).text()
      assertMentions(await page('services/shop'), 'bob', 'basicauth.users', 'password')
      const paths = [
        '',
        'services',
        'services/shop',
        'hosts/host1',
        'events',
        'search?q=shop',
        'keys/rollcall/deploy/secret',
      ]
      for (const path of paths) assert.equal((await page(path)).includes(secret), false, path)
    })

    it('reads neither keys nor the labels in the catalog, and changes nothing', async () => {
      const { token } = await addColleague('bob')
      for (const number of [1, 3]) {
        const client = agents.clientAt(host(number), token)
        assert.equal(JSON.stringify(await client.operator.instances('shop')).includes(secret), false)
        const requests = [
          () => client.catalog.service('shop'),
          () => client.catalog.services(),
          () => client.kv.get('rollcall/deploy/secret'),
          () => client.kv.put('rollcall/deploy/test', 'changed'),
          () => client.agent.registerService({ Name: 'other' }),
          () => client.acl.token.list(),
        ]
        for (const request of requests) await assert.rejects(request(), { status: 403 }, String(request))
      }
    })

    it('gets the token only once, and loses it with revoke', async () => {
      const { token } = await addColleague('bob')
      const laptop = await newLaptop().connect()
      await assert.rejects(laptop.access('add --read-only bob'), mentioning('docker rollcall access revoke bob'))
      for (const Kind of ['read-only', 'laptop'] as const)
        await assert.rejects(agents.manager.people.grant({ Name: 'bob', Kind }), { status: 400 })
      matchSnapshot(await laptop.access('revoke bob'))
      await until('the refusal', () =>
        agents
          .clientAt(host(1), token)
          .operator.status()
          .then(
            () => false,
            ({ status }) => status === 403,
          ),
      )
    })
  })

  describe('whose servers fail', () => {
    it('lets a new laptop read without a leader, and saves its own token when the leader is back', async () => {
      const other = await newLaptop().connect()
      await host(2).process?.killNow()
      await until('the loss of the leader', async () => (await host(1).leader()) === '')
      const laptop = await newLaptop().connect()
      assert.equal(laptop.settings.token, undefined)
      const cluster = await openCluster(laptop.environment, agents.newLogins())
      cluster.close()
      assert.equal(cluster.hosts.all.length, 3)
      assert.equal(laptop.settings.token, undefined)
      host(2).start('-server', `-retry-join=${host(1).address}`)
      await until('a leader', () => agents.manager.kv.put('settled', ''))
      await laptop.writeRecord()
      assert.notEqual(laptop.token, other.token)
      assert.equal(laptop.settings.awaitsToken, undefined)
    })

    it('disconnects from a cluster that is gone, and names the token that stays', async () => {
      const laptop = await newLaptop().connect()
      const { name } = laptop
      await Promise.all(agents.cluster.hosts.map(({ process }) => process?.killNow()))
      assertMentions(await laptop.disconnect(), 'Warning', `docker rollcall access revoke ${name}`)
      assert.equal(readSettings(laptop.environment), undefined)
    })
  })
})

describe('the people of an unsecured cluster', () => {
  it('have no tokens, and are told how to secure the cluster', async () => {
    const agents = new LoopbackHosts(1)
    try {
      await agents.cluster.begin()
      const laptop = await new Laptop(agents).connect()
      assert.equal(laptop.settings.token, undefined)
      for (const line of ['ls', 'add --read-only bob', 'revoke bob'])
        await assert.rejects(laptop.access(line), mentioning('unsecured', 'join.sh --secure'))
    } finally {
      await agents.end()
    }
  })
})
