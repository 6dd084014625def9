import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { CheckRegistration } from 'registry/client'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { imageRules as rules } from '../../test/rules.ts'
import { type Container, containerFromInspect, type InspectResponse } from '../docker/container.ts'
import { type DesiredService, desiredServices, type ServiceRules } from './desired-services.ts'

interface Recorded {
  title: string
  flags: { ip?: string; internal?: boolean; explicit?: boolean; tags?: string; useIpFromLabel?: string }
  inspect: InspectResponse
  expected: Expected[] | { ignored: string }
}
interface Expected {
  ID: string
  Name: string
  Port: number
  IP: string
  Tags: string[]
  Attrs: Record<string, string>
  Check: CheckRegistration | null
}

/** Inspect answers of a real engine, with what gliderlabs/registrator makes of them. */
const recordings = JSON.parse(
  readFileSync(new URL('../../test/data/containers.json', import.meta.url), 'utf8'),
) as Recorded[]

/** Where the original's registration could not work or its order is chance, and what ours does. */
const ours: Record<string, { why: string; services: Partial<Expected>[] }> = {
  'user-defined network published': {
    why: "the host's port goes with the host's address",
    services: [{ ID: 'host1:usernet:80', IP: '10.0.0.5', Port: 8002 }],
  },
  'network given by id': {
    why: "the host's port goes with the host's address",
    services: [{ ID: 'host1:usernetid:80', IP: '10.0.0.5', Port: 8003 }],
  },
  'tcp+udp same port with SERVICE_ID': {
    why: 'one id is one service: the second port keeps the id it would have without the setting',
    services: [
      { ID: 'dns1', Name: 'node-53', Tags: [] },
      { ID: 'host1:dns:53:udp', Name: 'node-53', Tags: ['udp'] },
    ],
  },
  'network none with --expose': { why: 'nothing can reach it', services: [] },
  'two networks -internal': {
    why: 'the network it was started in, not any',
    services: [{ ID: 'host1:twonets:80', IP: '172.17.0.2', Port: 80 }],
  },
  'container: netns with EXPOSE': { why: 'other hosts do not reach an address inside of this one', services: [] },
  'SERVICE_IGNORE=false still ignores': {
    why: 'false means no',
    services: [
      { ID: 'host1:redis.0:6379', Name: 'api', Port: 10000, IP: '10.0.0.5', Tags: [], Attrs: {}, Check: null },
    ],
  },
  grpc: { why: 'false means no', services: [{ Check: { GRPC: '192.0.2.9:10000', Interval: '10s' } }] },
  'loopback binding': { why: 'other hosts would find themselves there', services: [] },
  'port published twice': { why: 'the lowest, not any', services: [{ ID: 'host1:dual:80', Port: 8005 }] },
  'tags order and escaping': {
    why: 'tags in the order they were written',
    services: [{ Tags: ['a', 'b,c', 'd', 'x', 'y'] }],
  },
  'per-port empty IGNORE re-enables': { why: 'a setting of ours is no attribute', services: [{ Attrs: {} }] },
  'script check': {
    why: 'one argument that is a line needs a shell',
    services: [{ Attrs: {}, Check: { Args: ['/bin/sh', '-c', 'nc 192.0.2.9 10000 | grep OK'], Interval: '10s' } }],
  },
  'http wins over tcp; grpc tls': {
    why: 'IPv6 has brackets before a port',
    services: [{ Attrs: {}, Check: { TCP: '[2001:db8::1]:10000', Interval: '10s' } }],
  },
  'exited container inspected late (start handled after die)': { why: 'it does not run', services: [] },
}

function rulesOf(flags: Recorded['flags']): ServiceRules {
  return {
    ...rules,
    ip: flags.ip,
    internal: flags.internal ?? false,
    explicit: flags.explicit ?? false,
    tags: flags.tags ?? '',
    ipLabel: flags.useIpFromLabel,
  }
}

/** In the recordings' shape, without the marks of ownership. */
function asRecorded(service: DesiredService): Expected {
  const attributes = Object.entries(service.Meta).filter(([key]) => !key.startsWith('registrator-'))
  const [check] = service.Checks
  const { CheckID: _, ...rest } = check ?? {}
  return {
    ID: service.ID,
    Name: service.Name,
    Port: service.Port ?? 0,
    IP: service.Address ?? '',
    Tags: service.Tags,
    Attrs: Object.fromEntries(attributes),
    Check: check === undefined ? null : (rest as CheckRegistration),
  }
}

