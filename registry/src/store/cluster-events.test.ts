/** The log of cluster events: what makes one, what it says, and how the log stays short. */
import assert from 'node:assert/strict'
import { pack } from 'msgpackr/pack'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { bytesOf, check, EventLog, Log, node, service, session, sessionUuid } from '../../test/store/samples.ts'
import { startedCause, startingOutput } from '../api/container-meta.ts'
import type { CheckResult, ClusterEvent } from '../model.ts'
import type { Command } from './command.ts'
import { eventsFormat, newerApiFormat } from './migrations/log-levels.ts'

const minute = 60_000
const web = service('web', { port: 8080 })
const webCheck = (status: string, output = '') => check('web:up', { serviceId: 'web', status, output })
const serfHealth = (status = 'passing') => check('serfHealth', { status, output: `gossip says ${status}` })
const register = (checks: CheckResult[], more = {}): Command => ({
  type: 'catalog.register',
  node: node('host1'),
  checks,
  ...more,
})

describe('the log of cluster events', () => {
  it('has the verdict on the start of a container, good or bad, and not the wait for it', () => {
    const reported = (level: number, verdict: CheckResult) => {
      const log = new EventLog(level)
      log.report(register([webCheck('critical')], { service: web }))
      for (const each of [webCheck('critical', startingOutput), verdict]) log.report(register([each]))
      return log.events.flatMap(({ kind, status, cause }) => (kind === 'check-changed' ? `${status}: ${cause}` : []))
    }
    assert.deepEqual(reported(newerApiFormat, webCheck('passing', 'PONG')), [`passing: ${startedCause}`])
    assert.deepEqual(reported(newerApiFormat, webCheck('critical', 'refused')), ['critical: refused'])
    // As older builds, which apply the same log.
    assert.deepEqual(reported(newerApiFormat - 1, webCheck('passing', 'PONG')), [
      'passing: PONG',
      `critical: ${startingOutput}`,
    ])
  })

  it('tells when, where and why an instance came and went', () => {
    const log = new EventLog()
    log.report(register([serfHealth()]))
    log.report(register([webCheck('critical')], { service: web }), 'container web.0 started')
    const registered = log.last
    log.report({ type: 'catalog.deregister', node: 'host1', serviceId: 'web' }, 'container exited with code 137')
    const [gone, came, joined] = log.events
    assert.deepEqual(log.kinds, ['service-deregistered', 'service-registered', 'member-joined'])
    assert.deepEqual(came, {
      id: 2,
      index: registered,
      at: log.now - 1000,
      kind: 'service-registered',
      node: 'host1',
      service: 'web',
      instance: 'web',
      check: '',
      checkName: '',
      key: '',
      status: '',
      cause: 'container web.0 started',
      count: 1,
      since: log.now - 1000,
      by: '',
      acl: '',
      aclName: '',
    })
    assert.equal(gone?.cause, 'container exited with code 137')
    assert.equal(joined?.cause, 'gossip says passing')
    assert.equal(log.store.clusterEvents().index, log.last)
  })

  it('has nothing of a registration that changes nothing, of output alone, or of a refused command', () => {
    const log = new EventLog()
    log.report(register([webCheck('passing')], { service: web }))
    log.report(register([webCheck('passing', 'still well')], { service: web }))
    log.report(register([check('x', { serviceId: 'none' })]))
    log.report({
      type: 'txn',
      operations: [
        { type: 'service.delete', node: 'host1', id: 'web' },
        { type: 'kv.get', key: 'none' },
      ],
    })
    assert.deepEqual(log.kinds, ['service-registered'])
  })

  it('says what is new about an instance that was there already', () => {
    const log = new EventLog()
    log.report(register([], { service: web }))
    log.report(register([], { service: { ...web, port: 8081, tags: ['blue'] } }))
    assert.equal(log.kinds[0], 'service-changed')
    matchSnapshot(log.events[0]?.cause)
  })

  it('tells what becomes of a host, and counts what went with it', () => {
    const log = new EventLog()
    log.report(register([serfHealth()], { service: service('consul') }))
    for (const id of ['a', 'b']) log.report(register([], { service: service(id) }))
    log.report(register([serfHealth('critical')]), 'no answer')
    log.report(register([serfHealth()]))
    log.report({ type: 'catalog.deregister', node: 'host1' }, 'it left')
    const events = log.events.filter(({ kind }) => kind.startsWith('member'))
    assert.deepEqual(
      events.map(({ kind }) => kind),
      ['member-left'],
    )
    assertMentions(events[0]?.cause, 'it left', 2, /deregistered with it$/)
    assert.equal(log.events[0]?.count, 4)
  })

  it('tells the output of a check that turned, draining and maintenance', () => {
    const log = new EventLog()
    log.report(register([webCheck('passing')], { service: web }))
    log.report(register([webCheck('critical', 'connection refused')]))
    log.report(register([webCheck('passing', 'ok')]))
    log.report(register([webCheck('critical', 'The container is being stopped')]))
    const maintenance = check('_service_maintenance:web', { serviceId: 'web', status: 'critical', notes: 'new disk' })
    log.report(register([maintenance]))
    log.report({ type: 'catalog.deregister', node: 'host1', checkId: maintenance.id })
    assert.deepEqual(
      log.events.map(({ kind, status, service, cause }) => [kind, status, service, cause]),
      [
        ['maintenance-ended', '', 'web', ''],
        ['maintenance', '', 'web', 'new disk'],
        ['draining', 'critical', 'web', 'The container is being stopped'],
        ['check-changed', 'passing', 'web', 'ok'],
        ['check-changed', 'critical', 'web', 'connection refused'],
        ['service-registered', '', 'web', ''],
      ],
    )
  })

  it('tells of a new check once it has a result, and only if that is a failure', () => {
    const log = new EventLog()
    log.report(register([webCheck('critical'), check('other', { status: 'critical' })], { service: web }))
    log.report(register([webCheck('passing', 'ok')]))
    assert.deepEqual(log.kinds, ['service-registered'])
    log.report(register([check('other', { status: 'critical', output: 'no answer' })]))
    log.report(register([webCheck('critical')]))
    assert.deepEqual(
      log.events.map(({ check: id, cause }) => [id, cause]),
      [
        ['web:up', ''],
        ['other', 'no answer'],
        ['', ''],
      ],
    )
  })

  it('tells which keys a session lost, but not when its owner ended it', () => {
    const log = new EventLog()
    log.report(register([], { node: node('n1') }))
    const hold = (number: number, keys: string[]) => {
      log.begin(session(number, { name: `job ${number}` }))
      for (const key of keys) log.lock(key, sessionUuid(number))
    }
    hold(0, ['a'])
    log.report({ type: 'session.destroy', id: sessionUuid(0) })
    hold(1, ['a'])
    log.report({ type: 'session.expire', id: sessionUuid(1) })
    hold(2, ['1', '2', '3', '4', '5', '6', '7'])
    log.report({ type: 'catalog.deregister', node: 'n1' })
    const [rest, ...each] = log.events
    assert.deepEqual([rest?.key, rest?.count], ['', 3])
    assert.deepEqual(
      each.map(({ key }) => key),
      ['4', '3', '2', '1', 'a'],
    )
    matchSnapshot([rest?.cause, each.at(-1)?.cause])
  })

  it('folds what happens to one subject from the third time within ten minutes on, and keeps the last failure', () => {
    const log = new EventLog()
    log.report(register([webCheck('passing')], { service: web }))
    const turn = (status: string, after: number) =>
      log.report(register([webCheck(status, `${status} ${log.next}`)]), '', after)
    turn('critical', minute)
    const { since } = log.events[0] as ClusterEvent
    turn('passing', minute)
    assert.deepEqual(log.kinds, ['check-changed', 'check-changed', 'service-registered'])
    turn('critical', minute)
    const failure = log.events[0]?.cause
    turn('passing', 9 * minute)
    const [caseFolded, ...others] = log.events as [ClusterEvent]
    assert.deepEqual(
      [caseFolded.count, caseFolded.since, caseFolded.status, caseFolded.cause],
      [4, since, 'passing', failure],
    )
    assert.equal(others.length, 1)
    turn('critical', 10 * minute)
    assert.deepEqual(
      log.events.map(({ count }) => count),
      [1, 4, 1],
    )
  })

  it('is bounded in number and size, and changes of checks displace no others', () => {
    const log = new EventLog()
    log.report(register([], { service: web }))
    for (let number = 0; number < 200; number++) {
      const checks = (status: string) =>
        Array.from({ length: 40 }, (_, at) => check(`${number} ${at}`, { status, output: 'x'.repeat(5000) }))
      log.report(register(checks('passing')))
      log.report(register(checks('critical')))
    }
    const { events } = log
    const bytes = events.reduce((sum, event) => sum + pack(Object.values(event)).length, 0)
    assert.ok(events.length > 5000 && events.length <= 10_000, `${events.length} events`)
    assert.ok(bytes < 2 * 1024 * 1024, `${bytes} bytes`)
    assert.equal(log.store.clusterEvents().completeSince, events.findLast(({ kind }) => kind === 'check-changed')?.at)
    assert.equal(events.at(-1)?.kind, 'service-registered')
    assert.ok(events.every(({ cause }) => cause.length <= 200))
  })

  it('counts what it does not keep of a second in which very much happens, but keeps what happens to hosts', () => {
    const log = new EventLog()
    const services = (count: number) =>
      Array.from({ length: count }, (_, at) => log.report(register([], { service: service(`web-${at}`) }), '', 0))
    services(250)
    log.report(register([serfHealth()]), '', 0)
    assert.deepEqual(log.kinds.slice(0, 3), ['member-joined', 'events-skipped', 'service-registered'])
    assert.equal(log.events[1]?.count, 150)
    assert.equal(log.events.length, 102)
  })

  it('has one line of plain text for whatever a check has printed', () => {
    const log = new EventLog()
    log.report(register([webCheck('passing')], { service: web }))
    const output = `\u001b[31mERROR\u001b[0m\r\n\tno\u0000 room\u001b]0;title\u0007 ${'😀'.repeat(200)}`
    log.report(register([webCheck('critical', output)]))
    const { cause } = log.events[0] as ClusterEvent
    assert.ok(cause.startsWith('ERROR no room 😀'), cause)
    assert.ok(cause.endsWith('😀…') && cause.length <= 200 && cause.isWellFormed(), cause)
  })

  it('goes on the same after a snapshot, byte for byte', () => {
    const log = new EventLog()
    for (let turn = 0; turn < 8; turn++)
      log.report(register([webCheck(turn % 2 ? 'passing' : 'critical')], { service: web }))
    const copy = new EventLog()
    copy.store.restore(log.store.snapshot())
    Object.assign(copy, { next: log.next, now: log.now })
    for (const each of [log, copy]) {
      for (let turn = 0; turn < 120; turn++) each.report(register([], { service: service(`s${turn}`) }), '', 0)
      each.report(register([webCheck('critical')]))
    }
    assert.deepEqual(copy.events, log.events)
    assert.ok(bytesOf(copy.store.snapshot()).equals(bytesOf(log.store.snapshot())))
  })

  it('does not exist below its level', () => {
    const log = new EventLog(eventsFormat - 1)
    const silent = new Log()
    silent.apply({ type: 'level.set', level: eventsFormat - 1 })
    log.report(register([serfHealth()], { service: web }))
    silent.apply(register([serfHealth()], { service: web }))
    assert.deepEqual(log.events, [])
    assert.ok(bytesOf(log.store.snapshot()).equals(bytesOf(silent.store.snapshot())))
  })

  it('stays when an archive is restored', () => {
    const log = new EventLog()
    log.report(register([serfHealth()]))
    const before = log.events
    log.apply({ type: 'replacement.add', id: 'r', part: 0, rows: [], pairs: [] })
    log.apply({ type: 'replacement.take', id: 'r', parts: 1 })
    assert.deepEqual(log.store.nodes().value, [])
    assert.deepEqual(log.events, before)
  })

  it('wakes its watchers, and only when there is an event', () => {
    const log = new EventLog()
    let woken = 0
    log.store.watch({ kind: 'clusterEvents' }, () => woken++)
    log.report(register([webCheck('passing')], { service: web }))
    log.report(register([webCheck('passing', 'more')]))
    log.set('a', 'b')
    assert.equal(woken, 1)
  })
})
