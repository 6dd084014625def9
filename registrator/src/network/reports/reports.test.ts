import assert from 'node:assert/strict'
import type { ReportedContainer } from 'registry/container-reports'
import { container as composeContainer } from '../../../test/compose-containers.ts'
import { recordedInspectResponse } from '../../../test/daemon-double.ts'
import { addressLabels } from '../../address-claims.ts'
import { type Container, containerFromInspect } from '../../docker/container.ts'
import { containerFacts } from './container-facts.ts'
import { ContainerHistory, gracePeriod } from './container-history.ts'
import { FailedLookups } from './failed-lookups.ts'

const projects = ['my_shop']
const at = (seconds: number) => new Date(seconds * 1000).toISOString()
const container = (service: string, more: Partial<Container> = {}) =>
  composeContainer(`my_shop/${service}`, 'app:1', '', { id: service, startedAt: at(1), ...more })
const ended = (exitCode: number, more: Partial<Container['state']> = {}): Partial<Container> => ({
  state: { running: false, paused: false, exitCode, finishedAt: at(2), ...more },
})
const starting = (seconds: number): Partial<Container> => ({
  startedAt: at(seconds),
  health: { status: 'starting', output: '' },
})

/** Returns a function that shows containers after some time, and returns `state end phase` of the first. */
function watched(former: ReportedContainer[] = []) {
  const history = new ContainerHistory(() => projects)
  history.restore(former, 0)
  let now = 0
  const show = (elapsed: number, ...containers: Container[]) => {
    now += elapsed
    show.reports = history.update(containers, now)
    const [{ state, end, phase }] = show.reports as [ReportedContainer]
    return [state, end, phase].filter((word) => word !== '').join(' ')
  }
  show.reports = [] as ReportedContainer[]
  show.history = history
  return show
}

describe('the facts of a project container', () => {
  it('make the replacement of a finished job a job until it starts', () => {
    const labels = { 'rollcall.finished': 'true' }
    const created = container('import', { labels, ...ended(0), startedAt: '0001-01-01T00:00:00Z' })
    assert.equal(containerFacts(created, projects)?.isJob, true)
    assert.equal(containerFacts(container('import', { labels }), projects)?.isJob, false)
  })

  it('mark a port that is published on loopback', () => {
    const bindings = [{ address: '127.0.0.1', hostPort: 5432 }]
    const published = [{ containerPort: 5432, protocol: 'tcp' as const, bindings }]
    const { ports } = containerFacts({ ...container('db'), published }, projects)!
    assert.equal(ports[0], '127.0.0.1:5432->5432/tcp')
  })

  it('have its mounts and restarts, and no environment value or command', () => {
    const inspected = recordedInspectResponse()
    const Labels = container('db', { labels: { 'rollcall.data': 'Per-Host' } }).labels
    const Mounts = [
      { Type: 'volume', Name: 'my_shop_data', Source: '/var/lib/docker/volumes/x', Destination: '/data', RW: true },
      { Type: 'bind', Source: '/srv/conf', Destination: '/conf', RW: false },
      { Type: 'volume', Name: 'a'.repeat(64), Destination: '/log', RW: true },
      { Type: 'tmpfs', Destination: '/tmp', RW: true },
    ]
    const Config = { ...inspected.Config, Labels, Env: ['PASSWORD=hunter2'], Cmd: ['--password=hunter2'] }
    const docker = containerFromInspect({
      ...inspected,
      Name: '/0123456789ab_my_shop-db-1',
      RestartCount: 2,
      Mounts,
      Config,
    })
    const facts = containerFacts(docker, projects)!
    assert.deepEqual(
      [facts.name, facts.restarts, facts.hasDataPerHost, facts.ports],
      ['my_shop-db-1', 2, true, ['10000->6379/tcp']],
    )
    assert.deepEqual(
      facts.mounts.map(({ type, target, isWritable }) => `${type} ${target} ${isWritable}`),
      ['bind /conf false', 'volume /data true', 'anonymous /log true'],
    )
    assert.doesNotMatch(JSON.stringify(facts), /hunter2/)
    assert.equal(containerFacts(docker, ['wiki']), undefined)
  })

  it('have the ports of "expose" in the Compose file', () => {
    assert.deepEqual(containerFacts(container('app', { bareExposed: [8000] }), projects)?.ports, ['8000/tcp'])
  })

  for (const [labels, urls] of [
    [
      { 'a.rule': 'Host(`Shop.example`) || Host("www.shop.example")' },
      ['https://shop.example', 'https://www.shop.example'],
    ],
    [
      { 'a.rule': 'Host(`a.example`, `b.example`) && PathPrefix(`/api`)' },
      ['https://a.example/api', 'https://b.example/api'],
    ],
    [{ 'a.rule': 'Host(`a.example`)', 'a.entryPoints': 'web' }, ['http://a.example']],
    [{ 'a.rule': 'Host(`a.example`)', 'a.entrypoints': 'web', 'b.rule': 'Host(`a.example`)' }, ['https://a.example']],
    [{ 'a.rule': 'HostRegexp(`.+`) && !Host(`a.example`)', 'b.rule': 'Host(`<b>`)' }, []],
  ] as const) {
    it(`have the sites of ${JSON.stringify(labels)}`, () => {
      const entries = Object.entries(labels).map(([key, value]) => [`traefik.http.routers.${key}`, value])
      assert.deepEqual(containerFacts(container('web', { labels: Object.fromEntries(entries) }), projects)?.urls, urls)
    })
  }
})

