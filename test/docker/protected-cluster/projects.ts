/** Unedited Compose files, split over the hosts. blog has its web application on host1 and its database on host2. */
import assert from 'node:assert/strict'
import { byEffort, fullEffort } from '../../effort.ts'
import { until } from '../hosts.ts'
import { linesMentioning } from '../matching-lines.ts'
import { hosts, isolatedProjects, lookUp, network, networkStatus, projects } from './cluster.ts'

const shown = () => networkStatus('host1').output
const addresses = () =>
  new Map(
    [...shown().matchAll(/^ {2}host\d +(\S+) +(10\.212\.\S+)$/gm)].map(([, name, address]) => [
      name as string,
      address as string,
    ]),
  )
const found = (name: string, environment = '') => lookUp('host1', `${environment} blog-web-1`, name)

export function projectTests(): void {
  it('work, each with its own database and cache', async () => {
    await projects.start()
    await projects.untilAllAnswer('at first')
    assert.deepEqual(found('server.example'), ['10.0.77.2'])
    assert.equal(linesMentioning(shown(), 'Redis Sentinel').length, 1)
  })

  it("reach no other project's parts, by name or by address", async () => {
    const all = addresses()
    assert.equal(all.size, 3 * projects.projects.length)
    const assertIsolated = async (project: string) => {
      const foreignNames = [
        project === 'zoo' ? 'wiki-db-1' : 'zoo-db-1',
        ...byEffort([], ['papers-redis', 'postgres.internal']),
      ]
      const answers = await projects.reached(project, [...all.values(), ...foreignNames])
      const own = ['cache', 'cache', 'db', 'db'].map((part) => `${project}/${part}`)
      assert.deepEqual(answers.filter((answer) => answer !== '').sort(), own)
    }
    await Promise.all(isolatedProjects.map(assertIsolated))
  })

  fullEffort.it('find all instances of a service, also over TCP, and say that two hosts have it', async () => {
    await projects.compose('host3', 'blog', 'up -d --no-deps db')
    await until('both are found', () => found('db').length === 2)
    assert.deepEqual(found('db', '-e RES_OPTIONS=use-vc'), found('db'))
    assert.equal(linesMentioning(shown(), 'host2', 'host3', '--no-deps', '--scale db=0').length, 1, shown())
    const explained = hosts.type('host1', 'docker exec rollcall-registrator-1 registrator explain blog-web-1')
    assert.equal(linesMentioning(explained, 'blog-db-1', 'host2', 'host3', ...found('db')).length, 1, explained)
    await projects.compose('host3', 'blog', 'rm -sf db')
    await until('one is found', () => found('db').length === 1)
  })

  fullEffort.it('name a container whose options keep single words from the host', async () => {
    await network.type(
      'host1',
      `docker compose -p blog -f - up -d <<'END'
        services: { dotted: { image: node:26-bookworm-slim, init: true, command: [sleep, infinity], dns_opt: ['ndots:1'] } }
END`,
    )
    await until('it is named', () => linesMentioning(shown(), 'blog-dotted-1', 'host1', 'ndots').length === 1)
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

  fullEffort.it('find all other names while the program is killed, and their own when it is back', async () => {
    hosts.type('host1', 'docker kill rollcall-network-1')
    await until('the registry is asked', () => found('server.example').length === 1 && found('db').length === 0)
    hosts.type('host1', 'docker start rollcall-network-1')
    await until('db is found', () => found('db').length === 1)
    assert.match(hosts.type('host1', 'iptables-save'), /^-A ROLLCALL-P-LISTENER -p udp .*:8656$/m)
    await projects.untilAllAnswer('afterwards')
    assert.deepEqual(
      (await projects.answers('ever')).answers.filter(({ isForeign }) => isForeign),
      [],
    )
  })
}
