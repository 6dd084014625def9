import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import http, { type RequestListener } from 'node:http'
import net from 'node:net'
import { promisify } from 'node:util'
import { entryService, floatingService } from 'registry/entry-point'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { testEntryPorts } from '../deploy/src/cli/installation/entry-ports.ts'
import { loginAddresses } from '../deploy/src/cli/sites/entry-addresses.ts'
import { composeDouble } from './compose-double.ts'
import { answer, type CertificateKind, credentials, InternetDouble, redirect } from './internet-double.ts'
import { RollingBench } from './rolling-bench.ts'
import { plain, type ServiceModel } from './rolling-projects.ts'

const name = 'blog.example.com'
const entry = '203.0.113.1'
const elsewhere = '198.51.100.7'
const works = `https://${name} works.`

let internet: InternetDouble
let bench: SiteBench

class SiteBench extends RollingBench {
  /** What ssh connects to, for host1. */
  login = entry

  override cluster() {
    const cluster = super.cluster()
    cluster.hosts.all[0]!.address = this.login
    return { ...cluster, visitorNetwork: internet.network() }
  }

  register(Node: string, Address: string, Service: string, Meta: Record<string, string>): Promise<unknown> {
    return this.agent.json('/v1/catalog/register', 'PUT', JSON.stringify({ Node, Address, Service: { Service, Meta } }))
  }
}

const site = (version = 1, labels = {}, host = name): ServiceModel => ({
  ...plain(version),
  labels: { 'traefik.enable': 'true', 'traefik.http.routers.web.rule': `Host(\`${host}\`)`, ...labels },
})

/** @returns the output of the check */
async function up(web = site(), others = {}): Promise<string> {
  assert.equal(await bench.deploy({ web, ...others }), 0, bench.report())
  return bench.log.find((line) => line.startsWith('\n'))?.trim() ?? ''
}

const serve = async (address: string, kind: CertificateKind, listener = answer(200)): Promise<void> =>
  internet.serve(address, await credentials(kind, name), listener)

/** @param Meta of host1's entry point, which is behind 1:1 NAT. Undefined for a cluster without Traefik */
function useCluster(Meta: Record<string, string> | undefined): void {
  beforeEach(async () => {
    internet = await new InternetDouble().start()
    internet.records[name] = [entry]
    bench = new SiteBench(composeDouble('5.5'))
    if (Meta) await bench.register('host1', '172.31.1.7', entryService, Meta)
  })
  afterEach(() => {
    delete process.env.ROLLCALL_SITE_CHECK
    internet.close()
    bench.close()
  })
}

