/** The Traefik of scripts/join.sh on one host that has both IPv4 and IPv6. The tests build on each other. */
import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { addresses, copyHostFiles, Hosts, skipAfterFailure, until } from '../hosts.ts'
import { behindSwitch, importTraefik } from '../traefik.ts'

describe('an entry host with IPv4 and IPv6', () => {
  const hosts = new Hosts('entry-host')
  const folder = `${dirname(hosts.disk('host1'))}/rollcall`
  const hostIpv6 = '2001:db8:77::22'
  const visitorIpv6 = '2001:db8:77::1'
  const joinScript = `${folder}/scripts/join.sh --yes`
  const traefikId = () => hosts.type('host1', 'docker inspect -f {{.Id}} rollcall-traefik')
  const setOptions = (options: string) => appendFileSync(`${folder}/compose/.env`, `TRAEFIK_OPTIONS=${options}\n`)
  /** The page of a site is the address with which the visitor appears. */
  const visit = (address: string, site = 'echo.test') =>
    behindSwitch(hosts, 'curl', '-gsS', '--noproxy', '*', '-m', '5', '-H', `Host: ${site}`, `http://${address}/`).stdout

  function runSite(name: string, status: number, ...labels: string[]): void {
    const program = `http.createServer((request, response) => response.writeHead(${status}).end(request.headers["x-forwarded-for"])).listen(8000)`
    const all = ['traefik.enable=true', `traefik.http.routers.${name}.rule=Host(\`${name}.test\`)`, ...labels]
    const options = `-p 8000 -e SERVICE_NAME=${name} ${all.map((label) => `-l '${label}'`).join(' ')}`
    hosts.type('host1', `docker run -d ${options} node:26-bookworm-slim node -e '${program}'`)
  }

  skipAfterFailure()
  before(async () => {
    hosts.up()
    hosts.images(['host1'])
    importTraefik(hosts, ['host1'])
    copyHostFiles(folder)
    hosts.type('host1', `${joinScript} --servers 1 --with traefik`)
    runSite('echo', 200)
    runSite('broken', 500)
    runSite(
      'private',
      200,
      'traefik.http.routers.private.middlewares=lan',
      'traefik.http.middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7',
    )
    for (const site of ['echo.test', 'broken.test', 'private.test'])
      await until(`${site} is served`, () => visit(addresses.host1, site) === '10.0.77.1')
  })
  after(() => hosts.hosts('down'))

  it('accepts no IPv6 connection at an address that is newer than Traefik', () => {
    hosts.type('host1', `ip address add ${hostIpv6}/64 dev ens160 nodad`)
    hosts.must(['ip', '-n', `${hosts.set}-switch`, 'address', 'add', `${visitorIpv6}/64`, 'dev', 'br0', 'nodad'])
    assert.equal(visit(`[${hostIpv6}]`), '')
  })

  it('serves an IPv6 visitor after an upgrade without internet access, and not as a private address', () => {
    assertMentions(hosts.type('host1', `${folder}/scripts/upgrade.sh --yes`), 'Traefik keeps its image')
    assert.equal(visit(`[${hostIpv6}]`), '192.88.99.249')
    assert.equal(visit(`[${hostIpv6}]`, 'private.test'), 'Forbidden')
    assert.equal(visit(addresses.host1, 'private.test'), '10.0.77.1')
  })

  for (const [fault, options, reason] of [
    ['exits', '--nonsense=true', 'nonsense'],
    ['lacks the sites', '--providers.consulcatalog.prefix=other', 'echo.test has no route'],
  ] as const)
    it(`rolls back a Traefik that ${fault}`, async () => {
      const previous = traefikId()
      setOptions(options)
      const { code, output } = hosts.try('host1', joinScript)
      assert.equal(code, 1, output)
      assertMentions(output, reason)
      assert.doesNotMatch(output, /broken\.test/)
      assert.equal(traefikId(), previous)
      await until('the site is served', () => visit(`[${hostIpv6}]`) === '192.88.99.249')
    })

  it('keeps a Traefik that works, although a site is down', () => {
    const previous = traefikId()
    setOptions('--accesslog=true')
    hosts.type('host1', joinScript)
    assert.notEqual(traefikId(), previous)
    assert.equal(
      hosts.type('host1', 'docker ps -a --filter name=rollcall-traefik --format {{.Names}}'),
      'rollcall-traefik',
    )
  })
})
