import assert from 'node:assert/strict'
import { isHeartbeatDue } from './heartbeat.ts'

describe('the heartbeat', () => {
  it('is due each minute, also with a warning', () => {
    assert.deepEqual(
      [isHeartbeatDue(59_000, true, []), isHeartbeatDue(60_000, true, [{ status: 'warning' }])],
      [false, true],
    )
  })

  it('stops without a leader, and with a critical problem', () => {
    assert.deepEqual(
      [isHeartbeatDue(60_000, false, []), isHeartbeatDue(60_000, true, [{ status: 'critical' }])],
      [false, false],
    )
  })
})
