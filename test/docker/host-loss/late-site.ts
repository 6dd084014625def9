/** A second site, from before its DNS record until after `down`. */
import assert from 'node:assert/strict'
import { dataUnit } from 'registry/ownership'
import { assertMentions } from '../../mentions.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { untilOwnership } from '../failover/worker.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'
import { type EntryCluster, floatingAddress } from './entry-cluster.ts'

const name = 'late.example.com'
const web = {
  ...program("http.createServer((_, response) => response.end('late')).listen(8000)"),
  restart: 'unless-stopped',
  expose: ['8000'],
  labels: { 'traefik.enable': 'true', 'traefik.http.routers.late.rule': `Host(\`${name}\`)` },
}

export function lateSiteTests(cluster: EntryCluster): void {
  const { hosts, pebble } = cluster
  const project = new Project(cluster, 'late')

  /** @returns the response with its headers, or curl's error if the certificate is invalid */
  function visit(host: HostName): string {
    const curl = ['curl', '-isS', '--http1.1', '--noproxy', '*', '--max-time', '5', '--cacert', pebble.rootFile]
    return behindSwitch(hosts, ...curl, '--resolve', `${name}:443:${addresses[host]}`, `https://${name}`).output
  }

  const untilStatus = (status: number): Promise<unknown> =>
    until(`every proxy responds with status ${status}`, () => {
      for (const host of names) assert.match(visit(host), new RegExp(`^HTTP/1.1 ${status} `))
      return true
    })

  const failedOrders = (host: HostName): number =>
    hosts
      .type(host, 'docker logs rollcall-traefik 2>&1')
      .split('\n')
      .filter((line) => line.includes('Unable to obtain ACME certificate') && line.includes(name)).length

  it('has a status that asks for the DNS record', async () => {
    // Nothing listens on Pebble's own port 80.
    pebble.setRecord(name, '127.0.0.1')
    project.write('compose.yml', { services: { web } })
    await project.compose('up -d')
    await until('every first order has failed', () => names.every((host) => failedOrders(host) > 0))
    for (const replicas of [2, 3]) await project.compose(`up -d --scale web=${replicas}`)
    await until('status reports the certificate', () => {
      const output = cluster.network.registry('host1', 'status').output.replace(/\s+/g, ' ')
      assertMentions(output, `${name} has no certificate`, 'five minutes')
      return true
    })
  })

  it('gets its certificates after the record, with at most two failed orders on each host', async () => {
    const visits = await cluster.withVisitors(
      async () => {
        pebble.setRecord(name, floatingAddress)
        // The hosts do not use Pebble's DNS server.
        for (const host of names)
          hosts.type(
            host,
            `echo ${floatingAddress} ${name} >>"$(docker inspect --format '{{.HostsPath}}' rollcall-entry)"`,
          )
        await untilStatus(200)
      },
      { rate: 5 },
    )
    for (const host of names) assert.ok(failedOrders(host) <= 2, `${failedOrders(host)} orders failed on ${host}`)
    assert.deepEqual(
      visits.filter(({ failure }) => failure !== ''),
      [],
    )
  })

  it('responds with status 503 after stop', async () => {
    await project.compose('stop')
    await untilStatus(503)
    assertMentions(visit('host1'), 'Retry-After: 10', 'Temporarily unavailable')
  })

  it('never responds with status 404 during a handover', async () => {
    const services = { web: { ...web, volumes: ['pages:/pages'] } }
    project.write('compose.yml', { 'x-rollcall': { failover: true }, services, volumes: { pages: {} } })
    await project.compose('up -d')
    await untilStatus(200)
    await untilOwnership(cluster, `late/${dataUnit}`, { isArmed: true })
    const visits = await cluster.withVisitors(
      async (untilServed) => {
        await cluster.type('docker rollcall failover --yes late')
        await untilServed()
      },
      { rate: 10, site: name },
    )
    const failures = new Set(visits.map(({ failure }) => failure))
    assert.ok(failures.has('status 503'), [...failures].join())
    assert.ok(!failures.has('status 404'))
  })

  it('responds with status 404 after down', async () => {
    await project.compose('down --volumes')
    await untilStatus(404)
    await cluster.untilServing()
  })
}
