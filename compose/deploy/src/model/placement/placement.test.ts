import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import type { ComposeNetwork, ComposeService } from 'rollcall-core/model/placement/compose-project'
import type { HostFacts, Placement, PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { byEffort } from '../../../../../test/effort.ts'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { countGlobalServices, predictContainerNumbers } from './container-counts.ts'
import { placeProject } from './placement.ts'

type Services = Record<string, ComposeService>
type Setting = Partial<PlacementInput> & { facts?: Record<string, Partial<HostFacts>>; network?: ComposeNetwork }

function place(services: Services, { facts, network, ...input }: Setting = {}): Placement {
  const connected = Object.entries(services).map(([name, service]) => [
    name,
    { ...(!service.network_mode && { networks: { default: null } }), ...service },
  ])
  const whole: PlacementInput = {
    project: { name: 'shop', services: Object.fromEntries(connected), networks: { default: network ?? {} } },
    directory: '/shop',
    hosts: ['a', 'b', 'c'].map((name) => ({
      name,
      isReachable: true,
      hasPrivateNetwork: true,
      architecture: 'amd64',
      engineLabels: {},
      nodeLabels: {},
      usedPorts: [],
      ...facts?.[name],
    })),
    previous: {},
    data: {},
    anonymousVolumes: [],
    networks: {},
    containers: {},
    architectures: {},
    ...input,
  }
  countGlobalServices(whole)
  const numbers = Object.entries(whole.existing ?? {}).map(([name, hosts]) => [name, Object.keys(hosts).map(Number)])
  predictContainerNumbers(whole.project, Object.fromEntries(numbers))
  return placeProject(whole)
}

/** Such as "web=abc db=b", for three replicas of web. */
function layout(services: Services, setting?: Setting): string {
  const placement = place(services, setting)
  assert.deepEqual(placement.conflicts, [])
  return Object.entries(placement.services)
    .map(([name, { replicas }]) => `${name}=${Object.values(replicas).join('')}`)
    .join(' ')
}

function conflict(services: Services, setting?: Setting): string {
  const { conflicts, services: placed } = place(services, setting)
  const [only, ...others] = conflicts
  assert.ok(only && others.length === 0, JSON.stringify({ conflicts, placed }))
  for (const name of only.services) assert.equal(placed[name], undefined)
  return only.message
}

const on = (hosts: string) => ({ labels: { 'rollcall.host': hosts } })
const where = (...constraints: string[]) => ({ deploy: { placement: { constraints } } })
const publishes = (published: string, more = {}) => ({ ports: [{ target: 80, published, ...more }] })
const mounts = (source: string, read_only = false) => ({
  volumes: [{ type: source.startsWith('/') ? 'bind' : 'volume', source, target: '/mnt', read_only }],
})
const ran = (hosts: string) => Object.fromEntries([...hosts].map((host, index) => [index + 1, host]))
const db = mounts('rows')
const rowsOn = (hosts: string) => ({ data: { 'volume:shop_rows': [...hosts] } })
const down = { isReachable: false, hasPrivateNetwork: false }
const port80 = { usedPorts: [{ port: 80, protocol: 'tcp', address: '0.0.0.0', container: 'other-proxy-1' }] }

describe('placeProject', () => {
  describe('with a drained host', () => {
    const facts = { a: { isDrained: true } }
    const previous = { web: ran('a') }

    it('places nothing new there', () => {
      assert.equal(layout({ web: { scale: 3 }, db }, { facts }), 'web=bcb db=b')
      assert.equal(layout({ web: { scale: 4 } }, { facts, previous, existing: previous }), 'web=abcb')
      matchSnapshot(place({ db }, { facts }).services.db?.reason)
    })

    it('leaves an existing container there, and creates a removed container elsewhere', () => {
      assert.equal(layout({ web: {} }, { facts, previous, existing: previous }), 'web=a')
      assert.equal(layout({ web: {} }, { facts, previous }), 'web=b')
      matchSnapshot(place({ web: {} }, { facts, previous }).warnings)
    })

    for (const [cause, web] of Object.entries({
      data: db,
      'a fixed port': publishes('80'),
      "the host's network": { network_mode: 'host' },
      "Docker's socket": mounts('/var/run/docker.sock', true),
      'a label': on('a'),
      'a constraint': where('node.hostname==a'),
    })) {
      it(`keeps a service with ${cause} there, also after down`, () => {
        assert.equal(layout({ web }, { facts, previous }), 'web=a')
        matchSnapshot(place({ web }, { facts, previous }).services.web?.reason)
      })
    }

    it('keeps a replica for which no other host has room', () => {
      const web = { scale: 3, deploy: { placement: { max_replicas_per_node: 1 } } }
      assert.equal(layout({ web }, { facts, previous: { web: ran('abc') } }), 'web=abc')
    })

    it('lets a new service follow its data', () => assert.equal(layout({ db }, { facts, ...rowsOn('a') }), 'db=a'))

    it('refuses a new service that only this host suits', () => {
      matchSnapshot(conflict({ web: on('a') }, { facts }))
      assertMentions(conflict({ web: { network_mode: 'host' } }, { facts }), 'docker rollcall undrain a')
    })
  })

  describe('without requirements', () => {
    it('keeps a new project on the connected host, spreads replicas, and gives the reasons', () => {
      const services = { web: {}, app: { scale: 4 }, db: { ...db, ...on('b') }, backup: db, idle: { scale: 0 } }
      assert.equal(layout(services), 'web=a app=abca db=b backup=b idle=')
      matchSnapshot(Object.values(place(services).services).map(({ host, reason }) => `${host}: ${reason}`))
    })

    it('keeps each container on its host, and adds services to the rest of the project', () => {
      const previous = { web: ran('c'), app: ran('bb'), db: ran('b') }
      const services = { web: {}, app: { deploy: { replicas: 3 } }, db: on('b'), cache: {} }
      assert.equal(layout(services, { previous }), 'web=c app=bbc db=b cache=c')
    })

    it('keeps the host of a container whose number is above the number of replicas', () => {
      assert.equal(layout({ app: { scale: 2 } }, { previous: { app: { 2: 'b', 3: 'c' } } }), 'app=cb')
    })

    it('leaves containers on an unreachable host, and sends new containers there only if they are pinned', () => {
      const services = { web: {}, app: { scale: 3 }, db: on('b') }
      assert.equal(layout(services, { facts: { b: down }, previous: { web: ran('b') } }), 'web=b app=aca db=b')
    })

    it('moves a service without data away from a host that has left, with a warning', () => {
      matchSnapshot(place({ web: {} }, { previous: { web: ran('x') } }))
    })

    it("keeps devices and the host's network on the connected host unless they are placed", () => {
      const devices = [{}]
      const services = {
        web: {},
        tv: { devices, scale: 2 },
        vpn: { network_mode: 'host' },
        ups: { devices, ...on('b') },
      }
      assert.equal(layout(services, { previous: { web: ran('c') } }), 'web=c tv=aa vpn=a ups=b')
    })
  })

  describe('labels, constraints and architectures', () => {
    const facts = {
      b: { architecture: 'arm64', nodeLabels: { disk: 'ssd' } },
      c: { engineLabels: { zone: 'east' } },
    }
    for (const [service, hosts] of [
      [on('b, c'), 'bcb'],
      [where('node.hostname==C'), 'ccc'],
      [where('node.hostname != a', 'node.platform.arch == x86_64', 'node.platform.os == linux'), 'ccc'],
      [where('node.labels.disk == ssd'), 'bbb'],
      [where('engine.labels.zone != east'), 'aba'],
      [where('node.role == manager'), 'abc'],
      [{ platform: 'linux/arm64/v8' }, 'bbb'],
      [{ platform: 'wasi/wasm' }, 'abc'],
    ] as const)
      it(`places three replicas with ${JSON.stringify(service)} on ${hosts}`, () => {
        assert.equal(layout({ app: { scale: 3, ...service } }, { facts }), `app=${hosts}`)
      })

    it("uses the hosts with the image's architecture", () => {
      assert.equal(layout({ app: { scale: 3 } }, { facts, architectures: { app: ['amd64'] } }), 'app=aca')
    })

    it('warns that an existing container follows its label only when it is recreated', () => {
      const previous = { app: ran('b') }
      matchSnapshot(place({ app: on('a') }, { previous, existing: previous }).warnings)
    })

    it('moves only the replicas that a new label excludes', () => {
      assert.equal(layout({ app: { scale: 3, ...on('a,c') } }, { previous: { app: ran('cba') } }), 'app=caa')
    })

    it('does not move a service because the facts of its unreachable host are unknown', () => {
      const setting = { facts: { ...facts, a: down }, previous: { app: ran('a') } }
      assert.equal(layout({ app: where('engine.labels.zone == east') }, setting), 'app=a')
    })

    it('explains an unknown host, a contradiction and too many replicas', () => {
      matchSnapshot(conflict({ app: on('x') }))
      matchSnapshot(conflict({ app: { ...on('a'), ...where('node.platform.os == linux', 'node.hostname == b') } }))
      matchSnapshot(conflict({ app: { deploy: { replicas: 4, placement: { max_replicas_per_node: 1 } } } }))
    })
  })

  describe('data', () => {
    it('follows the data, with all services that share it', () => {
      const services = { db, dump: { volumes: [...db.volumes, ...mounts('/srv/dumps/db').volumes] } }
      assert.equal(layout({ ...services, upload: mounts('/srv/dumps', true) }, rowsOn('c')), 'db=c dump=c upload=c')
    })

    it('does not tie services by read-only files, system paths or similar names', () => {
      for (const [first, second] of [
        [mounts('/shop/conf', true), mounts('/shop/conf', true)],
        [mounts('/var/run/docker.sock'), mounts('/var/run/docker.sock')],
        [mounts('/', true), mounts('/srv/db')],
        [mounts('/srv/db'), mounts('/srv/db2')],
      ])
        assert.equal(layout({ x: { ...first, ...on('b') }, y: { ...second, ...on('c') } }), 'x=b y=c')
    })

    it('refuses a label that contradicts the data, or that separates services with shared data', () => {
      matchSnapshot(conflict({ db: { ...db, ...on('a') } }, rowsOn('b')))
      matchSnapshot(
        conflict({ x: { ...mounts('/shop/conf'), ...on('a') }, y: { ...mounts('/shop/conf'), ...on('b') } }),
      )
    })

    it('lets the previous host or a label choose between copies of the data, and otherwise asks for a label', () => {
      assert.equal(layout({ db }, { ...rowsOn('bc'), previous: { db: ran('c') } }), 'db=c')
      assert.equal(layout({ db: { ...db, ...on('a,c') } }, rowsOn('bc')), 'db=c')
      assert.equal(layout({ db }, { ...rowsOn('bx'), previous: { db: ran('b') } }), 'db=b')
      matchSnapshot(conflict({ db }, rowsOn('bc')))
      assertMentions(conflict({ db: { ...db, ...on('b,c') } }, rowsOn('bc')), 'rollcall.host')
      assertMentions(conflict({ db }, rowsOn('bx')), 'rollcall.host')
      assertMentions(
        conflict({ db: { ...db, scale: 2 } }, { ...rowsOn('bc'), previous: { db: ran('bc') } }),
        'per-host',
      )
    })

    it('does not abandon a copy of the data because the service has fewer replicas', () => {
      assertMentions(conflict({ db }, { ...rowsOn('bc'), previous: { db: ran('bc') } }), 'rollcall.host')
    })

    it('refuses to replace data on a host that has left', () => {
      matchSnapshot(conflict({ db }, rowsOn('x')))
      assertMentions(conflict({ db: { ...db, ...on('a') } }, { previous: { db: ran('x') } }), 'abandon x')
      assertMentions(conflict({ db: {} }, { previous: { db: ran('x') }, anonymousVolumes: ['db'] }), 'abandon x')
    })

    it('assumes that an unreachable previous host has the data', () => {
      const previous = { db: ran('b') }
      assert.equal(layout({ db: { ...db, ...on('a') } }, { previous }), 'db=a')
      assertMentions(conflict({ db: { ...db, ...on('a') } }, { previous, facts: { b: down } }), 'move shop db')
    })

    it('keeps replicas with data together, and advises :ro', () => {
      const services = { app: { scale: 3, ...mounts('/shop/app.conf') } }
      assert.equal(layout(services), 'app=aaa')
      matchSnapshot(place(services).warnings)
    })

    it('does not advise :ro if a volume also keeps the replicas together', () => {
      const volumes = [...mounts('/shop/app.conf').volumes, ...db.volumes]
      assert.deepEqual(place({ app: { scale: 3, volumes } }).warnings, [])
    })

    it('spreads replicas with data per host, first to the hosts that have data', () => {
      const cache = { ...db, scale: 2, labels: { 'rollcall.data': 'per-host' } }
      assert.equal(layout({ cache }, rowsOn('c')), 'cache=ca')
    })

    it('keeps each container with an anonymous volume on its host', () => {
      const setting = { previous: { cache: ran('bc') }, anonymousVolumes: ['cache'] }
      assert.equal(layout({ cache: { scale: 3 } }, setting), 'cache=bca')
      matchSnapshot(conflict({ cache: { scale: 2, ...on('a,b') } }, setting))
      assertMentions(conflict({ cache: { scale: 2, ...db } }, setting), 'anonymous volume')
    })
  })

  describe('namespaces', () => {
    for (const sidecar of [
      { network_mode: 'service:vpn' },
      { pid: 'container:tunnel' },
      { ipc: 'service:vpn' },
      { volumes_from: ['vpn:ro'] },
      { network_mode: 'bridge', links: ['vpn:alias'] },
    ])
      it(`joins the host of the other service for ${JSON.stringify(sidecar)}`, () => {
        assert.equal(layout({ sidecar, vpn: { container_name: 'tunnel', ...on('c') } }), 'sidecar=c vpn=c')
      })

    it('joins the host of a container of another project', () => {
      assert.equal(layout({ app: { volumes_from: ['container:files:ro'] } }, { containers: { files: 'b' } }), 'app=b')
    })
  })

  describe('published ports', () => {
    it('gives each replica with a fixed port its own host', () => {
      const web = { scale: 3, ...publishes('80') }
      assert.equal(layout({ web }, { previous: { web: ran('bb') } }), 'web=bac')
      matchSnapshot(conflict({ web }, { facts: { b: port80, c: down } }))
    })

    it('allows ranges, other protocols and other addresses on one host', () => {
      const services = {
        range: { scale: 2, ...publishes('80-89'), ...on('a') },
        udp: publishes('80', { protocol: 'udp' }),
        first: publishes('90', { host_ip: '127.0.0.1' }),
        second: publishes('90', { host_ip: '127.0.0.2' }),
        all: publishes('90'),
      }
      assert.equal(layout(services), 'range=aa udp=a first=a second=a all=b')
    })

    it('keeps a new project together on a host where its port is free', () => {
      assert.equal(layout({ db, web: publishes('80') }, { facts: { a: port80 } }), 'db=b web=b')
    })

    it('serves a pinned service first', () => {
      assert.equal(layout({ web: publishes('80'), proxy: { ...publishes('80'), ...on('a') } }), 'web=b proxy=a')
    })

    it('does not move a service whose port another project has taken', () => {
      matchSnapshot(conflict({ web: publishes('80') }, { facts: { a: port80 }, previous: { web: ran('a') } }))
    })
  })

  describe('networks', () => {
    const services = { app: { scale: 2 }, db: on('b') }
    const isolated = { hasPrivateNetwork: false }

    it('keeps the services of a network that cannot span hosts together', () => {
      for (const network of [
        { ipam: { config: [{}] } },
        { driver: 'macvlan' },
        { enable_ipv6: true },
        { driver_opts: { 'com.docker.network.bridge.enable_icc': 'false' } },
      ])
        assert.equal(layout(services, { network }), 'app=bb db=b')
      matchSnapshot(conflict({ app: on('a'), db: on('b') }, { network: { enable_ipv6: true } }))
    })

    it('avoids a host without the private network, or stays on that host', () => {
      assert.equal(layout(services, { facts: { a: isolated } }), 'app=bb db=b')
      assert.equal(layout({ app: { scale: 3 } }, { facts: { b: isolated } }), 'app=aca')
      assert.equal(layout({ app: { scale: 3 } }, { facts: { a: isolated } }), 'app=aaa')
      assert.equal(layout({ app: on('c'), db: on('b'), web: {} }, { facts: { a: isolated } }), 'app=c db=b web=b')
      assertMentions(conflict({ app: on('a'), db: on('b') }, { facts: { a: isolated } }), 'private network')
    })

    it('uses the hosts that have an existing local network', () => {
      const networks = { shop_default: { hosts: ['c'], spansHosts: false } }
      assert.equal(layout({ app: { scale: 2 } }, { networks }), 'app=cc')
      matchSnapshot(conflict({ db: on('b') }, { networks }))
    })

    it('keeps a project that was split by hand, and does not spread new replicas over its separate networks', () => {
      const networks = { shop_default: { hosts: ['a', 'b'], spansHosts: false } }
      const previous = { app: ran('a'), db: ran('b') }
      assert.equal(layout({ app: { scale: 2 }, db: {} }, { networks, previous }), 'app=aa db=b')
    })

    it('leaves a missing external network to Compose', () => {
      assert.equal(layout(services, { network: { external: true } }), 'app=ab db=b')
    })
  })

  it("warns about Docker's socket and the host's network only in a split project", () => {
    const services = { proxy: mounts('/var/run/docker.sock'), home: { network_mode: 'host', depends_on: { db: {} } } }
    assert.deepEqual(place({ ...services, db: {} }).warnings, [])
    matchSnapshot(place({ ...services, db: on('b') }).warnings)
  })

  it('satisfies each requirement of a random project, and keeps the placement the next time', async () => {
    const names = ['p', 'q', 'r', 's']
    const sources = ['one', 'two', '/srv/x', '/srv/x/y', '/srv/z', '/shop/data']
    const keyOf = (source: string) =>
      source === '/shop/data' ? 'project:data' : source.startsWith('/') ? `path:${source}` : `volume:shop_${source}`
    const sometimes = <T>(value: fc.Arbitrary<T>, nil: T) => fc.oneof(fc.constant(nil), fc.constant(nil), value)
    const host = fc.constantFrom<string>('a', 'b', 'c', 'a', 'b', 'c', 'x')
    const service = fc.record({
      scale: sometimes(fc.integer({ min: 2, max: 3 }), 1),
      label: sometimes(fc.subarray(['a', 'b', 'c']), []),
      paths: fc.subarray(sources, { maxLength: 2 }),
      port: sometimes(fc.constantFrom('80', '81'), ''),
      previous: sometimes(fc.array(host, { maxLength: 3 }), []),
    })
    const copies = sometimes(fc.uniqueArray(host, { maxLength: 2 }), [])
    const facts = fc.dictionary(host, fc.constantFrom<Partial<HostFacts>>(down, port80, { hasPrivateNetwork: false }), {
      maxKeys: 2,
    })
    let checked = 0
    const property = fc.property(
      fc.array(service, { minLength: 1, maxLength: names.length }),
      fc.tuple(...sources.map(() => copies)),
      facts,
      (list, copies, facts) => {
        const specs = list.map((spec, index) => ({ ...spec, name: names[index] as string }))
        const services = Object.fromEntries(
          specs.map(({ name, scale, label, paths, port }) => [
            name,
            { scale, ...on(label.join()), ...publishes(port), volumes: paths.flatMap((path) => mounts(path).volumes) },
          ]),
        )
        const data = Object.fromEntries(sources.map((source, index) => [keyOf(source), copies[index] ?? []]))
        const previous = Object.fromEntries(specs.map(({ name, previous }) => [name, ran(previous.join(''))]))
        const placement = place(services, { facts, data, previous })
        const refused = placement.conflicts.flatMap(({ services }) => services)
        assert.deepEqual([...Object.keys(placement.services), ...refused].sort(), Object.keys(services))
        const containers = specs.flatMap((spec) => {
          const hosts = Object.values(placement.services[spec.name]?.replicas ?? {})
          assert.equal(hosts.length, refused.includes(spec.name) ? 0 : spec.scale)
          return hosts.map((host) => ({ ...spec, host }))
        })
        for (const container of containers) {
          const { host, label, paths, port } = container
          assert.ok((label.length > 0 ? label : ['a', 'b', 'c']).includes(host))
          for (const hosts of paths.map((path) => data[keyOf(path)] ?? []))
            assert.ok(hosts.length === 0 || hosts.includes(host))
          assert.ok(port !== '80' || facts[host] !== port80)
          for (const other of containers.filter((other) => other !== container)) {
            const sharesData = paths.some((path) => other.paths.some((second) => second.startsWith(path)))
            if (other.host === host) assert.ok(port === '' || port !== other.port)
            else assert.ok(!sharesData && (facts[host]?.hasPrivateNetwork !== false || facts[host] === down))
          }
        }
        if (refused.length > 0) return
        checked++
        const replicasOf = ({ services }: Placement) =>
          Object.fromEntries(Object.entries(services).map(([name, { replicas }]) => [name, replicas]))
        const again = place(services, { facts, data, previous: replicasOf(placement) })
        assert.deepEqual(replicasOf(again), replicasOf(placement))
      },
    )
    await fc.assert(property, { numRuns: byEffort(500, 20_000) })
    assert.ok(checked > 100, `only ${checked} projects had a placement`)
  })
})

describe('a global service', () => {
  const proxy = (more = {}): Services => ({ proxy: { ...publishes('80'), deploy: { mode: 'global' }, ...more } })
  const running = (replicas: Record<number, string>) => ({
    previous: { proxy: replicas },
    existing: { proxy: replicas },
  })

  it('gets one container on each matching host', () => {
    assert.equal(layout(proxy()), 'proxy=abc')
    assert.equal(layout(proxy(on('b,c'))), 'proxy=bc')
    assert.equal(
      layout(proxy({ deploy: { mode: 'global', placement: { constraints: ['node.hostname != b'] } } })),
      'proxy=ac',
    )
  })

  it('gets no new container on a drained or unreachable host, and keeps an existing container there', () => {
    for (const b of [{ isDrained: true }, { isReachable: false }]) {
      assert.equal(layout(proxy(), { facts: { b } }), 'proxy=ac')
      assert.equal(layout(proxy(), { facts: { b }, ...running({ 1: 'a', 2: 'b', 3: 'c' }) }), 'proxy=abc')
    }
  })

  it('gives a host that replaces a lost host the number that Compose chooses', () => {
    assert.deepEqual(place(proxy(), running({ 1: 'a', 3: 'c' })).services.proxy?.replicas, { 1: 'a', 3: 'c', 4: 'b' })
  })

  it('explains shared data and a label that matches no host', () => {
    assertMentions(conflict(proxy({ ports: [], ...mounts('/srv/data') })), 'rollcall.data=per-host')
    assertMentions(conflict(proxy(on('d'))), 'rollcall.host=d')
  })
})

describe('replicas whose numbers have gaps', () => {
  const web = { web: { deploy: { replicas: 3 } } }

  it('stay spread when Compose continues after the highest number', () => {
    const interrupted = { previous: { web: { 1: 'a', 2: 'b', 3: 'c' } }, existing: { web: { 3: 'c' } } }
    assert.deepEqual(place(web, interrupted).services.web?.replicas, { 3: 'c', 4: 'a', 5: 'b' })
    const abandoned = { previous: { web: { 1: 'a', 3: 'c' } }, existing: { web: { 1: 'a', 3: 'c' } } }
    assert.deepEqual(place(web, abandoned).services.web?.replicas, { 1: 'a', 3: 'c', 4: 'b' })
  })
})
