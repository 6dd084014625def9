import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ExposedPort } from '../docker/container.ts'
import { type RegisteredPort, traefikTags } from './traefik-labels.ts'

const tcp = (containerPort: number, reachablePort: number): RegisteredPort => ({
  containerPort,
  protocol: 'tcp',
  reachablePort,
})
const udp = (containerPort: number, reachablePort: number): RegisteredPort => ({
  containerPort,
  protocol: 'udp',
  reachablePort,
})

/** The tags of each port, with `traefik.` left out; then the warnings. */
function outcome(labels: Record<string, string>, ...ports: RegisteredPort[]): Record<string, string[]> {
  const { tagsOf, warnings } = traefikTags(labels, ports)
  const nameOf = ({ containerPort, protocol }: ExposedPort) =>
    protocol === 'tcp' ? String(containerPort) : `${containerPort}/${protocol}`
  const tags = ports.map((port) => [nameOf(port), tagsOf(port).map((tag) => tag.replace(/^traefik\./, ''))] as const)
  return { ...Object.fromEntries(tags), ...(warnings.length > 0 && { warnings }) }
}

describe('tags from labels for Traefik', () => {
  it('are the labels; a port of the container is left to the catalog, which has the published one', () => {
    const labels = {
      'traefik.enable': 'true',
      'traefik.http.routers.web.rule': 'Host(`web.example.com`)',
      'traefik.http.services.web.loadbalancer.server.port': '80',
      'traefik.http.services.web.loadbalancer.server.scheme': 'https',
      'traefik.docker.network': 'proxy',
      'com.example.traefik.enable': 'false',
    }
    assert.deepEqual(outcome(labels, tcp(80, 32768)), {
      80: [
        'enable=true',
        'http.routers.web.rule=Host(`web.example.com`)',
        'http.services.web.loadbalancer.server.port=',
        'http.services.web.loadbalancer.server.scheme=https',
      ],
    })
  })

  it('keep commas, quotes, backticks, blanks and signs of equality', () => {
    const values = {
      rule: 'Host(`a.example.com`, `b.example.com`) && Query(`x=1`, "y")',
      'tls.domains[0].sans': '*.example.com, example.com',
    }
    const labels = Object.fromEntries(
      Object.entries(values).map(([key, value]) => [`traefik.http.routers.web.${key}`, value]),
    )
    const expected = Object.entries(values).map(([key, value]) => `http.routers.web.${key}=${value}`)
    assert.deepEqual(outcome(labels, tcp(80, 8000)), { 80: expected })
  })

  it('go to the port that they are about; other ports get none', () => {
    const labels = {
      'traefik.enable': 'true',
      'traefik.http.routers.shop.rule': 'Host(`shop`)',
      'traefik.http.routers.shop.service': 'shop',
      'traefik.http.routers.shop.middlewares': 'auth@docker, zip@file',
      'traefik.http.routers.admin.rule': 'Host(`admin`)',
      'traefik.http.routers.admin.service': 'admin@docker',
      'traefik.http.services.shop.loadbalancer.server.port': '8080',
      'traefik.http.services.admin.loadbalancer.server.port': '9000',
      'traefik.http.middlewares.auth.basicauth.users': 'ann:$apr1$x',
      'traefik.udp.routers.dns.entrypoints': 'dns',
      'traefik.udp.services.dns.loadbalancer.server.port': '53',
    }
    const auth = 'http.middlewares.auth.basicauth.users=ann:$apr1$x'
    assert.deepEqual(outcome(labels, tcp(53, 53), udp(53, 53), tcp(8080, 1), tcp(9000, 2), tcp(9090, 3)), {
      53: [],
      '53/udp': ['enable=true', 'udp.routers.dns.entrypoints=dns', 'udp.services.dns.loadbalancer.server.port='],
      8080: [
        'enable=true',
        auth,
        'http.routers.shop.middlewares=auth, zip@file',
        'http.routers.shop.rule=Host(`shop`)',
        'http.routers.shop.service=shop',
        'http.services.shop.loadbalancer.server.port=',
      ],
      9000: [
        'enable=true',
        auth,
        'http.routers.admin.rule=Host(`admin`)',
        'http.routers.admin.service=admin',
        'http.services.admin.loadbalancer.server.port=',
      ],
      9090: [],
    })
  })

  it('keep a service without a router beside others, at its published port, as Traefik would make a router for it alone', () => {
    const port = (name: string) => `http.services.${name}.loadbalancer.server.port`
    const services = { [`traefik.${port('a')}`]: '80', [`traefik.${port('b')}`]: '81' }
    const ports = [tcp(80, 8000), tcp(81, 8001)]
    assert.deepEqual(outcome(services, ...ports), { 80: [`${port('a')}=`, `${port('b')}=8001`], 81: [] })
    const router = { 'traefik.http.routers.r.service': 'b' }
    assert.deepEqual(outcome({ ...services, ...router }, ...ports), {
      80: [],
      81: ['http.routers.r.service=b', `${port('a')}=8000`, `${port('b')}=`],
    })
  })

  it('go to the lowest port where none is named, as Traefik chooses it', () => {
    const rule = { 'traefik.http.routers.web.rule': 'Host(`web`)' }
    const ports = [tcp(8080, 1), tcp(80, 2), udp(53, 3)]
    assert.deepEqual(outcome(rule, ...ports), { 8080: [], 80: ['http.routers.web.rule=Host(`web`)'], '53/udp': [] })
    assert.deepEqual(outcome({ 'traefik.enable': 'true' }, ...ports), { 8080: [], 80: ['enable=true'], '53/udp': [] })
    const middleware = { 'traefik.http.middlewares.zip.compress': 'true' }
    assert.deepEqual(outcome(middleware, ...ports)[80], ['http.middlewares.zip.compress=true'])
    const dashboard = { ...rule, 'traefik.http.routers.web.service': 'api@internal' }
    assert.deepEqual(outcome(dashboard, ...ports)[80]?.at(-1), 'http.routers.web.service=api@internal')
  })

  it('have switches as Traefik finds them in the catalog, and keys in any letter case', () => {
    for (const value of ['true', 'True', '1']) {
      assert.deepEqual(outcome({ 'traefik.Enable': value }, tcp(80, 1)), { 80: ['enable=true'] })
    }
    const labels = {
      'traefik.HTTP.Services.Web.LoadBalancer.Server.Port': '80',
      'traefik.http.routers.r.rule': 'Host(`web`)',
      'traefik.http.routers.r.service': 'Web',
    }
    assert.deepEqual(outcome(labels, tcp(80, 1), tcp(81, 2)), {
      80: [
        'HTTP.Services.Web.loadbalancer.server.port=',
        'http.routers.r.rule=Host(`web`)',
        'http.routers.r.service=Web',
      ],
      81: [],
    })
  })

  it('say of a disabled container nothing but that', () => {
    const labels = { 'traefik.enable': 'false', 'traefik.http.routers.web.rule': 'Host(`web`)' }
    assert.deepEqual(outcome(labels, tcp(80, 1), tcp(81, 2)), { 80: ['enable=false'], 81: ['enable=false'] })
    assert.deepEqual(outcome(labels), {})
  })

  it('let Traefik check the health at a port that it reaches, or not at all', () => {
    const service = 'traefik.http.services.web.loadbalancer'
    const labels = (port: string) => ({
      [`${service}.healthcheck.path`]: '/health',
      [`${service}.healthcheck.port`]: port,
      [`${service}.server.port`]: '80',
    })
    const tags = (port: string, ...ports: RegisteredPort[]) =>
      traefikTags(labels(port), ports)
        .tagsOf(tcp(80, 0))
        .map((tag) => tag.slice(service.length + 1))
    assert.deepEqual(tags('80', tcp(80, 1)), ['healthcheck.path=/health', 'server.port='])
    assert.deepEqual(tags('81', tcp(80, 1), tcp(81, 7)), [
      'healthcheck.path=/health',
      'healthcheck.port=7',
      'server.port=',
    ])
    assert.deepEqual(tags('81', tcp(80, 1)), ['server.port='])
  })

  it('come with a warning where a label has no effect', () => {
    const port = 'traefik.http.services.web.loadbalancer.server.port'
    const table: [labels: Record<string, string>, ports: RegisteredPort[]][] = [
      [{ [port]: '3000' }, [tcp(80, 1)]],
      [{ 'traefik.http.routers.r.rule': 'Host(`r`)' }, [udp(53, 1)]],
      [{ 'traefik.enable': 'yes' }, [tcp(80, 1)]],
      [{ [port]: '80', [port.replace('web', 'b')]: '80', 'traefik.http.routers.r.rule': 'Host(`r`)' }, [tcp(80, 1)]],
    ]
    for (const [labels, ports] of table) {
      const { warnings } = traefikTags(labels, ports)
      assert.equal(warnings.length, 1)
      matchSnapshot(warnings[0])
    }
  })
})
