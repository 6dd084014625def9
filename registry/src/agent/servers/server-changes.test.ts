import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { member, performDuties, situation } from '../../../test/agent/leader-situation.ts'
import type { Member } from '../../model.ts'
import { encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import { foreignServers, serverDuty } from './server-changes.ts'

/** The log lines without those about the health of members, which are Consul's. */
const servers = (done: string[]) => done.filter((line) => !line.startsWith('member '))

/** host1 to host3, as everybody knows them. */
function three() {
  const store = new Store()
  const now = situation([member('host1'), member('host2'), member('host3')])
  performDuties(store, now)
  return { store, now }
}

describe('the configuration of servers', () => {
  it('removes a server that gossip has forgotten', () => {
    const now = situation([member('host1'), member('host2'), member('host3')])
    performDuties(new Store(), { ...now, members: [member('host1'), member('host3')], leaving: new Set(['id-host2']) })
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1', 'id-host3'],
    )
  })

  it('adds a new server as a learner, and promotes it when it has been healthy for long enough', () => {
    const store = new Store()
    const now = situation([member('host1')])
    const statuses = new Map([['id-host2', { applied: 0, cluster: '' }]])
    const far = { ...now, members: [member('host1'), member('host2')], statuses }
    performDuties(store, { ...far, stable: () => false })
    assert.deepEqual(now.configuration.servers[1], { id: 'id-host2', address: '10.0.0.2:8300', voter: false })
    performDuties(store, far)
    assert.equal(now.configuration.servers[1]?.voter, true)
  })

  it('lets a witness return the leadership to its predecessor only if that server stays', () => {
    const { now, store } = three()
    const [own, ...others] = now.members as Member[]
    const members = [{ ...own!, tags: { ...own!.tags, witness: '1' } }, ...others]
    const successor = (changes: Partial<typeof now>) => {
      const { duty } = serverDuty({ ...now, view: store, members, predecessor: 'id-host2', ...changes })
      return duty && 'transferTo' in duty ? duty.transferTo : undefined
    }
    const caughtUp = (id: string) => id === 'id-host2'
    assert.equal(successor({}), 'id-host3')
    assert.equal(successor({ caughtUp, stable: () => false }), undefined)
    assert.equal(successor({ caughtUp }), 'id-host2')
  })

  it('does not add a server that does not answer or belongs to another cluster', () => {
    const now = situation([member('host1')])
    const members = [member('host1'), member('host2')]
    performDuties(new Store(), { ...now, members })
    const stranger = { ...now, members, statuses: new Map([['id-host2', { applied: 5, cluster: 'other' }]]) }
    performDuties(new Store(), stranger)
    matchSnapshot(foreignServers({ ...stranger, view: new Store() }))
    assert.deepEqual(foreignServers({ ...now, members, view: new Store() }), [])
    assert.equal(now.configuration.servers.length, 1)
  })

  it('does not add a server that cannot read the log of the cluster', () => {
    const now = situation([member('host1')])
    const statuses = new Map([['id-host2', { applied: 0, cluster: '' }]])
    const store = new Store()
    store.apply(1, encodeCommand({ type: 'level.set', level: 2 }))
    performDuties(store, { ...now, members: [member('host1'), member('host2')], statuses })
    assert.equal(now.configuration.servers.length, 1)
    const { tags } = member('host2')
    const newer = member('host2', { tags: { ...tags, level: '2' } })
    performDuties(store, { ...now, members: [member('host1'), newer], statuses })
    assert.equal(now.configuration.servers.length, 2)
  })

  it('removes a server without a member, unless the majority would stay the same', () => {
    const members = [1, 2, 3, 4].map((each) => member(`host${each}`))
    const dead = (id: string) => id === 'id-host2'
    const now = situation(members, { dead })
    const left = members.filter(({ name }) => name !== 'host2')
    const done = performDuties(new Store(), { ...now, members: left })
    matchSnapshot(servers(done))
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1', 'id-host3', 'id-host4'],
    )
    const three = situation(members.slice(0, 3), { dead })
    performDuties(new Store(), { ...three, members: [member('host1'), member('host3')] })
    assert.equal(three.configuration.servers.length, 3)
  })

  it('forces a dead server to leave once another one is ready to vote, which is promoted then', () => {
    const alive = [member('host1'), member('host3')]
    const now = situation([...alive, member('host2', { status: 'failed' })], { dead: (id) => id === 'id-host2' })
    assert.deepEqual(serverDuty({ ...now, view: new Store() }).duty, undefined)
    now.members = [...now.members, member('host4')]
    now.statuses = new Map([['id-host4', { applied: 0, cluster: '' }]])
    const notYet = { ...now, stable: () => false }
    matchSnapshot(servers(performDuties(new Store(), notYet)))
    assert.deepEqual(now.configuration.servers.at(-1), { id: 'id-host4', address: '10.0.0.4:8300', voter: false })
    matchSnapshot(servers(performDuties(new Store(), now)))
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1', 'id-host3', 'id-host4'],
    )
  })

  it('removes no server while too few of the remaining ones answer; another change may go first', () => {
    const members = ['host1', 'host2', 'host3', 'host4', 'host5'].map((name) => member(name))
    const now = situation(members, { leaving: new Set(['id-host2']), heard: (id) => /[123]$/.test(id) })
    const blocked = serverDuty({ ...now, view: new Store() })
    assert.equal(blocked.duty, undefined)
    matchSnapshot(blocked.waiting)
    now.leaving = new Set(['id-host2', 'id-host5'])
    const [first, second, ...more] = servers(performDuties(new Store(), now))
    assertMentions(first, '10.0.0.5:8300')
    assertMentions(second, '10.0.0.2:8300')
    assert.deepEqual(more, [])
  })

  it('lets all servers leave, one after the other', () => {
    const members = ['host1', 'host2', 'host3'].map((name) => member(name))
    const now = situation(members, { leaving: new Set(['id-host2', 'id-host3']) })
    performDuties(new Store(), now)
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1'],
    )
  })

  it('does not promote a server that leaves, and an impossible change does not delay the others', () => {
    const learner = member('host3')
    const now = situation([member('host1'), member('host2'), learner], { leaving: new Set(['id-host3']) })
    now.configuration.servers[2] = { ...now.configuration.servers[2]!, voter: false }
    const { duty } = serverDuty({ ...now, view: new Store() })
    assert.deepEqual(duty && 'change' in duty && duty.change, { type: 'remove', id: 'id-host3' })
  })

  it('updates the address of a leader that has moved, unless another server has that address', () => {
    const members = [member('host1'), member('host2'), member('host3')]
    const now = situation(members)
    const moved = { ...member('host1'), address: { host: '10.0.0.9', port: 8301 } }
    performDuties(new Store(), { ...now, members: [moved, ...members.slice(1)] })
    const listed = () => now.configuration.servers.find(({ id }) => id === 'id-host1')
    assert.deepEqual(listed(), { id: 'id-host1', address: '10.0.0.9:8300', voter: true })
    const taken = { ...member('host1'), address: { host: '10.0.0.2', port: 8301 } }
    performDuties(new Store(), { ...now, members: [taken, member('host3')] })
    assert.equal(listed()?.address, '10.0.0.9:8300')
  })

  it('replaces the former id of a server that lost its disk, by its address', () => {
    const { store, now } = three()
    const wiped = member('host2', { id: 'id-new' })
    const statuses = new Map([['id-new', { applied: 1000, cluster: '' }]])
    const done = performDuties(store, { ...now, members: [member('host1'), wiped, member('host3')], statuses })
    assert.deepEqual(now.configuration.servers.map(({ id, voter }) => [id, voter]).sort(), [
      ['id-host1', true],
      ['id-host3', true],
      ['id-new', true],
    ])
    matchSnapshot(servers(done))
    assert.equal(store.node('host2').value?.node.id, 'id-new')
  })

  it('replaces it also at another address, and when it did not answer at first', () => {
    // Among five servers a dead one would stay (seed 500 of the agents' simulator).
    const others = [1, 3, 4, 5].map((each) => member(`host${each}`))
    const store = new Store()
    const now = situation([...others, member('host2')])
    performDuties(store, now)
    const wiped = member('host2', { id: 'id-new', address: { host: '10.0.0.9', port: 8301 } })
    const unreached = { ...now, members: [...others, wiped] }
    matchSnapshot(performDuties(store, unreached))
    assert.equal(now.configuration.servers.length, 5)
    performDuties(store, { ...unreached, statuses: new Map([['id-new', { applied: 0, cluster: '' }]]) })
    const ids = now.configuration.servers.map(({ id }) => id)
    assert.deepEqual(ids.sort(), ['id-host1', 'id-host3', 'id-host4', 'id-host5', 'id-new'])
    assert.equal(store.node('host2').value?.node.id, 'id-new')
    assert.deepEqual(
      store.nodeChecks('host2').value.map(({ status }) => status),
      ['passing'],
    )
  })

  it('gives a server that takes over the name of a dead one that node at once, since both are in the configuration', () => {
    const { store, now } = three()
    const [first, , third] = now.members as [Member, Member, Member]
    const renamed = member('host2', { id: 'id-host3', address: third.address })
    performDuties(store, { ...now, members: [first, renamed, member('host3', { status: 'failed' })] })
    assert.equal(store.node('host2').value?.node.id, 'id-host3')
    assert.deepEqual(
      store.nodeChecks('host2').value.map(({ status }) => status),
      ['passing'],
    )
  })

  it('a server with the former name of a live one does not replace it', () => {
    const { store, now } = three()
    const [first, second, third] = now.members as [Member, Member, Member]
    const renamed = member('alias', { id: 'id-host3', address: third.address })
    const other = member('host3', { id: 'id-new', address: { host: '10.0.0.9', port: 8301 } })
    const done = performDuties(store, { ...now, members: [renamed, first, second, other] })
    assert.equal(done.filter((line) => line.includes("'alias' joined")).length, 1, done.join('; '))
  })

  for (const status of ['failed', 'left'] as const) {
    it(`a server under another name keeps its vote when its old one has ${status}`, () => {
      const { store, now } = three()
      const before = structuredClone(now.configuration)
      const renamed = member('alias', { id: 'id-host3', address: member('host3').address })
      const statuses = new Map([['id-host3', { applied: 1000, cluster: 'c' }]])
      const members = [renamed, member('host1'), member('host2'), member('host3', { status })]
      assert.deepEqual(servers(performDuties(store, { ...now, members, statuses })), [])
      // Nor is its place given away while it is started again.
      const silent = [{ ...renamed, status: 'failed' as const }, ...members.slice(1)]
      assert.deepEqual(servers(performDuties(store, { ...now, members: silent, statuses })), [])
      assert.deepEqual(now.configuration, before)
      // The leader itself.
      const leader = member('host9', { id: 'id-host1', address: { host: '10.0.0.1', port: 8301 } })
      const old = member('host1', { status, address: { host: '10.0.0.7', port: 8301 } })
      const itself = [old, leader, member('host2'), member('host3')]
      assert.deepEqual(servers(performDuties(store, { ...now, members: itself, statuses })), [])
    })
  }

  it('a server whose name differs only in case does not replace the other while that one is alive', () => {
    const store = new Store()
    const members = [member('host1'), member('host2'), member('host3')]
    const now = situation(members)
    performDuties(store, now)
    const other = member('HOST2', { id: 'id-other', address: { host: '10.0.0.9', port: 8301 } })
    const statuses = new Map([['id-other', { applied: 1000, cluster: '' }]])
    assert.deepEqual(performDuties(store, { ...now, members: [other, ...members], statuses }), [])
  })

  it('removes a server that left, but not one that failed', () => {
    const now = situation([member('host1'), member('host2'), member('host3')])
    const members = [member('host1'), member('host2', { status: 'left' }), member('host3', { status: 'failed' })]
    performDuties(new Store(), { ...now, members })
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1', 'id-host3'],
    )
  })

  it('does not add a server that leaves again while it still looks alive', () => {
    const now = situation([member('host1'), member('host2')])
    performDuties(new Store(), { ...now, leaving: new Set(['id-host2']) })
    assert.deepEqual(
      now.configuration.servers.map(({ id }) => id),
      ['id-host1'],
    )
  })
})
