import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { eventsOf, Pool, status } from '../../test/gossip/pool.ts'
import { addressOf, Wire } from '../../test/gossip/wire.ts'
import { Random } from '../io/random.ts'
import { wanConfig } from './gossip.ts'

describe('a pool under strain', () => {
  it('a network that loses every fifth datagram causes no failures', () => {
    for (const [seed, size] of [3, 10, 20].entries()) {
      const pool = new Pool(seed, { weather: { loss: 0.2, repeat: 0.05, delay: [1, 40] } })
      pool.startJoined(size)
      pool.run(120_000)
      for (const process of pool.processes) assert.deepEqual(eventsOf(process, 'failed'), [])
    }
  })

  it('the same without connections as a fallback causes almost no failures', () => {
    let failed = 0
    for (const [seed, size] of [3, 10, 20].entries()) {
      const pool = new Pool(seed, { weather: { delay: [1, 40] } })
      pool.startJoined(size)
      pool.run(5_000)
      pool.weather = { ...pool.weather, loss: 0.2, frameLoss: 1 }
      pool.run(120_000)
      for (const process of pool.processes) failed += eventsOf(process, 'failed').length
      pool.weather = { ...pool.weather, frameLoss: 0 }
      pool.until(() => pool.converged(), 60_000)
    }
    assert.ok(failed <= 2, `${failed} false deaths in 33 member-times-two-minutes`)
  })

  it('without any datagrams all members stay alive over connections, and the operator is warned', () => {
    const pool = new Pool(3, { weather: { loss: 1 } })
    const [a] = pool.startJoined(3)
    pool.run(120_000)
    assert.ok(pool.running.every(({ gossip }) => gossip.members().every(({ status }) => status === 'alive')))
    const warnings = eventsOf(a!, 'warning').map(({ event }) => (event.type === 'warning' ? event.reason : ''))
    assert.ok(warnings.some((reason) => mentions(reason, 'm2', 'TCP', 'UDP')))
    assert.ok(warnings.length <= 4, `${warnings.length} warnings in two minutes`)
  })

  it('malformed packets cause a warning, at most one a minute, with the number of repeats', () => {
    const wire = new Wire()
    for (let second = 0; second < 90; second++) {
      wire.gossip.receive(new TextEncoder().encode('GET / HTTP/1.1'), wire.now)
      wire.run(1_000)
    }
    const warnings = wire.events.slice(1)
    assert.deepEqual(
      warnings.map(({ type }) => type),
      ['warning', 'warning'],
    )
    const reasons = warnings.map((event) => event.type === 'warning' && event.reason)
    assertMentions(reasons[1], 59)
    matchSnapshot(reasons)
  })

  it('strangers get bare answers and no favours', () => {
    const wire = new Wire()
    wire.meet('b')
    wire.hear({ type: 'ping', sequence: 5, target: 'me', from: 'b', address: addressOf('victim') })
    const request = { type: 'pingRequest', sequence: 6, target: 'x', targetAddress: addressOf('victim') } as const
    wire.hear({ ...request, from: 'stranger', address: addressOf('victim') })
    assert.deepEqual(
      wire.sent().map(({ messages }) => messages),
      [[{ type: 'ack', sequence: 5, from: 'me' }]],
    )
  })

  it('sequence numbers begin at random', () => {
    const first = new Set<number>()
    for (let seed = 1; seed <= 10; seed++) {
      const pool = new Pool(seed)
      const a = pool.start('a')
      a.gossip.join(1, addressOf('b'), pool.now)
      for (const { bytes } of a.gossip.ready().frames) first.add(bytes[9]! * 256 + bytes[10]!)
    }
    assert.ok(first.size >= 9, `${first.size}`)
  })

  it('a hundred members agree, and say little when nothing happens', () => {
    const pool = new Pool(1)
    pool.startJoined(100)
    pool.until(() => pool.converged(), 60_000)
    pool.run(5_000)
    const before = pool.datagramsSent
    pool.run(10_000)
    // One ping and one ack per member and second.
    assert.ok(pool.datagramsSent - before <= 2.2 * 100 * 10, `${pool.datagramsSent - before}`)
  })

  it('in a pool of three hundred, a member sends one ping a second and one digest in two and a half minutes', () => {
    const wire = new Wire()
    wire.meet(...Array.from({ length: 299 }, (_, place) => `b${place}`))
    const counts = { ping: 0, digest: 0 }
    for (let tick = 0; tick < 3_000; tick++) {
      for (const message of wire.run(100).flatMap(({ messages }) => messages)) {
        if (message.type === 'ping') {
          counts.ping++
          wire.hear({ type: 'ack', sequence: message.sequence, from: message.target })
        } else if (message.type === 'digest') counts.digest++
      }
    }
    assert.ok(counts.ping >= 299 && counts.ping <= 300, `${counts.ping}`)
    assert.ok(counts.digest >= 1 && counts.digest <= 3, `${counts.digest}`)
  })

  it('a process that stood still for ten minutes is back within seconds, and has accused nobody', () => {
    const pool = new Pool(3)
    const [a, , c] = pool.startJoined(5)
    pool.until(() => pool.converged(), 2_000)
    pool.pause(c!)
    pool.run(10 * 60_000)
    assert.equal(status(a!, 'm3'), 'failed')
    pool.resume(c!)
    const took = pool.until(() => pool.converged(), 10_000)
    assert.ok(took <= 2_000, `${took}`)
    pool.run(60_000)
    assert.deepEqual([eventsOf(c!, 'failed'), eventsOf(c!, 'suspect')], [[], []])
    assert.equal(c!.gossip.health, 0)
  })

  it('a clock that stands still or goes back stops this member, and causes no failures', () => {
    const wire = new Wire()
    wire.meet('b', 'c')
    for (const clock of [wire.now, wire.now - 3_600_000]) {
      for (let tick = 0; tick < 1_000; tick++) {
        wire.gossip.tick(clock)
        wire.gossip.receive(new Uint8Array(3), clock)
      }
    }
    assert.ok(wire.sent().length <= 6)
    assert.ok(!wire.story.some((line) => line.startsWith('suspect') || line.startsWith('failed')))
    wire.run(2_500)
    assert.ok(wire.story.some((line) => line.startsWith('suspect')))
  })

  it('numbers of messages go round: nothing happens when they begin anew', () => {
    class AlmostRound extends Random {
      override word(): number {
        return 0xffff_fffa
      }
    }
    const wire = new Wire({ random: new AlmostRound(1) })
    wire.meet('b', 'c')
    const numbers: number[] = []
    for (let ping = 0; ping < 20; ping++) {
      const { message } = wire.runUntil('ping')
      numbers.push(message.sequence)
      wire.hear({ type: 'ack', sequence: message.sequence, from: message.target })
    }
    assert.ok(numbers.some((number) => number > 0xffff_fff0) && numbers.some((number) => number < 100))
    assert.ok(!wire.story.some((line) => line.startsWith('suspect')))
  })

  it('the WAN pool takes its time', () => {
    const pool = new Pool(1, { config: wanConfig, weather: { delay: [50, 300] } })
    const started = pool.startJoined(3)
    pool.until(() => pool.converged(), 5_000)
    pool.run(120_000)
    assert.ok(started.every((process) => eventsOf(process, 'suspect').length === 0))
    pool.stop(started[2]!)
    const took = pool.until(() => pool.converged(), 90_000)
    assert.ok(took > 30_000, `${took}`)
  })
})
