import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { defaultCheckId, notAnsweredYetOutput } from '../api/container-meta.ts'
import { Random } from '../io/random.ts'
import type { CheckStatus } from '../model.ts'
import type { CheckDefinition } from './check-definition.ts'
import { Checks, deregisterAfterMin, timeoutDefault } from './checks.ts'

function definition(changes: Partial<CheckDefinition> = {}): CheckDefinition {
  return {
    id: 'c',
    name: 'a check',
    notes: '',
    serviceId: 'web',
    initialStatus: 'critical',
    initialOutput: '',
    successesBeforePassing: 0,
    failuresBeforeCritical: 0,
    deregisterServiceAfter: 0,
    how: { type: 'ttl', ttl: 10_000 },
    ...changes,
  }
}

function tcp(changes: Partial<CheckDefinition> = {}, interval = 10_000): CheckDefinition {
  return definition({ how: { type: 'tcp', target: 'localhost:80', interval, timeout: 2_000 }, ...changes })
}

/** Runs the check once, as soon as it is due. @returns the time */
function probe(checks: Checks, from: number, status: CheckStatus, output = `is ${status}`): number {
  for (let now = from; ; now += 100) {
    assert.ok(now < from + 60_000, 'the check never became due')
    const [due] = checks.startDueProbes(now)
    if (due === undefined) continue
    checks.reportProbe(due.id, due.run, { status, output }, now)
    return now
  }
}

function statusOf(checks: Checks, id = 'c') {
  const { status, output } = checks.get(id) ?? assert.fail(`no check ${id}`)
  return { status, output }
}