/** The original's answer but for what ours does differently everywhere: tags as written, check settings no attributes. */
function withoutHabits({ ID, Name, Port, IP, Tags, Attrs, Check }: Expected): Expected {
  const attributes = Object.entries(Attrs).filter(([key]) => !key.startsWith('check_'))
  return { ID, Name, Port, IP, Tags: Tags.toReversed(), Attrs: Object.fromEntries(attributes), Check }
}

describe('desiredServices', () => {
  describe('on the recordings', () => {
    const containers = recordings.map((recorded) => containerFromInspect(recorded.inspect))
    for (const recorded of recordings) {
      const different = ours[recorded.title]
      it(`${recorded.title}${different === undefined ? '' : `: ${different.why}`}`, () => {
        const container = containerFromInspect(recorded.inspect)
        const holder = containers.find((other) => container.networkMode === `container:${other.id}`)
        const all = holder === undefined ? [container] : [container, holder]
        const desired = desiredServices(all, rulesOf(recorded.flags))
          .services.filter((service) => service.Meta['registrator-container'] === container.id)
          .map(asRecorded)
        const original = (Array.isArray(recorded.expected) ? recorded.expected : []).map(withoutHabits)
        if (different === undefined) {
          assert.deepEqual(desired, original)
        } else {
          assert.equal(desired.length, different.services.length)
          for (const [at, part] of different.services.entries()) {
            assert.deepEqual(desired[at], { ...(original[at] as Expected), ...part })
          }
        }
      })
    }

    it('names no deviation that no recording shows', () => {
      const titles = new Set(recordings.map((recorded) => recorded.title))
      assert.deepEqual(
        Object.keys(ours).filter((title) => !titles.has(title)),
        [],
      )
    })
  })

  const base = containerFromInspect(recordings.find((recorded) => recorded.title === 'single published')!.inspect)
  const published = (containerPort: number, at: number) => ({
    containerPort,
    protocol: 'tcp' as const,
    bindings: [{ address: '', hostPort: at }],
  })
  const named = (name: string, more: Partial<Container> = {}): Container => ({
    ...base,
    id: `id-${name}`,
    name,
    ...more,
  })

  it('marks every service with its owner and its container', () => {
    const [service] = desiredServices([base], rules).services
    assert.deepEqual(service?.Meta, {
      'registrator-id': 'host1',
      'registrator-engine': 'ENGINE',
      'registrator-container': base.id,
      'registrator-image': base.image,
      'registrator-application': 'team/api port 6379',
    })
  })

  it('a container that restarts is no service', () => {
    const restarting = named('a', { state: { running: false, paused: false, exitCode: 1 } })
    assert.deepEqual(desiredServices([restarting], rules).services, [])
  })

  it('what lives in the network of another container is reached where that one publishes it', () => {
    const holder = named('pod', { published: [published(80, 8080)] })
    const guest = named('web', {
      networkMode: 'container:id-pod',
      exposed: [
        { containerPort: 80, protocol: 'tcp' },
        { containerPort: 81, protocol: 'tcp' },
      ],
      published: [],
      networks: [],
    })
    const at = (containers: Container[], some: ServiceRules) =>
      desiredServices(containers, some)
        .services.filter((service) => service.ID.includes(':web:'))
        .map((service) => `${service.Address}:${service.Port}`)
    assert.deepEqual(at([guest, holder], rules), ['10.0.0.5:8080'])
    assert.deepEqual(at([{ ...guest, networkMode: 'container:pod' }, holder], rules), ['10.0.0.5:8080'], 'by name')
    assert.deepEqual(at([guest, holder], { ...rules, internal: true }), ['172.31.99.2:80', '172.31.99.2:81'])
    assert.deepEqual(at([guest], rules), [], 'without its holder it has no network')
  })

  it('one SERVICE_ID on two containers is for the first; the other keeps its own id, and it is said', () => {
    const env = ['SERVICE_ID=cache']
    const { services, warnings } = desiredServices([named('b', { env }), named('a', { env })], rules)
    assert.deepEqual(
      services.map((service) => service.ID),
      ['cache', 'host1:b:6379'],
    )
    matchSnapshot(warnings)
  })

  it('gives the id that is asked for, and says when only our agents take it out again', () => {
    const given = (id: string) => desiredServices([named('a', { env: [`SERVICE_ID=${id}`] })], rules)
    for (const id of ['a//b', '/a', '..']) {
      const { services, warnings } = given(id)
      assert.equal(services[0]?.ID, id)
      assert.equal(warnings.length, 1)
      matchSnapshot(warnings[0])
    }
    assert.deepEqual([given('a/b').services[0]?.ID, given('a/b').warnings], ['a/b', []])
  })

  it('makes attributes such that the registry takes them, and says what it changed', () => {
    const env = ['SERVICE_a.b=1', 'SERVICE_CONSUL-X=2', `SERVICE_LONG=${'x'.repeat(600)}`]
    const { services, warnings } = desiredServices([named('a', { env })], rules)
    const { a_b, consul_x, long } = services[0]!.Meta
    assert.deepEqual([a_b, consul_x, long?.length], ['1', '2', 512])
    assert.equal(warnings.length, 3)
    const wide = desiredServices([named('a', { env: ['SERVICE_=3', `SERVICE_WIDE=${'é'.repeat(300)}x`] })], rules)
    const { '': blank, wide: cut } = wide.services[0]!.Meta
    assert.deepEqual([blank, cut], [undefined, 'é'.repeat(256)], 'the registry counts bytes')
    assert.equal(wide.warnings.length, 2)
    const many = Array.from({ length: 80 }, (_, at) => `SERVICE_FACT${at}=${at}`)
    const crowded = desiredServices([named('a', { env: many })], rules)
    assert.equal(Object.keys(crowded.services[0]!.Meta).length, 64)
    assert.equal(crowded.warnings.length, 1)
  })

  it('says of a name that DNS has no way to ask for it', () => {
    const warningsOf = (name: string) =>
      desiredServices([named('a', { env: [`SERVICE_NAME=${name}`] })], rules).warnings
    assertMentions(warningsOf('my.shop'), 'my.shop', 'SERVICE_NAME')
    matchSnapshot(warningsOf('my.shop'))
    assert.deepEqual([...warningsOf('my-shop'), ...warningsOf('my_shop')], [])
  })

  it('a label may give an address to what has none', () => {
    const container = named('a', { labels: { address: '10.42.3.7/16' }, networks: [], published: [] })
    const { services } = desiredServices([container], { ...rules, internal: true, ipLabel: 'address' })
    assert.deepEqual(
      services.map(({ Address, Port }) => `${Address}:${Port}`),
      ['10.42.3.7:6379'],
    )
  })

  describe('where a container is reached', () => {
    const network = (name: string, address: string, address6 = '') => ({ name, id: `${name}-id`, address, address6 })
    const networks = [network('n1', '172.18.0.2', 'fd00:77::2'), network('n2', '172.19.0.2')]
    const container = (more: Partial<Container>) => named('a', { networks, networkMode: 'n1', ...more })
    const at = (some: Partial<ServiceRules>, more: Partial<Container> = {}) => {
      const { services, warnings } = desiredServices([container(more)], { ...rules, ...some })
      return [...services.map(({ Address, Port }) => `${Address} ${Port}`), ...warnings]
    }

    it('in the network that is named for the port, the container, or all', () => {
      assert.deepEqual(at({ internal: true }), ['172.18.0.2 6379'])
      assert.deepEqual(at({ internal: true, network: 'n2' }), ['172.19.0.2 6379'])
      assert.deepEqual(at({ internal: true, network: 'n1' }, { env: ['SERVICE_NETWORK=n2'] }), ['172.19.0.2 6379'])
      assert.deepEqual(at({}, { env: ['SERVICE_6379_NETWORK=n2-id'] }), ['172.19.0.2 6379'], 'also a published port')
      const [warning, ...more] = at({ internal: true, network: 'n3' })
      assert.deepEqual(more, [])
      assertMentions(warning, 'n3')
      matchSnapshot(warning)
    })

    it('at the address that is given for it', () => {
      const env = ['SERVICE_IP=192.0.2.1', 'SERVICE_6379_IP=192.0.2.2']
      assert.deepEqual(at({}, { env }), ['192.0.2.2 10000'])
      assert.deepEqual(at({ ip: '192.0.2.9' }, { env }), ['192.0.2.2 10000'])
    })

    it('by IPv6 where that is preferred; both are told', () => {
      assert.deepEqual(at({ internal: true, ipv6: true }), ['fd00:77::2 6379'])
      const [service] = desiredServices([container({})], { ...rules, internal: true }).services
      assert.deepEqual(service?.TaggedAddresses, {
        lan_ipv4: { Address: '172.18.0.2', Port: 6379 },
        lan_ipv6: { Address: 'fd00:77::2', Port: 6379 },
      })
    })

    it('at each place a port is published, when that is asked for', () => {
      const bindings = [
        { address: '', hostPort: 8005 },
        { address: '10.0.88.5', hostPort: 8006 },
      ]
      const twice = { published: [{ containerPort: 80, protocol: 'tcp' as const, bindings }] }
      assert.deepEqual(at({}, twice), ['10.0.0.5 8005'])
      const all = container({ ...twice, env: ['SERVICE_80_ALL_BINDINGS=1'] })
      assert.deepEqual(
        desiredServices([all], rules).services.map(({ ID, Name, Address, Port }) => `${ID} ${Name} ${Address}:${Port}`),
        ['host1:a:80 api 10.0.0.5:8005', 'host1:a:80:8006 api 10.0.88.5:8006'],
      )
    })
  })

  describe('a port that is published at one address', () => {
    const at = (...addresses: string[]) => ({
      containerPort: 80,
      protocol: 'tcp' as const,
      bindings: addresses.map((address, index) => ({ address, hostPort: 8005 + index })),
    })
    const places = (some: Partial<ServiceRules>, more: Partial<Container>) =>
      desiredServices([named('a', more)], { ...rules, ...some }).services.map(
        ({ ID, Name, Address, Port }) => `${ID} ${Name} ${Address}:${Port}`,
      )

    it('is reached there, whatever -ip says of the others', () => {
      const published = [at('10.0.88.5')]
      for (const ip of [undefined, '192.0.2.9']) {
        assert.deepEqual(places({ ip }, { published }), ['host1:a:80 api 10.0.88.5:8005'])
      }
      assert.deepEqual(places({ ip: '192.0.2.9' }, { published: [at('')] }), ['host1:a:80 api 192.0.2.9:8005'])
    })

    it('is no service when only this host reaches it, unless a setting says where others do', () => {
      for (const address of ['127.0.0.1', '127.8.0.1', '::1']) {
        const published = [at(address)]
        for (const ip of [undefined, '192.0.2.9']) assert.deepEqual(places({ ip }, { published }), [])
        assert.deepEqual(places({}, { published, env: ['SERVICE_IP=10.0.88.5'] }), ['host1:a:80 api 10.0.88.5:8005'])
        const labelled = { published, labels: { at: '10.0.88.5' } }
        assert.deepEqual(places({ ipLabel: 'at' }, labelled), ['host1:a:80 api 10.0.88.5:8005'])
      }
      const [decision] = desiredServices([named('a', { published: [at('127.0.0.1')] })], rules).decisions
      matchSnapshot(decision?.outcome)
    })

    it('is a service on loopback where the host itself has no other address', () => {
      const published = [at('127.0.0.1')]
      assert.deepEqual(places({ hostAddress: '127.0.0.1' }, { published }), ['host1:a:80 api 127.0.0.1:8005'])
    })

    it('leaves names and ids of the others as they are', () => {
      const admin = { ...at('127.0.0.1'), containerPort: 81 }
      assert.deepEqual(places({}, { published: [at(''), admin] }), ['host1:a:80 api-80 10.0.0.5:8005'])
      const both = [at('127.0.0.1', '')]
      assert.deepEqual(places({}, { published: both }), ['host1:a:80 api 10.0.0.5:8006'])
      const env = ['SERVICE_ALL_BINDINGS=1']
      assert.deepEqual(places({}, { published: both, env }), ['host1:a:80:8006 api 10.0.0.5:8006'])
    })
  })

  describe('labels for other programs', () => {
    const labels = {
      'traefik.enable': 'true',
      'traefik.http.routers.web.rule': 'Host(`a`, `b`)',
      'traefik.docker.network': 'n2',
      'prometheus.io/scrape': 'true',
    }
    const service = (some: Partial<ServiceRules>, more: Partial<Container> = {}) =>
      desiredServices([named('a', { labels, ...more })], { ...rules, ...some }).services[0]!
    const both = new Set(['prometheus', 'traefik'] as const)
    const addressTag = 'rollcall.address=10.0.0.5:10000'

    it('become attributes, and tags only when that is asked for', () => {
      assert.deepEqual([service({}).Tags, service({}).Meta.prometheus_io_scrape], [[], 'true'])
      const { Tags } = service({ labels: both })
      assert.deepEqual(Tags, ['traefik.enable=true', 'traefik.http.routers.web.rule=Host(`a`, `b`)', addressTag])
      assert.equal(service({ labels: new Set() }).Meta.prometheus_io_scrape, undefined)
    })

    it('give a deployed container without a published port its address in the network that it shares with Traefik', () => {
      const networks = ['blog_back', 'blog_default', 'proxy'].map((name, at) => ({
        name,
        id: '',
        address: `10.216.${at * 8}.2`,
        address6: '',
      }))
      const compose = { 'com.docker.compose.project': 'blog', 'com.docker.compose.service': 'web' }
      const deployed = { ...compose, 'traefik.enable': 'true', 'rollcall.dns': '' }
      const registered = (more: Partial<Container>) => {
        const container = { labels: deployed, networks, networkMode: 'blog_default', published: [], ...more }
        const found = service({ labels: both, hasDefaultChecks: true }, container)
        return found && [found.Address, found.Checks.length]
      }
      assert.deepEqual(registered({}), ['10.216.16.2', 0])
      assert.deepEqual(registered({ networks: networks.slice(0, 2) }), ['10.216.8.2', 0])
      assert.deepEqual(registered({ labels: { ...deployed, 'traefik.docker.network': 'blog_back' } }), [
        '10.216.0.2',
        0,
      ])
      assert.deepEqual(registered({ published: base.published }), ['10.0.0.5', 1])
      assert.equal(registered({ labels: { ...compose, 'traefik.enable': 'true' } }), undefined)
      assert.equal(registered({ labels: { ...compose, 'rollcall.dns': '' } }), undefined)
    })

    describe('of a deployed site that publishes its port', () => {
      const deployed = { 'traefik.enable': 'true', 'rollcall.dns': '' }
      const local = { name: 'blog_back', id: '', address: '172.20.0.2', address6: '' }
      const spanning = { name: 'blog_default', id: '', address: '10.216.8.2', address6: '', spansHosts: true }
      const shared = { name: 'rollcall', id: '', address: '10.210.1.2', address6: '' }
      const site = (more: Partial<Container> = {}) =>
        service(
          { labels: both, hasDefaultChecks: true, hasEntryPoint: true },
          { labels: deployed, networks: [local, spanning], networkMode: local.name, ...more },
        )
      const routeOf = (more: Partial<Container> = {}): string => `${site(more).Address}:${site(more).Port}`

      it('lead Traefik through a network that spans hosts', () => {
        assert.equal(routeOf(), '10.216.8.2:6379')
        assert.deepEqual(site().Tags, ['traefik.enable=true', 'rollcall.address=10.216.8.2:6379'])
        assert.equal(routeOf({ networks: [local, shared] }), '10.210.1.2:6379')
        const published = base.published.map((port) => ({
          ...port,
          bindings: [{ address: '127.0.0.1', hostPort: 80 }],
        }))
        assert.equal(routeOf({ networks: [shared], published }), '10.210.1.2:6379')
      })

      it('leave the published port to other containers', () => {
        assert.equal(routeOf({ networks: [local] }), '10.0.0.5:10000')
        assert.equal(routeOf({ labels: { 'traefik.enable': 'true' } }), '10.0.0.5:10000')
        assert.equal(routeOf({ labels: { ...deployed, 'traefik.enable': 'false' } }), '10.0.0.5:10000')
        assert.equal(routeOf({ env: ['SERVICE_IP=10.0.0.9'] }), '10.0.0.9:10000')
      })

      it("leave the published port to the user's own Traefik in a cluster without Rollcall's Traefik", () => {
        const { Address, Port } = service(
          { labels: both },
          { labels: deployed, networks: [spanning], networkMode: spanning.name },
        )
        assert.equal(`${Address}:${Port}`, '10.0.0.5:10000')
      })

      it('leave the published port to checks, DNS and Prometheus', () => {
        assert.equal(site().Checks[0]?.TCP, '10.0.0.5:10000')
        assert.equal(site({ env: ['SERVICE_CHECK_HTTP=/up'] }).Checks[0]?.HTTP, 'http://10.0.0.5:10000/up')
        assert.deepEqual(site().TaggedAddresses, { published: { Address: '10.0.0.5', Port: 10000 } })
        const { Meta } = site({ labels: { ...deployed, 'prometheus.io/scrape': 'true' } })
        assert.equal(Meta.published_address, '10.0.0.5:10000')
      })

      it("name the container's own port for Traefik's health check, and leave that port's instance alone", () => {
        const labels = { ...deployed, 'traefik.http.services.web.loadbalancer.healthcheck.port': '9000' }
        const probe = { containerPort: 9000, protocol: 'tcp' as const, bindings: [{ address: '', hostPort: 19000 }] }
        const container = named('a', {
          labels,
          networks: [spanning],
          networkMode: spanning.name,
          published: [...base.published, probe],
        })
        const [web, other] = desiredServices([container], { ...rules, labels: both, hasEntryPoint: true }).services
        assert.ok(web?.Tags.includes('traefik.http.services.web.loadbalancer.healthcheck.port=9000'))
        assert.equal(`${other?.Address}:${other?.Port}`, '10.0.0.5:19000')
        const [forOwnTraefik] = desiredServices([container], { ...rules, labels: both }).services
        assert.ok(forOwnTraefik?.Tags.includes('traefik.http.services.web.loadbalancer.healthcheck.port=19000'))
      })
    })

    it("change what Traefik watches when a site's container runs at another address", () => {
      const compose = { 'com.docker.compose.project': 'blog', 'com.docker.compose.service': 'web' }
      const deployed = { ...compose, 'traefik.enable': 'true', 'rollcall.dns': '' }
      const at = (address: string, more: Partial<Container> = {}, some: Partial<ServiceRules> = {}) => {
        const networks = [{ name: 'blog_default', id: '', address, address6: '' }]
        const container = { labels: deployed, networks, networkMode: 'blog_default', published: [], ...more }
        return service({ labels: both, hasDefaultChecks: true, ...some }, container).Tags
      }
      const published = { published: base.published }
      assert.deepEqual(at('10.216.8.26'), ['traefik.enable=true', 'rollcall.address=10.216.8.26:6379'])
      assert.deepEqual(at('10.216.8.154'), ['traefik.enable=true', 'rollcall.address=10.216.8.154:6379'])
      // A check does not change with the address either.
      for (const hasDefaultChecks of [true, false])
        assert.deepEqual(at('10.216.8.26', published, { hasDefaultChecks }), ['traefik.enable=true', addressTag])
    })

    it('give canaries the same tags, from which Traefik derives the name of their service', () => {
      const canary = { 'traefik.enable': 'true', 'traefik.consulcatalog.canary': 'true' }
      const { Tags } = service({ labels: both }, { labels: canary })
      assert.deepEqual(Tags, ['traefik.consulcatalog.canary=true', 'traefik.enable=true'])
    })

    it('give way to settings, and come before what -tags says', () => {
      const env = ['SERVICE_TAGS=blue,traefik.http.routers.web.rule=Host(`c`)', 'SERVICE_PROMETHEUS_IO_SCRAPE=false']
      const { Tags, Meta } = service({ labels: both, tags: 'green,traefik.enable=false' }, { env })
      assert.deepEqual(Tags, [
        'blue',
        'traefik.http.routers.web.rule=Host(`c`)',
        'green',
        'traefik.enable=true',
        addressTag,
      ])
      assert.equal(Meta.prometheus_io_scrape, 'false')
    })

    it('name the port of a container in the network of the host whose image exposes none', () => {
      const port = { 'traefik.http.services.web.loadbalancer.server.port': '8123' }
      const container = { labels: port, exposed: [], published: [], networkMode: 'host' }
      const { Name, Port, Tags } = service({ labels: both }, container)
      assert.deepEqual([Name, Port, Tags.slice(1)], ['api', 8123, ['rollcall.address=10.0.0.5:8123']])
      assert.equal(service({}, container), undefined)
      const image = { ...container, exposed: [{ containerPort: 80, protocol: 'tcp' as const }] }
      assert.deepEqual([service({ labels: both }, image).Name, service({ labels: both }, image).Port], ['api', 80])
    })

    it('name the network of an internal address, if the container is in that one', () => {
      const networks = ['n1', 'n2'].map((name, at) => ({ name, id: name, address: `172.18.${at}.2`, address6: '' }))
      const internal = { labels: both, internal: true, network: 'n1' }
      assert.equal(service(internal, { networks }).Address, '172.18.1.2')
      assert.equal(service(internal, { networks: networks.slice(0, 1) }).Address, '172.18.0.2')
      assert.equal(service({ labels: both }, { networks }).Address, '10.0.0.5', 'a published port is at the host')
    })
  })

  it('one port may have several names', () => {
    const container = named('a', { env: ['SERVICE_NAME=web,api'] })
    const names = (severalNames: boolean) =>
      desiredServices([container], { ...rules, severalNames }).services.map(({ ID, Name }) => `${ID} ${Name}`)
    assert.deepEqual(names(true), ['host1:a:6379 web', 'host1:a:6379:api api'])
    assert.deepEqual(names(false), ['host1:a:6379 web,api'])
  })

  it('weighs as it is told; what is no weight is said and counts as 1', () => {
    const env = ['SERVICE_WEIGHT_PASSING=10', 'SERVICE_WEIGHT_WARNING=x']
    const { services, warnings } = desiredServices([named('a', { env })], rules)
    assert.deepEqual(services[0]?.Weights, { Passing: 10, Warning: 1 })
    matchSnapshot(warnings)
    const none = desiredServices([named('a', { env: ['SERVICE_WEIGHT_PASSING=0'] })], rules)
    matchSnapshot(none.warnings)
  })

  it('a check of a service at the address of the node is made at that address', () => {
    const env = ['SERVICE_CHECK_HTTP=health']
    const container = named('a', { networkMode: 'host', env })
    const [service] = desiredServices([container], { ...rules, internal: true }).services
    assert.equal(service?.Address, '')
    assert.equal(service?.Checks[0]?.HTTP, 'http://10.0.0.5:6379/health')
  })

  it('with a TTL every service has a heartbeat beside its own check', () => {
    const env = ['SERVICE_CHECK_TCP=true']
    const [service] = desiredServices([named('a', { env })], { ...rules, ttl: 6000 }).services
    assert.deepEqual(
      service?.Checks.map(({ CheckID, TTL, Status }) => ({ CheckID, TTL, Status })),
      [
        { CheckID: 'service:host1:a:6379', TTL: undefined, Status: undefined },
        { CheckID: 'service:host1:a:6379:heartbeat', TTL: '6000ms', Status: 'passing' },
      ],
    )
  })

  it('keeps what failed under on-success: any error but an end by signal', () => {
    const ended = (exitCode: number) => named(`exit${exitCode}`, { state: { running: false, paused: false, exitCode } })
    const containers = [0, 1, 125, 127, 130, 137, 143, 255].map(ended)
    const { retained } = desiredServices(containers, { ...rules, deregister: 'on-success' })
    assert.deepEqual([...retained].sort(), ['id-exit1', 'id-exit125', 'id-exit127', 'id-exit255'])
    assert.equal(desiredServices(containers, rules).retained.size, 0)
  })

  it('names an image by its last part, without tag or digest', () => {
    const table: [string, string][] = [
      ['redis', 'redis'],
      ['localhost:5000/team/api:1.2', 'api'],
      ['nginx@sha256:0123', 'nginx'],
      ['registry.example/web:1@sha256:0123', 'web'],
      ['sha256:1d3b39a0e69f0123456789', '1d3b39a0e69f'],
    ]
    for (const [image, name] of table) {
      assert.equal(desiredServices([named('a', { image })], rules).services[0]?.Name, name)
    }
  })
})
