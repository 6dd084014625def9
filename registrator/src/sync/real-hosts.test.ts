/** Containers as people have them: with secrets in variables, workers, VPNs, and values in quotes. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Bench } from '../../test/bench.ts'
import { container, namesOf, projectRules } from '../../test/compose-containers.ts'
import { recordedInspectResponse } from '../../test/daemon-double.ts'
import type { Container } from '../docker/container.ts'
import { containerFromInspect } from '../docker/container.ts'
import { desiredServices, type ServiceRules } from '../services/desired-services.ts'
import { explanation } from './explain.ts'

const desired = (containers: Container[], rules: Partial<ServiceRules> = {}) =>
  desiredServices(containers, { ...projectRules, ...rules })
const withSettings = (env: string[], ports = '80', rules: Partial<ServiceRules> = {}) =>
  desired([container('a/b', 'x', ports, { env })], rules)

describe('Meta', () => {
  const secrets = ['PASSWORD_POSTGRES', 'USER_POSTGRES', 'BASE64_64_JWT', 'ACCOUNT_KEY', 'HEX_32_X'].map(
    (name) => `SERVICE_${name}=Zb7pQ2`,
  )
  const env = [...secrets, 'SERVICE_URL=postgres://app:Zb7pQ2@db', 'SERVICE_REGION=eu', 'SERVICE_META_TEAM=red']
  const metaBy = (naming: ServiceRules['naming']) => {
    const { services, warnings } = desired([container('a/b', 'x', '80', { env, labels: { SERVICE_OWNER: 'me' } })], {
      naming,
    })
    assert.doesNotMatch(JSON.stringify([services, warnings]), /Zb7pQ2/)
    return Object.entries(services[0]?.Meta ?? {}).filter(([key]) => !/^registrator-(?!variables)/.test(key))
  }

  it('comes from labels and SERVICE_META_… alone in a new cluster', () => {
    assert.deepEqual(metaBy('project'), [
      ['team', 'red'],
      ['owner', 'me'],
    ])
  })

  it('keeps other variables in an upgraded cluster, marked as such, unless they look secret', () => {
    assert.deepEqual(Object.fromEntries(metaBy('image')), {
      region: 'eu',
      meta_team: 'red',
      team: 'red',
      owner: 'me',
      'registrator-variables': 'region',
    })
  })
})

describe('an instance that cannot answer', () => {
  const inside = (place: string, more: Partial<Container> = {}) =>
    container(place, 'shop', '80', { isPrivate: true, ...more })

  it('is none: a one-off container, unless its ports are published', () => {
    const labels = { 'com.docker.compose.oneoff': 'True' }
    assert.deepEqual(
      [namesOf([inside('a/web', { labels })]), namesOf([container('a/web', 'shop', '80', { labels })])],
      [[], ['a-web:80']],
    )
  })

  it('is none: a worker with the image of a server of its project, unless a setting says that it serves', () => {
    const others = [
      inside('a/cron'),
      inside('a/mail', { command: ['bundle', 'exec', 'sidekiq'] }),
      inside('a/worker-2'),
    ]
    const web = inside('a/web', { command: ['gunicorn', '--workers', '4'] })
    assert.deepEqual(namesOf([web, ...others]), ['a-web:80'])
    assert.deepEqual(namesOf([web, ...others], { naming: 'image' }), ['shop:80'])
    assert.deepEqual(namesOf([web, inside('a/worker', { env: ['SERVICE_IGNORE=false'] })]), ['a-web:80', 'a-worker:80'])
    assert.deepEqual(namesOf([inside('b/worker'), web]), ['a-web:80', 'b-worker:80'])
  })

  it('is not seen in a database that is called like a worker, nor in a server that starts cron first', () => {
    const redis = (place: string) => container(place, 'redis', '6379', { isPrivate: true })
    assert.deepEqual(namesOf([redis('a/cache'), redis('a/queue')]), ['a-cache:6379', 'a-queue:6379'])
    const web = inside('a/web', { command: ['sh', '-c', 'service cron start && apache2-foreground'] })
    assert.deepEqual(namesOf([inside('a/admin'), web]), ['a-admin:80', 'a-web:80'])
  })

  it('is none: a port at the address of docker0, or of another bridge', () => {
    const at = (address: string) => {
      const published = [{ containerPort: 80, protocol: 'tcp' as const, bindings: [{ address, hostPort: 80 }] }]
      const networks = [{ name: 'a', id: '', address: '172.19.0.2', address6: '', gateway: '172.19.0.1' }]
      return namesOf([container('a/b', 'x', '80', { published, networks })]).length
    }
    assert.deepEqual(['172.17.0.1', '172.19.0.1', '10.0.88.22'].map(at), [0, 0, 1])
  })

  it('is critical: a guest in the network that its VPN container had before a restart', () => {
    const guest = container('torrent', 'y', '8080', { networkMode: 'container:vpn', published: [], networks: [] })
    const checks = (startedAt: string) => [
      ...desired([container('vpn', 'x', '8080', { startedAt }), guest]).dockerChecks.values(),
    ]
    assert.deepEqual(checks('2025-12-31T23:59:59.123456789Z'), [])
    const [check, ...more] = checks('2026-01-01T00:00:01Z')
    assert.deepEqual([check?.status, more], ['critical', []])
    assertMentions(check?.output, 'vpn', 'docker restart torrent')
    matchSnapshot(check?.output)
  })
})

describe('a container in the network of its host', () => {
  it('has the port that a setting names, where its image exposes none', () => {
    assert.deepEqual(namesOf([container('a/b', 'x', '', { networkMode: 'host', env: ['SERVICE_8123_NAME=home'] })]), [
      'home:8123',
    ])
  })
})

describe('a port that Compose exposes without a protocol', () => {
  it('is a service by project, and changes no name by image', () => {
    const inspected = recordedInspectResponse()
    inspected.Config.ExposedPorts = { '80/tcp': {}, 80: {}, 9000: {} }
    const { exposed, bareExposed } = containerFromInspect(inspected)
    const containers = [
      { ...container('a/b', 'nginx', '', { isPrivate: true }), exposed, bareExposed: bareExposed ?? [] },
    ]
    assert.deepEqual(namesOf(containers), ['a-b:80', 'a-b-9000:9000'])
    assert.deepEqual(namesOf(containers, { naming: 'image' }), ['nginx:80'])
  })
})

describe('one check for all ports', () => {
  const checks = (env: string, ports: string) =>
    withSettings([env], ports).services.map(({ Checks: [check] }) => check?.HTTP ?? check?.TCP)

  it('asks each port in a way that can pass', () => {
    assert.deepEqual(checks('SERVICE_CHECK_HTTP=/', '22 80 443'), [
      '10.0.0.5:22',
      'http://10.0.0.5:80/',
      '10.0.0.5:443',
    ])
    assert.deepEqual(checks('SERVICE_CHECK_TCP=true', '51820/udp 51821'), [undefined, '10.0.0.5:51821'])
    assert.deepEqual(checks('SERVICE_CHECK_TCP=true', '53 53/udp'), ['10.0.0.5:53', '10.0.0.5:53'])
  })

  it('is taken as it stands where it names the port, or no other port could be meant', () => {
    assert.deepEqual(checks('SERVICE_443_CHECK_HTTP=/', '80 443'), [undefined, 'http://10.0.0.5:443/'])
    assert.deepEqual(checks('SERVICE_CHECK_HTTP=/', '8443'), ['http://10.0.0.5:8443/'])
  })
})

describe('the default check', () => {
  const checks = (image: string, ports: string, more: Partial<Container> = {}) =>
    desired([container('a/b', image, ports, more)], { hasDefaultChecks: true }).services.flatMap(({ Checks }) =>
      Checks.map(({ CheckID = '', TCP }) => (CheckID.endsWith(':port') ? TCP : 'another')),
    )

  it('is for ports of TCP that nothing else checks', () => {
    assert.deepEqual(checks('x', '53/udp 80 443'), ['10.0.0.5:80', '10.0.0.5:443'])
    assert.deepEqual(checks('x', '80 443', { env: ['SERVICE_443_CHECK_TCP=false'] }), ['10.0.0.5:80'])
    assert.deepEqual(checks('x', '80', { env: ['SERVICE_CHECK_HTTP=/'] }), ['another'])
    assert.deepEqual(checks('x', '80', { health: { status: 'healthy', output: '' } }), [])
  })

  it('is not for servers that lock out clients which say nothing', () => {
    assert.deepEqual(checks('gitea', '22 3000 3306'), ['10.0.0.5:3000'])
    for (const image of ['mysql', 'mariadb:11', 'lscr.io/linuxserver/mariadb', 'percona/percona-server:8@sha256:0a'])
      assert.deepEqual(checks(image, '3307'), [], image)
    assert.deepEqual(checks('prom/mysqld-exporter', '9104'), ['10.0.0.5:9104'])
  })
})

describe('settings as people type them', () => {
  const check = (...env: string[]) => {
    const { CheckID: _, ...rest } =
      withSettings(env.map((each) => `SERVICE_CHECK_${each}`)).services[0]?.Checks[0] ?? {}
    return rest
  }

  it('mean no with false, 0, no and off', () => {
    for (const no of ['false', '0', 'No', '"off"']) {
      assert.deepEqual(check(`TCP=${no}`, `GRPC=${no}`, `HTTP=${no}`), {})
      assert.deepEqual(check('HTTPS=true', `TLS_SKIP_VERIFY=${no}`), { HTTP: 'https://10.0.0.5:80/', Interval: '10s' })
      assert.equal(
        withSettings([`SERVICE_IGNORE=${no}`, `SERVICE_ENABLE_TAG_OVERRIDE=${no}`]).services[0]?.EnableTagOverride,
        false,
      )
    }
  })

  it('count without quotes, with seconds for a bare number, and with the path of a URL', () => {
    const [service] = withSettings([
      'SERVICE_NAME="web"',
      'SERVICE_TAGS="blue, small"\r',
      'SERVICE_IP=10.0.0.9/24',
    ]).services
    assert.deepEqual([service?.Name, service?.Tags, service?.Address], ['web', ['blue', 'small'], '10.0.0.9'])
    assert.deepEqual(
      check('HTTP="http://localhost:80/health"', 'INTERVAL=5', 'DEREGISTER_AFTER=1d', 'INITIAL_STATUS=Passing'),
      {
        ...{
          HTTP: 'http://10.0.0.5:80/health',
          Interval: '5s',
          Status: 'passing',
          DeregisterCriticalServiceAfter: '86400s',
        },
      },
    )
  })

  it('cost no service where they cannot be read, and are named in a warning', () => {
    const env = [
      'SERVICE_CHECK_TCP=1',
      'SERVICE_CHECK_INTERVAL=soon',
      'SERVICE_IP=0.0.0.0',
      'service_name=x',
      'SERVICE_TAG=a',
      'SERVICE_TAGS=a b',
    ]
    const { services, warnings } = withSettings(env)
    assert.deepEqual(
      services.map(({ Address, Checks }) => [Address, Checks[0]?.Interval]),
      [['10.0.0.5', '10s']],
    )
    assert.equal(warnings.length, 5)
    matchSnapshot(warnings)
  })
})

describe('sites of one image', () => {
  const site = (name: string) =>
    container(name, 'nginx', '80', { labels: { [`traefik.http.routers.${name}.rule`]: `Host(\`${name}\`)` } })
  const hidden = container('hidden', 'nginx', '80', { labels: { 'traefik.enable': 'false' } })
  const tags = (containers: Container[], rules = {}) =>
    desired(containers, rules).services.map(({ Tags }) => Tags.slice(-2))
  const addressTag = 'rollcall.address=10.0.0.5:80'

  it('have a service each at Traefik, once the cluster names by project', () => {
    assert.deepEqual(
      tags([site('blog'), site('forum')]),
      ['blog', 'forum'].map((name) => [`traefik.http.services.${name}.loadbalancer.server.port=`, addressTag]),
    )
    assert.deepEqual(tags([site('blog')], { naming: 'both' }), [
      ['traefik.http.routers.blog.rule=Host(`blog`)', addressTag],
    ])
  })

  it('are not hidden by the label of another container, on this host or elsewhere', () => {
    assert.deepEqual(tags([hidden]), [['traefik.enable=false']])
    assert.deepEqual(tags([site('blog'), hidden])[1], [])
    assert.deepEqual(tags([hidden], { claims: { ...projectRules.claims, isRouted: () => true } }), [[]])
  })
})

describe('sites behind a Traefik of their own host', () => {
  it('are one line of information and no warning, and `explain` says what another host needs', async () => {
    const rules = { labels: projectRules.labels, prefix: 'SERVICE_' }
    const bench = new Bench({ rules })
    const site = (name: string) => bench.engine.run(name, 0, { published: [], labels: { 'traefik.enable': 'true' } })
    site('blog')
    site('forum')
    await bench.pass(100)
    site('shop')
    await bench.pass(100)
    assert.equal(bench.lines.length, 2)
    assertMentions(bench.lines[1], /^info: /, 2)
    matchSnapshot(bench.lines[1])
    matchSnapshot(explanation('shop', bench.registrator.lastResult!, rules)?.at(-1))
  })
})

describe('two projects in the private network', () => {
  const inside = (place: string) => container(place, place, '80', { isPrivate: true })
  const shared = (containers: Container[]) =>
    desired(containers).services.flatMap(({ Name, Meta }) =>
      Meta['registrator-shared-alias'] ? `${Name} ${Meta['registrator-shared-alias']}` : [],
    )

  it("are reported where one may reach the other's db, and not for services that nobody asks for by that name", () => {
    assert.deepEqual(shared([inside('blog/web'), container('blog/db', 'x', ''), inside('forum/db')]), ['blog-web db'])
    assert.deepEqual(shared([inside('blog/web'), container('blog/db', 'x', ''), inside('forum/web')]), [])
  })
})