describe('the check of a new site', () => {
  useCluster({ https: 'yes' })

  it('says in one line that the site works, and holds no lock meanwhile', async () => {
    const sessions: unknown[] = []
    await serve(entry, 'valid', async (request, response) => {
      sessions.push(await bench.agent.json('/v1/session/list'))
      answer(request.headers.host === name ? 200 : 500)(request, response)
    })
    assert.equal(await up(), works)
    assert.deepEqual(sessions, [[]])
  })

  it('does nothing for a name that the project had', async () => {
    await up()
    internet.traffic.clear()
    const requests: string[] = []
    bench.agent.intercept = (request) => void requests.push(request)
    assert.equal(await up(site(2)), '')
    assert.deepEqual([...internet.traffic], [])
    assert.doesNotMatch(requests.join('\n'), new RegExp(entryService))
    assertMentions(await up(site(2, {}, 'new.example.com')), 'new.example.com has no DNS record')
  })

  it('checks all sites at once', async () => {
    const pending: (() => void)[] = []
    await serve(entry, 'valid', (_, response) => {
      pending.push(() => response.end())
      if (pending.length === 2) for (const end of pending) end()
    })
    assertMentions(await up(site(), { wiki: site(1, {}, 'wiki.example.com') }), works, 'wiki.example.com has no DNS')
  })

  it('checks a site when its container first starts', async () => {
    await serve(entry, 'valid')
    await bench.command(async (client) => {
      const Labels = { ...site().labels, 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'web' }
      const identity = { 'com.docker.compose.container-number': '1', 'com.docker.compose.oneoff': 'False' }
      const request = { Image: 'app', Labels: { ...Labels, ...identity }, HostConfig: { NetworkMode: 'none' } }
      await client.call('POST', '/containers/create?name=shop-web-1', request)
    })
    assert.equal(await up(), works)
  })

  for (const [title, service, variable] of [
    ['a label', site(1, { SERVICE_SITE_CHECK: 'false' }), ''],
    ["a container's variable", { ...site(), ...plain(1, { SERVICE_80_SITE_CHECK: 'no' }) }, ''],
    ['ROLLCALL_SITE_CHECK', site(), '0'],
  ] as const)
    it(`is turned off by ${title}`, async () => {
      process.env.ROLLCALL_SITE_CHECK = variable
      assert.equal(await up(service), '')
      assert.deepEqual([...internet.traffic], [])
    })

  it('names the record, the port, the certificate and the answer in one run', async () => {
    delete internet.records[name]
    await serve(entry, 'default', answer(502))
    internet.ports.delete(`${entry}:80`)
    matchSnapshot(await up())
  })

  it("does not take the entry host's placeholder for the certificate of a private authority", async () => {
    await serve(entry, 'placeholder')
    assertMentions(await up(), 'The certificate has not arrived yet')
  })

  it('waits for the route and for the application', async () => {
    const answers = [answer(404, '404 page not found\n'), answer(503), answer(502), answer(200)]
    await serve(entry, 'valid', (request, response) => answers.shift()!(request, response))
    assert.equal(await up(), works)
  })

  const setsCookie: RequestListener = (request, response) =>
    request.headers.cookie === 'a=1'
      ? response.end()
      : response.writeHead(302, { location: '/', 'set-cookie': 'a=1; Secure' }).end()
  const cases: [title: string, kind: CertificateKind, listener: RequestListener][] = [
    ['a missing certificate', 'default', answer(200)],
    ['an expired certificate', 'expired', answer(200)],
    ['a private authority', 'untrusted', answer(200)],
    ['a missing route', 'valid', answer(404, '404 page not found\n')],
    ["the application's own 404", 'valid', answer(404, 'Nothing here')],
    ['a password', 'valid', answer(401)],
    ...[400, 500, 503].map((status): (typeof cases)[number] => [`status ${status}`, 'valid', answer(status)]),
    ['an application that redirects to HTTP', 'valid', redirect(`http://${name}/`)],
    ['a redirect to another site', 'valid', redirect('https://login.example.com/')],
    ['a redirect that sets a cookie', 'valid', setsCookie],
    ['a page without an end', 'valid', (_, response) => response.write('data')],
    ['a connection that breaks', 'valid', ({ socket }) => socket.destroy()],
  ]
  for (const [title, kind, listener] of cases)
    it(`judges ${title}`, async () => {
      await serve(entry, kind, listener)
      matchSnapshot(await up())
      assert.deepEqual(
        [...internet.traffic].filter((each) => !each.startsWith(entry)),
        [name],
      )
    })

  it('accepts a site that requires a client certificate', async () => {
    await internet.serve(entry, { ...(await credentials('valid', name)), requestCert: true }, answer(200))
    assertMentions(await up(), works, 'client certificate')
  })

  it('requires the path of SERVICE_SITE_CHECK to exist', async () => {
    await serve(entry, 'valid', (request, response) => answer(request.url === '/' ? 200 : 404)(request, response))
    assertMentions(await up(site(1, { SERVICE_SITE_CHECK: '/health' })), `${name}/health does not work`, 'status 404')
  })

  it('gives up on ports that do not respond', async () => {
    internet.timeout = 20
    internet.ports.set(`${entry}:80`, 'silent').set(`${entry}:443`, 'silent')
    matchSnapshot(await up())
  })

  it('gives up on a peer that accepts the connection and hangs', async () => {
    internet.timeout = 1000
    const useUpRetries = (): void => void bench.clock.pause(10_000)
    for (const port of [80, 443]) await internet.listen(entry, port, net.createServer(useUpRetries))
    assertMentions(await up(), 'web did not respond in time')
  })

  it('still tries the entry point if no DNS server answers', async () => {
    internet.lookupTimeout = 50
    internet.ignoredQueries = ['A', 'AAAA']
    await serve(entry, 'valid', answer(500))
    matchSnapshot(await up())
  })

  it('blames no port on a machine that needs an HTTP proxy', async () => {
    internet.environment = { https_proxy: 'http://proxy.test:3128' }
    matchSnapshot(await up())
  })

  it('succeeds although the catalog cannot be read', async () => {
    bench.agent.intercept = (request) => (request.includes(entryService) ? 'refused' : undefined)
    assertMentions(await up(), `Could not check ${name}`)
  })

  it('ends with success at Ctrl-C', async () => {
    const signals = ['SIGINT', 'SIGTERM'] as const
    const listeners = signals.map((signal) => process.listeners(signal))
    const interruptCommand = (): never => assert.fail("the command's own handler has run")
    process.on('SIGINT', interruptCommand)
    await serve(entry, 'valid', () => process.emit('SIGINT'))
    try {
      matchSnapshot(await up())
    } finally {
      for (const [index, signal] of signals.entries()) {
        process.removeAllListeners(signal)
        for (const listener of listeners[index]!) process.on(signal, listener)
      }
    }
  })

  describe('with a name that leads elsewhere', () => {
    beforeEach(() => {
      internet.records[name] = [elsewhere]
    })

    it('accepts a proxy, even if only the proxy reaches the entry point', async () => {
      await serve(elsewhere, 'valid')
      matchSnapshot(await up())
    })

    it('accepts a router that forwards the ports', async () => {
      await serve(entry, 'valid')
      for (const port of [80, 443]) internet.ports.set(`${elsewhere}:${port}`, internet.ports.get(`${entry}:${port}`)!)
      assert.equal(await up(), works)
      internet.ports.delete(`${elsewhere}:80`)
      assert.equal(await bench.deploy({ web: plain(2) }), 0)
      assertMentions(await up(), `Port 80 of ${elsewhere}`)
    })

    it('does not take the former server for the broken site', async () => {
      await serve(elsewhere, 'valid')
      await serve(entry, 'default', answer(500))
      assertMentions(await up(), 'does not work', 'status 500', `leads to ${elsewhere}`)
    })

    it('names the right address', async () => {
      await serve(elsewhere, 'other-name')
      await serve(entry, 'default')
      matchSnapshot(await up())
    })

    it("recognizes Cloudflare's Flexible mode", async () => {
      await serve(elsewhere, 'valid', redirect(`https://${name}/`))
      await serve(entry, 'valid')
      matchSnapshot(await up())
    })

    it('recognizes Traefik behind the public address of a host that only a jump host reaches', async () => {
      bench.login = '172.31.1.7'
      await serve(elsewhere, 'default')
      const output = await up()
      assertMentions(output, 'The certificate has not arrived yet')
      assert.doesNotMatch(output, /Point|Port/)
    })
  })

  describe('with an AAAA record', () => {
    const ipv6 = '2001:db8::7'
    beforeEach(async () => {
      internet.records[name] = [entry, ipv6]
      await serve(entry, 'valid')
    })

    it('names a stale record', async () => {
      await serve(ipv6, 'other-name')
      matchSnapshot(await up())
    })

    it("accepts the entry host's own IPv6 address", async () => {
      for (const port of [80, 443]) internet.ports.set(`${ipv6}:${port}`, internet.ports.get(`${entry}:${port}`)!)
      assert.equal(await up(), works)
    })

    it('says that a machine without IPv6 cannot test the record', async () => {
      internet.ports.set(`${ipv6}:443`, 'unroutable')
      matchSnapshot(await up())
    })
  })
})

