import assert from 'node:assert/strict'
import { privateNetworkService } from '../model.ts'
import { recentEvents } from './recent-events.ts'

describe('the recent events', () => {
  it("leave out changes of the private network's entries, but not its other events", () => {
    const value = [
      { kind: 'service-changed', service: privateNetworkService },
      { kind: 'check-changed', service: privateNetworkService },
      { kind: 'service-changed', service: 'web' },
      { kind: 'service-registered', service: 'web' },
    ]
    assert.deepEqual(recentEvents({ clusterEvents: () => ({ value }) } as never, 2), value.slice(1, 3))
  })
})
