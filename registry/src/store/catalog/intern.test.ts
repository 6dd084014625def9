import assert from 'node:assert/strict'
import { bytesOf, check, Log, node, service } from '../../../test/store/samples.ts'
import { Store } from '../store.ts'
import { InternPool } from './intern.ts'

describe('rows that hold the same', () => {
  const registered = () => {
    const log = new Log()
    for (const name of ['n1', 'n2']) {
      const tags = ['http', 'v1']
      const web = service('web', { tags, meta: { version: '1' }, weights: { passing: 1, warning: 1 } })
      log.register(node(name), web, check('up', { serviceId: 'web', status: 'passing' }))
    }
    return log.store
  }

  const assertShared = (store: Store) => {
    const [one, other] = store.instances('web').value
    assert.ok(one && other)
    for (const part of ['tags', 'meta', 'weights'] as const) assert.equal(one.service[part], other.service[part], part)
    for (const part of ['serviceTags', 'definition'] as const)
      assert.equal(one.checks[0]?.[part], other.checks[0]?.[part], part)
  }

  it('hold it once, as they were registered', () => assertShared(registered()))

  it('hold it once when they were read from a snapshot', () => {
    const store = new Store()
    store.restore(registered().snapshot())
    assertShared(store)
  })

  it('are as they were given, whatever came before and however much', () => {
    const pool = new InternPool()
    const row = (at: number) => ({
      node: 'n',
      ...service(`web-${at % 30_000}`, {
        tags: at % 2 === 0 ? [] : [`${at}`],
        meta: at % 3 === 0 ? null : at % 3 === 1 ? {} : { b: '1', a: `${at}` },
        address: 'x'.repeat(at % 300),
      }),
      createIndex: at,
      modifyIndex: at,
    })
    for (let at = 0; at < 50_000; at++) assert.deepEqual(pool.service(row(at)), row(at))
  })

  it('what was answered is no part of a snapshot', () => {
    const before = bytesOf(registered().snapshot())
    const asked = registered()
    asked.instances('web')
    asked.services()
    assert.deepEqual(bytesOf(asked.snapshot()), before)
  })
})
