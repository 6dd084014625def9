import assert from 'node:assert/strict'
import { NoticeDebouncer } from './notice-debouncer.ts'

describe('NoticeDebouncer', () => {
  const disk = { kind: 'slow-disk' }

  it('reports a condition after the grace period, with the first time and the latest details', () => {
    const debouncer = new NoticeDebouncer(100)
    assert.deepEqual(debouncer.update([{ ...disk, reason: 'first' }], 0, 5_000), [])
    assert.deepEqual(debouncer.update([disk], 99, 5_099), [])
    assert.deepEqual(debouncer.update([{ ...disk, reason: 'latest' }], 100, 1), [
      { kind: 'slow-disk', subject: '', service: '', reason: 'latest', facts: {}, since: 5_000 },
    ])
  })

  it('starts again after an interruption', () => {
    const debouncer = new NoticeDebouncer(100)
    debouncer.update([disk], 0, 0)
    assert.deepEqual(debouncer.update([], 150, 150), [])
    assert.deepEqual(debouncer.update([disk], 200, 200), [])
    assert.equal(debouncer.update([disk], 300, 300)[0]?.since, 200)
  })

  it('times each subject separately, with its own grace period', () => {
    const debouncer = new NoticeDebouncer(100)
    const conditions = [
      { kind: 'refused', subject: 'web' },
      { kind: 'refused', subject: 'db', gracePeriod: 500 },
    ]
    const subjectsAt = (now: number) => debouncer.update(conditions, now, now).map(({ subject }) => subject)
    assert.deepEqual([0, 100, 500].map(subjectsAt), [[], ['web'], ['web', 'db']])
  })
})
