/** scripts/join.sh --projects on three engines: unedited Compose files, split over hosts. host3 has userns-remap. */
import assert from 'node:assert/strict'
import { type HostName, names, skipAfterFailure, until } from './hosts.ts'
import { PrivateHosts } from './private-hosts.ts'
import { startPublicResolver } from './public-resolver.ts'
import { SplitProjects } from './split-projects.ts'

const network = new PrivateHosts('projects')
const { hosts } = network
const projects = new SplitProjects(network)

describe('Compose projects that span hosts', () => {
  skipAfterFailure()
  let resolver: { kill(): void } | undefined
  const shown = () =>
    hosts.try('host1', 'docker exec rollcall-registry-1 registry network -token-file=/data/security/tokens/agent')
      .output
  const addresses = () =>
    new Map(
      [...shown().matchAll(/^ {2}host\d +(\S+) +(10\.212\.\S+)$/gm)].map(([, name, address]) => [
        name as string,
        address as string,
      ]),
    )
  /** On host1. */
  const found = (name: string, environment = '') => {
    const { stdout } = hosts.try('host1', `docker exec ${environment} blog-web-1 getent ahostsv4 ${name}`)
    return [...stdout.matchAll(/^(\S+) +STREAM/gm)].map(([, address]) => address).sort()
  }

  before(async () => {
    network.up({ host3: { 'userns-remap': 'daemon' } })
    resolver = await startPublicResolver(hosts.set, '10.0.77.1')
    for (const host of names) hosts.type(host, 'echo nameserver 10.0.77.1 >/etc/resolv.conf')
    // Older engines need no setting.
    if (hosts.engineRelease() < 28) {
      hosts.configure('host1', {})
      hosts.hosts('restart', 'host1')
    }
  })
  after(() => {
    resolver?.kill()
    network.down()
  })

  it('are refused in an open cluster, and under names that Compose does not give', () => {
    for (const [words, reason] of [
      ['--network --insecure --projects blog', /--projects: this cluster is open, .* Add --secure/],
      ['--secure --projects blog', /add --network/],
      [
        '--secure --network --projects "blog my.shop"',
        /expected names as "docker compose ls" shows them, received "my\.shop"/,
      ],
    ] as const) {
      const { code, output } = hosts.try('host1', network.script('host1', `join.sh ${words}`))
      assert.match(output, reason)
      assert.equal(code, 1)
    }
    assert.equal(hosts.type('host1', 'docker ps -aq'), '')
  })

  it('work, each with its own database and cache', async () => {
    await network.join(`--projects "${projects.projects.join(' ')}"`)
    await projects.start()
    await projects.untilAllAnswer('at first')
    assert.deepEqual(found('server.example'), ['10.0.77.1'])
  })

  it("reach no other project's parts, by name or by address", async () => {
    const all = addresses()
    assert.equal(all.size, 30)
    // With a network of its own alone; with one that others share; with the network rollcall.
    for (const project of ['blog', 'wiki', 'zoo']) {
      const answers = await projects.reached(project, [
        ...all.values(),
        'forum-db-1',
        'papers-redis',
        'postgres.internal',
      ])
      const own = ['cache', 'cache', 'db', 'db'].map((part) => `${project}/${part}`)
      assert.deepEqual(answers.filter((answer) => answer !== '').sort(), own)
    }
  })

  it('find all instances of a service, also over TCP, and say that two hosts have it', async () => {
    await projects.compose('host3', 'blog', 'up -d --no-deps db')
    await until('both are found', () => found('db').length === 2)
    assert.deepEqual(found('db', '-e RES_OPTIONS=use-vc'), found('db'))
    assert.match(shown(), /db is on host2 and host3: .*--no-deps.*--scale db=0/)
    const explained = hosts.type('host1', 'docker exec rollcall-registrator-1 registrator explain blog-web-1')
    assert.match(explained, /db leads to blog-db-1 on host2 \(10\.212\.\S+\), blog-db-1 on host3 /)
    await projects.compose('host3', 'blog', 'rm -sf db')
    await until('one is found', () => found('db').length === 1)
  })

  it('name a container whose options keep single words from the host', async () => {
    await network.type(
      'host1',
      `docker compose -p blog -f - up -d <<'END'
        services: { dotted: { image: node:24-bookworm-slim, init: true, command: [sleep, infinity], dns_opt: ['ndots:1'] } }
END`,
    )
    await until('it is named', () => /blog-dotted-1 on host1: with the option ndots/.test(shown()))
    assert.equal(hosts.try('host1', 'docker exec blog-dotted-1 getent ahostsv4 db').stdout, '')
    hosts.type('host1', 'docker rm -f blog-dotted-1')
  })

  it('keep their addresses when they are made anew', async () => {
    const before = addresses().get('blog-db-1')
    await projects.compose('host2', 'blog', 'up -d --no-deps --force-recreate db')
    await until(
      'it answers there',
      async () => `${await projects.reached('blog', [`${before}`])}` === 'blog/db,blog/db',
    )
  })

  it('find all other names while the program is killed, and their own when it is back', async () => {
    hosts.type('host1', 'docker kill rollcall-network-1')
    await until('the registry is asked', () => found('server.example').length === 1 && found('db').length === 0)
    const ports = () => hosts.type('host1', 'iptables-save | grep "^-A ROLLCALL-P-LISTENER"')
    const former = ports()
    hosts.type('host1', 'docker start rollcall-network-1')
    await until('db is found', () => found('db').length === 1)
    // Conntrack leads some questions to the former ports.
    assert.equal(ports(), former)
    await projects.untilAllAnswer('afterwards')
    assert.deepEqual(
      (await projects.answers('ever')).answers.filter(({ isForeign }) => isForeign),
      [],
    )
  })

  it('leave nothing in the kernel of a host that takes them back, leaves the network, or the cluster', async () => {
    const traces = (host: HostName, pattern: string) =>
      hosts.try(host, `{ iptables-save; ip route; ls /proc/net/xt_recent; } 2>&1 | grep -E '${pattern}'`).stdout
    const ofProjects = 'ROLLCALL-P-|10\\.212\\.|^rollcall$'
    assert.notEqual(traces('host2', ofProjects), '')
    await Promise.all([
      network.type('host2', network.script('host2', 'join.sh --projects ""')),
      network.type('host3', network.script('host3', 'join.sh --no-network')),
    ])
    await until('host2 has nothing of them', () => traces('host2', ofProjects) === '')
    assert.equal(traces('host3', `ROLLCALL|${ofProjects}`), '')
    await until('host1 is alone with them', () => /Only host1 has named it/.test(shown()) && found('db').length === 0)
    assert.notEqual(traces('host1', ofProjects), '')
    await network.type('host1', `docker rm -f zoo-web-1; ${network.script('host1', 'leave.sh --yes')}`)
    assert.equal(traces('host1', `ROLLCALL|${ofProjects}`), '')
  })
})
