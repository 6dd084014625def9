/**
 * Until the level of a cluster rises, today's agents and those of a release share one log, so they must write and compute the same
 * bytes: commands, results, snapshots. Each test gives one log to both, and each takes over from a snapshot of the other.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { pack } from 'msgpackr/pack'
import { type Command, dated, encodeCommand, type Result, requiredFormat } from '../../registry/src/store/command.ts'
import { writtenResult } from '../../registry/src/store/kv/value-encoding.ts'
import type { Operation } from '../../registry/src/store/operation.ts'
import { Store } from '../../registry/src/store/store.ts'
import type { WriteId } from '../../registry/src/store/write-deduplication.ts'
import { anyCommand, anyLog, bytesOf, node, session, sessionUuid } from '../../registry/test/store/samples.ts'
import { byEffort } from '../effort.ts'
import { type ReleasedStore, releasedStore } from './program.ts'
import { releases } from './releases.ts'
import { describeStoredData } from './stored-data.ts'

/** One log, applied by a released store and by today's. */
class SharedLog {
  readonly #released: ReleasedStore
  #before: InstanceType<ReleasedStore['Store']>
  #now = new Store()
  readonly #level: number
  #index = 1

  constructor(released: ReleasedStore, level: number) {
    this.#level = level
    this.#released = released
    this.#before = new released.Store()
  }

  apply(command: Command, from?: WriteId): Result {
    const { decodeCommand, encodeCommand: encodedBefore } = this.#released
    const data = encodeCommand(dated({ ...command, cause: 'a test' } as Command, 1), from, this.#now.level)
    expectSame(encodedBefore(decodeCommand(data), undefined, this.#now.level), data, 'the command')
    const result = this.#now.apply(++this.#index, data)
    // The store of a later release returns values as bytes at every level, as today's does.
    const sent = this.#level === 1 ? writtenResult(result, this.#now.level) : result
    expectSame(pack(this.#before.apply(this.#index, data)), pack(sent), 'the result')
    return result
  }

  /** Compares the snapshots, and lets each store go on with that of the other. */
  exchange(): void {
    const [before, now] = [bytesOf(this.#before.snapshot()), bytesOf(this.#now.snapshot())]
    expectSame(before, now, 'the snapshot')
    this.#before = new this.#released.Store()
    this.#before.restore([now])
    this.#now = new Store()
    this.#now.restore([before])
  }
}

/** Says no more: a list of the differences would be as long as the values. */
function expectSame(before: Uint8Array, now: Uint8Array, what: string): void {
  assert.ok(Buffer.compare(before, now) === 0, `${what} has other bytes: ${before.length} before, ${now.length} now`)
}

for (const { commit, level } of releases) {
  describeStoredData({ commit, level })

  describe(`the store of ${commit} and today's`, () => {
    let released: ReleasedStore
    before(async () => {
      released = await releasedStore(commit)
    })

    it('have the same bytes after any log', async () => {
      const from = fc.option(fc.tuple(fc.constantFrom('one', 'other'), fc.integer({ min: 1, max: 9 }), fc.constant(0)))
      const command = anyCommand.filter(({ type }) => type !== 'level.set')
      await fc.assert(
        fc.property(fc.array(fc.tuple(command, from), { maxLength: 60 }), (commands) => {
          const log = new SharedLog(released, level)
          log.apply({ type: 'catalog.register', node: node('n1'), checks: [] })
          log.apply({ type: 'session.create', session: session(0) })
          for (const [place, [each, id]] of commands.entries()) {
            log.apply(each, id ?? undefined)
            if (place % 20 === 0) log.exchange()
          }
          log.exchange()
        }),
        { numRuns: byEffort(20, 200) },
      )
    })

    if (level > 1) {
      it(`have the same bytes after any log at level ${level}, also with tokens and policies`, async () => {
        await fc.assert(
          fc.property(anyLog, (commands) => {
            const log = new SharedLog(released, level)
            log.apply({ type: 'level.set', level })
            for (const each of commands) if (each.type !== 'level.set' && requiredFormat(each) <= level) log.apply(each)
            log.exchange()
          }),
          { numRuns: byEffort(20, 200) },
        )
      })
    }

    it('have the same bytes for values of every length, read by transactions and restored', () => {
      const log = new SharedLog(released, level)
      const holder = sessionUuid(0)
      const values = [0, 1, 2, 3, 23, 24, 190, 192, 3_000, 49_000, 50_000, 512 * 1024].map((length) =>
        Buffer.from(Array.from({ length }, (_, at) => (at * 31 + (at >> 7)) % 256)),
      )
      log.apply({ type: 'catalog.register', node: node('n1'), checks: [] })
      log.apply({ type: 'session.create', session: session(0, { lockDelay: 15e9 }) })
      log.apply({ type: 'replacement.add', id: 'restore', part: 0, rows: [], pairs: [] })
      for (const [place, value] of values.entries()) {
        const flags = String(2n ** 64n - 1n - BigInt(place))
        log.apply({ type: 'kv.set', key: `set/${place}`, value, flags }, ['agent', 2 * place + 1, 0])
        log.apply({ type: 'kv.lock', key: `lock/${place}`, value, flags, session: holder })
        if (place % 2 === 0) log.apply({ type: 'kv.unlock', key: `lock/${place}`, value, flags, session: holder })
        const read = log.apply(
          {
            type: 'txn',
            operations: [
              { type: 'kv.set', key: 'txn', value, flags },
              { type: 'kv.get', key: 'txn' },
              { type: 'kv.get', key: `lock/${place}` },
            ],
          },
          ['agent', 2 * place + 2, 0],
        )
        const pairs = ('results' in read && read.results) || []
        assert.deepEqual(
          pairs.map((each) => each.type === 'kv' && each.pair.value),
          [Buffer.alloc(0), value, value],
        )
        log.apply({
          type: 'replacement.add',
          id: 'restore',
          part: place + 1,
          rows: [],
          pairs: [[`new/${place}`, value, flags, place, '']],
        })
        log.exchange()
      }
      // As base64 text these are longer than what a transaction may return, as bytes they are not.
      const largest: Operation = { type: 'kv.get', key: `set/${values.length - 1}` }
      const refused = log.apply({ type: 'txn', operations: [largest, largest, largest] })
      assert.equal('value' in refused && refused.value, false)
      log.apply({ type: 'session.destroy', id: holder })
      log.exchange()
      log.apply({ type: 'replacement.take', id: 'restore', parts: values.length + 1 })
      log.exchange()
    })
  })
}