describe('checks', () => {
  let checks: Checks
  beforeEach(() => {
    checks = new Checks(new Random(1))
  })

  it('stores the output of any check without the secrets of URLs', () => {
    const output = 'cannot reach postgres://app:Zb7pQ2@db?password=Zb7pQ2 with fencing_token=5'
    checks.set(tcp(), 0)
    probe(checks, 0, 'critical', output)
    checks.set(definition({ id: 'ttl' }), 0)
    checks.reportTtl('ttl', 'critical', output, 0)
    for (const id of ['c', 'ttl'])
      assert.equal(statusOf(checks, id).output, 'cannot reach postgres://app:***@db?password=… with fencing_token=5')
  })

  describe('a TTL check', () => {
    it('starts with the status in its definition, and counts as changed', () => {
      checks.set(definition({ initialOutput: 'new' }), 0)
      assert.deepEqual(statusOf(checks), { status: 'critical', output: 'new' })
      assert.deepEqual(checks.takeChanges(), ['c'])
      assert.deepEqual(checks.takeChanges(), [])
    })

    it('starts with the status and output from disk', () => {
      checks.set(definition(), 0, { status: 'passing', output: 'kept' })
      assert.deepEqual(statusOf(checks), { status: 'passing', output: 'kept' })
    })

    it('has the reported status until the TTL expires, and is then critical with the last output', () => {
      checks.set(definition(), 0)
      assert.equal(checks.reportTtl('c', 'passing', 'fine', 5_000), 'ok')
      checks.tick(14_999)
      assert.deepEqual(statusOf(checks), { status: 'passing', output: 'fine' })
      checks.tick(15_000)
      assert.deepEqual(statusOf(checks), {
        status: 'critical',
        output: 'TTL expired (last output before timeout follows): fine',
      })
    })

    it('that was never updated has no last output', () => {
      checks.set(definition(), 0)
      checks.tick(10_000)
      assert.deepEqual(statusOf(checks), { status: 'critical', output: 'TTL expired' })
    })

    it('expires once, and lives again when refreshed', () => {
      checks.set(definition(), 0)
      checks.tick(10_000)
      checks.takeChanges()
      checks.tick(50_000)
      assert.deepEqual(checks.takeChanges(), [])
      checks.reportTtl('c', 'warning', 'slow', 50_000)
      assert.deepEqual(statusOf(checks), { status: 'warning', output: 'slow' })
      checks.tick(60_000)
      assert.equal(statusOf(checks).status, 'critical')
    })

    it('is refreshed by any status, and only a change is news', () => {
      checks.set(definition(), 0)
      checks.reportTtl('c', 'passing', 'fine', 1_000)
      assert.deepEqual(checks.takeChanges(), ['c'])
      checks.reportTtl('c', 'passing', 'fine', 9_000)
      assert.deepEqual(checks.takeChanges(), [])
      checks.reportTtl('c', 'passing', 'finer', 9_100)
      assert.deepEqual(checks.takeChanges(), ['c'])
      checks.tick(19_000)
      assert.equal(statusOf(checks).status, 'passing')
    })

    it('an agent may limit outputs, a check may lower the limit, and outputs may be discarded', () => {
      const short = new Checks(new Random(1), { max: 10, discard: false })
      for (const [outputMax, kept] of [
        [5, 5],
        [20, 10],
      ] as const) {
        short.set(definition({ how: { type: 'ttl', ttl: 10_000, outputMax } }), 0)
        short.reportTtl('c', 'passing', 'x'.repeat(30), 0)
        assert.equal(statusOf(short).output, `${'x'.repeat(kept)} ... (captured ${kept} of 30 bytes)`)
      }
      short.set({ ...definition({ how: { type: 'script', args: ['x'], interval: 1_000, timeout: 0 } }), id: 's' }, 0)
      assert.deepEqual(
        short.startDueProbes(1_000).map(({ request }) => 'outputMax' in request && request.outputMax),
        [10],
      )
      const silent = new Checks(new Random(1), { max: 10, discard: true })
      silent.set(definition({ initialOutput: 'new' }), 0)
      assert.equal(statusOf(silent).output, '')
      silent.takeChanges()
      silent.reportTtl('c', 'critical', 'still', 0)
      assert.deepEqual([statusOf(silent).output, silent.takeChanges()], ['', []])
    })

    it('keeps 4096 bytes of output, in whole characters, with the full length', () => {
      checks.set(definition(), 0)
      checks.reportTtl('c', 'passing', 'x'.repeat(9_000), 0)
      assert.equal(statusOf(checks).output, `${'x'.repeat(4096)} ... (captured 4096 of 9000 bytes)`)
      checks.reportTtl('c', 'passing', `x${'é'.repeat(4_000)}`, 0)
      assert.equal(statusOf(checks).output, `x${'é'.repeat(2047)} ... (captured 4096 of 8001 bytes)`)
    })

    it('does not wait for thresholds', () => {
      checks.set(definition({ successesBeforePassing: 3, failuresBeforeCritical: 3 }), 0)
      for (const status of ['passing', 'critical', 'passing'] as const) {
        checks.reportTtl('c', status, '', 0)
        assert.equal(statusOf(checks).status, status)
      }
    })

    it('is given the time the process stood still', () => {
      checks.set(definition(), 0)
      checks.reportTtl('c', 'passing', 'fine', 0)
      checks.stall(30_000)
      checks.tick(39_999)
      assert.equal(statusOf(checks).status, 'passing')
      checks.tick(40_000)
      assert.equal(statusOf(checks).status, 'critical')
    })

    it('is never due for a probe', () => {
      checks.set(definition(), 0)
      assert.deepEqual(checks.startDueProbes(1e9), [])
    })
  })

  it('only TTL checks that exist can be refreshed', () => {
    checks.set(tcp(), 0)
    assert.equal(checks.reportTtl('c', 'passing', '', 0), 'notTtl')
    assert.equal(checks.reportTtl('other', 'passing', '', 0), 'unknown')
  })

  describe('a probed check', () => {
    it('first runs within three seconds, and then somewhere within its interval, not all at once', () => {
      for (let each = 0; each < 200; each++) checks.set(tcp({ id: `c${each}` }, 600_000), 0)
      const run = (now: number) => {
        const due = checks.startDueProbes(now)
        for (const { id, run } of due) checks.reportProbe(id, run, { status: 'passing', output: '' }, now)
        return due.length
      }
      assert.equal(run(3_000), 200)
      const seconds = Array.from({ length: 10 }, (_, minute) => run(3_000 + (minute + 1) * 60_000))
      assert.equal(
        seconds.reduce((sum, count) => sum + count),
        200,
      )
      for (const count of seconds) assert.ok(count > 5 && count < 45, `${seconds}`)
    })

    it('requests the probe of its definition', () => {
      checks.set(tcp(), 0)
      assert.deepEqual(checks.startDueProbes(10_000), [
        { id: 'c', run: 1, request: { kind: 'tcp', target: 'localhost:80', timeout: 2_000 } },
      ])
      const http = {
        url: 'http://localhost/health',
        method: 'GET',
        headers: { a: ['b'] },
        body: '',
        tlsSkipVerify: true,
        outputMax: 100,
      }
      checks.set(definition({ how: { type: 'http', ...http, interval: 1_000, timeout: 0 } }), 0)
      assert.deepEqual(checks.startDueProbes(10_000)[0]?.request, { kind: 'http', ...http, timeout: timeoutDefault })
    })

    it('is not due again while it runs, and then an interval after it ended', () => {
      checks.set(tcp(), 0)
      const [due] = checks.startDueProbes(10_000)
      assert.deepEqual(checks.startDueProbes(100_000), [])
      checks.reportProbe('c', due!.run, { status: 'passing', output: '' }, 100_000)
      assert.deepEqual(checks.startDueProbes(109_999), [])
      assert.equal(checks.startDueProbes(110_000).length, 1)
    })

    it('runs at most once a second', () => {
      checks.set(tcp({}, 10), 0)
      const ended = probe(checks, 0, 'passing')
      assert.deepEqual(checks.startDueProbes(ended + 999), [])
      assert.equal(checks.startDueProbes(ended + 1_000).length, 1)
    })

    const thresholds = { successesBeforePassing: 3, failuresBeforeWarning: 2, failuresBeforeCritical: 3 }
    /** The status after each of three equal results. */
    const course = (result: CheckStatus) => {
      let now = 0
      return [1, 2, 3].map(() => {
        now = probe(checks, now, result)
        return statusOf(checks).status
      })
    }

    it('without a given status takes the first result at once, whatever the thresholds', () => {
      for (const status of ['passing', 'critical'] as const) {
        checks.remove('c')
        checks.set(tcp(thresholds), 0)
        probe(checks, 0, status, 'first')
        assert.deepEqual(statusOf(checks), { status, output: 'first' })
      }
    })

    for (const [given, result, expected] of [
      [{ initialStatus: 'passing' }, 'critical', ['passing', 'warning', 'critical']],
      [{ initialStatus: 'warning' }, 'passing', ['warning', 'warning', 'passing']],
      [{ isCriticalGiven: true }, 'passing', ['critical', 'critical', 'passing']],
      [{ isCriticalGiven: true }, 'critical', ['critical', 'critical', 'critical']],
    ] as const) {
      it(`counts ${result} results from the status that its registration gives: ${JSON.stringify(given)}`, () => {
        checks.set(tcp({ ...thresholds, ...given }), 0)
        assert.deepEqual(course(result), expected)
      })
    }

    it('that begins as passing has whole intervals between its failures', () => {
      checks.set(tcp({ ...thresholds, initialStatus: 'passing' }), 0)
      const first = probe(checks, 0, 'critical')
      assert.equal(probe(checks, first, 'critical') - first, 10_000)
    })

    it('that passes keeps its patience when it gets another definition', () => {
      checks.set(tcp(thresholds), 0)
      probe(checks, 0, 'passing')
      checks.set(tcp(thresholds, 5_000), 0, checks.get('c'))
      assert.deepEqual(course('critical'), ['passing', 'warning', 'critical'])
    })

    it('takes the first result at once after a restart, while its last status is not known', () => {
      checks.set(tcp({ ...thresholds, initialStatus: 'passing' }), 0, undefined, true)
      assert.deepEqual(course('critical'), ['critical', 'critical', 'critical'])
    })

    it('that is critical does not get better by failing', () => {
      checks.set(tcp(thresholds), 0, undefined, true)
      checks.resume({ id: 'c', serviceId: 'web', status: 'critical', output: 'down' })
      assert.deepEqual(course('critical'), ['critical', 'critical', 'critical'])
    })

    it('turns after as many results in a row as its thresholds say, and keeps its output until then', () => {
      checks.set(tcp({ successesBeforePassing: 2, failuresBeforeCritical: 3 }), 0)
      let now = probe(checks, 0, 'passing', 'up')
      for (const [status, output, expected] of [
        ['critical', 'down 1', 'up'],
        ['critical', 'down 2', 'up'],
        ['passing', 'up again', 'up'],
        ['critical', 'down 3', 'up'],
        ['critical', 'down 4', 'up'],
        ['critical', 'down 5', 'down 5'],
        ['passing', 'back 1', 'down 5'],
        ['critical', 'down 6', 'down 5'],
        ['passing', 'back 2', 'down 5'],
        ['passing', 'back 3', 'back 3'],
      ] as const) {
        now = probe(checks, now, status, output)
        assert.equal(statusOf(checks).output, expected, output)
      }
    })

    it('warns after fewer failures than make it critical, where it is asked to', () => {
      checks.set(tcp({ failuresBeforeWarning: 2, failuresBeforeCritical: 3 }), 0)
      let now = probe(checks, 0, 'passing', 'up')
      for (const expected of [
        { status: 'passing', output: 'up' },
        { status: 'warning', output: 'down 1' },
        { status: 'critical', output: 'down 2' },
      ] as const) {
        now = probe(checks, now, 'critical', `down ${['passing', 'warning', 'critical'].indexOf(expected.status)}`)
        assert.deepEqual(statusOf(checks), expected)
      }
    })

    it('counts a warning as a success', () => {
      checks.set(tcp({ successesBeforePassing: 2 }), 0)
      let now = probe(checks, 0, 'critical')
      now = probe(checks, now, 'warning')
      assert.equal(statusOf(checks).status, 'critical')
      now = probe(checks, now, 'passing')
      assert.equal(statusOf(checks).status, 'passing')
      probe(checks, now, 'warning')
      assert.equal(statusOf(checks).status, 'warning')
    })

    it('ignores the outcome of a probe for an earlier definition', () => {
      checks.set(tcp(), 0)
      const [old] = checks.startDueProbes(10_000)
      checks.set(tcp({ notes: 'changed' }), 10_000)
      checks.reportProbe('c', old!.run, { status: 'passing', output: 'late' }, 10_001)
      assert.equal(statusOf(checks).status, 'critical')
      checks.remove('c')
      checks.reportProbe('c', old!.run, { status: 'passing', output: 'later' }, 10_002)
      assert.equal(checks.get('c'), undefined)
      checks.set(tcp(), 20_000)
      const [renewed] = checks.startDueProbes(30_000)
      checks.reportProbe('c', old!.run, { status: 'passing', output: 'much later' }, 30_001)
      assert.equal(statusOf(checks).status, 'critical')
      checks.reportProbe('c', renewed!.run, { status: 'passing', output: 'now' }, 30_002)
      assert.equal(statusOf(checks).output, 'now')
    })

    it('runs again when the process stood still during its probe', () => {
      checks.set(tcp(), 0)
      const [due] = checks.startDueProbes(10_000)
      checks.stall(60_000)
      checks.reportProbe('c', due!.run, { status: 'passing', output: 'timed out?' }, 70_000)
      assert.equal(statusOf(checks).output, '')
      assert.equal(checks.startDueProbes(70_000).length, 1)
    })
  })

  it('the same definition again changes nothing: status, schedule and deadlines go on', () => {
    checks.set(definition(), 0)
    checks.set(tcp({ id: 'p' }), 0)
    checks.reportTtl('c', 'passing', 'fine', 5_000)
    const [due] = checks.startDueProbes(10_000)
    checks.takeChanges()
    checks.set(definition(), 14_000)
    checks.set(tcp({ id: 'p' }), 14_000)
    assert.deepEqual(checks.takeChanges(), [])
    checks.reportProbe('p', due!.run, { status: 'passing', output: 'up' }, 14_000)
    assert.deepEqual(checks.takeChanges(), ['p'])
    checks.tick(15_000)
    assert.deepEqual(checks.takeChanges(), ['c'])
  })

  it('a removed check is no news', () => {
    checks.set(definition(), 0)
    assert.equal(checks.remove('c'), true)
    assert.equal(checks.remove('c'), false)
    assert.deepEqual(checks.takeChanges(), [])
    assert.deepEqual(checks.list(), [])
  })

  describe('deregistering critical services', () => {
    const after = { deregisterServiceAfter: 120_000 }

    it('returns a service once one of its checks has been critical for long enough', () => {
      checks.set(definition({ id: 'a', ...after }), 0)
      checks.set(definition({ id: 'b', ...after }), 0)
      checks.reportTtl('a', 'critical', 'x', 1_000)
      checks.reportTtl('b', 'critical', 'x', 1_000)
      assert.deepEqual(checks.servicesToDeregister(121_000), [])
      assert.deepEqual(checks.servicesToDeregister(121_001), ['web'])
    })

    it('counts from the first critical result, whatever the outputs, and not from the registration', () => {
      checks.set(definition(after), 0)
      assert.deepEqual(checks.servicesToDeregister(1e9), [])
      checks.reportTtl('c', 'critical', 'x', 1_000)
      checks.reportTtl('c', 'critical', 'y', 100_000)
      assert.deepEqual(checks.servicesToDeregister(121_001), ['web'])
    })

    it('begins anew when the check was better in between', () => {
      checks.set(definition(after), 0)
      checks.reportTtl('c', 'critical', 'x', 0)
      checks.reportTtl('c', 'warning', 'x', 100_000)
      checks.reportTtl('c', 'critical', 'x', 110_000)
      assert.deepEqual(checks.servicesToDeregister(230_000), [])
      assert.deepEqual(checks.servicesToDeregister(230_001), ['web'])
    })

    it('takes no less than a minute, nothing for 0, and never a check of the node', () => {
      checks.set(definition({ id: 'short', serviceId: 'short', deregisterServiceAfter: 1 }), 0)
      checks.set(definition({ id: 'none', serviceId: 'none' }), 0)
      checks.set(definition({ id: 'node', serviceId: '', deregisterServiceAfter: 1 }), 0)
      for (const id of ['short', 'none', 'node']) checks.reportTtl(id, 'critical', '', 0)
      assert.deepEqual(checks.servicesToDeregister(deregisterAfterMin), [])
      assert.deepEqual(checks.servicesToDeregister(1e9), ['short'])
    })

    it('does not count the time the process stood still', () => {
      checks.set(definition(after), 0)
      checks.reportTtl('c', 'critical', '', 0)
      checks.stall(1_000_000)
      assert.deepEqual(checks.servicesToDeregister(1_120_000), [])
      assert.deepEqual(checks.servicesToDeregister(1_120_001), ['web'])
    })
  })

  it('never two probes of a check at once, never a change unreported, whatever happens', async () => {
    const step = fc.oneof(
      fc.record({ kind: fc.constant('set' as const), id: fc.constantFrom('a', 'b'), notes: fc.constantFrom('1', '2') }),
      fc.record({ kind: fc.constant('remove' as const), id: fc.constantFrom('a', 'b') }),
      fc.record({ kind: fc.constant('pass' as const), by: fc.integer({ min: 0, max: 5_000 }) }),
      fc.record({
        kind: fc.constant('finish' as const),
        status: fc.constantFrom('passing' as const, 'critical' as const),
      }),
      fc.record({ kind: fc.constant('stall' as const), by: fc.integer({ min: 0, max: 5_000 }) }),
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), fc.nat(), (steps, seed) => {
        const checks = new Checks(new Random(seed))
        const known = new Map<string, string>()
        /** The numbers of the checks' present probes. */
        const running = new Map<string, number>()
        const underway: { id: string; run: number }[] = []
        let now = 0
        for (const step of steps) {
          if (step.kind === 'set') {
            if (checks.get(step.id)?.definition.notes !== step.notes) running.delete(step.id)
            checks.set(tcp({ id: step.id, notes: step.notes, failuresBeforeCritical: 2 }, 2_000), now)
          } else if (step.kind === 'remove') {
            checks.remove(step.id)
            running.delete(step.id)
            known.delete(step.id)
          } else if (step.kind === 'finish') {
            const ended = underway.shift()
            if (ended === undefined) continue
            if (running.get(ended.id) === ended.run) running.delete(ended.id)
            checks.reportProbe(ended.id, ended.run, { status: step.status, output: `${now}` }, now)
          } else {
            now += step.by
            if (step.kind === 'stall') checks.stall(step.by)
            for (const due of checks.startDueProbes(now)) {
              assert.equal(running.has(due.id), false)
              running.set(due.id, due.run)
              underway.push(due)
            }
          }
          for (const id of checks.takeChanges()) known.set(id, JSON.stringify(statusOf(checks, id)))
          for (const { definition } of checks.list()) {
            assert.equal(known.get(definition.id), JSON.stringify(statusOf(checks, definition.id)))
          }
        }
      }),
    )
  })

  it('of maintenance keeps its first status, is never probed and accepts no reports', () => {
    const checks = new Checks(new Random(1))
    checks.set(definition({ how: { type: 'maintenance' } }), 0)
    assert.deepEqual(checks.startDueProbes(1e12), [])
    checks.tick(1e12)
    assert.equal(checks.reportTtl('c', 'passing', 'fine', 1e12), 'notTtl')
    assert.equal(checks.get('c')?.status, 'critical')
  })

  describe('two thousand at once', () => {
    it('are spread over their intervals after the first one, each runs once in it, and stay so', () => {
      const count = 2_000
      for (let nth = 0; nth < count; nth++) checks.set({ ...tcp(), id: `c${nth}` }, 0)
      for (let round = 0; round < 4; round++) {
        const ran = new Set<string>()
        let most = 0
        for (let now = round * 10_000; now < (round + 1) * 10_000; now += 100) {
          const due = checks.startDueProbes(now)
          most = Math.max(most, due.length)
          for (const { id, run } of due) {
            ran.add(id)
            checks.reportProbe(id, run, { status: 'passing', output: '' }, now)
          }
        }
        // 20 in each tenth of a second if they are spread evenly; a few more by chance.
        assert.ok(round === 0 || most <= 45, `${most} began in one moment`)
        assert.ok(ran.size >= count * 0.99, `only ${ran.size} ran in round ${round}`)
      }
    })

    it('are not held up by those that hang', () => {
      for (let nth = 0; nth < 2_000; nth++) checks.set({ ...tcp(), id: `c${nth}` }, 0)
      let fine = 0
      for (let now = 0; now <= 30_000; now += 100) {
        for (const { id, run } of checks.startDueProbes(now)) {
          if (Number(id.slice(1)) < 1_000) continue
          fine++
          checks.reportProbe(id, run, { status: 'passing', output: '' }, now)
        }
      }
      assert.ok(fine >= 2_900, `${fine} of the others ran`)
    })
  })

  it('an alias has the reported status, and is never due', () => {
    checks.set(definition({ how: { type: 'alias', node: '', service: 'db' }, failuresBeforeCritical: 3 }), 0)
    assert.deepEqual(checks.startDueProbes(1e9), [])
    checks.takeChanges()
    checks.reportAlias('c', { status: 'passing', output: 'All checks passing.' }, 5)
    assert.deepEqual([statusOf(checks).status, checks.takeChanges()], ['passing', ['c']])
    checks.reportAlias('none', { status: 'passing', output: '' }, 5)
    checks.set({ ...tcp(), id: 't' }, 0)
    checks.reportAlias('t', { status: 'passing', output: '' }, 5)
    assert.equal(checks.get('t')?.status, 'critical')
  })

  for (const how of [
    { type: 'udp', target: 'h:1' },
    { type: 'grpc', target: 'h:1', tls: false, tlsSkipVerify: false },
    { type: 'script', args: ['x'], outputMax: 10 },
    { type: 'docker', container: 'c', args: ['x'], outputMax: 10 },
    { type: 'os_service', service: 's' },
  ] as const) {
    it(`a check of the kind ${how.type} has initial status, thresholds and an interval as all have`, () => {
      const interval = 10_000
      const given = { ...how, interval, timeout: 0 } as CheckDefinition['how']
      checks.set(definition({ how: given, initialStatus: 'passing', failuresBeforeCritical: 3 }), 0)
      assert.equal(statusOf(checks).status, 'passing')
      let now = probe(checks, probe(checks, 0, 'passing'), 'passing')
      for (const expected of ['passing', 'passing', 'critical']) {
        const before = now
        now = probe(checks, now, 'critical')
        assert.equal(now - before, interval)
        assert.equal(statusOf(checks).status, expected)
      }
    })
  }
})

