import assert from 'node:assert/strict'
import type { Container } from './container.ts'
import { Inspections } from './inspections.ts'

describe('Inspections', () => {
  it('an engine that is slow for all is asked for some at a time, and every answer comes', async () => {
    const asked = new Map<string, (container: Container | undefined) => void>()
    let late = 0
    const inspections = new Inspections(
      (id) => new Promise((resolve) => asked.set(id, resolve)),
      () => late++,
    )
    const ids = Array.from({ length: 100 }, (_, at) => `c${at}`)
    const first = inspections.inspectAll(ids)
    for (let now = 0; now < 10_000; now += 50) inspections.tick(now)
    assert.equal((await first).containers.size, 0)
    assert.equal(asked.size, 40)
    for (const answer of asked.values()) answer(undefined)
    await new Promise(setImmediate)
    assert.equal(late, 40)
    assert.equal((await inspections.inspectAll([])).containers.size, 40)
  })
})
