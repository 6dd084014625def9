import assert from 'node:assert/strict'
import { once } from 'node:events'
import { assertMentions, mentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SimulatedClients } from '../../../test/api/simulated-clients.ts'
import { connect, lock, type QueryOptions, type ReadResult, watch } from './client-library.ts'

/** Gives these answers in turn, and notes from which index on each was asked for. */
function reads<T>(...answers: (ReadResult<T> | Error)[]) {
  const asked: QueryOptions['index'][] = []
  const read = async ({ index }: QueryOptions): Promise<ReadResult<T>> => {
    asked.push(index)
    const answer = answers.shift()
    if (answer === undefined) throw new Error('over')
    if (answer instanceof Error) throw answer
    return answer
  }
  return { asked, read }
}

describe('the client library', () => {
  it('watches any read: each state once, also one without a value, and from the beginning when the index went back', async () => {
    const { asked, read } = reads<string | undefined>(
      { index: 7, value: undefined },
      { index: 8, value: undefined },
      { index: 9, value: 'blue' },
      { index: 2, value: 'blue' },
      { index: 2, value: 'green' },
    )
    const seen: unknown[] = []
    for await (const value of watch(read)) {
      seen.push(value)
      if (value === 'green') break
    }
    assert.deepEqual(seen, [undefined, 'blue', 'green'])
    assert.deepEqual(asked, [undefined, 7, 8, 9, undefined])
  })

  it('tells of failures, and reads at once afterwards; an error that is thrown then ends the watch', async () => {
    const { asked, read } = reads({ index: 7, value: 1 }, new Error('gone'), { index: 8, value: 2 })
    const seen: unknown[] = []
    const onError = ({ message }: Error, wait: number) => {
      seen.push(`${message}, again in ${wait} ms`)
      if (message === 'over') throw new Error('enough')
    }
    await assert.rejects(async () => {
      for await (const value of watch(read, { onError })) seen.push(value)
    }, /enough/)
    assert.deepEqual(seen, [1, 'gone, again in 500 ms', 2, 'over, again in 500 ms'])
    assert.deepEqual(asked, [undefined, 7, undefined, 8])
  })

  it('pauses between reads that do not wait for a change, as when the options were not passed on', async () => {
    let count = 0
    const read = async () => {
      if (++count > 100) throw new Error('no pause')
      return { index: 7, value: 1 }
    }
    const onError = (error: Error) => {
      throw error
    }
    const seen: number[] = []
    for await (const value of watch(read, { signal: AbortSignal.timeout(50), onError })) seen.push(value)
    assert.deepEqual(seen, [1])
  })

  it('refuses to watch what has no index, and to begin when it is already over', async () => {
    await assert.rejects(watch(reads({ index: 0, value: 1 }).read).next(), matchSnapshot)
    const { asked, read } = reads()
    assert.deepEqual(await watch(read, { signal: AbortSignal.abort() }).next(), { done: true, value: undefined })
    assert.deepEqual(asked, [])
  })

  it('holds a lock until it is released, and its signal says when it is lost', async () => {
    const client = new SimulatedClients().client()
    const first = await lock(client, 'jobs/report', { name: 'first' })
    const waiting = lock(client, 'jobs/report', { signal: AbortSignal.abort(new Error('no time')) })
    await assert.rejects(waiting, /no time/)
    await first.release()
    const second = await lock(client, 'jobs/report')
    assert.ok(second.fencingToken > first.fencingToken)
    assert.deepEqual([first.signal.aborted, second.signal.aborted], [false, false])
    const lost = once(second.signal, 'abort')
    const { value: pair } = await client.kv.get('jobs/report/.lock')
    await client.session.destroy(pair?.Session ?? '')
    await lost
    assertMentions(second.signal.reason, 'jobs/report')
    matchSnapshot(second.signal.reason)
    await second.release()
  })

  it('names a wrong address, and a limit that is none, before anything is sent', async () => {
    assert.throws(() => connect({ address: 'ftp://host1' }), /Unknown protocol scheme: ftp/)
    await assert.rejects(
      lock(connect(), 'a', { limit: 0 }),
      (error) => mentions(error, 'limit', 0) && matchSnapshot(error),
    )
  })
})