describe('the history of a project container', () => {
  for (const [end, exitCode, state] of [
    ['stopped', 137, { end: 'stopped' }],
    ['stopped', 1, { end: 'stopped' }],
    ['finished', 0, { end: 'alone' }],
    ['crashed', 1, { end: 'alone' }],
    ['killed', 137, { end: 'alone' }],
    ['out-of-memory', 137, { end: 'alone', outOfMemory: true }],
    ['stopped', 143, {}],
    ['crashed', 255, {}],
  ] as const) {
    it(`calls status ${exitCode} with ${JSON.stringify(state)} ${end}, also after a restart of the reporter`, () => {
      const show = watched()
      show(0, container('db'))
      assert.equal(show(1, container('db', ended(exitCode, state))), `exited ${end} changing`)
      assert.equal(show(gracePeriod, container('db', ended(exitCode, state))), `exited ${end}`)
      assert.equal(watched(show.reports)(0, container('db', ended(exitCode))), `exited ${end}`)
    })
  }

  it('calls a container interrupted that ended when Docker was restarted, but not while only the reporter was away', () => {
    const show = watched()
    show(0, container('db'))
    const [down, reporter] = [
      container('db', ended(0)),
      (seconds: number) => composeContainer('network', 'network', '', { startedAt: at(seconds) }),
    ]
    assert.equal(watched(show.reports)(0, down, reporter(3)), 'exited interrupted')
    assert.equal(
      watched(show.reports)(0, down, reporter(3), composeContainer('agent', 'agent', '', { startedAt: at(1) })),
      'exited finished',
    )
    show(1, container('db', ended(0, { end: 'stopped' })))
    assert.equal(watched(show.reports)(0, down, reporter(3)), 'exited interrupted')
    show(gracePeriod, container('db', ended(0, { end: 'stopped' })))
    assert.equal(watched(show.reports)(0, down, reporter(3)), 'exited stopped')
  })

  it('lets a labelled job be restarted again and again', () => {
    const show = watched()
    const run = (restarts: number) =>
      container('cron', { restarts, startedAt: at(restarts + 1), labels: { 'rollcall.job': 'true' } })
    assert.deepEqual(new Set([0, 1, 2, 3, 4].map((restarts) => show(gracePeriod, run(restarts)))), new Set(['running']))
  })

  it('counts the grace period of a replacement from the end of its predecessor', () => {
    const show = watched()
    const next = container('web', {
      id: 'new',
      ...ended(0),
      startedAt: '0001-01-01T00:00:00Z',
      labels: { 'com.docker.compose.replace': 'web-1' },
    })
    show(0, container('web'))
    show(1, next, container('web'))
    assert.equal(show(10_000, next), 'created changing')
    assert.equal(show(gracePeriod, next), 'created stalled')
    assert.equal(show(1, container('web', { id: 'new', ...starting(20) })), 'running recovering')
  })

  it('continues an outage until the health check passes, but not a short restart', () => {
    const show = watched()
    const down = container('db', ended(0, { end: 'stopped' }))
    show(0, container('db'))
    show(1, down)
    assert.equal(show(1_000, container('db', starting(3))), 'running')
    show(1, down)
    show(gracePeriod, down)
    assert.equal(show(1, container('db', starting(4))), 'running recovering')
    assert.equal(show(1, container('db', { ...starting(4), health: { status: 'healthy', output: '' } })), 'running')
    assert.equal(watched(show.reports)(0, container('db', starting(4))), 'running')
    assert.equal(watched(show.reports)(0, container('db', starting(60))), 'running booting')
  })

  it('finds a restart loop, which ends when the container keeps running', () => {
    const show = watched()
    const run = (restarts: number) => container('web', { restarts, startedAt: at(restarts + 1) })
    assert.deepEqual(
      [0, 1, 2, 3].map((restarts) => show(gracePeriod, run(restarts))),
      ['running', 'running', 'running', 'running looping'],
    )
    assert.equal(watched(show.reports)(1, run(3)), 'running looping')
    assert.equal(show(30_000, run(3)), 'running')
    assert.equal(show(3_600_000, run(4)), 'running')
  })

  it('keeps dependencies over a deployment with --no-deps and a restart of the reporter, until the service is removed', () => {
    const labels = {
      'com.docker.compose.depends_on': 'migrate:service_completed_successfully:false,Cache:service_started:true',
    }
    const dependencies = ({ reports }: ReturnType<typeof watched>) =>
      reports[0]?.dependencies.map(({ service, kind }) => `${service} ${kind}`)
    const show = watched()
    show.history.noteLookup({ project: 'my_shop', service: 'web' }, 'db', 0)
    show(1, container('other'))
    show(1, container('web', { labels }))
    show.history.noteLookup({ project: 'my_shop', service: 'web' }, 'cache', 2)
    show(1, container('web', { id: 'new' }))
    const restarted = watched(show.reports)
    restarted(0, container('web', { id: 'new' }))
    assert.deepEqual(dependencies(restarted), ['Cache lookup', 'db lookup', 'migrate completed'])
    restarted(1, container('other'))
    restarted(gracePeriod, container('other'))
    restarted(1, container('web'))
    assert.deepEqual(dependencies(restarted), [])
  })
})