describe('the address for the DNS record of a new site', () => {
  useCluster({ https: 'yes' })
  const advice = async (): Promise<string> => {
    delete internet.records[name]
    return /Create an .*/.exec(await up())?.[0] ?? assert.fail(bench.report())
  }

  it('is the address behind the name that ssh connects to', async () => {
    bench.login = 'server.example.com'
    internet.records[bench.login] = ['203.0.113.9']
    assertMentions(await advice(), 'A record that points to 203.0.113.9 (host1).')
  })

  it("is the host's public address if the user logs in through a VPN", async () => {
    bench.login = '100.64.0.1'
    await bench.register('host1', '203.0.113.8', entryService, { https: 'yes' })
    assertMentions(await advice(), '203.0.113.8')
  })

  it("is the host's own address if the name of the login has no address", async () => {
    bench.login = 'alias'
    matchSnapshot(await advice())
  })

  it('is no address inside the tunnel', async () => {
    bench.login = '10.210.1.1'
    await bench.register('host1', bench.login, entryService, { https: 'yes' })
    assertMentions(await advice(), 'the public address of host1')
  })

  it('is the floating address', async () => {
    await bench.register('host1', '172.31.1.7', floatingService, { address: '203.0.113.50' })
    assertMentions(await advice(), 'points to 203.0.113.50.')
  })

  it("is the provider's floating IP", async () => {
    const [engine] = bench.engines
    const container = engine.create('rollcall-entry-address', { Image: 'app', Labels: {}, HostConfig: {} })
    engine.start(Object.assign(container, { Command: 'node entry.mjs hold-address 203.0.113.60' }))
    assertMentions(await advice(), 'points to 203.0.113.60.')
  })

  for (const [title, Meta] of [
    ['a load balancer', {}],
    ['the choice of the entry hook', { hook: 'yes' }],
  ] as const)
    it(`is ${title}`, async () => {
      await bench.register('host2', '203.0.113.2', entryService, { https: 'yes', ...Meta })
      matchSnapshot(await advice())
    })
})

