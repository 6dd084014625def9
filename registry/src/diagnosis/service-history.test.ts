import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { check, EventLog, node, service } from '../../test/store/samples.ts'
import { drainingOutput, startingOutput } from '../api/container-meta.ts'
import { newestFormat } from '../format-versions.ts'
import { isHealthy } from '../health/worst-status.ts'
import { nodeMaintenanceId, serfHealthId } from '../model.ts'
import type { Command } from '../store/command.ts'
import { newerApiFormat } from '../store/migrations/log-levels.ts'
import { type Period, ServiceHistories } from './service-history.ts'

const minute = 60_000

const onHost = (host: string, more: object): Command => ({
  type: 'catalog.register',
  node: node(host),
  checks: [],
  ...more,
})
const gossip = (status: string, host = 'a') => onHost(host, { checks: [check(serfHealthId, { status })] })
const web = (status: string, host = 'a', output = status) =>
  onHost(host, { service: service('web'), checks: [check('up', { serviceId: 'web', status, output })] })
const remove = (what: object, host = 'a'): Command => ({ type: 'catalog.deregister', node: host, ...what })
const end = remove({ serviceId: 'web' })

/** A store that is told at which minute each thing happens. */
class Past {
  readonly log: EventLog
  readonly #start: number

  constructor(level = newestFormat) {
    this.log = new EventLog(level)
    this.#start = this.log.now
  }

  report(at: number, command: Command, cause = ''): this {
    this.log.now = this.#start + at * minute
    this.log.report(command, cause, 0)
    return this
  }

  /** @param from the log has lost the events before this minute */
  periods(from = 0, onlyPassing = false): Period[] {
    const { store } = this.log
    const all = store.clusterEvents()
    const value = [...all.value].filter(({ at }) => at >= this.#start + from * minute)
    const view = { clusterEvents: () => (from === 0 ? all : { ...all, value, completeSince: value.at(-1)?.at }) }
    const periods = new ServiceHistories(view, onlyPassing).of('Web', store.instances('web').value)
    return periods.map((each) => ({ ...each, from: (each.from - this.#start) / minute }))
  }

  text(from = 0, onlyPassing = false): string {
    return this.periods(from, onlyPassing)
      .slice(1)
      .map((each) => `${each.from} ${each.condition}`)
      .join(', ')
  }
}

const running = (level?: number) => new Past(level).report(0, gossip('passing')).report(10, web('passing'))

describe('the history of a service', () => {
  it('has failures of its checks and of its host, and the times without an instance', () => {
    const past = running().report(20, web('critical')).report(40, web('passing'))
    past
      .report(60, gossip('critical'))
      .report(80, gossip('passing'))
      .report(100, end)
      .report(120, web('passing'))
      .report(140, remove({}))
    assert.equal(
      past.text(),
      '0 absent, 10 answered, 20 failed, 40 answered, 60 failed, 80 answered, 100 absent, 120 answered, 140 absent',
    )
  })

  it('takes no start, stop or maintenance for a failure', () => {
    const past = running()
      .report(20, web('critical', 'a', drainingOutput))
      .report(21, end)
      .report(40, web('critical'))
      .report(41, web('passing'))
    past
      .report(60, onHost('a', { checks: [check(nodeMaintenanceId, { status: 'critical' })] }))
      .report(80, remove({ checkId: nodeMaintenanceId }))
    assert.equal(past.text(), '0 absent, 10 answered, 20 absent, 41 answered, 60 absent, 80 answered')
  })

  it('has a container as absent until its first health check', () => {
    const starting = () => new Past().report(0, gossip('passing')).report(10, web('critical', 'a', startingOutput))
    assert.equal(starting().text(), '0 absent')
    assert.equal(starting().report(30, web('passing')).text(), '0 absent, 30 answered')
    assert.equal(starting().report(12, web('critical')).text(), '0 absent, 10 unknown, 12 failed')
  })

  it('does not say that an instance answered before the first result of its check', () => {
    const past = new Past().report(0, web('critical', 'a', '')).report(0.5, web('critical'))
    assert.equal(past.text(), '0.5 failed')
  })

  it('counts a warning as DNS does', () => {
    const past = running().report(20, web('warning'))
    assert.equal(past.text(), '0 absent, 10 answered')
    assert.equal(past.text(0, true), '0 absent, 10 answered, 20 failed')
  })

  it('has a check that flaps as failed in part, and restarts in a row only if the container crashed', () => {
    const flapping = running()
    for (const at of [20, 21, 22, 23]) flapping.report(at, web(at % 2 === 0 ? 'critical' : 'passing'))
    assert.equal(flapping.text(), '0 absent, 10 answered, 20 partly, 23 answered')
    for (const [code, condition] of [
      [1, 'partly'],
      [0, 'unknown'],
    ]) {
      const past = running()
      for (const at of [30, 32]) past.report(at, end, `exited with code ${code}`).report(at + 1, web('passing'))
      assert.equal(past.text(), `0 absent, 10 answered, 30 ${condition}, 33 answered`)
    }
  })

  it('ends a failure with the removal of its check; older levels have no event for that', () => {
    const text = (level: number) =>
      running(level)
        .report(20, web('critical'))
        .report(40, remove({ checkId: 'up' }))
        .text()
    assert.equal(text(newerApiFormat), '0 absent, 10 answered, 20 failed, 40 answered')
    assert.equal(text(newerApiFormat - 1), '0 absent, 10 answered, 20 unknown, Infinity answered')
  })

  it('does not know what happened while events were skipped', () => {
    const past = running()
    for (let at = 0; at < 101; at++) past.report(20, onHost('a', { service: service(`other-${at}`) }))
    for (let at = 0; at < 101; at++) past.report(25, onHost('a', { service: service(`more-${at}`) }))
    assert.equal(past.text(), '0 absent, 10 answered, 20 unknown, 25 answered')
  })

  it('begins where the log does, and does not know what went with a host that is older', () => {
    const past = running().report(20, gossip('passing', 'b'))
    assert.equal(past.text(15), '20 answered')
    assert.equal(past.report(40, remove({})).text(15), '40 absent')
  })

  it('says what the catalog said at each time, while the log has all events', async () => {
    const host = fc.constantFrom('a', 'b')
    const status = fc.constantFrom('passing', 'warning', 'critical')
    const command = fc.oneof(
      { weight: 4, arbitrary: fc.tuple(status, host).map(([status, host]) => web(status, host)) },
      fc.tuple(fc.constantFrom('passing', 'critical'), host).map(([status, host]) => gossip(status, host)),
      fc
        .tuple(fc.constantFrom({}, { serviceId: 'web' }, { checkId: 'up' }), host)
        .map(([what, host]) => remove(what, host)),
    )
    await fc.assert(
      fc.property(fc.array(command, { minLength: 1, maxLength: 30, size: 'max' }), (commands) => {
        const past = new Past().report(0, gossip('passing')).report(0, gossip('passing', 'b'))
        const truth = commands.map((each, at) => {
          const answers = past
            .report(20 * (at + 1), each)
            .log.store.instances('web')
            .value.map((instance) => isHealthy(instance, false))
          if (answers.length === 0) return 'absent'
          return answers.every(Boolean) ? 'answered' : answers.some(Boolean) ? 'partly' : 'failed'
        })
        const periods = past.periods()
        for (const [at, condition] of truth.entries()) {
          assert.equal(periods.findLast(({ from }) => from <= 20 * (at + 1) + 1)?.condition, condition, `step ${at}`)
        }
      }),
    )
  })
})
