/** Sessions and the form that ends one. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { session, sessionUuid } from '../../../../test/store/samples.ts'
import { PageClient } from '../../../../test/web/page-client.ts'
import type { SessionDefinition } from '../../../model.ts'

function withSession(keys: readonly string[], changes: Partial<SessionDefinition> = {}) {
  const client = new PageClient()
  const id = sessionUuid(1)
  client.node.apply({ type: 'session.create', session: session(1, { node: 'golden', name: 'backup', ...changes }) })
  const lock = (key: string) =>
    client.node.apply({ type: 'kv.lock', key, value: Buffer.from('x'), flags: '0', session: id })
  for (const key of keys) lock(key)
  return { client, id, lock }
}

const lockField = (html: string) => ({ locks: /name="locks" value="([^"]*)"/.exec(html)?.[1] ?? '' })

describe('the pages of sessions', () => {
  it('list who holds which locks, and find them by name, host or key', async () => {
    const { client, id } = withSession(['jobs/a', 'jobs/b', 'jobs/c', 'jobs/d'], { lasts: 90_000, ttl: '90s' })
    const { lines } = await client.open('sessions')
    matchSnapshot(lines)
    for (const words of ['BACK', 'gold', 'jobs/d', id])
      assert.match((await client.open(`sessions?q=${words}`)).text, /jobs\/a/)
    matchSnapshot((await client.open('sessions?q=nothing')).lead)
  })

  it('name the locks that are released, for how long, and what becomes of the keys', async () => {
    const released = withSession(['a', 'b'], { lockDelay: 15e9 })
    const { lines } = await released.client.open(`sessions/${released.id}`)
    matchSnapshot(lines)
    const deleted = withSession(['a'], { behavior: 'delete' })
    matchSnapshot((await deleted.client.open(`sessions/${deleted.id}`)).lines)
  })

  it('end a session, but not when it holds other locks than the page named', async () => {
    const { client, id, lock } = withSession(['a'])
    const seen = lockField((await client.open(`sessions/${id}`)).html)
    lock('b')
    const refused = await client.send(`sessions/${id}`, seen)
    matchSnapshot(refused.lines)
    assert.deepEqual(client.node.store.lockedKeys(id), ['a', 'b'])
    const done = await client.send(`sessions/${id}`, lockField(refused.html))
    assert.equal(done.location, 'sessions')
    assert.equal(client.node.store.session(id).value, undefined)
    assert.equal((await client.open(`sessions/${id}`)).status, 404)
  })
})
