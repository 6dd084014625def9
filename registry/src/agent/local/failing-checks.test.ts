import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { checkRegistration } from '../../http/json/registration.ts'
import type { Disk, Io, Log, ProbeOutcome } from '../../io/io.ts'
import { Random } from '../../io/random.ts'
import { LocalState } from './local-state.ts'

describe('the log of an agent', () => {
  let now: number
  let lines: string[]
  let outcome: ProbeOutcome
  let local: LocalState

  beforeEach(async () => {
    now = 0
    lines = []
    const nothing = async () => undefined
    const disk: Partial<Disk> = {
      list: async () => [],
      read: nothing,
      write: nothing,
      sync: nothing,
      syncFolder: nothing,
    }
    const log: Log = (level, area, message, fields = {}) => {
      lines.push([level, `${area}:`, message, ...Object.values(fields)].join(' '))
    }
    local = await LocalState.open({
      disk: { ...disk, rename: nothing, remove: nothing } as unknown as Disk,
      clock: { now: () => now, wall: () => now },
      random: new Random(1),
      log,
      probe: async () => outcome,
    } as Partial<Io> as Io)
  })

  const register = (id: string) =>
    local.registerCheck(checkRegistration({ ID: id, Name: id, TCP: 'x:1', Interval: '1s' }))
  const run = async (status: ProbeOutcome['status'], output: string) => {
    outcome = { status, output }
    now += 1000
    local.tick(now)
    await new Promise((resolve) => setImmediate(resolve))
  }

  it('has the output of a check that becomes critical, but not each time', async () => {
    await register('db')
    assert.deepEqual(lines, [])
    await run('critical', `refused ${'x'.repeat(1000)}`)
    assert.deepEqual(lines, [`warn agent: Check is now critical db refused ${'x'.repeat(292)}`])
    await run('critical', 'refused again')
    await run('passing', 'fine')
    await run('critical', 'refused once more')
    assert.equal(lines.length, 1)
    while (now < 70_000) await run('critical', 'refused')
    assert.equal(lines.length, 2)
    assertMentions(lines[1], /^warn agent: /, 'Check is now critical', 1, 60)
  })

  it('does not grow with the number of checks that fail at once', async () => {
    for (let nth = 0; nth < 1000; nth++) await register(`db${nth}`)
    await run('critical', 'refused')
    assert.ok(lines.length > 50 && lines.length < 150, `${lines.length} lines`)
  })
})
