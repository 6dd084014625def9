import assert from 'node:assert/strict'
import { applicationDigest } from 'registry/application-digest'
import { container, namesOf, projectRules } from '../../test/compose-containers.ts'
import { desiredServices } from './desired-services.ts'
import type { NameClaims } from './service-names.ts'

const claims = (some: Partial<NameClaims>) => ({ claims: { ...projectRules.claims, ...some } })

describe('names by project', () => {
  it('are project and service, the same word once, and valid in DNS', () => {
    const locations = ['blog/db', 'forum/db', 'gitea/gitea', 'My_Shop/api.v2', 'rocket-chat/rocket.chat']
    assert.deepEqual(namesOf(locations.map((location) => container(location, 'postgres', '5432'))), [
      ...['my-shop-api-v2:5432', 'blog-db:5432', 'forum-db:5432', 'gitea:5432', 'rocket-chat:5432'],
    ])
    const long = ['a', 'b'].map((service) => container(`${'x'.repeat(70)}/${service}`, 'nginx', '80 9090'))
    const names = namesOf(long).map((each) => each.split(':')[0] as string)
    assert.deepEqual([new Set(names).size, Math.max(...names.map(({ length }) => length))], [4, 63])
  })

  it('are those of the image without Compose, also where the image has the labels of a build by Compose', () => {
    const built = Object.fromEntries(['project', 'service', 'version'].map((key) => [`com.docker.compose.${key}`, 'x']))
    const containers = [
      container('a', 'jamtur01/distributed_app', '80', { labels: built }),
      container('b', 'dgtlmoon/changedetection.io:0.45', '5000'),
    ]
    assert.deepEqual(namesOf(containers), ['distributed_app:80', 'changedetection-io:5000'])
  })

  it("are the words of Coolify's labels, with the environment and the pull request", () => {
    const labels = { 'coolify.resourceName': 'shop', 'coolify.serviceName': 'db', 'coolify.pullRequestId': '0' }
    const containers = [
      { 'coolify.environmentName': 'production' },
      { 'coolify.environmentName': 'staging' },
      { 'coolify.pullRequestId': '7' },
    ].map((more, at) => container(`k${at}w8cg4/db`, 'postgres', '5432', { labels: { ...labels, ...more } }))
    assert.deepEqual(namesOf(containers), ['shop-db:5432', 'shop-db-staging:5432', 'shop-db-pr-7:5432'])
  })

  it("are never the names of Rollcall's own services", () => {
    const containers = [
      container('rollcall/entry', 'nginx', '80'),
      container('shop/web', 'nginx', '80', { labels: { SERVICE_NAME: 'Consul' } }),
    ]
    const { services, warnings } = desiredServices(containers, projectRules)
    assert.deepEqual(
      services.map(({ Name }) => Name.replace(/[0-9a-f]{6}$/, 'HASH')),
      ['rollcall-entry-HASH', 'Consul-HASH'],
    )
    assert.equal(warnings.filter((warning) => warning.includes('reserved')).length, 2)
  })

  it('have a tag if the project shares them', () => {
    const shared = container('shop/web', 'nginx', '80', { labels: { 'rollcall.share-names': 'True' } })
    assert.deepEqual(desiredServices([shared], projectRules).services[0]?.Tags, ['rollcall.share-names=true'])
  })

  it('lead to the main port, however many there are', () => {
    const mains = {
      '22 3000': 3000,
      '3306 33060': 3306,
      '53 53/udp 67/udp 80 443': 80,
      '53 9153': 53,
      '51820/udp 51821': 51821,
      '4369 5671 5672 15672': 5672,
      '80 9090': 80,
    }
    for (const [ports, main] of Object.entries(mains)) {
      const plain = namesOf([container('a/b', 'x', ports)]).filter((each) => each.startsWith('a-b:'))
      assert.deepEqual(plain, [`a-b:${main}`], ports)
    }
    const named = (env: string[], labels = {}) => namesOf([container('a/b', 'x', '80 9000', { env, labels })])
    assert.deepEqual(named(['SERVICE_NAME=shop']), ['shop:80', 'shop-9000:9000'])
    assert.deepEqual(named(['SERVICE_NAME=shop', 'SERVICE_9000_NAME=shop']), ['shop-80:80', 'shop:9000'])
    assert.deepEqual(named(['SERVICE_80_NAME=status']), ['status:80', 'a-b:9000'])
    assert.deepEqual(named([], { 'traefik.http.services.s.loadbalancer.server.port': '9000' }), [
      'a-b-80:80',
      'a-b:9000',
    ])
  })

  it('are not given to the ports of a range, and under no scheme to thousands', () => {
    assert.deepEqual(namesOf([container('a/b', 'x', '8443 25500-25600')]), ['a-b:8443'])
    assert.deepEqual(namesOf([container('a/b', 'x', '25500-25600')]), ['a-b:25500'])
    assert.equal(namesOf([container('a/b', 'x', '8443 25500-25600')], { naming: 'image' }).length, 102)
    const telephony = container('a/b', 'switch', '5060 16384-32768/udp', { networkMode: 'host', published: [] })
    assert.deepEqual(
      [namesOf([telephony]), namesOf([telephony], { naming: 'image' })],
      [['a-b:5060'], ['switch-5060:5060']],
    )
  })

  it("go to the guest of a VPN container, and not to that container's image", () => {
    const guest = container('a/torrent', 'qbittorrent', '6881 8080', {
      networkMode: 'container:a-vpn-1',
      published: [],
      networks: [],
    })
    const containers = [container('a/vpn', 'gluetun', '8080'), guest]
    assert.deepEqual(namesOf(containers), ['a-torrent:8080'])
    assert.deepEqual(namesOf(containers, { naming: 'image' }), ['qbittorrent-8080:8080', 'gluetun:8080'])
  })
})

