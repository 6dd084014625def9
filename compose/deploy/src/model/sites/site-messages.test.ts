/** The wording of the advice. `test/slow/site-override.test.ts` gives the printed lines to Compose. */
import assert from 'node:assert/strict'
import { proxyContainer } from 'registry/entry-point'
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'
import type { HostFacts, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { placeProject } from '../placement/placement.ts'
import { type OverrideFile, siteOverrideAdvice } from './site-override.ts'
import { sitePortWarnings } from './site-port-warnings.ts'

type Services = Record<string, ComposeService>

const published = (...ports: [host: number, container: number][]): ComposeService => ({
  networks: { default: null },
  ports: ports.map(([host, target]) => ({ published: `${host}`, target })),
})
const labels = { 'traefik.enable': 'true', 'traefik.http.routers.blog.rule': 'Host(`blog.example.com`)' }

/** @param entryHosts how many of the two hosts run Traefik */
function inputOf(services: Services, entryHosts = 1): PlacementInput {
  const traefikPorts = [80, 443].map((port) => ({ port, protocol: 'tcp', address: '', container: proxyContainer }))
  const hosts = ['host1', 'host2'].map(
    (name, index): HostFacts => ({
      name,
      isReachable: true,
      hasPrivateNetwork: true,
      engineLabels: {},
      nodeLabels: {},
      usedPorts: index < entryHosts ? traefikPorts : [],
    }),
  )
  const project = { name: 'shop', services, networks: { default: {} } }
  return {
    project,
    directory: '/shop',
    hosts,
    networks: {},
    previous: {},
    data: {},
    anonymousVolumes: [],
    containers: {},
    architectures: {},
  }
}

describe('the override for a first site', () => {
  const newFile: OverrideFile = { path: 'compose.override.yaml', exists: false }
  const adviceFor = (services: Services, port: number, file = newFile): string =>
    siteOverrideAdvice({ ...inputOf(services), web: { name: 'web', port }, file, otherLabels: [] })

  it('removes the only published port', () => matchSnapshot(adviceFor({ web: published([80, 8000]) }, 8000)))

  it('keeps the other published ports', () =>
    matchSnapshot(adviceFor({ web: published([3000, 3000], [222, 22]) }, 3000, { ...newFile, exists: true })))

  it("warns of the redirects of the project's own proxy", () =>
    matchSnapshot(adviceFor({ web: { ...published([80, 80], [443, 443]), image: 'caddy:2' } }, 80)))

  it('publishes a port if the private network does not reach the service', () =>
    matchSnapshot(adviceFor({ web: { network_mode: 'bridge' } }, 8000)))

  it('warns of a port for HTTPS', () => {
    assertMentions(adviceFor({ web: published([8443, 8443]) }, 8443), 'Port 8443', 'plain HTTP')
  })
})

describe("a service that publishes Traefik's ports", () => {
  it('is refused with the keys to write if every host runs Traefik', () => {
    const refusalOf = (web: ComposeService) => placeProject(inputOf({ web }, 2)).conflicts[0]?.message
    matchSnapshot({
      site: refusalOf({ ...published([80, 80]), labels }),
      withoutLabels: refusalOf(published([80, 3000], [222, 22])),
      ownTraefik: refusalOf({ ...published([80, 80], [443, 443]), image: 'traefik:v3' }),
    })
  })

  it('runs on another host, with a warning', () => {
    const { services, warnings } = placeProject(inputOf({ web: published([80, 3000]) }))
    assert.equal(services.web?.host, 'host2')
    matchSnapshot(warnings)
  })

  it('gets no warning on a host that the user has chosen', () => {
    const web = { ...published([80, 3000]), labels: { 'rollcall.host': 'host2' } }
    assert.deepEqual(placeProject(inputOf({ web })).warnings, [])
  })
})

describe("the warning about a site's port", () => {
  const withPort = (port: string) => ({ ...labels, 'traefik.http.services.blog.loadbalancer.server.port': port })

  it('names the label to add or to correct', () =>
    matchSnapshot({
      several: sitePortWarnings('web', { labels }, [22, 3000]),
      none: sitePortWarnings('web', { labels }, []),
      notExposed: sitePortWarnings('web', { labels: withPort('8000') }, [80]),
    }))

  it('is not given if the port is clear', () => {
    assert.deepEqual(sitePortWarnings('web', { labels }, [80]), [])
    assert.deepEqual(sitePortWarnings('web', { labels, expose: ['80'] }, [80, 443]), [])
    assert.deepEqual(sitePortWarnings('web', { labels: withPort('3000') }, [22, 3000]), [])
    assert.deepEqual(sitePortWarnings('web', { labels: withPort('3000') }, []), [])
    assert.deepEqual(sitePortWarnings('web', { labels: { ...labels, SERVICE_22_IGNORE: 'true' } }, [22, 3000]), [])
  })
})
