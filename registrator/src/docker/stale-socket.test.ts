import assert from 'node:assert/strict'
import { StaleSocketTimer } from './stale-socket.ts'

describe('Stranded', () => {
  it('is one whose socket has been abandoned for half a minute', () => {
    const stranded = new StaleSocketTimer()
    assert.equal(stranded.tick(0, false), false)
    assert.equal(stranded.tick(60_000, false), false)
    assert.deepEqual(
      [70_000, 99_000, 100_000].map((now) => stranded.tick(now, true)),
      [false, false, true],
    )
  })

  it('begins anew when the socket is there again', () => {
    const stranded = new StaleSocketTimer()
    stranded.tick(0, true)
    stranded.tick(20_000, false)
    assert.equal(stranded.tick(40_000, true), false)
  })
})
