/** Elections that start before the election timeout, because the leader refuses connections. */
import assert from 'node:assert/strict'
import { Cluster } from '../../test/scenarios/cluster.ts'
import type { Millis } from '../model.ts'
import type { ServerId } from './message.ts'

/** A cluster whose leader `a` was heard a moment ago. */
function led(followers: ServerId[]): Cluster {
  return Cluster.led(['a', ...followers])
}

function refuse(cluster: Cluster, followers: ServerId[]): void {
  for (const id of followers) cluster.act(id, (raft) => raft.leaderRefusedConnection(cluster.now))
}

/** Ticks these servers at the same moment, before any message arrives. */
function tickAfter(cluster: Cluster, delay: Millis, ids: ServerId[]): void {
  cluster.now += delay
  for (const id of ids) cluster.act(id, (raft) => raft.tick(cluster.now))
  cluster.deliver()
}

describe('an early election', () => {
  it('waits for twice the lease, because the refusal may be false and clocks may drift', () => {
    const cluster = led(['b', 'c'])
    const heardAt = cluster.now
    const leaseOnSlowClock = () => cluster.raft('a').leaseIndex(heardAt + (cluster.now - heardAt) / 2)
    cluster.isolate('a')
    refuse(cluster, ['b', 'c'])
    while (leaseOnSlowClock() !== undefined) {
      assert.deepEqual(cluster.leaders, ['a'], `${cluster.now - heardAt} ms after the last heartbeat`)
      tickAfter(cluster, 1, ['b', 'c'])
    }
    assert.deepEqual(cluster.leaders, ['a', 'b'])
    assert.equal(cluster.now - heardAt, 240)
  })

  it('gets no vote from a follower that heard the leader later, until that follower has waited as well', () => {
    const cluster = led(['b', 'c'])
    cluster.cut('a>b')
    tickAfter(cluster, 100, ['a'])
    cluster.isolate('a')
    refuse(cluster, ['b', 'c'])
    tickAfter(cluster, 239, ['b', 'c'])
    assert.deepEqual([cluster.raft('b').role, cluster.leaders], ['preCandidate', ['a']])
    tickAfter(cluster, 1, ['c'])
    assert.deepEqual(cluster.leaders, ['a', 'b'])
  })

  it('does not happen when only one follower is refused, even while the leader is silent', () => {
    const cluster = led(['b', 'c'])
    const { term } = cluster.raft('a')
    cluster.isolate('a')
    refuse(cluster, ['b'])
    for (let tick = 0; tick < 9; tick++) tickAfter(cluster, 100, ['b', 'c'])
    assert.equal(cluster.raft('b').role, 'preCandidate')
    assert.deepEqual([cluster.raft('b').term, cluster.raft('c').term], [term, term])
  })

  it('is called off when the heartbeats continue', () => {
    const cluster = led(['b', 'c'])
    refuse(cluster, ['b', 'c'])
    cluster.settle(100)
    cluster.isolate('a')
    cluster.settle(900)
    assert.deepEqual([cluster.raft('b').leader, cluster.raft('c').leader], ['a', 'a'])
  })

  it("is not called off by the leader's last message, which arrives after the refusal", () => {
    const cluster = led(['b', 'c'])
    cluster.propose('a', 'last')
    cluster.crash('a')
    refuse(cluster, ['b', 'c'])
    tickAfter(cluster, 20, [])
    tickAfter(cluster, 240, ['b', 'c'])
    assert.deepEqual(cluster.leaders, ['b'])
  })

  for (const followers of [
    ['b', 'c'],
    ['c', 'b'],
    ['e', 'c', 'd', 'b'],
  ]) {
    it(`takes one term when ${followers.join(', ')} stand at the same moment`, () => {
      const cluster = led(followers)
      const { term } = cluster.raft('a')
      cluster.crash('a')
      refuse(cluster, followers)
      tickAfter(cluster, 240, followers)
      assert.deepEqual([cluster.leaders, cluster.raft('b').term], [['b'], term + 1])
    })
  }

  it('is won at once by the longer log when the shorter log stands first', () => {
    const cluster = led(['b', 'c'])
    cluster.cut('a>b')
    cluster.propose('a', 'only for c')
    cluster.deliver()
    cluster.crash('a')
    refuse(cluster, ['b', 'c'])
    tickAfter(cluster, 240, ['b'])
    assert.deepEqual(cluster.leaders, ['c'])
  })
})
