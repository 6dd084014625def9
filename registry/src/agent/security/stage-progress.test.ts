import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import type { Member } from '../../model.ts'
import { StageProgress } from './stage-progress.ts'

const member = (name: string, status: Member['status'] = 'alive'): Member => ({
  name,
  status,
  address: { host: '10.0.0.1', port: 8301 },
  incarnation: 1,
  tags: {},
})
const security = { stage: 1, target: 4, authority: { certificate: '' } } as const

describe('the stages of a cluster that becomes protected', () => {
  it('the next one begins when every agent has arrived, and none before', () => {
    const progress = new StageProgress()
    progress.onArrival({ node: 'a', stage: 1 })
    assert.equal(progress.next(security, [member('a'), member('b')]), undefined)
    matchSnapshot(progress.obstacles(security, [member('a'), member('b')]))
    progress.onArrival({ node: 'b', stage: 1 })
    assert.equal(progress.next(security, [member('a'), member('b')]), 2)
    assert.equal(progress.next({ ...security, stage: 4 }, []), undefined)
  })

  it('a failed agent keeps it back, one that has left does not', () => {
    const progress = new StageProgress()
    progress.onArrival({ node: 'a', stage: 3 })
    matchSnapshot(progress.obstacles(security, [member('a'), member('b', 'failed')]))
    assert.equal(progress.next(security, [member('a'), member('b', 'left')]), 2)
  })

  it('a new leader asks again', () => {
    const progress = new StageProgress()
    progress.onArrival({ node: 'a', stage: 1 })
    progress.reset()
    assert.equal(progress.next(security, [member('a')]), undefined)
  })
})
