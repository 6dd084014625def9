/**
 * Names that a path cannot carry: as in Consul, the answer is a redirect or an error, and nothing under another name is
 * read or changed.
 */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { requestFor, SingleNode } from './single-node.ts'

/** Cleaning the path changes each of these names. */
const unclean = [
  'a//b',
  'a/./b',
  'a/x/../b',
  'a/%2e%2e/b',
  'a%2F%2Fb',
  '%2E',
  '..',
  'x/..',
  '%2e%2e%2f%2e%2e%2fkv/b',
  '/b',
  'b//',
]
const verbs = ['GET', 'PUT', 'DELETE', 'POST'] as const

describe('a name that is unclean in a path', () => {
  const node = new SingleNode()
  const named = node.dispatcher.context.router.routes.filter(({ path }) => path.endsWith('/'))
  const state = () => JSON.stringify([node.index, node.api.local.services(), node.api.local.checks(), node.joined])

  before(async () => {
    for (const key of ['a/b', 'b', 'b/c']) await node.request('PUT', `/v1/kv/${key}`, 'x')
    await node.request('PUT', '/v1/agent/service/register', '{"Name":"b","Check":{"CheckID":"b","TTL":"1h"}}')
  })

  for (const { path } of named) {
    it(`is never another one: ${path}`, async () => {
      const before = state()
      for (const verb of verbs) {
        for (const name of unclean) {
          for (const query of ['', '?recurse', '?cas=0', '?enable=true']) {
            // The path as the listener passes it: a URL would clean it.
            const url = `${path}${name}${query}`
            const asked = `${verb} ${url}`
            const request = requestFor(verb, url)
            const { status } = await node.dispatcher.dispatch(request)
            assert.ok(status === 301 || status === 400, `${asked}: ${status}`)
            const hot = await node.dispatcher.dispatchHot(request)
            assert.equal(hot?.status ?? status, status, asked)
          }
        }
      }
      assert.equal(state(), before)
    })
  }

  it('is refused where a client that follows would delete everything under another one', async () => {
    const remove = async (url: string) => {
      const answer = await node.dispatcher.dispatch(requestFor('DELETE', url))
      return [answer.status, answer.headers.Location ?? answer.body]
    }
    for (const [url, named, other] of [
      ['/v1/kv/b//?recurse', 'b//', 'b/'],
      ['/v1/kv/.?recurse', '.', ''],
      ['/v1/kv/a/..?recurse=true', 'a/..', ''],
    ] as const) {
      const [status, body] = await remove(url)
      assert.equal(status, 400, url)
      assertMentions(body, `"${named}"`, `"${other}"`)
      matchSnapshot(body)
    }
    assert.deepEqual(await remove('//v1/kv/b/?recurse'), [301, '/v1/kv/b/?recurse'])
    assert.deepEqual(await remove('/v1/kv/a//b'), [301, '/v1/kv/a/b'])
  })
})