describe('the default check of a port', () => {
  const id = defaultCheckId('web')
  const port = (notes = '') => tcp({ id, notes, initialStatus: 'passing', failuresBeforeCritical: 3 }, 30_000)
  const waiting = { status: 'passing', output: notAnsweredYetOutput }
  const answering = { status: 'passing', output: 'is passing' }
  let checks: Checks
  let now: number
  const after = (...results: CheckStatus[]) => {
    for (const status of results) now = probe(checks, now, status)
    const { status, output } = checks.get(id)!
    return { status, output }
  }
  const fails = ['critical', 'critical', 'critical'] as const

  beforeEach(() => {
    checks = new Checks(new Random(1))
    now = 0
  })

  it('counts only once the port has answered, and is then repeated soon after a failure', () => {
    checks.set(port(), now)
    assert.deepEqual([after(), after(...fails, ...fails), after('passing')], [waiting, waiting, answering])
    assert.deepEqual(after('critical'), answering)
    const failedAt = now
    assert.equal(after('critical', 'critical').status, 'critical')
    assert.deepEqual([after('passing'), now - failedAt], [answering, 15_000])
  })

  it('is repeated soon while a new container may be starting, and then once in its interval', () => {
    checks.set(port(), now)
    const pauses = Array.from({ length: 30 }, () => {
      const before = now
      after('critical')
      return now - before
    })
    assert.deepEqual([pauses[1], pauses.at(-1)], [1000, 30_000])
  })

  it('neither fails nor vouches when the agent cannot reach the port any more', () => {
    checks.set(port(), now)
    assert.deepEqual([after('passing', 'warning'), after(...fails)], [waiting, waiting])
  })

  it('holds its connection longer until the port has answered', () => {
    checks.set(port(), now)
    const held = (at: number) => {
      const { run, request } = checks.startDueProbes(at)[0]!
      checks.reportProbe(id, run, { status: 'passing', output: '' }, at)
      return request.kind === 'tcp' && request.staysOpenFor
    }
    assert.deepEqual([held(3000), held(70_000)], [1000, 100])
  })

  it('goes on counting after a restart of the agent, also if a probe comes before the catalog', () => {
    checks.set(port(), now, undefined, true)
    assert.deepEqual(after('critical'), waiting)
    checks.resume({ id, serviceId: 'web', status: 'passing', output: 'is passing' })
    assert.equal(after(...fails).status, 'critical')
  })

  it('begins anew with another start of the container, also after a reboot', () => {
    checks.set(port(), now, undefined, true)
    checks.set(port('later'), now, { status: 'critical', output: 'refused' })
    checks.resume({ id, serviceId: 'web', status: 'passing', output: 'is passing' })
    assert.deepEqual(after(...fails), waiting)
  })

  it('works where outputs are discarded', () => {
    checks = new Checks(new Random(1), { max: 4096, discard: true })
    checks.set(port(), now)
    assert.deepEqual([after(...fails, ...fails), after('passing', ...fails).status], [waiting, 'critical'])
  })
})
