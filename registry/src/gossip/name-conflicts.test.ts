import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { eventsOf, Pool, status, story } from '../../test/gossip/pool.ts'
import { addressOf, alive, record, Wire } from '../../test/gossip/wire.ts'
import { BadRequest } from '../errors.ts'
import { addressText } from '../io/address.ts'
import { hasCode } from '../lib/message-codes.ts'

describe('names and tags', () => {
  it('a change of tags is an update everywhere', () => {
    const pool = new Pool(3)
    const [a, b] = pool.startJoined(3)
    pool.until(() => pool.converged(), 2_000)
    const tags = { ...a!.gossip.self.tags, bootstrap: '1' }
    pool.act(a!, (gossip) => gossip.setTags(tags, pool.now))
    pool.act(a!, (gossip) => gossip.setTags(tags, pool.now))
    pool.until(() => pool.converged(), 2_000)
    assert.deepEqual(b!.gossip.get('m1')?.tags, tags)
    assert.equal(b!.gossip.get('m1')?.incarnation, 2)
    assert.deepEqual([story(a!).at(-1), story(b!).at(-1)], ['update m1', 'update m1'])
  })

  it('tags that do not fit a packet are refused', () => {
    const wire = new Wire()
    const tags = { id: 'me-1', a: 'x'.repeat(500), b: 'x'.repeat(500), c: 'x'.repeat(200) }
    assert.throws(() => wire.gossip.setTags(tags, wire.now), BadRequest)
    assert.throws(() => new Wire({ tags }), BadRequest)
    assert.throws(() => new Wire({ name: '' }), BadRequest)
    assert.throws(() => new Wire({ address: { host: '', port: 8301 } }), BadRequest)
  })

  it('the first of two live processes with one name keeps it, and both report the conflict', () => {
    const pool = new Pool(3)
    const [a, b, c] = pool.startJoined(4)
    pool.until(() => pool.converged(), 2_000)
    const twin = pool.start('m3')
    pool.join(twin, a!)
    pool.run(5 * 60_000)
    for (const process of [a!, b!, c!]) {
      assert.deepEqual(process.gossip.get('m3')?.address, c!.address)
      assert.ok(!story(process).includes('failed m3'), 'it never flips')
      assert.ok(!story(process).includes('update m3'), 'it never flips')
    }
    const [atTwin] = eventsOf(twin, 'conflict')
    assert.deepEqual(atTwin?.event, {
      type: 'conflict',
      name: 'm3',
      ours: { address: twin.address, id: 'm3-5' },
      other: { address: c!.address, id: 'm3-3' },
    })
    pool.join(twin, c!)
    pool.run(1_000)
    const [conflict] = c!.gossip.nameConflicts()
    assert.deepEqual([conflict?.member.name, conflict?.other], ['m3', twin.address])
    const count = eventsOf(a!, 'conflict').length
    assert.ok(count >= 1 && count <= 6, `${count} reports in five minutes`)
    assert.ok(twin.gossip.self.incarnation < 5, 'it does not fight for the name')
  })

  it('the second of a name is told so by whoever it joins, while the first lives', () => {
    const pool = new Pool(3)
    const [a, , c] = pool.startJoined(4)
    pool.until(() => pool.converged(), 2_000)
    const twin = pool.start('m3')
    const reasons = () =>
      eventsOf(twin, 'joinFailed').map(({ event }) => (event.type === 'joinFailed' ? event.reason : ''))
    pool.join(twin, c!)
    pool.run(1_000)
    const [taken] = reasons()
    assert.ok(hasCode(taken ?? '', 'name-taken'), taken)
    assert.equal(reasons().length, 1, 'the first one says it itself')
    assertMentions(taken, 'm3', addressText(c!.address), addressText(twin.address), '-node')
    matchSnapshot(taken)
    assert.ok(eventsOf(c!, 'conflict').length > 0, 'and both addresses are in its log')
    // This member knows the second process only from others, so it asks the first one.
    pool.join(twin, a!)
    pool.run(1_000)
    assert.deepEqual(reasons(), [taken, taken])
    pool.stop(c!)
    pool.join(twin, a!)
    pool.run(2_000)
    assert.equal(reasons().length, 2)
    assert.equal(eventsOf(twin, 'joined').length, 1, 'the first one is dead, though nobody knows that yet')
    pool.until(() => pool.converged(), 60_000)
    assert.deepEqual(a!.gossip.get('m3')?.address, twin.address)
  })

  it('who brings the id of another that lives is refused; at its address it has only a new name', () => {
    const pool = new Pool(3)
    const [a, , c] = pool.startJoined(4)
    pool.until(() => pool.converged(), 2_000)
    const copy = pool.start('copy', { tags: { ...c!.gossip.self.tags } })
    const reasons = () =>
      eventsOf(copy, 'joinFailed').map(({ event }) => (event.type === 'joinFailed' ? event.reason : ''))
    pool.join(copy, a!)
    pool.join(copy, c!)
    pool.run(1_000)
    const [reason] = reasons()
    assert.deepEqual(reasons(), [reason, reason])
    assertMentions(reason, '"m3"', `[duplicate-node-id ${addressText(c!.address)}]`)
    assert.ok(hasCode(reason ?? '', 'duplicate-node-id'), reason)
    matchSnapshot(reason)
    assert.equal(a!.gossip.get('copy'), undefined)
    pool.stop(c!)
    pool.until(() => status(a!, 'm3') === 'failed', 60_000)
    pool.join(copy, a!)
    pool.run(5_000)
    assert.equal(status(a!, 'copy'), 'alive')

    const wire = new Wire()
    wire.meet('b')
    const renamed = { ...record('renamed', 1, 'alive'), address: addressOf('b'), tags: wire.gossip.get('b')!.tags }
    wire.hearFrame({ type: 'state', sequence: 9, reply: false, more: false, from: 'renamed', records: [renamed] })
    assert.equal(wire.gossip.get('renamed')?.status, 'alive')
  })

  const refusalOfCopy = (holderName: string, copyName: string) => {
    const pool = new Pool(3)
    const holder = pool.start(holderName)
    const copy = pool.start(copyName, { tags: { ...holder.gossip.self.tags } })
    pool.join(copy, holder)
    pool.run(1_000)
    const event = eventsOf(copy, 'joinFailed')[0]?.event
    assert.ok(event?.type === 'joinFailed')
    return { reason: event.reason, code: `[duplicate-node-id ${addressText(holder.address)}]` }
  }

  it('a refusal arrives complete if the hosts have long names', () => {
    const names = [
      'ip-172-31-20-15.eu-central-1.compute.internal',
      'ip-172-31-20-16.eu-central-1.compute.internal',
    ] as const
    const { reason, code } = refusalOfCopy(names[0], names[1])
    assertMentions(reason, ...names, `check for a copied data directory ${code}`)
    assert.ok(hasCode(reason ?? '', 'duplicate-node-id'), reason)
  })

  it('a refusal that exceeds the limit of a text field arrives with its code', () => {
    const { reason, code } = refusalOfCopy('東'.repeat(85), '京'.repeat(85))
    assert.ok(reason.endsWith(` ${code}`), reason)
    assert.doesNotMatch(reason, /\ufffd/)
  })

  it('the second takes the name over when the first dies', () => {
    const pool = new Pool(3)
    const [a, b, c] = pool.startJoined(4)
    pool.until(() => pool.converged(), 2_000)
    const twin = pool.start('m3')
    pool.join(twin, a!)
    pool.run(60_000)
    pool.stop(c!)
    pool.until(() => pool.converged(), 60_000)
    assert.deepEqual(b!.gossip.get('m3')?.address, twin.address)
  })

  it('a member that moved gets its name without a second claim, once its old address has failed', () => {
    const wire = new Wire()
    wire.meet('b', 'c')
    const moved = alive('b', 2, { address: addressOf('elsewhere') })
    wire.hear(moved)
    assert.deepEqual(wire.gossip.get('b')?.address, addressOf('b'))
    wire.hear({ type: 'failed', name: 'b', incarnation: 1, from: 'c' })
    assert.deepEqual(wire.gossip.get('b')?.address, moved.address)
    assert.deepEqual(wire.story.slice(3), ['conflict b', 'failed b', 'join b'])
  })

  it('a claim on a name is forgotten after a minute', () => {
    const wire = new Wire()
    wire.meet('b', 'c')
    wire.hear(alive('b', 2, { address: addressOf('elsewhere') }))
    wire.run(61_000)
    wire.hear({ type: 'failed', name: 'b', incarnation: 1, from: 'c' })
    assert.equal(wire.gossip.get('b')?.status, 'failed')
  })

  it('two processes with one name that meet only after a partition do not overrule each other for ever', () => {
    const pool = new Pool(3)
    const left = [pool.start('a'), pool.start('twin')]
    const right = [pool.start('b'), pool.start('twin')]
    pool.join(left[0]!, left[1]!)
    pool.join(right[0]!, right[1]!)
    pool.run(2_000)
    pool.join(left[0]!, right[0]!)
    pool.run(5 * 60_000)
    assert.deepEqual(left[0]!.gossip.get('twin')?.address, left[1]!.address)
    assert.deepEqual(right[0]!.gossip.get('twin')?.address, right[1]!.address)
    assert.ok(eventsOf(left[0]!, 'conflict').length > 0)
    for (const process of pool.processes) assert.ok(process.gossip.self.incarnation < 5)
  })

  it('members are reached where they advertise, not where their packets come from', () => {
    const wire = new Wire()
    const address = { host: '198.51.100.7', port: 18301 }
    wire.hear({ type: 'alive', name: 'b', incarnation: 1, address, tags: {} })
    assert.deepEqual(wire.runUntil('ping').to, address)
  })
})
