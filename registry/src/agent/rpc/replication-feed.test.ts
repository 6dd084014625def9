import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { Busy, NoLeader, Refused, Stopped } from '../../errors.ts'
import type { Index } from '../../model.ts'
import { Deadlines } from '../deadlines.ts'
import type { FollowReply, FollowRequest } from './observer.ts'
import { ReplicationFeed, type ReplicationFeedOptions } from './replication-feed.ts'
import { PackedReply } from './rpc-channel.ts'

/** A server with entries of one byte, and what it packed. */
function trial() {
  const deadlines = new Deadlines()
  const packs: FollowReply[] = []
  const turns: (() => void)[] = []
  let now = 0
  let reported = () => {}
  let firstKept: Index = 1
  let quorum: Index = 0
  const status = { applied: 0, leaderAddress: '10.0.0.1:8300', configuration: { servers: [{ id: 's1', voter: true }] } }
  const replication = {
    cluster: 'c',
    leader: 's1',
    lastContact: 0,
    peers: ['10.0.0.1:8300'],
    get applied() {
      return status.applied
    },
    subscribe: (onChange: () => void) => {
      reported = onChange
      return () => {}
    },
  }
  const store = { level: 1 }
  const feed = new ReplicationFeed({
    io: { clock: { now: () => now, wall: () => 0 }, turn: () => new Promise<void>((resolve) => turns.push(resolve)) },
    self: 's1',
    deadlines,
    rpc: {
      pack: (body: unknown) => {
        packs.push(body as FollowReply)
        return new PackedReply(new Uint8Array([packs.length - 1]))
      },
    },
    replica: {
      status,
      committedAfter: (index: Index, term: number) => {
        if (index > status.applied || index + 1 < firstKept || term !== (index === 0 ? 0 : 1)) return undefined
        const entries = Array.from({ length: status.applied - index }, (_, at) => index + 1 + at)
        return {
          entries: entries.map((each) => ({ index: each, term: 1, kind: 'command', data: new Uint8Array([each]) })),
        }
      },
    },
    replication,
    store,
    acl: { enabled: false },
    forward: {
      waitUntilFresh: async () => {
        status.applied = Math.max(status.applied, quorum)
      },
    },
  } as unknown as ReplicationFeedOptions)
  const settle = async () => {
    for (let at = 0; at < 20; at++) await Promise.resolve()
  }
  return {
    ...{ feed, replication, status, packs, deadlines, store },
    ask: (changes: Partial<FollowRequest> = {}) => {
      const asked = { cluster: 'c', index: 0, term: 0, leader: 's1', wait: 300, ...changes } as FollowRequest
      const answer = feed.poll(asked).then((packed) => packs[packed.bytes[0] as number] as FollowReply)
      answer.catch(() => {})
      return answer
    },
    apply: (upTo: Index) => {
      status.applied = upTo
      reported()
    },
    report: () => reported(),
    /** Lets the loop turn once. @returns whether somebody waited for that */
    turn: async () => {
      const waiting = turns.splice(0)
      for (const resolve of waiting) resolve()
      await settle()
      return waiting.length > 0
    },
    pass: async (millis: number) => {
      now += millis
      deadlines.tick(now)
      await settle()
    },
    compact: (first: Index) => {
      firstKept = first
    },
    confirm: (index: Index) => {
      quorum = index
    },
    settle,
  }
}
const indexes = (reply: FollowReply) => reply.entries?.map(({ index }) => index)

