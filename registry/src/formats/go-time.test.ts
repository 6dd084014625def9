import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { parseRfc3339, rfc3339Time } from './go-time.ts'

describe('moments', () => {
  it('are written as Go does, to the second', () => {
    assert.equal(rfc3339Time(0), '1970-01-01T00:00:00Z')
    assert.equal(rfc3339Time(1_763_805_939_999), '2025-11-22T10:05:39Z')
    assert.equal(rfc3339Time(951_782_400_000), '2000-02-29T00:00:00Z')
  })

  it('are read with any offset, and only if the calendar has them', () => {
    for (const text of [
      '1970-01-01T00:00:00Z',
      '2026-02-28T23:59:59.125Z',
      '2024-02-29T03:00:00+05:30',
      '2026-12-31T20:15:00-03:30',
      '0001-01-01T00:00:00Z',
    ]) {
      assert.equal(parseRfc3339(text), Date.parse(text), text)
    }
    for (const text of [
      '',
      '1h',
      '2026-02-29T00:00:00Z',
      '2026-13-01T00:00:00Z',
      '2026-01-01T24:00:00Z',
      '2026-01-01',
    ]) {
      assert.equal(parseRfc3339(text), undefined, text)
    }
  })

  it('are those of the calendar, whenever', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -2_000_000_000_000, max: 250_000_000_000_000 }), (wall) => {
        assert.equal(rfc3339Time(wall), new Date(wall).toISOString().replace(/\.\d+Z$/, 'Z'))
      }),
    )
  })
})
