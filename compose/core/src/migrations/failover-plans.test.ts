import assert from 'node:assert/strict'
import { migratedPlan, type StoredPlan } from './failover-plans.ts'

const common = { id: 'plan', project: 'shop', service: 'db', epoch: 7, isExclusive: true }
const request = { Labels: {}, HostConfig: { Binds: ['/etc/certificates:/certificates:ro'] } }
const container = { name: 'shop-db-1', request, injectedFiles: [] }
const job = { project: 'shop', service: 'db', epoch: 3 }
const format2 = {
  ...common,
  format: 2,
  containerIds: ['id'],
  containers: [container],
  peers: [{ name: 'host2', address: '10.210.2.253', credentials: ['hash'] }],
  secret: 'secret',
  data: { lossMax: 900_000, volumes: [], jobs: [job] },
}
const migrated = (stored: object) => migratedPlan(stored as StoredPlan)

describe('a stored failover plan', () => {
  it('of format 1 waits three minutes with data, and has no mirror', () => {
    const plan = migrated({
      ...common,
      format: 1,
      containerId: 'id',
      container,
      peer: { name: 'host2', address: '10.210.2.253', secret: 'secret' },
      data: { lossMax: 900_000, volumes: [], job, credential: 'hash' },
    })
    const readOnlyPaths = [{ path: '/etc/certificates', hasContent: false }]
    assert.deepEqual(plan, { ...format2, readOnlyPaths, takeoverAfter: 180_000, hasMirror: false })
  })

  it('of format 1 may have neither a standby nor data', () => {
    const plan = migrated({ ...common, format: 1, containerId: 'id' })
    assert.deepEqual(plan.containerIds, ['id'])
    assert.deepEqual(plan.containers, [])
    assert.deepEqual(plan.peers, [])
    assert.equal(plan.takeoverAfter, 0)
  })

  it("of a group has the group's waiting time, and a mirror only with data", () => {
    const group = { ...format2, unit: { members: ['db'], takeoverAfter: 60_000 } }
    assert.equal(migrated(group).takeoverAfter, 60_000)
    assert.equal(migrated(group).hasMirror, true)
    assert.equal(migrated({ ...group, data: undefined }).hasMirror, false)
  })

  it('stays the same if it has all fields', () => {
    const plan = { ...format2, readOnlyPaths: [], takeoverAfter: 20_000, hasMirror: false }
    assert.deepEqual(migrated(plan), plan)
  })
})
