import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { type Changes, exited, mounted, needs, reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { containerMarks, dockerCheckId, drainingOutput } from '../../api/container-meta.ts'
import { projectMeta } from '../../api/projects.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps, projectShapeSteps } from '../cluster-status.ts'
import { projectStateSteps } from '../projects/project-state.ts'
import { whatIfSteps } from '../what-if.ts'
import { reportedProblems } from './reported-problems.ts'

const hosts = ['golden', 'host2', 'host3']
const usual: Record<string, Changes> = {
  'golden/nginx': { ports: ['80->80/tcp'], ...needs('lookup', 'web') },
  'host2/web': needs('lookup', 'db', 'redis'),
  'host2/redis': {},
  'host2/migrate': { ...exited('finished'), ...needs('lookup', 'db') },
  'host3/web': needs('lookup', 'db', 'redis'),
  'host3/db': mounted('my_shop_data'),
}

/** The usual project with changes by `HOST/SERVICE`; null removes a container. */
function shop(changes: Record<string, Changes | null> = {}) {
  const reader = new PageReader()
  reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive' })
  const report = (node: string, isConfirmed = true) => {
    const containers = Object.keys({ ...usual, ...changes })
      .filter((key) => key.startsWith(`${node}/`) && changes[key] !== null)
      .map((key) => reported(key.slice(node.length + 1), { ...usual[key], ...changes[key] }))
    reader.node.apply({ type: 'containers.update', node, projects: ['my_shop'], isConfirmed, containers, removed: [] })
  }
  for (const name of hosts) reader.register({ name, services: [{ name: 'rollcall-network' }] })
  for (const name of hosts) report(name)
  const status = () => [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  return {
    ...{ reader, report, status },
    titles: () => status().Problems.map(({ Status, Title }) => `${Status}: ${Title}`),
    project: () => [...projectShapeSteps(reader.api, 0)].at(-1)![0]!,
    whatIf: (...gone: string[]) =>
      [...whatIfSteps(reader.api, gone, 0)].at(-1)!.Services.map(({ Name, Elsewhere }) => `${Name}:${Elsewhere}`),
    notified: () => reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options),
  }
}

const stopped = exited('stopped')
const created: Changes = { state: 'created', health: '' }
const unhealthy: Changes = { health: 'unhealthy' }
const allStopped = Object.fromEntries(Object.keys(usual).map((key) => [key, stopped]))
const dbIsDown = 'critical: my_shop-db is down'

describe('a rolling update', () => {
  /** Registers web on host2, and next to it an instance whose container the host leaves out of its report. */
  const updating = (name: string, output: string, project = shop()) => {
    const checks = [{ id: dockerCheckId('other'), status: 'critical', output }]
    const services = [
      { name, id: 'web', meta: { [containerMarks.container]: reported('web').id } },
      { name, id: 'other', meta: { [containerMarks.container]: 'f'.repeat(64) }, checks },
    ]
    project.reader.register({ name: 'host2', services })
    return project
  }

  for (const [phase, output] of Object.entries({ 'has just been registered': '', 'is stopping': drainingOutput })) {
    it(`is no problem while an instance ${phase}`, () => {
      for (const name of ['my-shop-web', 'own-name']) assert.deepEqual(updating(name, output).titles(), [])
    })

    it(`is a problem if the instance ${phase} for more than ten minutes`, () => {
      const project = updating('my_shop-web', output)
      const { api, node } = project.reader
      const clock = { ...node.options.clock, wall: () => node.options.clock.wall() + 11 * 60_000 }
      const { Problems } = [...clusterStatusSteps(api, { ...node.options, clock })].at(-1)!
      assertMentions(Problems[0]?.Title ?? '', 'my_shop-web on host2')
    })

    it(`does not excuse an instance outside of projects that ${phase}`, () => {
      assertMentions(
        updating('own-name', output, shop({ 'host2/web': null, 'host3/web': null })).titles(),
        'own-name on host2',
      )
    })
  }
})

describe('a multi-host project', () => {
  const harmless: Record<string, Record<string, Changes | null>> = {
    'stateless replicas and a finished job': {},
    'a job that another service lists in depends_on': { 'host2/web': needs('started', 'migrate') },
    "a running job that fails its image's health check": {
      'host2/migrate': reported('migrate', unhealthy),
      'host2/web': { ...created, ...needs('completed', 'migrate') },
    },
    'a finished job that publishes a port': { 'golden/certbot': { ...exited('finished'), ports: ['->80/tcp'] } },
    'a labelled job that runs on two hosts with data': {
      'host2/backup': { isJob: true, ...mounted('/backups') },
      'host3/backup': { isJob: true, ...mounted('/backups'), ...exited('finished'), state: 'restarting' },
    },
    'a container in a deployment': { 'host3/db': { ...created, phase: 'changing' } },
    'a container that waits for its first health check': { 'host3/db': { health: 'starting' } },
    'a replica that waits for a migration': { 'host2/web': { ...created, phase: 'stalled' } },
    'a stopped service that nothing needs': { 'host3/worker': stopped },
    'a failed container of docker compose run': { 'host3/shell': { ...exited('crashed', 1), isOneOff: true } },
    'all containers stopped': allStopped,
    'no containers': Object.fromEntries(Object.keys(usual).map((key) => [key, null])),
    'labelled data on two hosts': { 'host2/db': { ...mounted('my_shop_data'), hasDataPerHost: true } },
    'read-only mounts on two hosts': {
      'host2/web': mounted('/srv/conf', false),
      'host3/web': mounted('/srv/conf', false),
    },
    "Docker's socket on two hosts": {
      'host2/web': mounted('/var/run/docker.sock'),
      'host3/web': mounted('/var/run/docker.sock'),
    },
  }
  for (const [situation, changes] of Object.entries(harmless)) {
    it(`has no problem with ${situation}`, () => assert.deepEqual(shop(changes).titles(), []))
  }

  const faults: Record<string, [Record<string, Changes | null>, string]> = {
    'a killed database': [{ 'host3/db': exited('killed', 137) }, dbIsDown],
    'a database without memory': [{ 'host3/db': exited('out-of-memory', 137) }, dbIsDown],
    'a stopped database': [{ 'host3/db': stopped }, dbIsDown],
    'a paused database': [{ 'host3/db': { state: 'paused', health: '' } }, dbIsDown],
    'a database that has exited with status 0': [{ 'host3/db': exited('finished') }, dbIsDown],
    'an unhealthy database': [{ 'host3/db': unhealthy }, dbIsDown],
    'a restart loop': [{ 'host3/db': { health: 'starting', phase: 'looping', restarts: 5 } }, dbIsDown],
    'a database that is not ready after an outage': [
      { 'host3/db': { health: 'starting', phase: 'recovering' } },
      'critical: my_shop-db is not ready yet',
    ],
    'a stopped database with unhealthy clients': [
      { 'host3/db': stopped, 'host2/web': unhealthy, 'host3/web': unhealthy, 'golden/nginx': unhealthy },
      dbIsDown,
    ],
    'a crashed service that nothing needs': [
      { 'host3/worker': exited('crashed', 1) },
      'critical: my_shop-worker is down',
    ],
    'a failed migration that holds up a deployment': [
      {
        'host2/migrate': exited('crashed', 3),
        'host2/web': { ...created, phase: 'stalled', ...needs('completed', 'migrate') },
        'host3/web': null,
      },
      'critical: my_shop-migrate has failed',
    ],
    'a project that ended with Docker': [{ ...allStopped, 'host3/db': exited('interrupted') }, dbIsDown],
    'a stopped proxy': [{ 'golden/nginx': stopped }, 'critical: my_shop-nginx is down'],
    'a stopped server on the host of a proxy': [
      { 'golden/api': { ...stopped, ports: ['8000/tcp'] } },
      'warning: my_shop-api is stopped',
    ],
    'a server on the host of a proxy, which is not ready after an outage': [
      { 'golden/api': { health: 'starting', phase: 'recovering' } },
      'critical: my_shop-api is not ready yet',
    ],
    'one crashed replica': [{ 'host2/web': exited('crashed', 1) }, 'warning: 1 of 2 containers of my_shop-web is down'],
    'a volume on two hosts': [
      { 'host2/db': mounted('my_shop_data') },
      'critical: my_shop-db has separate data on host2 and host3',
    ],
    'a writable bind mount on two hosts': [
      { 'host2/web': mounted('/srv/uploads'), 'host3/web': mounted('/srv/uploads') },
      'critical: my_shop-web has separate data on host2 and host3',
    ],
    'a stopped database that hides the moved database': [
      { 'host2/db': mounted('my_shop_data'), 'host3/db': stopped },
      'critical: my_shop-db-1 on host3 hides my_shop-db on host2',
    ],
  }
  for (const [situation, [changes, title]] of Object.entries(faults)) {
    it(`has one problem with ${situation}`, () => {
      const { titles, status, project } = shop(changes)
      assert.deepEqual(titles(), [title])
      assert.equal(project().Status, title.split(':')[0])
      const { Detail, Next } = status().Problems[0]!
      matchSnapshot(`${project().Summary}\n${Detail}\n${Next.Node}: ${Next.Command}`)
    })
  }

  it('never advises starting one of several copies of a database', () => {
    for (const db of [stopped, { state: 'paused', health: '' } as const, exited('interrupted')]) {
      const { status, reader } = shop({ 'host2/db': { ...mounted('my_shop_data'), ...db } })
      const advice = () =>
        status()
          .Problems.map(({ Next }) => Next.Command)
          .join()
      assert.doesNotMatch(advice(), /docker (start|unpause)/)
      reader.register({ name: 'host3', serfHealth: 'critical' })
      assert.doesNotMatch(advice(), /docker (start|unpause)/)
    }
  })

  it('reports two running copies of a database, whatever else is wrong with it', () => {
    for (const changes of [{ 'golden/db': stopped }, { 'host3/db': unhealthy }]) {
      assertMentions(shop({ 'host2/db': mounted('my_shop_data'), ...changes }).titles(), 'separate data')
    }
  })

  it('reports a fault of services that depend on each other', () => {
    const { titles } = shop({
      'host3/db': { ...unhealthy, ...needs('lookup', 'redis') },
      'host2/redis': { ...unhealthy, ...needs('lookup', 'db') },
    })
    assert.deepEqual(titles(), [dbIsDown, 'critical: my_shop-redis is down'])
  })

  it('has one problem for a container that is also registered, and none while Compose stops that container', () => {
    const register = ({ reader, report }: ReturnType<typeof shop>, output: string) => {
      const meta = { 'registrator-container': reported('nginx').id.padEnd(64, '0') }
      reader.register({
        name: 'golden',
        services: [{ name: 'my-shop-nginx', meta, checks: [{ id: 'docker', status: 'critical', output }] }],
      })
      report('golden')
    }
    const [failing, stopping] = [shop({ 'golden/nginx': unhealthy }), shop()]
    register(failing, 'no answer')
    register(stopping, drainingOutput)
    assert.deepEqual([failing.titles(), stopping.titles()], [['critical: my_shop-nginx is down'], []])
    assert.deepEqual(stopping.whatIf('golden'), ['my-shop-nginx:'])
  })

  it('loses a host as one problem, which lasts until the services there are ready', () => {
    const changes: Record<string, Changes> = { 'host2/web': unhealthy }
    const { reader, report, status, project, notified } = shop(changes)
    const warning = {
      name: 'rollcall-network',
      checks: [{ id: 'tunnels', status: 'warning', output: 'host3 is down' }],
    }
    reader.register({ name: 'host2', services: [warning] })
    reader.register({ name: 'host3', serfHealth: 'critical' })
    const { Problems } = status()
    assert.deepEqual(
      Problems.map(({ ID }) => ID),
      ['silent/hosts/host3'],
    )
    assertMentions(Problems[0]?.Detail, 'my_shop-db', 'my_shop-web-1 on host2')
    assert.doesNotMatch(Problems[0]?.Detail ?? '', /rollcall-network/)
    const db = project().Services.find(({ Name }) => Name === 'db')!
    assert.deepEqual(
      [db.Status, db.Ready, db.Problem, db.Containers[0]?.State, db.Containers[0]?.Health],
      ['unknown', 0, true, 'unknown', ''],
    )
    const ids = () => notified().cluster.map(({ id }) => id)
    reader.register({ name: 'host3' })
    assert.deepEqual(
      [status().Problems.map(({ ID }) => ID), ids()],
      [['unreported/hosts/host3'], ['silent/hosts/host3']],
    )
    reader.register({ name: 'host2', services: [{ ...warning, checks: [{ id: 'tunnels', status: 'passing' }] }] })
    changes['host3/db'] = { health: 'starting', phase: 'booting' }
    report('host3')
    assert.deepEqual([status().Problems[0]?.Service, ids()], ['my_shop-db', ['silent/hosts/host3']])
  })

  it('has one problem for a server that is missing after a power cut, before the catalog marks the server as failed', () => {
    const { reader, report, status } = shop()
    reader.register({ name: 'host3', services: [{ id: 'consul', name: 'consul', port: 8300 }] })
    report('host3', false)
    reader.setServers({ golden: 'alive', host2: 'alive' })
    const peers = [...reader.api.peers(), '10.0.0.9:8300']
    Object.assign(reader.api, { peers: () => peers })
    assert.deepEqual(
      status().Problems.map(({ ID }) => ID),
      ['unreported/hosts/host3'],
    )
  })

  it('notes that only one host lists it, unless hosts are hidden from the reader', () => {
    const reader = new PageReader()
    reader.register({
      name: 'golden',
      services: [{ name: 'rollcall-network', meta: projectMeta(['my_shop'], []).meta }],
    })
    const { hosts } = completed(clusterStateSteps(reader.api))
    const notes = (hidesHosts: boolean) =>
      completed(projectStateSteps(hosts, [], { hasLeader: true, hidesHosts }))[0]?.notes
    assertMentions(notes(false), 'Only golden')
    assert.deepEqual(notes(true), [])
  })

  it('is unknown without a leader', () => {
    const { reader, project } = shop()
    Object.assign(reader.api, { leader: () => '' })
    assert.equal(project().Status, 'unknown')
  })

  it('loses with a host the services that no other host is known to run', () => {
    assert.deepEqual(shop().whatIf('host3'), ['my_shop-db:', 'my_shop-web:host2'])
    assert.deepEqual(shop().whatIf('host2'), ['my_shop-redis:', 'my_shop-web:host3'])
    assert.deepEqual(shop({ 'host2/web': { health: 'starting' } }).whatIf('host3'), ['my_shop-db:', 'my_shop-web:'])
    assert.deepEqual(shop({ 'host2/db': mounted('my_shop_data') }).whatIf('host3'), [
      'my_shop-db:',
      'my_shop-web:host2',
    ])
    assert.deepEqual(shop(allStopped).whatIf('host3'), [])
    const outdated = shop()
    outdated.report('host2', false)
    assert.deepEqual(outdated.whatIf('host3'), ['my_shop-db:', 'my_shop-web:'])
  })

  it('lists failed lookups, which are a problem only if the service has no container', () => {
    const facts = { project: 'my_shop', name: 'db', clients: 'my_shop-web-1', times: '10', persistent: 'true' }
    const notices = [
      { kind: 'project-lookup', subject: 'my_shop/db', service: 'my_shop-db', reason: '', since: 0, facts },
    ]
    const found = [{}, stopped, null].map((db) => {
      const { reader, status, titles, project } = shop({ 'host3/db': db })
      reader.node.apply({ type: 'notices.set', node: 'host2', source: 'program/network-lookups', notices })
      assert.equal(project().Status, titles().length === 0 ? 'passing' : 'critical')
      return { titles: titles(), names: status().MissingNames?.map(({ Name, Text }) => `${Name}: ${Text}`) }
    })
    assert.deepEqual(
      found.map(({ titles, names }) => [titles, names?.length]),
      [
        [[], 0],
        [[dbIsDown], 1],
        [[dbIsDown], 1],
      ],
    )
    matchSnapshot(found.flatMap(({ names }) => names))
  })

  it('has the containers of a host without a report, without their health', () => {
    const { reader, project, whatIf, titles } = shop({ 'host3/db': null })
    const container = (name: string, service: string, isRunning: boolean) => ({
      ...{ host: 'old', project: 'my_shop', name, isRunning, address: '', nameFault: undefined },
      networks: [{ name: 'my_shop_default', aliases: [service], isInternal: false }],
    })
    const { meta } = projectMeta(
      ['my_shop'],
      [container('my_shop-db-1', 'db', true), container('my_shop-init-1', 'init', false)],
    )
    reader.setServers({ golden: 'alive', host2: 'alive', host3: 'alive', old: 'alive' })
    reader.register({ name: 'old', services: [{ name: 'rollcall-network', meta }] })
    assert.deepEqual(
      [whatIf('old'), titles(), project().Hosts.at(-1)],
      [['my_shop-db:'], [], { Name: 'old', Report: 'basic' }],
    )
    assertMentions(project().Notes, 'old', 'not been reported')
  })
})