describe('polls of observers', () => {
  it('get nothing when the observer does not know the level of the cluster, also when it rises during a poll', async () => {
    const { ask, apply, store, turn } = trial()
    const waiting = ask()
    store.level = 2
    apply(1)
    await turn()
    await assert.rejects(waiting, (error) => error instanceof Refused && matchSnapshot(error))
    await assert.rejects(ask(), Refused)
    assert.equal((await ask({ level: 2 })).entries?.length, 1)
  })

  it('get existing entries at once, and otherwise new ones as they are committed', async () => {
    const { ask, apply, turn, feed } = trial()
    apply(2)
    assert.deepEqual(indexes(await ask()), [1, 2])
    const next = ask({ index: 2, term: 1 })
    assert.equal(feed.waiterCount, 1)
    apply(3)
    await turn()
    assert.deepEqual(indexes(await next), [3])
    assert.equal(feed.waiterCount, 0)
  })

  it('share one reply at the same index, once per turn of the event loop however many entries there are', async () => {
    const { ask, apply, turn, packs, feed } = trial()
    apply(1)
    const waiting = Array.from({ length: 250 }, () => ask({ index: 1, term: 1 }))
    assert.equal(feed.waiterCount, 250)
    for (let index = 2; index < 50; index++) apply(index)
    let turns = 0
    while (await turn()) turns++
    for (const reply of await Promise.all(waiting)) assert.equal(reply.entries?.length, 48)
    assert.equal(packs.length, 1)
    assert.equal(turns, 3, 'a hundred in a turn')
  })

  it('are not woken by other changes of the replica', async () => {
    const { ask, apply, report, turn } = trial()
    apply(1)
    void ask({ index: 1, term: 1 })
    while (await turn());
    report()
    assert.equal(await turn(), false)
  })

  it('get an empty reply after their wait, and at once one about another leader', async () => {
    const { ask, apply, pass, report, turn, replication } = trial()
    apply(1)
    while (await turn());
    const nothing = ask({ index: 1, term: 1 })
    await pass(300)
    assert.deepEqual(indexes(await nothing), [])
    const leader = ask({ index: 1, term: 1 })
    replication.leader = 's2'
    report()
    await turn()
    assert.equal((await leader).leader, 's2')
  })

  it('learn that there is no leader at the end of their wait, for another one is usually elected before', async () => {
    const { ask, apply, pass, report, turn, replication } = trial()
    apply(1)
    while (await turn());
    const next = ask({ index: 1, term: 1 })
    const lost = ask({ index: 1, term: 1, wait: 100 })
    replication.leader = ''
    report()
    while (await turn());
    await pass(100)
    assert.equal((await lost).leader, '')
    replication.leader = 's2'
    report()
    while (await turn());
    assert.equal((await next).leader, 's2')
  })

  it('are told to fetch a snapshot when the log does not continue from their index, or belongs to another cluster', async () => {
    const { ask, apply, compact } = trial()
    apply(20)
    compact(11)
    assert.equal((await ask({ index: 5, term: 1 })).entries, undefined)
    assert.equal((await ask({ index: 15, term: 7 })).entries, undefined)
    assert.equal((await ask({ cluster: 'other', index: 15, term: 1 })).entries, undefined)
    assert.equal((await ask({ index: 15, term: 1 })).entries?.length, 5)
  })

  it('are refused by a server that is behind them, unless a quorum confirms that the log was rolled back', async () => {
    const { ask, apply, pass, status, replication, confirm, settle } = trial()
    apply(5)
    replication.leader = ''
    const behind = ask({ index: 9, term: 1, leader: '' })
    await pass(300)
    await assert.rejects(behind, (error) => error instanceof Busy)
    replication.leader = 's1'
    confirm(9)
    const soon = ask({ index: 9, term: 1 })
    await pass(300)
    await settle()
    assert.deepEqual(indexes(await soon), [], 'it has caught up')
    const gone = ask({ index: 12, term: 1 })
    await pass(300)
    assert.equal((await gone).entries, undefined, 'the cluster ends at 9')
    assert.equal(status.applied, 9)
  })

  it('fail when the server belongs to no cluster yet, and when it stops', async () => {
    const { ask, apply, replication, deadlines } = trial()
    replication.cluster = ''
    await assert.rejects(ask(), (error) => error instanceof NoLeader)
    replication.cluster = 'c'
    apply(1)
    const waiting = ask({ index: 1, term: 1 })
    deadlines.stop()
    await assert.rejects(waiting, (error) => error instanceof Stopped)
  })

  it('wait no longer than the server allows', async () => {
    const { ask, apply, pass } = trial()
    apply(1)
    const waiting = ask({ index: 1, term: 1, wait: 3_600_000 })
    await pass(10_000)
    assert.deepEqual(indexes(await waiting), [])
  })
})
