import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { FetchInit, FetchResponse } from '../client/client.ts'
import { attended } from './request-wait.ts'

describe('a request that is not answered', () => {
  const answer: FetchResponse = { status: 200, headers: { get: () => null }, text: async () => 'late' }
  /** Seconds pass when the test says so. The agent answers when `reply` is called. */
  function waiting(method: string, path: string, isAway: boolean[] = []) {
    const seconds: (() => void)[] = []
    let reply = () => {}
    let signal: AbortSignal | undefined
    let asked = 0
    const agent = (_: string, init: FetchInit) => {
      signal = init.signal
      return new Promise<FetchResponse>((resolve, reject) => {
        reply = () => resolve(answer)
        signal?.addEventListener('abort', () => reject(new Error('aborted')))
      })
    }
    const titles: string[] = []
    const fetch = attended(agent, {
      progress(title, _, work) {
        titles.push(title)
        return work({ add: () => {}, counted: (pieces) => pieces as AsyncGenerator<Uint8Array> })
      },
      pause: () => new Promise((resolve) => seconds.push(() => resolve(undefined))),
      isMajorityAway: async () => isAway[asked++] ?? false,
    })
    const response = Promise.resolve(fetch(`http://host1:8500${path}`, { method, headers: {} }))
    /** Lets a second pass, and what follows from it happen. */
    const second = async () => {
      seconds.shift()?.()
      await new Promise((resolve) => setImmediate(resolve))
    }
    return {
      response,
      second,
      reply: () => reply(),
      titles,
      isGivenUp: () => signal?.aborted ?? false,
      waits: () => seconds.length,
    }
  }

  it('ends when a majority of the servers is away, as the agent would end it later', async () => {
    const { response, second, isGivenUp, titles } = waiting('GET', '/v1/kv/a', [false, true])
    await second()
    assert.equal(isGivenUp(), false)
    await second()
    const { status, text } = await response
    assert.deepEqual([status, await text()], [500, 'No cluster leader'])
    assert.equal(isGivenUp(), true)
    assertMentions(titles, 'host1:8500')
    matchSnapshot(titles)
  })

  it('goes on while there may be a leader soon', async () => {
    const { response, second, reply, isGivenUp } = waiting('GET', '/v1/kv/a')
    await second()
    await second()
    reply()
    assert.equal(await response, answer)
    assert.equal(isGivenUp(), false)
  })

  it('is left alone if it writes, needs no leader, or waits for news', async () => {
    for (const [method, path] of [
      ['PUT', '/v1/kv/a'],
      ['GET', '/v1/kv/a?stale'],
      ['GET', '/v1/kv/a?dc=dc2'],
      ['GET', '/v1/kv/a?index=7'],
      ['GET', '/v1/agent/members'],
      ['GET', '/v1/agent/monitor'],
      ['GET', '/v1/rollcall/status'],
      ['GET', '/v1/rollcall/instances?service=web'],
      ['GET', '/v1/rollcall/what-if?host=host2'],
    ] as const) {
      const { response, reply, waits } = waiting(method, path, [true])
      assert.equal(waits(), 0, path)
      reply()
      assert.equal(await response, answer)
    }
  })
})