describe('the check of a new site without HTTPS', () => {
  useCluster({})

  it('uses port 80', async () => {
    await internet.listen(entry, 80, http.createServer(answer(200)))
    assert.equal(await up(), `http://${name} works.`)
  })

  it('explains a redirect to HTTPS', async () => {
    await internet.listen(entry, 80, http.createServer(redirect(`https://${name}/`)))
    matchSnapshot(await up())
  })
})

describe("this machine's network", () => {
  useCluster(undefined)

  it('stays unused without Traefik', async () => {
    matchSnapshot(await up())
    assert.deepEqual([...internet.traffic], [])
  })

  it('finds the host of a login in /etc/hosts', async () => {
    const file = `${bench.rootOf('laptop')}/hosts`
    writeFileSync(file, '# 192.0.2.9 host1\r\n192.0.2.1\tfirst Host1 # mine\r\n192.0.2.2 host10\n')
    assert.deepEqual(await loginAddresses(internet.network(file), 'host1'), ['192.0.2.1'])
  })

  it('lets the process end although a DNS server is silent', async () => {
    internet.ignoredQueries = ['A', 'AAAA']
    const program = `const { systemNetwork } = await import(process.argv[1])
      await systemNetwork({}, { dnsServers: [process.argv[2]], lookupTimeout: 50 }).resolve('blog.test').catch(() => {})
      await new Promise(setImmediate)
      console.log(process.getActiveResourcesInfo().filter((each) => !/Pipe|Close/.test(each)))`
    const module = import.meta.resolve('../deploy/src/cli/sites/system-network.ts')
    const args = ['--input-type=module', '-e', program, module, internet.dnsServer]
    assert.equal((await promisify(execFile)(process.execPath, args)).stdout, '[]\n')
  })

  it('tries the ports of the entry hosts and of their shared address for init', async () => {
    const entryPoint = { hosts: [{ name: 'host1', address: entry }], sharedAddress: '203.0.113.50', hasHook: false }
    const test = (hasHttps: boolean) => testEntryPorts(internet.network(), { ...entryPoint, hasHttps }, bench.clock)
    await serve('203.0.113.50', 'default')
    await internet.listen(entry, 80, net.createServer())
    matchSnapshot(await test(true))
    matchSnapshot(await test(false))
  })
})
