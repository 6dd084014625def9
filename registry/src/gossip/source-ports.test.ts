import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { eventsOf, Pool, type Process, status } from '../../test/gossip/pool.ts'
import type { Address, Millis } from '../model.ts'

/** How long Linux's connection tracking keeps an entry that has seen answers. */
const remembers: Millis = 120_000

/**
 * The host of one member. Its connection tracking drops datagrams that began to arrive while the member was down, as
 * long as they keep coming from the same port.
 */
function track(pool: Pool, address: Address): void {
  const astray = new Map<string, Millis>()
  pool.drops = (from, to, port) => {
    if (to.host !== address.host || to.port !== address.port) return false
    const isThere = pool.running.some((process) => process.address.host === to.host)
    const flow = `${from.name} ${port}`
    if (pool.now - (astray.get(flow) ?? pool.now) >= remembers) astray.delete(flow)
    if (!isThere || astray.has(flow)) astray.set(flow, pool.now)
    return astray.has(flow)
  }
}

const warnings = (process: Process) =>
  eventsOf(process, 'warning').flatMap(({ at, event }) =>
    event.type === 'warning' ? [{ at, reason: event.reason }] : [],
  )

function restart(pool: Pool, process: Process, seed: Process): Process {
  pool.stop(process)
  pool.run(2_000)
  const again = pool.start(process.name, { address: process.address })
  pool.join(again, seed)
  return again
}

function restarted(size: number) {
  const pool = new Pool(size)
  const all = pool.startJoined(size)
  const last = all.at(-1)!
  pool.until(() => pool.converged(), 5_000)
  track(pool, last.address)
  return { pool, others: all.slice(0, -1), again: restart(pool, last, all[0]!) }
}

describe('datagrams that a restart left astray in connection tracking', () => {
  for (const size of [2, 3, 7]) {
    it(`get through again by themselves, and no member fails meanwhile, in a pool of ${size}`, () => {
      const { pool, others, again } = restarted(size)
      pool.run(size * 15_000)
      for (const process of others) {
        assert.equal(process.gossip.losesDatagrams(again), false, `${process.name} reaches it`)
        assert.deepEqual(eventsOf(process, 'failed'), [])
        // A member that sent none during the downtime has no stale entry.
        assert.equal(eventsOf(process, 'reachable').length, warnings(process).length)
      }
      assert.ok(others.some((process) => warnings(process).length > 0))
      assert.ok(pool.converged())
    })
  }

  it('get through again when the next restart has left both ports astray', () => {
    const { pool, others, again } = restarted(3)
    const [a] = others as [Process]
    pool.until(() => eventsOf(a, 'reachable').length === 1, 30_000)
    restart(pool, again, a)
    pool.until(() => a.gossip.losesDatagrams(again), 30_000)
    pool.until(() => !a.gossip.losesDatagrams(again), 170_000)
    assert.deepEqual(eventsOf(a, 'failed'), [])
  })

  it('delay neither news nor the discovery of a death', () => {
    const { pool, others, again } = restarted(3)
    const [a, b] = others as [Process, Process]
    const hasWarned = ({ events }: Process) => events.some(({ event }) => event.type === 'warning')
    pool.until(() => hasWarned(a) && hasWarned(b), 30_000)
    pool.act(a, (gossip) => gossip.setTags({ id: 'new' }, pool.now))
    pool.until(() => again.gossip.get(a.name)?.tags.id === 'new', 2_000)
    pool.stop(again)
    pool.until(() => status(a, again.name) === 'failed' && status(b, again.name) === 'failed', 15_000)
  })
})

describe('a member that no datagram reaches', () => {
  it('stays alive, and is named once for each change of port, the second time with what to look at', () => {
    const pool = new Pool(5)
    const [a, b] = pool.startJoined(3)
    pool.drops = (_from, to) => to.host === b!.address.host
    pool.run(11 * 60_000)
    assert.ok(pool.converged())
    const [first, second, ...more] = warnings(a!).filter(({ reason }) => mentions(reason, 'm2'))
    matchSnapshot([first!.reason, second!.reason])
    assert.ok(more.length <= 3 && second!.at - first!.at >= 150_000)
  })
})
