/**
 * Hosts of the previous release are upgraded with scripts/join.sh while their containers resolve names. A container's second DNS server says
 * that our names do not exist, as a public one does, so each query that does not reach the host's registry shows.
 */

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { rollcallVersion } from '../../../registry/src/api/versions.ts'
import { previousRelease } from '../../released/releases.ts'
import { watchDnsStandby } from '../dns-standby.ts'
import { addresses, copyHostFiles, type HostName, Hosts, names, until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import { startPublicResolver } from '../public-resolver.ts'
import { buildReleasedImages, copyReleasedComposeFiles } from '../released-images.ts'

const hosts = new Hosts('upgrade', 'newest')

/**
 * Resolves each name every second with the C library, and prints each answer that differs from the one before. Not more often:
 * docker-proxy forgets a client's port after 90 s, and loses a query that comes from it again in that moment.
 */
const resolving = `
  const { lookup } = require("dns")
  for (const name of process.argv.slice(1)) {
    let last, count = 0
    const ask = () => lookup(name, { all: true, family: 4 }, (error, found) => {
      const answer = error ? error.code : found.map(({ address }) => address).sort().join()
      if (answer !== last) console.log(name, answer)
      last = answer
      if (++count % 10 === 0) console.log(name, "asked", count)
      setTimeout(ask, 1000)
    })
    ask()
  }`

describe('hosts of the previous release', () => {
  let folder = ''
  let resolver: ChildProcess | undefined
  const publicQueries: string[] = []
  const home = (host: HostName) => join(folder, host)
  const answers = (host: HostName) => hosts.type(host, 'docker logs resolving').split('\n')
  const asked = (host: HostName) => answers(host).filter((line) => line.includes(' asked ')).length
  const registrations = (host: HostName) => Object.keys(hosts.get<object>(host, '/v1/agent/services')).sort()

  /** Shows whether a query was lost, refused or denied, and at which step of the upgrade. */
  const evidence = (host: HostName) =>
    hosts.type(
      host,
      `docker logs -t resolving | grep -v ' asked '; cat /run/timeline; docker logs -t --tail 30 rollcall-registry-1
       grep -B6 -A3 -E 'NXDomain|ServFail|Refused|unreachable' /run/packets | head -n 100; cat /proc/net/stat/nf_conntrack; true`,
    )

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-upgrade-'))
    hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes tcpdump:tcpdump'])
    hosts.up()
    hosts.images()
    buildReleasedImages(hosts, ['registry', 'registrator'])
    resolver = await startPublicResolver(hosts.set, undefined, (line) => publicQueries.push(line))
    for (const host of names) {
      const settings = {
        NODE_NAME: host,
        PUBLIC_IP: addresses[host],
        SERVERS: names.length,
        JOIN_IP: host === 'host1' ? '' : addresses.host1,
        RECURSOR: '10.0.77.1',
        DOCKER_GID: hosts.type(host, 'stat -c %g /var/run/docker.sock'),
        COMPOSE_PROFILES: host === 'host3' ? '' : 'app',
      }
      mkdirSync(home(host))
      copyReleasedComposeFiles(hosts, home(host))
      const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`)
      writeFileSync(join(home(host), 'compose/.env'), lines.join(''))
      for (const image of ['registry', 'registrator']) {
        hosts.type(host, `docker tag rollcall/${image} rollcall/${image}:built`)
        hosts.type(host, `docker tag rollcall/${image}:released rollcall/${image}`)
      }
      hosts.type(host, `cd ${home(host)}/compose && docker compose up -d 2>&1`)
      hosts.type(
        host,
        `docker run -d --name cache --no-healthcheck -p 6379 -e SERVICE_NAME=cache-${host} rollcall/redis`,
      )
    }
  })
  after(() => {
    resolver?.kill()
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  it('are upgraded one after the other while their containers find every name', async () => {
    const apps = [addresses.host1, addresses.host2]
    for (const host of names) {
      await until(`${host} finds the application`, () => hosts.dig(host, 'distributed_app.service.consul').length === 2)
      await until(`${host} finds its cache`, () => hosts.dig(host, `cache-${host}.service.consul`).length === 1)
      hosts.type(
        host,
        `exec </dev/null 2>/dev/null; tcpdump -Z root -lni docker0 'port 53 or port 8653 or icmp' >/run/packets &
         docker events --filter event=start --filter event=die --format '{{.TimeNano}} {{.Action}} {{.Actor.Attributes.name}}' >/run/timeline &`,
      )
      // A busy machine may answer late; a query that gets lost is still followed by one to the public server.
      const resolver = `--dns 172.17.0.1 --dns 10.0.77.1 --dns-opt timeout:30`
      const wanted = ['consul', 'distributed_app', `cache-${host}`].map((name) => `${name}.service.consul`).join(' ')
      hosts.type(
        host,
        `docker run -d --name resolving --no-healthcheck ${resolver} rollcall/redis node -e '${resolving}' ${wanted}`,
      )
    }
    const before = names.map(registrations)
    for (const host of names) {
      const start = asked(host)
      copyHostFiles(home(host))
      for (const image of ['registry', 'registrator']) {
        hosts.type(host, `docker tag rollcall/${image}:built rollcall/${image}`)
      }
      const assertStandbyAnswered = watchDnsStandby(hosts, host)
      const { code, output } = hosts.try(host, `${home(host)}/scripts/join.sh`)
      assert.equal(code, 0, output)
      assert.notDeepEqual(linesMentioning(output, 'agent', previousRelease.version, rollcallVersion), [], output)
      await assertStandbyAnswered()
      const { Servers } = hosts.get<{ Servers: { Name: string; Healthy: boolean; Voter: boolean }[] }>(
        host,
        '/v1/operator/autopilot/health',
      )
      assert.deepEqual(
        Servers.filter(({ Healthy, Voter }) => Healthy && Voter)
          .map(({ Name }) => Name)
          .sort(),
        names,
      )
      await until('containers asked meanwhile', () => asked(host) > start)
    }
    assert.deepEqual(names.map(registrations), before)
    const right: Record<string, string[]> = { consul: Object.values(addresses), distributed_app: apps }
    for (const host of names) {
      for (const line of answers(host).filter((each) => !each.includes(' asked '))) {
        const [name = '', found = ''] = line.split(' ')
        const allowed = right[name.replace('.service.consul', '')] ?? [addresses[host]]
        if (!found.split(',').every((address) => allowed.includes(address)))
          assert.fail(`${host}: ${line}\nThe public server was asked: ${publicQueries.join('')}\n${evidence(host)}`)
      }
    }
  })
})
