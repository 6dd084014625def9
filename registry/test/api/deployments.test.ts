/** The history of projects in `/v1/rollcall/events`. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { historyPrefix, lockPrefix } from '../../src/api/deployments.ts'
import type { ClusterEventShape } from '../../src/api/shapes.ts'
import { blogHistory, changed, historyEntry, running } from '../sample-deployments.ts'
import { node, service } from '../store/samples.ts'
import { SingleNode } from './single-node.ts'

describe('deployments in /v1/rollcall/events', () => {
  let single: SingleNode
  const put = ([key, value]: [string, string]) => single.request('PUT', `/v1/kv/${key}`, value)
  const ask = (query: string) => single.request('GET', `/v1/rollcall/events?${query}`)
  const read = async (query = 'kind=project-deployment,project-move'): Promise<ClusterEventShape[]> =>
    (await ask(query)).json()
  const statuses = async (query?: string) => (await read(query)).map(({ Status }) => Status)
  const lock = async (): Promise<string> => {
    const { ID } = (await single.request('PUT', '/v1/session/create', '{"Behavior":"delete","LockDelay":"0s"}')).json()
    assert.equal((await single.request('PUT', `/v1/kv/${lockPrefix}blog?acquire=${ID}`, '{}')).text.trim(), 'true')
    return ID
  }
  beforeEach(() => {
    single = new SingleNode()
  })

  it('lists them among the other events, in the order of their indexes', async () => {
    await put(blogHistory[0]!)
    single.apply({ type: 'catalog.register', node: node('host1'), service: service('web'), checks: [] })
    for (const entry of blogHistory.slice(1)) await put(entry)
    const events = await read('limit=5')
    matchSnapshot(events.map(({ Kind, Status, Cause }) => `${Kind} ${Status}: ${Cause}`))
    assert.deepEqual(events[0]?.Deployment?.Changes, [changed('web')])
  })

  it('selects them by service and host', async () => {
    for (const entry of blogHistory) await put(entry)
    assert.deepEqual(await statuses('service=Blog-Web'), ['succeeded', 'failed', 'interrupted'])
    assert.deepEqual(await statuses('node=host3'), ['succeeded'])
    assert.deepEqual(await statuses('node=host3&service=blog-web'), [])
  })

  it('ends a blocking query when a command ends, and not while it runs', async () => {
    await lock()
    const waiting = ask(`kind=project-deployment&index=${single.store.index}&wait=1m`)
    await single.advance(0)
    await put(historyEntry('blog', 1, running))
    await single.advance(0)
    await put(historyEntry('blog', 1))
    assert.deepEqual(
      (await waiting).json().map(({ Status }: ClusterEventShape) => Status),
      ['succeeded'],
    )
  })

  it('reports an interruption when the lock expires, and keeps it while a later command holds the lock', async () => {
    const id = await lock()
    await put(historyEntry('blog', 1, running))
    const waiting = ask(`kind=project-deployment&index=${single.store.index}&wait=1m`)
    await single.advance(0)
    single.apply({ type: 'session.expire', id })
    assert.equal((await waiting).json()[0].Status, 'interrupted')
    await lock()
    assert.deepEqual(await statuses(), ['interrupted'])
  })

  it('ignores damaged values and newer formats', async () => {
    const wrong = [{ format: 2 }, { Action: 'toString' }, { Result: null }, { StartedAt: '9999-99-99' }]
    for (const [at, fields] of wrong.entries()) await put(historyEntry('blog', at, fields as never))
    for (const [at, value] of ['', 'null', '[]', '{"format":1', '7'].entries())
      await put([`${historyPrefix}blog/x${at}`, value])
    await put(historyEntry('%1B[2J', 1))
    assert.deepEqual(await read(), [])
  })

  it('accepts only bounded text in the fields of an entry', async () => {
    const Changes = [null, { Service: {}, Before: [7, { Image: 'i'.repeat(9000), Hosts: [[]] }], After: 'no' }]
    const Reason = 'cannot reach postgres://app:hunter2@db?token=hunter2\nlog line'
    await put(historyEntry('blog', 1, { By: 'a\u001b[2J\u202eb', EndedAt: 1e99, Reason, Changes } as never))
    matchSnapshot((await read())[0]?.Deployment)
  })
})
