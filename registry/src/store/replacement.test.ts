import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { bytesOf, check, Log, node, preparedQuery, service, session, sessionUuid } from '../../test/store/samples.ts'
import type { ReplacementPair, ReplacementRow } from './replacement.ts'
import { Store } from './store.ts'

class Restoring extends Log {
  #parts = 0

  add(rows: ReplacementRow[], pairs: ReplacementPair[] = [], id = 'x') {
    return this.apply({ type: 'replacement.add', id, part: this.#parts++, rows, pairs })
  }

  take(id = 'x', parts = this.#parts) {
    return this.apply({ type: 'replacement.take', id, parts })
  }
}

const register = (name: string): ReplacementRow => ({ type: 'catalog.register', node: node(name), checks: [] })
const pair = (key: string, value = 'a', by = ''): ReplacementPair => [key, Buffer.from(value), '7', 3, by]
const done = { value: true }
/** The refusal of a part of a restore that is not the current one. */
const gone = new Restoring().take()

describe('a state that takes the place of another', () => {
  it('comes in parts, and is there at one index', () => {
    const log = new Restoring()
    log.register(node('old'), service('web'), check('c'))
    log.set('old', 'a')
    assert.deepEqual(log.add([register('new')], [pair('a')]), done)
    assert.deepEqual(log.add([], [pair('b', 'b')]), done)
    log.set('meanwhile', 'a')
    assert.deepEqual(log.store.kvKeys('').value, ['meanwhile', 'old'])
    assert.deepEqual(log.store.replacement(), { id: 'x', parts: 2 })
    assert.deepEqual(log.take(), done)
    const { store, last } = log
    assert.equal(store.replacement(), undefined)
    const stamps = { createIndex: last, modifyIndex: last }
    assert.deepEqual(store.kvWithPrefix(''), {
      index: last,
      value: [
        { key: 'a', value: Buffer.from('a'), flags: '7', lockIndex: 3, ...stamps },
        { key: 'b', value: Buffer.from('b'), flags: '7', lockIndex: 3, ...stamps },
      ],
    })
    assert.deepEqual(store.nodes(), { index: last, value: [{ ...node('new'), ...stamps }] })
    assert.equal(store.instances('web').index, last)
    assert.equal(store.kv('old').index, last)
  })

  it('wakes all watchers once it is in place', () => {
    const log = new Restoring()
    const woken: string[] = []
    log.store.watch({ kind: 'key', key: 'never' }, () => woken.push('key'))
    log.store.watch({ kind: 'service', service: 'never' }, () => woken.push('service'))
    log.store.watch({ kind: 'replacement' }, () => woken.push('replacement'))
    log.add([], [pair('never')])
    assert.deepEqual(woken, [])
    log.take()
    assert.deepEqual(woken.sort(), ['key', 'replacement', 'service'])
    log.set('never', '')
    assert.deepEqual(woken.sort(), ['key', 'key', 'replacement', 'service'])
  })

  it('changes nothing when a part is missing, another one has begun, or it was dropped', () => {
    const log = new Restoring()
    log.set('old', 'a')
    log.add([], [pair('a')])
    assert.ok('error' in gone)
    matchSnapshot(gone.error)
    assert.deepEqual(log.take('x', 2), gone)
    assert.deepEqual(log.take('y'), gone)
    assert.deepEqual(log.apply({ type: 'replacement.add', id: 'x', part: 2, rows: [], pairs: [] }), gone)
    assert.deepEqual(log.apply({ type: 'replacement.add', id: 'y', part: 0, rows: [], pairs: [] }), done)
    assert.deepEqual(log.take(), gone)
    log.apply({ type: 'replacement.drop', id: 'x' })
    assert.deepEqual(log.store.replacement(), { id: 'y', parts: 1 })
    log.apply({ type: 'replacement.drop', id: 'y' })
    assert.deepEqual(log.take('y', 1), gone)
    assert.deepEqual(log.store.kvKeys('').value, ['old'])
  })

  it('is refused, with a reason, when it could not have been written', () => {
    const cases: [ReplacementRow[], ReplacementPair[]][] = [
      [[{ type: 'session.create', session: session(0) }], []],
      [[], [pair('a', '', sessionUuid(0))]],
      [[{ type: 'catalog.register', node: node(''), checks: [] }], []],
    ]
    for (const [rows, pairs] of cases) {
      const log = new Restoring()
      const result = log.add(rows, pairs)
      assert.ok('error' in result)
      matchSnapshot(result.error)
      assert.deepEqual(log.take(), gone)
    }
  })

  it('keeps what was applied: a write that is sent again is not applied to the new state', () => {
    const { store } = new Log()
    const set = { type: 'kv.set', key: 'a', value: Buffer.from('a'), flags: '0' } as const
    store.apply(2, new Uint8Array(), { ...set, from: ['me', 1, 0] })
    store.apply(3, new Uint8Array(), { type: 'replacement.add', id: 'x', part: 0, rows: [], pairs: [] })
    const take = { type: 'replacement.take', id: 'x', parts: 1, from: ['me', 2, 0] } as const
    assert.deepEqual(store.apply(4, new Uint8Array(), take), done)
    assert.deepEqual(store.apply(5, new Uint8Array(), take), done, 'what the first copy was answered')
    assert.deepEqual(store.apply(6, new Uint8Array(), { ...set, from: ['me', 1, 0] }), done)
    assert.equal(store.kv('a').value, undefined)
  })

  it('gives no lock away before its lock-delay is over', () => {
    const log = new Restoring()
    log.register(node('n1'))
    for (const number of [0, 1]) log.begin(session(number, { lockDelay: 15e9 }))
    log.lock('stays', sessionUuid(0))
    log.lock('lost', sessionUuid(0))
    log.lock('ended', sessionUuid(1))
    const rows: ReplacementRow[] = [
      register('n1'),
      { type: 'session.create', session: session(0, { lockDelay: 15e9 }) },
    ]
    log.add(rows, [pair('stays', '', sessionUuid(0)), pair('lost')])
    log.take()
    assert.deepEqual(
      log.store.lockDelays().map(({ key, index, lasts }) => [key, index, lasts]),
      [
        ['ended', log.last, 15e9],
        ['lost', log.last, 15e9],
      ],
    )
    assert.equal(log.store.kv('stays').value?.session, sessionUuid(0))
    assert.deepEqual(log.lock('lost', sessionUuid(0)), { value: false })
  })

  it('survives a snapshot between two of its parts', () => {
    const log = new Restoring()
    log.set('old', 'a')
    log.add([register('n1')], [pair('a')])
    const other = new Store()
    other.restore(log.store.snapshot())
    assert.deepEqual(bytesOf(other.snapshot()), bytesOf(log.store.snapshot()))
    const query: ReplacementRow = { type: 'query.set', query: preparedQuery('q'), create: true }
    const rest = [
      { type: 'replacement.add', id: 'x', part: 1, rows: [query], pairs: [pair('b')] },
      { type: 'replacement.take', id: 'x', parts: 2 },
      { type: 'kv.set', key: 'c', value: Buffer.from('a'), flags: '0' },
    ] as const
    for (const command of rest) {
      log.apply(command as never)
      other.apply(log.last, new Uint8Array(), command as never)
    }
    assert.deepEqual(other.kvKeys('').value, ['a', 'b', 'c'])
    assert.deepEqual(bytesOf(other.snapshot()), bytesOf(log.store.snapshot()))
  })
})
