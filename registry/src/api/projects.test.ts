import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { metadataError } from '../http/json/registration.ts'
import { destinationLines, projectOverviews } from './project-text.ts'
import { destinationsOf, mayTalk, type ProjectContainer, projectMeta, readProjects } from './projects.ts'

let addresses = 0
/** @param networks those that end with `!` are internal */
function container(
  host: string,
  service: string,
  networks = ['default'],
  more: Partial<ProjectContainer> = {},
): ProjectContainer {
  const { project = 'blog' } = more
  return {
    ...{ host, project, name: `${project}-${service}-1`, isRunning: true, nameFault: undefined },
    address: `10.212.${2 + (addresses >> 8)}.${addresses++ & 255}`,
    networks: networks.map((name) => ({
      name: name.replace('!', ''),
      aliases: [service],
      isInternal: name.endsWith('!'),
    })),
    ...more,
  }
}
const stopped = { isRunning: false, address: '' }

describe('projects that span hosts', () => {
  it('200 containers with two networks each fit into the Meta of a host, and come back as they were', () => {
    const networks = ['paperless-ngx-production_default', 'paperless-ngx-production_backend!']
    const containers = Array.from({ length: 200 }, (_, at) =>
      container('host1', `webserver${at}`, networks, {
        project: 'paperless-ngx-production',
        ...(at === 7 && { ...stopped, nameFault: 'ndots' }),
      }),
    )
    const { meta, leftOut } = projectMeta(['paperless-ngx-production', 'empty'], containers)
    assert.equal(leftOut, 0)
    assert.equal(metadataError({ ...meta, 'public-key': 'x' }), undefined)
    assert.deepEqual(readProjects('host1', meta), {
      host: 'host1',
      projects: ['paperless-ngx-production', 'empty'],
      containers,
    })
  })

  it('counts the containers that do not fit', () => {
    const { meta, leftOut } = projectMeta(
      ['blog'],
      Array.from({ length: 1000 }, (_, at) => container('host1', `web${at}`)),
    )
    assert.equal(metadataError({ ...meta, 'public-key': 'x' }), undefined)
    assert.ok(leftOut > 0)
    assert.equal(readProjects('host1', meta).containers.length, 1000 - leftOut)
  })

  it('reads no container of a project that its host has not named, and no address that is none', () => {
    const { containers } = readProjects('host1', {
      'projects-1': 'blog;forum db 10.212.2.1 - n=db;blog db -j - n=db n=$(x)',
    })
    assert.deepEqual(
      containers.map(({ project, address, networks }) => [project, address, networks.length]),
      [['blog', '', 1]],
    )
  })

  it('containers talk when they share project and network, and that is not internal', () => {
    const web = container('host1', 'web', ['front', 'back', 'inner!'])
    const others = [
      container('host2', 'db', ['back']),
      container('host2', 'db', ['back'], { project: 'forum' }),
      container('host2', 'db', ['other']),
      container('host2', 'db', ['inner!', 'other']),
      container('host2', 'db', ['back'], stopped),
    ]
    assert.deepEqual(
      others.map((each) => mayTalk(web, each)),
      [true, false, false, false, false],
    )
    assert.deepEqual(
      others.map((each) => destinationsOf(web, [each]).get('db')?.outcome),
      ['other-hosts', undefined, undefined, 'internal', 'stopped'],
    )
  })

  it('a name leads to all instances that run, unless the own host has it, even stopped', () => {
    const web = container('host1', 'web')
    const far = [container('host2', 'db'), container('host3', 'db'), container('host4', 'db', undefined, stopped)]
    assert.deepEqual(destinationsOf(web, far).get('db'), { outcome: 'other-hosts', containers: far.slice(0, 2) })
    const near = container('host1', 'db', undefined, stopped)
    assert.deepEqual(destinationsOf(web, [near, ...far]).get('db'), { outcome: 'own-host', containers: [near] })
  })

  it("a name resolves in the asker's first network that has it", () => {
    const far = [container('host2', 'db', ['front']), container('host3', 'db', ['back'])]
    const found = (...networks: string[]) =>
      destinationsOf(container('host1', 'web', networks), far).get('db')?.containers
    assert.deepEqual([found('front', 'back'), found('back', 'front')], [[far[0]], [far[1]]])
  })

  it('ids and further addresses displace no container from the Meta', () => {
    const plain = Array.from({ length: 700 }, (_, at) => container('host1', `web${at}`))
    const { meta, leftOut } = projectMeta(
      ['blog'],
      plain.map((each) => ({ ...each, id: '0123456789ab' })),
    )
    assert.equal(metadataError({ ...meta, 'public-key': 'x' }), undefined)
    const { containers } = readProjects('host1', meta)
    assert.deepEqual([leftOut, containers.map(({ id, ...rest }) => rest)], [0, plain])
    assert.deepEqual([containers[0]?.id, containers.at(-1)?.id], ['0123456789ab', undefined])
  })

  it('says where each name leads, and names a service that two hosts have', () => {
    const web = container('host1', 'web', undefined, { address: '10.212.2.1' })
    const first = [web, container('host1', 'db')]
    const second = [
      container('host2', 'db'),
      container('host2', 'cache', undefined, { address: '10.212.4.1' }),
      container('host2', 'mail', ['other']),
    ]
    const lines = destinationLines(web, [...first, ...second])
    assert.equal(lines.length, 4)
    assertMentions(lines, '10.212.2.1', 'blog-cache-1', '10.212.4.1', 'blog-db-1', 'docker compose rm -sf', 'mail')
    matchSnapshot(lines)
    const [blog, forum] = projectOverviews([
      { host: 'host2', projects: ['blog', 'forum'], containers: second },
      { host: 'host1', projects: ['blog'], containers: first },
    ])
    assertMentions(blog?.notes, 'db', 'host1', 'host2', '--no-deps', '--scale db=0')
    assertMentions(forum?.notes, 'host2')
    matchSnapshot([blog?.notes, forum?.notes])
  })
})

describe('the text of projects in Meta', () => {
  const app = container('host1', 'app', ['blog_admin', 'blog_front'], { address: '10.212.2.1' })
  const db = container('host1', 'db', ['blog_inner!'], { ...stopped, nameFault: 'ndots' })
  const expected = { host: 'host1', projects: ['blog', 'forum'], containers: [db, app] }

  it('keeps ids and further addresses', () => {
    const networks = app.networks.map((each, at) => (at === 0 ? each : { ...each, address: '10.212.2.2' }))
    const containers = [db, { ...app, id: '0123456789ab', networks }]
    const { meta } = projectMeta(expected.projects, containers)
    assert.deepEqual(readProjects('host1', meta), { ...expected, containers })
  })

  it('is read without ids and further addresses', () => {
    const text = 'blog forum;blog ~-db-1 stopped ndots ~_inner@db;blog ~-app-1 10.212.2.1 - ~_admin=app ~_front=app'
    assert.deepEqual(readProjects('host1', { 'projects-1': text }), expected)
  })
})
