import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageClient } from '../../../../test/web/page-client.ts'
import { actionAddress, deletionAddress } from './addresses.ts'

describe('keys that somebody deletes', () => {
  let client: PageClient
  const set = (key: string, value = 'x') =>
    client.node.apply({ type: 'kv.set', key, value: Buffer.from(value), flags: '0' })
  const keys = () => client.node.store.kvKeys('').value

  beforeEach(() => {
    client = new PageClient()
  })

  it('are listed first, and nothing else goes: a folder is not what begins like it', async () => {
    for (const key of ['test', 'test/a', 'test/b/c', 'test2', 'test2/d']) set(key)
    const page = await client.open(actionAddress('delete', 'test/'))
    matchSnapshot(page.lead)
    matchSnapshot((await client.submit(page)).lead)
    assert.deepEqual(keys(), ['test', 'test2', 'test2/d'])
  })

  it('can be one key that is called like a folder', async () => {
    for (const key of ['a/', 'a/b']) set(key)
    await client.submit(await client.open(deletionAddress('a/')))
    assert.deepEqual(keys(), ['a/b'])
  })

  it('stay and are named when they were changed or created since', async () => {
    for (const key of ['a/1', 'a/2', 'a/3']) set(key)
    const page = await client.open(actionAddress('delete', 'a/'))
    set('a/2', 'changed')
    set('a/4')
    const kept = await client.submit(page)
    matchSnapshot(kept.lead)
    assert.deepEqual(keys(), ['a/2', 'a/4'])
  })

  it('stay and are named when they change while others are deleted', async () => {
    for (let at = 0; at < 700; at++) set(`a/${String(at).padStart(3, '0')}`)
    const page = await client.open(actionAddress('delete', 'a/'))
    const { write } = client.node.api
    let writes = 0
    client.node.api.write = (command) => {
      if (++writes === 2) set('a/600', 'changed')
      return write.call(client.node.api, command)
    }
    matchSnapshot((await client.submit(page)).lead)
    assert.deepEqual(keys(), ['a/600'])
  })

  it('are named with those who hold their locks', async () => {
    set('jobs/1')
    const session = (await client.node.request('PUT', '/v1/session/create', '{}')).json().ID
    await client.node.request('PUT', `/v1/kv/jobs/backup?acquire=${session}`, '')
    const page = await client.open(actionAddress('delete', 'jobs/'))
    matchSnapshot(page.lead)
  })

  it('are still there without a leader, and the page says so', async () => {
    set('a')
    const page = await client.open(actionAddress('delete', 'a'))
    client.node.hasLeader = false
    matchSnapshot((await client.submit(page)).lead)
    assert.deepEqual(keys(), ['a'])
  })
})
