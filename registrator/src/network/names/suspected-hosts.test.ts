import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Client } from 'registry/client'
import { SuspectedHosts } from './suspected-hosts.ts'

const list = (index: number, ...hosts: string[]) => Response.json(hosts, { headers: { 'X-Consul-Index': `${index}` } })

/** Watches an agent that responds when the test tells it to. */
function watched() {
  const hosts = new SuspectedHosts()
  const stopped = new AbortController()
  const queries: URLSearchParams[] = []
  const pauses: number[] = []
  let response = Promise.withResolvers<Response>()
  stopped.signal.addEventListener('abort', () => response.reject(stopped.signal.reason))
  const fetch = (url: string) => {
    queries.push(new URL(url).searchParams)
    response = Promise.withResolvers()
    return response.promise
  }
  const pause = async (time: number) => void pauses.push(time)
  const ended = hosts.watch(new Client({ base: 'http://agent.invalid', fetch }), { signal: stopped.signal, pause })
  /** @returns the suspected hosts, and the index and wait time of the next query */
  async function respond(result: Response | Error) {
    const count = queries.length
    if (result instanceof Error) response.reject(result)
    else response.resolve(result)
    while (queries.length === count) await nextTurn()
    const query = queries.at(-1)
    return [['db-7', 'Edge'].filter((host) => hosts.has(host)), Number(query?.get('index')), query?.get('wait')]
  }
  return { respond, pauses, stopped, ended }
}

describe('the suspected hosts', () => {
  it('follow the agent with blocking queries, which are short only during a suspicion', async () => {
    const { respond, pauses } = watched()
    assert.deepEqual(await respond(list(4)), [[], 4, '60000ms'])
    assert.deepEqual(await respond(list(5, 'Edge', 'db-7')), [['db-7', 'Edge'], 5, '2000ms'])
    assert.deepEqual(await respond(list(9, 'Edge')), [['Edge'], 9, '2000ms'])
    // The agent has restarted.
    assert.deepEqual(await respond(list(1)), [[], 0, '60000ms'])
    assert.deepEqual(pauses, [])
  })

  for (const [title, failure, pause] of [
    ['a refused token', () => new Response('ACL not found', { status: 403 }), 10_000],
    ['an unreachable agent', () => new Error('connect ECONNREFUSED'), 1_000],
    ['a response without an index', () => Response.json([]), 1_000],
  ] as const)
    it(`are empty with ${title}, and are read again after a pause`, async () => {
      const { respond, pauses } = watched()
      await respond(list(7, 'db-7'))
      assert.deepEqual([await respond(failure()), pauses], [[[], 0, '60000ms'], [pause]])
      assert.deepEqual(await respond(list(7, 'db-7')), [['db-7'], 7, '2000ms'])
    })

  it('are followed until the process stops', async () => {
    const { respond, stopped, ended } = watched()
    await respond(list(2))
    stopped.abort()
    await ended
  })
})
