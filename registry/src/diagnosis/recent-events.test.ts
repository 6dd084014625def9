import assert from 'node:assert/strict'
import { privateNetworkService } from '../model.ts'
import { recentEvents } from './recent-events.ts'

describe('the recent events', () => {
  it("leave out the private network's changes and warnings, but not its other events", () => {
    const value = [
      { kind: 'service-changed', service: privateNetworkService },
      { kind: 'check-changed', service: privateNetworkService, status: 'warning' },
      { kind: 'check-changed', service: privateNetworkService, status: 'critical' },
      { kind: 'service-changed', service: 'web' },
      { kind: 'service-registered', service: 'web' },
    ]
    assert.deepEqual(
      recentEvents({ clusterEvents: () => ({ value }), deployments: () => [] } as never, 2),
      value.slice(2, 4),
    )
  })
})
