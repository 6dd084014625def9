import assert from 'node:assert/strict'
import { Summary } from '../../lib/counters.ts'
import { SlowDisk } from './slow-disk.ts'

describe('the judgement of a disk', () => {
  /** @returns a function that lets seconds pass, with a write of that duration every five, and returns the judgement */
  function disk() {
    const writes = new Summary()
    const judge = new SlowDisk([writes], 0)
    let now = 0
    return (seconds: number, duration?: number) => {
      for (const end = now + seconds * 1000; now < end; now += 5000) {
        if (duration !== undefined) writes.add(duration)
        judge.tick(now + 5000)
      }
      return judge.writeTime
    }
  }

  it('does not come and go near the limit, and follows large changes alone', () => {
    const after = disk()
    assert.equal(after(600, 450), undefined)
    assert.equal(after(90, 600), undefined)
    assert.equal(after(30, 600), 600)
    assert.equal(after(600, 450), 600)
    assert.equal(after(30, 6000), 6000)
    assert.equal(after(30, 200), undefined)
  })

  it('takes no single stall in a quiet cluster for a slow disk, and ends when nothing is written', () => {
    const after = disk()
    after(5, 60_000)
    assert.equal(after(3600), undefined)
    assert.equal(after(300, 1500), 1500)
    assert.equal(after(1200), undefined)
  })
})
