import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { eventsOf, Pool, story } from '../../test/gossip/pool.ts'
import { addressOf, all, record, Wire } from '../../test/gossip/wire.ts'
import { lanConfig } from './gossip.ts'

const day = 86_400_000

describe('joining a pool', () => {
  it('all members know each other soon after all joined the same one', () => {
    const pool = new Pool(1)
    const [first] = pool.startJoined(5)
    const took = pool.until(() => pool.converged(), 2_000)
    assert.ok(took <= 1_000, `${took}`)
    assert.deepEqual(story(first!).sort(), ['join m1', 'join m2', 'join m3', 'join m4', 'join m5'])
  })

  it('reports the attempt, and the number of members', () => {
    const pool = new Pool(1)
    const [a, b] = [pool.start('a'), pool.start('b')]
    const attempt = pool.join(b, a)
    pool.run(100)
    const [joined] = eventsOf(b, 'joined')
    assert.deepEqual(joined?.event, { type: 'joined', attempt, address: a.address, members: 2 })
  })

  it('a join to oneself is fine', () => {
    const pool = new Pool(1)
    const a = pool.start('a')
    pool.join(a, a)
    pool.run(5_000)
    assert.equal(eventsOf(a, 'joined').length, 1)
    assert.deepEqual(story(a), ['join a'])
    assert.equal(a.gossip.self.incarnation, 1)
  })

  it('fails with an event when the port is closed', () => {
    const pool = new Pool(1)
    const a = pool.start('a')
    const attempt = pool.join(a, { host: '10.9.9.9', port: 8301 })
    pool.run(100)
    const event = eventsOf(a, 'joinFailed')[0]?.event
    assert.ok(event?.type === 'joinFailed')
    assert.deepEqual([event.attempt, event.address], [attempt, { host: '10.9.9.9', port: 8301 }])
    matchSnapshot(event.reason)
  })

  it('fails after 10 s without an answer', () => {
    const wire = new Wire()
    wire.gossip.join(3, addressOf('b'), wire.now)
    wire.run(9_900)
    assert.deepEqual(wire.story, ['join me'])
    wire.run(200)
    const event = wire.events.at(-1)
    assert.ok(event?.type === 'joinFailed')
    assert.deepEqual([event.attempt, event.address], [3, addressOf('b')])
    matchSnapshot(event.reason)
  })

  it('a member of another datacenter is refused on both sides, with the reason', () => {
    const only = (dc: string) => (name: string, tags: Record<string, string>) => {
      return tags.dc === dc ? undefined : `member '${name}' part of wrong datacenter '${tags.dc}'`
    }
    const pool = new Pool(1)
    const a = pool.start('a', { tags: { id: 'a', dc: 'dc1' }, refusalReason: only('dc1') })
    const b = pool.start('b', { tags: { id: 'b', dc: 'dc2' }, refusalReason: only('dc2') })
    const lax = pool.start('lax', { tags: { id: 'c', dc: 'dc3' } })
    for (const process of [b, lax]) pool.join(process, a)
    pool.join(a, lax)
    pool.run(1_000)
    const reasons = [b, lax, a].map((process) => {
      const event = eventsOf(process, 'joinFailed')[0]?.event
      return event?.type === 'joinFailed' ? event.reason : ''
    })
    assert.deepEqual(reasons, [
      "member 'b' part of wrong datacenter 'dc2'",
      "member 'lax' part of wrong datacenter 'dc3'",
      "member 'lax' part of wrong datacenter 'dc3'",
    ])
    assert.deepEqual(story(a), ['join a'])
    pool.run(60_000)
    assert.deepEqual(story(a), ['join a'])
  })

  it('a large table arrives in parts that each fit a frame', () => {
    const wire = new Wire()
    const count = 4_500
    const records = Array.from({ length: count }, (_, place) => record(`b${place}`, 1, 'alive'))
    wire.gossip.join(1, addressOf('b0'), wire.now)
    const { sequence } = all(wire.sent(), 'state')[0]!
    wire.hearFrame({ type: 'state', sequence, reply: true, more: true, from: 'b0', records: records.slice(0, 2_000) })
    assert.ok(!wire.story.includes('joined'))
    wire.hearFrame({ type: 'state', sequence, reply: true, more: false, from: 'b0', records: records.slice(2_000) })
    assert.ok(wire.story.includes('joined'))
    wire.hearFrame({ type: 'state', sequence: 9, reply: false, more: false, from: 'b0', records: records.slice(0, 1) })
    const parts = all(wire.sent(), 'state')
    assert.deepEqual(
      parts.map(({ records, more, reply, sequence }) => [records.length, more, reply, sequence]),
      [
        [2_000, true, true, 9],
        [2_000, true, true, 9],
        [501, false, true, 9],
      ],
    )
    assert.equal(parts[0]?.records[0]?.name, 'me')
  })

  it('answers a state only on the connection it came on', () => {
    const wire = new Wire()
    const state = {
      type: 'state',
      sequence: 4,
      reply: false,
      more: false,
      from: 'b',
      records: [record('b', 1, 'alive')],
    } as const
    wire.hear({ ...state, records: [...state.records] })
    assert.deepEqual(wire.sent(), [])
    wire.gossip.receive(new Uint8Array(), wire.now)
    wire.hearFrame({ ...state, records: [...state.records] })
    assert.equal(wire.sent()[0]?.via, 'reply')
  })

  it('an unrequested answer is ignored', () => {
    const wire = new Wire()
    wire.hearFrame({
      type: 'state',
      sequence: 4,
      reply: true,
      more: false,
      from: 'b',
      records: [record('b', 1, 'alive')],
    })
    wire.hearFrame({ type: 'refusal', sequence: 4, reason: 'no' })
    assert.deepEqual(wire.story, ['join me'])
  })

  it('a newcomer learns of those that had failed, and silently of those that left', () => {
    const wire = new Wire()
    const records = [
      record('b', 1, 'alive'),
      record('c', 4, 'failed', day),
      record('d', 2, 'left'),
      record('e', 2, 'pruned'),
    ]
    wire.hearFrame({ type: 'state', sequence: 4, reply: false, more: false, from: 'b', records })
    assert.deepEqual(wire.story, ['join me', 'join b', 'failed c'])
    assert.deepEqual(
      ['b', 'c', 'd', 'e'].map((name) => wire.gossip.get(name)?.status),
      ['alive', 'failed', 'left', undefined],
    )
    wire.run(3 * 60_000)
    wire.hearFrame({ type: 'state', sequence: 5, reply: false, more: false, from: 'b', records: records.slice(0, 1) })
    const { records: ours } = all(wire.sent(), 'state')[0]!
    assert.ok(ours.find(({ name }) => name === 'c')!.age > day)
  })

  it('who is about to be forgotten is not revived by hearsay', () => {
    const wire = new Wire()
    const records = [record('b', 1, 'alive'), record('c', 4, 'failed', 0.95 * lanConfig.failedReapTimeout)]
    wire.hearFrame({ type: 'state', sequence: 4, reply: false, more: false, from: 'b', records })
    assert.deepEqual(wire.story, ['join me', 'join b'])
  })

  it('an obituary in a state makes a member that we hold alive a suspect only', () => {
    const wire = new Wire()
    wire.meet('b', 'c')
    const records = [record('b', 1, 'alive'), record('c', 1, 'failed', 1_000)]
    wire.hearFrame({ type: 'state', sequence: 4, reply: false, more: false, from: 'b', records })
    assert.equal(wire.gossip.get('c')?.status, 'suspect')
  })
})
