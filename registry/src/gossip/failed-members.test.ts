import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { eventsOf, Pool, status, story } from '../../test/gossip/pool.ts'
import { addressOf, alive, all, Wire } from '../../test/gossip/wire.ts'
import { origin } from './coordinate.ts'
import { lanConfig } from './gossip.ts'

const day = 86_400_000

describe('failing and coming back', () => {
  for (const size of byEffort([2, 3, 5, 20], [2, 3, 5, 20, 50])) {
    it(`one of ${size} members is killed, and all others know within 15 s`, () => {
      const pool = new Pool(size)
      const started = pool.startJoined(size)
      pool.until(() => pool.converged(), 60_000)
      pool.stop(started.at(-1)!)
      pool.until(() => pool.converged(), 15_000)
      assert.equal(story(started[0]!).at(-1), `failed m${size}`)
    })
  }

  for (const { title, address, tags } of [
    { title: 'at its old address, as the same process would', address: true, tags: true },
    { title: 'at its old address with a new id', address: true, tags: false },
    { title: 'at another address', address: false, tags: true },
    { title: 'at another address with a new id', address: false, tags: false },
  ]) {
    for (const wait of [0, 3_000, 60_000]) {
      it(`a killed member comes back ${title}, ${wait / 1000} s later`, () => {
        const pool = new Pool(4)
        const [a, b, c] = pool.startJoined(4)
        pool.until(() => pool.converged(), 2_000)
        pool.stop(c!)
        pool.run(wait)
        const again = pool.start('m3', {
          ...(address ? { address: c!.address } : {}),
          ...(tags ? { tags: c!.gossip.self.tags } : {}),
        })
        pool.join(again, a!)
        pool.until(() => pool.converged(), 40_000)
        assert.deepEqual(b!.gossip.get('m3')?.address, again.address)
        assert.deepEqual(b!.gossip.get('m3')?.tags, again.gossip.self.tags)
        assert.ok(again.gossip.self.incarnation >= c!.gossip.self.incarnation)
      })
    }
  }

  it('a member that left comes back', () => {
    const pool = new Pool(4)
    const [a, b, c] = pool.startJoined(3)
    pool.until(() => pool.converged(), 2_000)
    pool.act(c!, (gossip) => gossip.leave(pool.now))
    pool.run(1_000)
    pool.stop(c!)
    const again = pool.start('m3', { address: c!.address, tags: c!.gossip.self.tags })
    pool.join(again, a!)
    pool.until(() => pool.converged(), 3_000)
    assert.deepEqual(story(b!).slice(-3), ['join m3', 'leave m3', 'join m3'])
  })

  it('a start with a higher incarnation is believed at once', () => {
    const pool = new Pool(4)
    const [a, b, c] = pool.startJoined(3)
    pool.until(() => pool.converged(), 2_000)
    pool.stop(c!)
    pool.until(() => pool.converged(), 15_000)
    const again = pool.start('m3', { address: c!.address, incarnation: 1_800_000_000 })
    pool.join(again, a!)
    pool.until(() => status(b!, 'm3') === 'alive', 3_000)
    assert.equal(b!.gossip.get('m3')?.incarnation, 1_800_000_000)
  })

  it('the two sides of a partition find each other again by themselves', () => {
    const pool = new Pool(6)
    const all = pool.startJoined(5)
    pool.until(() => pool.converged(), 2_000)
    pool.partition(all.slice(0, 2), all.slice(2))
    pool.until(() => status(all[0]!, 'm5') === 'failed' && status(all[4]!, 'm1') === 'failed', 60_000)
    pool.run(10 * 60_000)
    pool.heal()
    const took = pool.until(() => pool.converged(), 60_000)
    assert.ok(took <= 10_000, `${took}`)
  })

  it('the few that were cut off from many know all of them again as soon', () => {
    const pool = new Pool(7)
    const size = byEffort(16, 40)
    const all = pool.startJoined(size)
    pool.until(() => pool.converged(), 60_000)
    pool.partition(all.slice(0, 2), all.slice(2))
    // Two members that hear from no others have the worst local health, so they take long to declare the others failed.
    pool.run(15 * 60_000)
    assert.deepEqual([status(all[0]!, `m${size}`), status(all.at(-1)!, 'm1')], ['failed', 'failed'])
    pool.heal()
    const took = pool.until(() => pool.converged(), 60_000)
    assert.ok(took <= 20_000, `${took}`)
  })

  it('also when only connections get through, within two attempts to reconnect', () => {
    const pool = new Pool(6)
    const all = pool.startJoined(3)
    pool.until(() => pool.converged(), 2_000)
    pool.partition(all.slice(0, 1), all.slice(1))
    pool.until(() => status(all[0]!, 'm3') === 'failed', 60_000)
    pool.weather = { ...pool.weather, loss: 1 }
    pool.heal()
    pool.until(() => pool.converged(), 60_000)
  })

  it('two halves of sixty find each other again by themselves', () => {
    const pool = new Pool(8)
    const all = pool.startJoined(60)
    pool.until(() => pool.converged(), 60_000)
    pool.partition(all.slice(0, 30), all.slice(30))
    pool.until(
      () =>
        [0, 30].every((half) => all[half]!.gossip.members().filter(({ status }) => status === 'alive').length === 30),
      5 * 60_000,
    )
    pool.run(60_000)
    pool.heal()
    const took = pool.until(() => pool.converged(), 60_000)
    assert.ok(took <= 20_000, `${took}`)
  })

  it('two members come back each at the address of the other', () => {
    for (const wait of [0, 3_000, 60_000]) {
      const pool = new Pool(5)
      const [a, b, c] = pool.startJoined(5)
      pool.until(() => pool.converged(), 2_000)
      for (const process of [b!, c!]) pool.stop(process)
      pool.run(wait)
      const again = [
        pool.start('m2', { address: c!.address, tags: b!.gossip.self.tags }),
        pool.start('m3', { address: b!.address, tags: c!.gossip.self.tags }),
      ]
      for (const process of again) pool.join(process, a!)
      const took = pool.until(() => pool.converged(), 40_000)
      assert.ok(took <= 20_000, `${took}`)
      assert.deepEqual(a!.gossip.get('m2')?.address, c!.address)
      assert.deepEqual(a!.gossip.get('m3')?.address, b!.address)
      for (const process of again) assert.deepEqual(eventsOf(process, 'joinFailed'), [])
    }
  })

  it('one comes back elsewhere while a newcomer takes its address', () => {
    for (const wait of [0, 3_000, 60_000]) {
      const pool = new Pool(5)
      const [a, b] = pool.startJoined(5)
      pool.until(() => pool.converged(), 2_000)
      pool.stop(b!)
      pool.run(wait)
      const newcomer = pool.start('newcomer', { address: b!.address })
      const again = pool.start('m2', { tags: b!.gossip.self.tags })
      for (const process of [newcomer, again]) pool.join(process, a!)
      pool.until(() => pool.converged(), 40_000)
      assert.deepEqual(a!.gossip.get('m2')?.address, again.address)
      assert.deepEqual(a!.gossip.get('newcomer')?.address, newcomer.address)
    }
  })

  it('a ping tells a failed member that it failed, and it refutes that in its answer', () => {
    const wire = new Wire()
    wire.meet('b')
    wire.hear({ type: 'failed', name: 'b', incarnation: 1, from: 'c' })
    wire.run(60_000)
    const { to, messages } = wire.runUntil('ping')
    assert.deepEqual([to, messages[0]], [addressOf('b'), { type: 'failed', name: 'b', incarnation: 1, from: 'me' }])
    const b = new Wire({ name: 'b', address: addressOf('b') })
    b.meet('me')
    b.hear(...messages)
    assert.deepEqual(
      b.sent()[0]?.messages.map((message) => message.type),
      ['ack', 'alive', 'alive'],
    )
    assert.equal(b.gossip.self.incarnation, 2)
  })

  it('a restarted process that others still have as a member joins them by itself', () => {
    const pool = new Pool(4)
    const [, , c] = pool.startJoined(4)
    pool.until(() => pool.converged(), 2_000)
    pool.stop(c!)
    const again = pool.start('m3', { address: c!.address })
    const took = pool.until(() => pool.converged(), 40_000)
    assert.ok(took <= 10_000, `${took}`)
    assert.equal(again.gossip.self.incarnation, 2)
  })

  it('a restarted process with a lower incarnation than before its restart learns the old one, and overrules it', () => {
    const wire = new Wire()
    wire.hear({ ...alive('b', 5), tags: { id: 'b-1' } })
    wire.run(3_000)
    assert.equal(wire.gossip.queuedBroadcasts, 0)
    wire.hear({ ...alive('b', 2), tags: { id: 'b-2' } })
    const [reported] = all(wire.run(300), 'alive').filter(({ name }) => name === 'b')
    assert.deepEqual([reported?.incarnation, reported?.tags], [5, { id: 'b-1' }])
  })

  it('the same holds for a restarted process of another build, which has its id but other tags', () => {
    const wire = new Wire()
    wire.hear({ ...alive('b', 5), tags: { id: 'b-1' } })
    wire.run(3_000)
    wire.hear({ ...alive('b', 2), tags: { id: 'b-1', level: '2' } })
    const [reported] = all(wire.run(300), 'alive').filter(({ name }) => name === 'b')
    assert.deepEqual([reported?.incarnation, reported?.tags], [5, { id: 'b-1' }])
  })

  it('strangers are asked for their digest, one in ten seconds', () => {
    const wire = new Wire()
    for (const from of ['b', 'c', 'd']) {
      wire.hear({ type: 'ping', sequence: 5, target: 'me', from, address: addressOf(from) })
    }
    const asked = wire.sent().filter(({ via }) => via === 'frame')
    assert.deepEqual(
      asked.map(({ to }) => to),
      [addressOf('b')],
    )
    wire.run(10_000)
    wire.hear({ type: 'ping', sequence: 5, target: 'me', from: 'c', address: addressOf('c') })
    assert.equal(all(wire.sent(), 'digest').length, 1)
  })

  it('who missed that a member left is told when it says otherwise', () => {
    const wire = new Wire()
    wire.meet('b', 'c')
    wire.hear({ type: 'left', name: 'c', incarnation: 1, from: 'c' })
    wire.run(3_000)
    assert.equal(wire.gossip.queuedBroadcasts, 0)
    wire.hear({ type: 'failed', name: 'c', incarnation: 1, from: 'b' })
    assert.deepEqual(all(wire.run(300), 'left')[0], { type: 'left', name: 'c', incarnation: 1, from: 'me' })
  })

  it('a failed member that pings us learns that it failed', () => {
    const wire = new Wire()
    wire.meet('b')
    wire.hear({ type: 'failed', name: 'b', incarnation: 1, from: 'c' })
    wire.run(60_000)
    wire.hear({ type: 'ping', sequence: 5, target: 'me', from: 'b', address: addressOf('b') })
    assert.deepEqual(wire.sent()[0]?.messages, [
      { type: 'failed', name: 'b', incarnation: 1, from: 'me' },
      { type: 'ack', sequence: 5, from: 'me', coordinate: origin() },
    ])
  })

  it('one that advertises a time of its own is forgotten after that time', () => {
    const wire = new Wire({ config: lanConfig })
    wire.hear(alive('b', 1, { tags: { id: 'b-1', rc_tm: '10m0s' } }))
    wire.hear(alive('c', 1, { tags: { id: 'c-1', rc_tm: 'soon' } }))
    for (const name of ['b', 'c']) wire.hear({ type: 'failed', name, incarnation: 1, from: 'd' })
    const names = () => wire.gossip.members().map(({ name }) => name)
    wire.run(9 * 60_000)
    assert.deepEqual(names(), ['b', 'c', 'me'])
    wire.run(3 * 60_000)
    assert.deepEqual(names(), ['c', 'me'])
  })

  it('the failed are forgotten after three days, those that left after one', () => {
    assert.deepEqual([lanConfig.failedReapTimeout, lanConfig.leftReapTimeout], [3 * day, day])
    const config = { ...lanConfig, failedReapTimeout: 20 * 60_000, leftReapTimeout: 30 * 60_000 }
    const wire = new Wire({ config })
    wire.meet('b', 'c', 'd')
    wire.hear({ type: 'failed', name: 'b', incarnation: 1, from: 'd' })
    wire.hear({ type: 'left', name: 'c', incarnation: 1, from: 'c' })
    wire.hear({ type: 'failed', name: 'd', incarnation: 1, from: 'b' })
    wire.run(19 * 60_000)
    assert.deepEqual(
      wire.gossip.members().map(({ name }) => name),
      ['b', 'c', 'd', 'me'],
    )
    wire.hear(alive('d', 2))
    wire.run(3 * 60_000)
    assert.ok(wire.story.includes('reap b'))
    wire.run(10 * 60_000)
    assert.ok(wire.story.includes('reap c'))
    assert.deepEqual(
      wire.gossip.members().map(({ name }) => name),
      ['d', 'me'],
    )
  })
})
