import assert from 'node:assert/strict'
import type { ClusterEvent } from '../model.ts'
import type { NotificationState } from './notification-state.ts'
import { withoutFalseAlarm } from './obsolete-alarms.ts'

describe('an undelivered message that there is no leader', () => {
  const problem = { status: 'critical', title: '', detail: '', since: 100_000 } as const
  const state: NotificationState = {
    open: { leader: { ...problem, by: 'host3' }, disk: { ...problem, by: 'host3' } },
    messages: ['leader', 'disk'].map((id) => ({
      id,
      at: 0,
      by: 'host3',
      news: [{ ...problem, id, state: 'new', times: 1 }],
    })),
  }
  const after = (...events: Partial<ClusterEvent>[]) => withoutFalseAlarm(state, 'host3', events as ClusterEvent[])
  const failure = { kind: 'member-failed', node: 'host3', at: 105_000 } as const

  it('is dropped if only its sender was cut off', () => {
    const { open, messages } = after(failure)
    assert.deepEqual([Object.keys(open), messages.map(({ id }) => id)], [['disk'], ['disk']])
  })

  it('is kept if the cluster had no leader, or did not miss the sender at that time', () => {
    assert.equal(after({ kind: 'server-outage', at: 200_000 }, failure), state)
    assert.equal(after({ ...failure, node: 'host2' }, { ...failure, at: 1_000 }), state)
  })
})
