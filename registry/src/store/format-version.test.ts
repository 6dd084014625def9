/** The level of the cluster, as part of the replicated state. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Log, node } from '../../test/store/samples.ts'
import { TooNew } from '../errors.ts'
import { encodeCommand } from './command.ts'
import { Store } from './store.ts'

const raised = (level: number) => encodeCommand({ type: 'level.set', level })

describe('the level of the cluster', () => {
  it('is 1 at first, rises, and never falls', () => {
    const store = new Store(4)
    assert.equal(store.level, 1)
    assert.deepEqual(store.apply(1, raised(3)), { value: true })
    assert.equal(store.level, 3)
    assert.deepEqual(store.apply(2, raised(2)), { value: false })
    assert.deepEqual(store.apply(3, raised(3)), { value: false })
    assert.equal(store.level, 3)
  })

  it('is in snapshots, and a restored archive does not change it', () => {
    const log = new Log()
    log.apply({ type: 'level.set', level: 2 })
    const copy = new Log()
    copy.store.restore(log.store.snapshot())
    copy.next = log.next
    assert.equal(copy.store.level, 2)
    const rows = [{ type: 'catalog.register' as const, node: node('n1'), checks: [] }]
    copy.apply({ type: 'replacement.add', id: 'restore', part: 0, rows, pairs: [] })
    assert.deepEqual(copy.apply({ type: 'replacement.take', id: 'restore', parts: 1 }), { value: true })
    assert.equal(copy.store.nodes().value.length, 1)
    assert.equal(copy.store.level, 2)
  })

  it('above what this build knows stops it, in the log and in a snapshot', () => {
    const store = new Store(3)
    store.apply(1, raised(3))
    const older = new Store(2)
    assert.throws(() => older.apply(1, raised(3)), TooNew)
    assert.throws(() => older.restore(store.snapshot()), TooNew)
    assert.equal(older.level, 1)
  })

  it('is that of a log from the command on that raises it', () => {
    const store = new Store()
    assert.equal(store.formatOf(raised(2)), 2)
    assert.equal(store.formatOf(encodeCommand({ type: 'level.set', level: 7 }, ['a', 1, 0])), 7)
    const set = { type: 'kv.set', key: 'level.set', value: Buffer.from('level.set'), flags: '0' } as const
    assert.equal(store.formatOf(encodeCommand(set)), 1)
    assert.equal(store.formatOf(new Uint8Array()), 1)
  })

  it('is refused unless it is a number above 1', () => {
    for (const level of [1, 0, -2, 2.5, '2', undefined] as number[]) {
      assert.throws(() => new Store().apply(1, raised(level)), matchSnapshot)
    }
  })
})