describe('the report of a replica that is being replaced', () => {
  const old = (more: Partial<Container> = {}) => container('web', { id: 'old', ...more })
  const next = (more: Partial<Container>) => container('web', { id: 'new', ...more })
  const overlapping = { labels: { [addressLabels.predecessor]: '' } }
  const reported = (...containers: Container[]) =>
    `${new ContainerHistory(() => projects).update(containers, 0).map(({ id }) => id)}`

  it('has the predecessor until it stops, and never a successor that fails beside it', () => {
    const failed = next({ ...overlapping, phase: 'starting', ...ended(1) })
    const ready = next({ ...overlapping, phase: 'ready' })
    const stopping = old({ phase: 'stopping' })
    assert.deepEqual(
      [reported(old(), failed), reported(old(), ready), reported(stopping, ready)],
      ['old', 'old', 'new'],
    )
    assert.deepEqual([reported(failed), reported(ready), reported(stopping)], ['', 'new', ''], 'on separate hosts')
  })

  it('has a successor that is not ready if its predecessor has stopped first', () => {
    const waiting = next({ phase: 'starting' })
    assert.equal(reported(old({ phase: 'stopping' }), waiting), 'old')
    assert.equal(reported(old({ phase: 'stopping', ...ended(0) }), waiting), 'new')
  })
})

describe('failed lookups of project containers', () => {
  const show = watched()
  show(0, container('web', { labels: { 'com.docker.compose.depends_on': 'db:service_started:false' } }))
  const [web] = show.reports as [ReportedContainer]

  it('are persistent only for a dependency that is missing for longer than a deployment takes', () => {
    const lookups = new FailedLookups()
    const ask = (now: number) => {
      for (const name of ['db', 'metadata']) lookups.record(web, name, now, now)
      return lookups.notices([web], now).map(({ subject, facts }) => `${subject} ${facts.persistent}`)
    }
    assert.deepEqual(ask(0), ['my_shop/db false', 'my_shop/metadata false'])
    assert.deepEqual(ask(gracePeriod), ['my_shop/db true', 'my_shop/metadata false'])
    lookups.forget('my_shop', 'db')
    assert.deepEqual(ask(gracePeriod + 1), ['my_shop/metadata false', 'my_shop/db false'])
    assert.deepEqual(lookups.notices([], gracePeriod + 2), [])
  })

  it('change their notices rarely, whatever a container asks for', () => {
    const lookups = new FailedLookups()
    const versions = new Set<string>()
    for (let query = 0; query < 5_000; query++) {
      lookups.record(web, query % 2 === 0 ? 'db' : `name${query}`, query * 100, 0)
      versions.add(JSON.stringify(lookups.notices([web], query * 100)))
    }
    assert.ok(versions.size < 30, `${versions.size} versions`)
  })
})
