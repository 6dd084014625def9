/**
 * Three hosts with different set-ups, each joined with scripts/join.sh: one keeps its containers while Docker restarts
 * (live-restore), one has dnsmasq on port 53, one has no userland proxy. Discovery and health checks must be correct after engine
 * restarts and after a boot with a late address.
 */

import assert from 'node:assert/strict'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { addresses, type HostName, Hosts, names, root, skipAfterFailure, until } from '../hosts.ts'
import { NeighbourProjects } from '../neighbour-projects.ts'

const hosts = new Hosts('restarts')
const projects = new NeighbourProjects(hosts)
const settings: Record<HostName, object> = {
  host1: { 'live-restore': true },
  host2: {},
  host3: { 'userland-proxy': false },
}

describe('hosts that differ', () => {
  skipAfterFailure()
  let folder = ''
  const home = (host: HostName) => join(folder, host)
  const joinScript = (host: HostName, words = '') => hosts.try(host, `${home(host)}/scripts/join.sh ${words}`)
  const joins = (host: HostName, words = '') => {
    const { code, output } = joinScript(host, words)
    assert.equal(code, 0, output)
    return output
  }
  const dnsmasq = `PATH=$PATH:/usr/sbin; dnsmasq --conf-file=/dev/null --conf-dir=$RESOLVER/etc/dnsmasq.d --user=root --pid-file=/run/dnsmasq.pid`
  const resolver = (words: string) => hosts.type('host2', `export RESOLVER=${folder}/resolver; ${words}`)

  /** A container with a check on every host; each in a network of its own, as Compose makes them. */
  const serve = (host: HostName, name: string) =>
    hosts.type(
      host,
      `docker network create ${name} >/dev/null; docker run -d --restart unless-stopped --name ${name} --network ${name} -p 6379 \\
         -e SERVICE_NAME=cache -e SERVICE_CHECK_TCP=true -e SERVICE_CHECK_INTERVAL=1s rollcall/redis`,
    )
  const allIsRight = async (when: string) => {
    const wanted = Object.values(addresses).sort().join()
    for (const host of names) {
      await until(`${when}: the three of cache, all passing, as DNS has it on ${host}`, () => {
        return hosts.dig(host, 'cache.service.consul').join() === wanted
      })
      // A registrator whose engine has a new socket ends after half a minute, and starts with that one.
      await until(`${when}: what runs on ${host} is registered there, and nothing else`, () => {
        const services = hosts.get<Record<string, { ID: string; Service: string }>>(host, '/v1/agent/services')
        const ids = Object.values(services)
          .filter(({ Service }) => Service === 'cache')
          .map(({ ID }) => ID.split(':')[1])
        const running = hosts.type(host, "docker ps --filter ancestor=rollcall/redis --format '{{.Names}}'")
        return ids.join() === running
      })
    }
  }

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-restarts-'))
    hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes dnsmasq:dnsmasq-base'])
    for (const host of names) {
      hosts.configure(host, settings[host])
      cpSync(join(root, 'compose'), join(home(host), 'compose'), {
        recursive: true,
        filter: (path) => !path.endsWith('.env'),
      })
      cpSync(join(root, 'scripts'), join(home(host), 'scripts'), { recursive: true })
    }
    mkdirSync(join(folder, 'resolver/etc/dnsmasq.d'), { recursive: true })
    hosts.up()
    hosts.images()
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('join with scripts/join.sh, which says what to do about a resolver that has port 53', async () => {
    joins('host1', '--insecure')
    resolver(dnsmasq)
    const refused = joinScript('host2', addresses.host1)
    assert.equal(refused.code, 1, refused.output)
    assertMentions(
      refused.output,
      Number(resolver('cat /run/dnsmasq.pid')),
      '172.17.0.1:53',
      'host-dns.sh dnsmasq --apply',
    )
    resolver(
      `${home('host2')}/scripts/host-dns.sh dnsmasq --root $RESOLVER --apply; pid=$(cat /run/dnsmasq.pid); kill $pid; tail --pid=$pid -f /dev/null; ${dnsmasq}`,
    )
    joins('host2')
    joins('host3', addresses.host1)
    assert.deepEqual(hosts.members('host1'), { host1: 'alive', host2: 'alive', host3: 'alive' })
    // There `docker exec` is a root without capabilities.
    hosts.type('host3', 'docker exec rollcall-registry-1 registry snapshot save /data/saved.snap')
    for (const host of names) serve(host, 'first')
    await allIsRight('at first')
    await until(
      'dnsmasq returns three addresses',
      () => hosts.type('host2', 'dig +short @127.0.0.1 cache.service.consul | wc -l') === '3',
    )
  })

  it('go on when Docker is restarted', async () => {
    for (const project of ['blog', 'forum', 'shop']) projects.start('host2', project, 'published')
    for (const host of ['host1', 'host2'] as const) projects.startClient(host, 'published', 200)
    await projects.untilAllAnswer('at first')
    hosts.hosts('restart', ...names)
    // A container that is replaced shows whether the registrator sees the engine of now.
    hosts.type('host1', 'docker rm -f first')
    serve('host1', 'second')
    await allIsRight('after a restart of Docker')
  })

  it('come back by themselves when their address comes later than Docker', async () => {
    for (const host of ['host2', 'host3'] as const) {
      hosts.hosts('kill', host)
      // These hosts can be back before the others have missed them; docs/reference/registrator.md has that limit.
      await until(`the catalog has ${host} as failed`, () => {
        const checks = hosts.get<{ CheckID: string; Status: string }[]>('host1', `/v1/health/node/${host}`)
        return checks.some(({ CheckID, Status }) => CheckID === 'serfHealth' && Status === 'critical')
      })
      hosts.hosts('start', host, '--late')
      hosts.hosts('heal', host)
    }
    await allIsRight('after a start without an address')
  })

  it("never led a project's name to its neighbour meanwhile, though Docker has handed out their ports anew", async () => {
    await projects.untilAllAnswer('at the end')
    const lines = projects.lines()
    assert.deepEqual(
      lines.filter((line) => line.includes(' wrong:')),
      [],
    )
    assert.ok(
      lines.some((line) => /^host1 .* ESERVFAIL$/.test(line)),
      lines.join('\n'),
    )
    for (const host of ['host1', 'host2'] as const) hosts.type(host, 'docker rm -f asker')
  })

  it('are told by scripts/join.sh, status and doctor of a firewall, and of forwarding that is off', async () => {
    const type = (words: string) => hosts.type('host2', words)
    const registry = <T>(command: string): T =>
      JSON.parse(hosts.try('host2', `docker exec rollcall-registry-1 registry ${command} -format=json`).stdout)
    const faults = () =>
      registry<{ Problems: { ID: string }[] }>('status')
        .Problems.map(({ ID }) => ID)
        .filter((id) => /^(dns-blocked|forwarding-off|docker-rules-gone|engine-unusable)\b/.test(id))
    assert.deepEqual(faults(), [])
    // As ufw has it. Docker's published ports pass other rules.
    type('iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT')
    type('iptables -P INPUT DROP')
    const [rule] = /for each in .*; done/.exec(joins('host2')) ?? assert.fail('join.sh advises no firewall rule')
    type('sysctl -w net.ipv4.ip_forward=0')
    await until('status has both', () => faults().join() === 'forwarding-off/hosts/host2,dns-blocked/hosts/host2')
    const { Checks } = registry<{ Checks: { Findings: { Command: string }[] }[] }>('doctor')
    const advised = Checks.flatMap(({ Findings }) => Findings.map(({ Command }) => Command))
    for (const command of ['sysctl -w net.ipv4.ip_forward=1', rule]) {
      assert.ok(advised.includes(command), `expected "${command}" among:\n${advised.join('\n')}`)
      type(command)
    }
    await until('both have ended', () => faults().length === 0)
    hosts.untilVotingAndSaved()
    const lookup = 'docker run --rm --dns 172.17.0.1 node:26-bookworm-slim getent hosts host2.node.consul'
    assert.match(type(lookup), /^10\.0\.77\.16 /)
  })
})
