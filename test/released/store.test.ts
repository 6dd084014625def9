/**
 * During an upgrade, today's agents and those of the previous release share one log, so they must write and compute the same bytes:
 * commands, results, snapshots. Each test gives one log to both, and each takes over from a snapshot of the other.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { pack } from 'msgpackr/pack'
import { firstFormat } from '../../registry/src/format-versions.ts'
import { type Command, dated, encodeCommand, type Result } from '../../registry/src/store/command.ts'
import type { Operation } from '../../registry/src/store/operation.ts'
import { Store } from '../../registry/src/store/store.ts'
import type { WriteId } from '../../registry/src/store/write-deduplication.ts'
import { anyCommand, anyLog, bytesOf, node, session, sessionUuid } from '../../registry/test/store/samples.ts'
import { byEffort } from '../effort.ts'
import { type PreviousStore, previousStore } from './program.ts'
import { previousRelease } from './releases.ts'

const { level } = previousRelease

/** One log, applied by the store of the previous release and by today's. */
class SharedLog {
  readonly #previous: PreviousStore
  #before: InstanceType<PreviousStore['Store']>
  #now = new Store()
  #index = 1

  constructor(previous: PreviousStore) {
    this.#previous = previous
    this.#before = new previous.Store()
    this.apply({ type: 'level.set', level })
  }

  apply(command: Command, from?: WriteId): Result {
    const { decodeCommand, encodeCommand: encodedBefore } = this.#previous
    const data = encodeCommand(dated({ ...command, cause: 'a test' } as Command, 1), from)
    expectSame(encodedBefore(decodeCommand(data), undefined, level), data, 'the command')
    const result = this.#now.apply(++this.#index, data)
    expectSame(pack(this.#before.apply(this.#index, data)), pack(result), 'the result')
    return result
  }

  /** Compares the snapshots, and lets each store go on with that of the other. */
  exchange(): void {
    const [before, now] = [bytesOf(this.#before.snapshot()), bytesOf(this.#now.snapshot())]
    expectSame(before, now, 'the snapshot')
    this.#before = new this.#previous.Store()
    this.#before.restore([now])
    this.#now = new Store()
    this.#now.restore([before])
  }
}

/** Says no more: a list of the differences would be as long as the values. */
function expectSame(before: Uint8Array, now: Uint8Array, what: string): void {
  assert.ok(Buffer.compare(before, now) === 0, `${what} has other bytes: ${before.length} before, ${now.length} now`)
}

describe("the store of the previous release and today's", () => {
  let previous: PreviousStore
  before(async () => {
    previous = await previousStore()
  })

  it('have the same bytes after any log', async () => {
    const from = fc.option(fc.tuple(fc.constantFrom('one', 'other'), fc.integer({ min: 1, max: 9 }), fc.constant(0)))
    const command = anyCommand.filter(({ type }) => type !== 'level.set')
    await fc.assert(
      fc.property(fc.array(fc.tuple(command, from), { maxLength: 60 }), (commands) => {
        const log = new SharedLog(previous)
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

  it('have the same bytes after any log with tokens and policies', async () => {
    await fc.assert(
      fc.property(anyLog, (commands) => {
        const log = new SharedLog(previous)
        for (const each of commands) if (each.type !== 'level.set') log.apply(each)
        log.exchange()
      }),
      { numRuns: byEffort(20, 200) },
    )
  })

  it('reach the same state when they replay a log that was written at a lower level', async () => {
    const commands = fc.array(
      anyCommand.filter(({ type }) => type !== 'level.set'),
      { maxLength: 60 },
    )
    await fc.assert(
      fc.property(fc.integer({ min: firstFormat, max: level - 1 }), commands, (lowerLevel, written) => {
        const log: Command[] = [
          ...(lowerLevel > firstFormat ? [{ type: 'level.set', level: lowerLevel } as const] : []),
          { type: 'catalog.register', node: node('n1'), checks: [] },
          { type: 'session.create', session: session(0) },
          ...written,
          { type: 'level.set', level },
        ]
        const before = new previous.Store()
        const now = new Store()
        for (const [place, command] of log.entries()) {
          const data = previous.encodeCommand(dated(command, 1), ['agent', place + 1, 0], lowerLevel)
          before.apply(place + 1, data)
          now.apply(place + 1, data)
        }
        expectSame(bytesOf(before.snapshot()), bytesOf(now.snapshot()), 'the snapshot')
      }),
      { numRuns: byEffort(100, 1000) },
    )
  })

  it('have the same bytes for values of every length, read by transactions and restored', () => {
    const log = new SharedLog(previous)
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
