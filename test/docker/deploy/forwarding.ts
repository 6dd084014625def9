/** Each host has a client that resolves `web` once. The bridges of host1 bypass iptables, and those of the other hosts do not. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../mentions.ts'
import { type HostName, names, root, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import type { Report } from './forwarding-peer.ts'
import { Project } from './project.ts'

export function forwardingTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'forwarding')
  const expectedFailures: Partial<Record<HostName, string[]>> = {}
  let clients = names
  const peer = (host: HostName, ...args: string[]) => ({
    ...{ image: 'node:26-bookworm-slim', init: true, command: ['node', '/peer.mts', ...args] },
    ...{ labels: { 'rollcall.host': host }, volumes: [`${root}/test/docker/deploy/forwarding-peer.ts:/peer.mts:ro`] },
  })
  const reportOf = (host: HostName): Report => JSON.parse(hosts.type(host, `docker logs -n 1 forwarding-${host}-1`))
  const addressOf = (host: HostName, service: string) =>
    hosts.type(
      host,
      `docker inspect -f '{{.NetworkSettings.Networks.forwarding_default.IPAddress}}' forwarding-${service}-1`,
    )
  const filterBridges = (host: HostName, isOn: boolean) =>
    hosts.type(host, `echo ${Number(isOn)} > /proc/sys/net/bridge/bridge-nf-call-iptables`)

  function write(host: HostName, version: string, more = {}): void {
    const web = { ...peer(host, 'server', version), deploy: { update_config: { order: 'start-first' } }, ...more }
    const others = clients.map((each) => [each, peer(each, 'client', 'web')])
    // With older engines, Compose connects the second network after it has created the container.
    const services = { web: { ...web, networks: ['back', 'default'] }, ...Object.fromEntries(others) }
    project.write('compose.yml', { services, networks: { back: {} } })
  }

  /** Waits until all requests so far have ended, and this version answers with each client's own address. */
  async function untilAnswered(version: string): Promise<void> {
    for (const host of clients) {
      const expected = `${version} ${addressOf(host, host)}`
      const before = await until(`the client on ${host} reports`, () => reportOf(host))
      await until(`${version} answers the client on ${host}`, () => {
        const report = reportOf(host)
        assert.deepEqual([report.tcp, report.udp], [expected, expected])
        return (report.pending[0] ?? report.requests) > before.requests + 1
      })
    }
  }

  async function untilServedBy(version: string): Promise<void> {
    await untilAnswered(version)
    for (const host of clients) assert.deepEqual(reportOf(host).failures, expectedFailures[host] ?? [], host)
  }

  async function update(host: HostName, version: string): Promise<string> {
    write(host, version)
    await project.compose('up -d web')
    await untilServedBy(version)
    return addressOf(host, 'web')
  }

  /** The answer that the server on this host gets from the address that the clients know. */
  function ownAnswer(host: HostName): string {
    const request = `exec 3<>/dev/tcp/${reportOf('host3').address}/7000; echo >&3; head -1 <&3`
    return hosts.type(host, `docker exec forwarding-web-1 timeout 60 bash -c '${request}'`)
  }

  before(async () => {
    write('host1', 'v1')
    await project.compose('up -d web')
    await until('the server listens', () => hosts.type('host1', `: </dev/tcp/${addressOf('host1', 'web')}/7000`) === '')
    for (const host of names) filterBridges(host, host !== 'host1')
    await project.compose('up -d')
    await untilServedBy('v1')
  })

  after(async () => {
    await project.compose('down')
    filterBridges('host1', true)
  })

  it('leads to each successor on the same host, which alternates between two addresses', async () => {
    const first = addressOf('host1', 'web')
    assert.notEqual(await update('host1', 'v2'), first)
    assert.match(ownAnswer('host1'), /^v2 /)
    assert.equal(await update('host1', 'v3'), first)
  })

  it('leads to the predecessor while a successor with the same address fails', async () => {
    await update('host1', 'v4')
    write('host1', 'broken', { healthcheck: { test: 'false', interval: '1s', retries: 2 } })
    assertMentions(await project.refused('up -d web'), 'unhealthy', 'previous version: forwarding-web-1')
    await untilServedBy('v4')
  })

  it('leads to a successor on another host, and to the successors of that container', async () => {
    await update('host2', 'v5')
    await update('host2', 'v6')
    assert.match(ownAnswer('host2'), /^v6 /)
  })

  it('keeps working while the network processes restart', async () => {
    const network = '$(docker ps -q --filter label=com.docker.compose.service=network)'
    await Promise.all(names.map((host) => cluster.network.type(host, `docker restart -t 0 ${network}`)))
    // Without WireGuard in the kernel, the tunnel ends with the process. Only the client beside the server does not need the tunnel.
    await untilAnswered('v6')
    for (const host of ['host1', 'host3'] as const) expectedFailures[host] = reportOf(host).failures
    await update('host2', 'v7')
  })

  it('keeps working when its host has left the network', async () => {
    assert.deepEqual(reportOf('host1').outlived, ['v1', 'v2', 'v3', 'v4', 'v5', 'v6'])
    clients = ['host2', 'host3']
    hosts.type('host1', 'docker rm -f forwarding-host1-1 && docker network rm forwarding_default')
    for (const host of clients) {
      await until(
        `${host} has no route to host1's slice`,
        () => !hosts.type(host, `ip route show match ${reportOf(host).address}`).includes('/25'),
      )
      hosts.type(
        host,
        `nsenter -n -t $(docker inspect -f '{{.State.Pid}}' forwarding-${host}-1) ip neighbour flush all`,
      )
    }
    await untilServedBy('v7')
  })

  it('has left each open connection with its container', () => {
    for (const host of clients) assert.deepEqual(reportOf(host).outlived, ['v1', 'v2', 'v3', 'v4', 'v5', 'v6'], host)
  })
}
