import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { Log } from './io.ts'
import { LogThrottle } from './log-throttle.ts'

describe('repeated warnings', () => {
  const build = () => {
    const lines: string[] = []
    const log: Log = (level, area, message, fields) => {
      lines.push(`${level} ${area} ${message}${fields === undefined ? '' : ` ${JSON.stringify(fields)}`}`)
    }
    return { repeats: new LogThrottle(log), lines }
  }

  it('are logged once and then counted, and the count is logged after a minute', () => {
    const { repeats, lines } = build()
    for (let at = 0; at < 1000; at++) repeats.warn('noise', at, 'network', 'noise', { from: at })
    assert.deepEqual(lines, ['warn network noise {"from":0}'])
    repeats.tick(59_999)
    assert.equal(lines.length, 1)
    repeats.tick(60_000)
    assert.equal(lines.length, 2)
    assertMentions(lines[1], 999)
    matchSnapshot(lines[1])
    repeats.tick(600_000)
    assert.equal(lines.length, 2)
    repeats.warn('noise', 600_000, 'network', 'noise')
    assert.equal(lines.length, 3)
  })

  it('that continue give one line a minute', () => {
    const { repeats, lines } = build()
    for (let at = 0; at <= 300_000; at += 100) repeats.warn('noise', at, 'network', 'noise')
    assert.equal(lines.length, 6)
    assertMentions(lines.at(-1), /^warn network /, 'noise', 600)
  })

  it('of different kinds are logged separately, up to a hundred kinds', () => {
    const { repeats, lines } = build()
    for (let kind = 0; kind < 5_000; kind++) repeats.warn(`from ${kind}`, 0, 'network', `noise from ${kind}`)
    assert.equal(lines.length, 101)
    repeats.tick(60_000)
    assert.equal(lines.length, 102)
    assertMentions(lines.at(-1), 4899)
  })
})