describe('two applications that want one name', () => {
  const mine = container('app/web', 'registry.example.com/me/shop:2', '80')

  it('are one service where image and port agree', () => {
    assert.deepEqual(namesOf([mine], claims({ holdersOf: () => [{ application: 'me/shop port 80 of app/web' }] })), [
      'app-web:80',
    ])
  })

  it('stay apart otherwise: the first keeps the name, and the other one says which name was taken', () => {
    for (const application of ['nginx port 80 of app/web', 'me/shop port 8080 of app/web']) {
      const [service] = desiredServices([mine], {
        ...projectRules,
        ...claims({ holdersOf: () => [{ application }] }),
      }).services
      assert.match(service?.Name ?? '', /^app-web-[0-9a-f]{6}$/)
      assert.equal(service?.Meta['registrator-taken-name'], 'app-web')
    }
    const [first, second] = namesOf([container('a/b-c', 'x', '80'), container('a-b/c', 'x', '80', { name: 'later' })])
    assert.deepEqual([first, second === first], ['a-b-c:80', false])
  })

  it('get the same names if only the digest of the first is known', () => {
    const containers = [mine, container('cache', 'redis', '6379')]
    const after = (application: string) => namesOf(containers, claims({ holdersOf: () => [{ application }] }))
    for (const application of ['me/shop port 80 of app/web', 'nginx port 80 of app/web', 'bitnami/redis port 6379'])
      assert.deepEqual(after(applicationDigest(application)), after(application))
  })

  it('do not swap while the first one restarts, and a container does not yield to its own former registration', () => {
    assert.notDeepEqual(namesOf([mine], claims({ isApart: () => true })), ['app-web:80'])
    assert.deepEqual(namesOf([mine], claims({ holdersOf: () => [{ container: 'gone' }, { container: mine.id }] })), [
      'app-web:80',
    ])
  })

  it('stay apart when the second has no Compose, unless the first has none either', () => {
    const after = (application: string) =>
      namesOf([container('cache', 'redis', '6379')], claims({ holdersOf: () => [{ application }] }))
    assert.match(after('redis port 6379 of redis/redis').join(), /^redis-[0-9a-f]{6}:6379$/)
    assert.deepEqual(after('bitnami/redis port 6379'), ['redis:6379'])
  })

  it('are one over the deployments of Coolify, which gives each another service', () => {
    const deployed = (time: number) =>
      container(`k4w8/k4w8-${time}`, `k4w8:${time}`, '80', { labels: { 'coolify.resourceName': 'shop' } })
    assert.deepEqual(namesOf([deployed(1), deployed(2)]), ['shop:80', 'shop:80'])
  })

  it('are one while a deployment replaces the image, and where SERVICE_NAME says so', () => {
    assert.deepEqual(namesOf([mine, { ...mine, id: 'new', name: 'new', image: 'me/store' }]), [
      'app-web:80',
      'app-web:80',
    ])
    const chosen = { ...mine, env: ['SERVICE_NAME=app-web'] }
    assert.deepEqual(namesOf([chosen], claims({ holdersOf: () => [{ application: 'nginx port 80' }] })), ['app-web:80'])
  })
})

describe('both schemes at once', () => {
  const labels = {
    'traefik.enable': 'true',
    'traefik.http.routers.git.rule': 'Host(`git`)',
    'prometheus.io/scrape': 'true',
  }
  const containers = [container('code/git', 'gitea', '22 3000', { labels }), container('redis.0', 'redis', '6379')]
  const servicesBy = (naming: 'image' | 'both' | 'project') =>
    desiredServices(containers, { ...projectRules, naming }).services

  it('keep every former service as it is, and add the new names', () => {
    const both = servicesBy('both')
    for (const former of servicesBy('image'))
      assert.deepEqual(
        both.find(({ ID }) => ID === former.ID),
        former,
      )
    assert.deepEqual(
      both.map(({ Name, Meta }) => [Name, Meta['registrator-new-name']]),
      [
        ['gitea-22', 'code-git-22'],
        ['code-git-22', undefined],
        ['gitea-3000', 'code-git'],
        ['code-git', undefined],
        ['redis', undefined],
      ],
    )
  })

  it('let an added name follow the checks and the maintenance of the former one', () => {
    const added = servicesBy('both').find(({ Name }) => Name === 'code-git')
    assert.deepEqual(added?.Checks, [{ CheckID: `service:${added?.ID}`, AliasService: 'host1:code-git-1:3000' }])
  })

  it('do not add the former name of another application, of this host or of another one', () => {
    const [blog, plain] = [container('blog/web', 'nginx', '80'), container('plain', 'nginx', '8080 8443')]
    assert.deepEqual(namesOf([blog, plain], { naming: 'both' }), [
      'nginx:80',
      'blog-web:80',
      'nginx-8080:8080',
      'nginx-8443:8443',
    ])
    assert.deepEqual(namesOf([plain], { naming: 'both', ...claims({ isFormer: (name) => name === 'nginx' }) }), [
      'nginx-8080:8080',
      'nginx-8443:8443',
    ])
  })

  it('show each port once to Traefik and Prometheus', () => {
    const added = servicesBy('both').filter(({ Name }) => Name.startsWith('code-git'))
    assert.deepEqual(
      added.map(({ Tags, Meta }) => [Tags, Meta.prometheus_io_scrape]),
      [
        [[], undefined],
        [[], undefined],
      ],
    )
  })
})
