/** One Traefik for all hosts: from labels of a container on host3 to a page, by way of the catalog that Traefik reads at host1. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Cluster } from '../../registry/test/processes/cluster.ts'
import { registratorProgram as program } from '../../registry/test/processes/program.ts'
import { until } from '../../test/until.ts'
import { DaemonDouble } from './daemon-double.ts'
import { traefikConfiguration } from './traefik-double.ts'

describe('Traefik, with labels of containers on other hosts', () => {
  const cluster = new Cluster(3)
  const daemon = new DaemonDouble()
  const pages: Server[] = []
  let registrator: ChildProcess

  const configuration = (exposedByDefault?: boolean) =>
    traefikConfiguration((path) => cluster.host(1).json(path), exposedByDefault)
  /** Serves a page on host3, as a container with a published port does. */
  const publish = async (page: string): Promise<{ HostIp: string; HostPort: string }[]> => {
    const server = createServer((_, response) => response.end(page))
    pages.push(server)
    await new Promise<void>((resolve) => server.listen(0, cluster.host(3).address, resolve))
    return [{ HostIp: '0.0.0.0', HostPort: String((server.address() as AddressInfo).port) }]
  }
  const report = (Action: string) =>
    daemon.events?.write(`${JSON.stringify({ Type: 'container', Action, Actor: { ID: daemon.container.Id } })}\n`)

  before(async () => {
    await cluster.begin()
    const { Config, NetworkSettings } = daemon.container
    NetworkSettings.Ports = { '80/tcp': await publish('the shop'), '9000/tcp': await publish('its office') }
    Config.ExposedPorts = {}
    Config.Labels = {
      'traefik.enable': 'true',
      'traefik.http.routers.shop.rule': 'Host(`shop.example.com`, `www.example.com`)',
      'traefik.http.services.shop.loadbalancer.server.port': '80',
    }
    await daemon.start()
    const args = [program, '-hostname=host3', '-labels=traefik', `consul://${cluster.host(3).address}:8500`]
    registrator = spawn(process.execPath, args, { stdio: 'ignore', env: { ...process.env, DOCKER_HOST: daemon.host } })
  })
  after(async () => {
    registrator.kill('SIGKILL')
    for (const server of pages) server.close()
    await daemon.stop()
    await cluster.end()
  })

  it('serves the page at the published port, and stops when the container does', async () => {
    const { http } = await until('the route is there', async () => {
      const found = await configuration()
      return 'shop' in found.http.routers ? found : undefined
    })
    const rule = 'Host(`shop.example.com`, `www.example.com`)'
    assert.deepEqual(http.routers, { shop: { rule, service: 'shop' } })
    assert.deepEqual(Object.keys(http.servers), ['shop'])
    const [server = ''] = http.servers.shop ?? []
    assert.equal(new URL(server).hostname, cluster.host(3).address)
    assert.equal(await (await fetch(server)).text(), 'the shop')
    const { routers } = (await configuration(true)).http
    assert.deepEqual(routers.shop, http.routers.shop, 'with all settings of Traefik as they are by default')

    daemon.container.State.Running = false
    report('die')
    await until('the route is gone', async () => !('shop' in (await configuration()).http.routers))
    daemon.container.State.Running = true
    report('start')
    await until('the route is back', async () => 'shop' in (await configuration()).http.routers)
  })

  it('serves each port of a container by the routers that lead to it', async () => {
    const { Config } = daemon.container
    Object.assign(Config.Labels ?? {}, {
      'traefik.http.routers.shop.service': 'shop@docker',
      'traefik.http.routers.office.rule': 'Host(`office.example.com`)',
      'traefik.http.routers.office.service': 'office',
      'traefik.http.services.office.loadbalancer.server.port': '9000',
      'traefik.http.services.spare.loadbalancer.server.port': '9000',
      'traefik.tcp.routers.office.rule': 'HostSNI(`*`)',
      'traefik.tcp.services.office.loadbalancer.server.port': '9000',
    })
    daemon.container.Id = 'another'
    report('start')
    const { http, tcp } = await until('both routes are there', async () => {
      const found = await configuration()
      return 'shop' in found.http.routers && 'office' in found.http.routers ? found : undefined
    })
    const pageOf = async (name: string) => (await fetch(http.servers[name]?.[0] ?? '')).text()
    assert.deepEqual([await pageOf('shop'), await pageOf('office')], ['the shop', 'its office'])
    assert.deepEqual(Object.keys(http.routers).sort(), ['office', 'shop'])
    assert.deepEqual([http.servers.shop?.length, http.routers.shop?.service], [1, 'shop'])
    assert.deepEqual(http.servers.spare, http.servers.office)
    assert.deepEqual(tcp.servers, { office: [http.servers.office?.[0]?.replace('http://', '')] })
  })
})
