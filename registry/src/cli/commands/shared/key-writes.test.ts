import assert from 'node:assert/strict'
import { SingleNode } from '../../../../test/api/single-node.ts'
import type { KvOperation } from '../../../api/shapes.ts'
import { Client, type Fetch } from '../../../client/client.ts'
import { isConflict, transactionBatches, writeKeys } from './key-writes.ts'

const set = (Key: string, Value = 'dg=='): KvOperation => ({ Verb: 'set', Key, Value, Flags: '0' })

/** A client of a node without a cluster, and the requests that it sent. */
function agent() {
  const node = new SingleNode()
  const requests: string[] = []
  let now = 0
  let most = 0
  const fetch: Fetch = async (url, init) => {
    requests.push(`${init.method} ${new URL(url).pathname}`)
    most = Math.max(most, ++now)
    try {
      return (await node.fetch(url, init as RequestInit)) as Awaited<ReturnType<Fetch>>
    } finally {
      now--
    }
  }
  return { requests, client: new Client({ base: 'http://agent', fetch }), mostAtOnce: () => most }
}

describe('many keys', () => {
  const many = Array.from({ length: 640 }, (_, at) => set(`k${String(at).padStart(3, '0')}`))

  it('are written in several transactions at a time, and reported in order', async () => {
    const { client, requests, mostAtOnce } = agent()
    const written: string[] = []
    const onWritten = (batch: readonly KvOperation[]) => written.push(...batch.map(({ Key }) => Key))
    assert.deepEqual(await writeKeys(client, many, { parallel: 4, onWritten }), [])
    assert.deepEqual(requests, Array(10).fill('PUT /v1/txn'))
    assert.equal(mostAtOnce(), 4)
    const keys = many.map(({ Key }) => Key)
    assert.deepEqual(written, keys)
    assert.deepEqual((await client.kv.keys('')).value, keys)
  })

  it('end with the first that cannot be written, which is named', async () => {
    const { client, requests } = agent()
    const operations = many.with(70, { ...set('k070'), Verb: 'cas', Index: 7 })
    const failures = await writeKeys(client, operations, { parallel: 1 })
    assert.deepEqual(failures, [{ key: 'k070', reason: 'failed to set key "k070", index is stale' }])
    assert.ok(failures.every(isConflict))
    assert.equal(requests.length, 2)
    assert.equal((await client.kv.keys('')).value.length, 64)
  })

  it('wait for an agent that limits requests', async () => {
    let refusals = 3
    const fetch: Fetch = async () => {
      if (refusals-- > 0) return { status: 429, headers: new Headers(), text: async () => 'too many requests' }
      return { status: 200, headers: new Headers(), text: async () => '{"Results":[],"Errors":null}' }
    }
    const client = new Client({ base: 'http://agent', fetch })
    const pauses: number[] = []
    const pause = async (wait: number) => pauses.push(wait)
    assert.deepEqual(await writeKeys(client, many.slice(0, 200), { pause }), [])
    assert.deepEqual(pauses, [1_000, 1_000, 1_000])
  })

  it('have a conflict also where one is written alone', async () => {
    const { client } = agent()
    const [failure] = await writeKeys(client, [{ ...set('a'), Verb: 'cas', Index: 7 }])
    assert.ok(failure !== undefined && isConflict(failure))
    assert.deepEqual(await writeKeys(client, [{ ...set('a'), Verb: 'cas', Index: 0 }]), [])
  })

  it('goes into transactions that Consul takes: 64 keys, 512 KiB, and in order', () => {
    const set = (Key: string, length: number): KvOperation => ({
      Verb: 'set',
      Key,
      Value: 'A'.repeat(length),
      Flags: '0',
    })
    const sizes = (operations: KvOperation[]) => [...transactionBatches(operations)].map(({ length }) => length)
    const small = Array.from({ length: 130 }, (_, at) => set(`k${at}`, 4))
    assert.deepEqual(sizes(small), [64, 64, 2])
    assert.deepEqual([...transactionBatches(small)].flat(), small)
    assert.deepEqual(sizes([set('a', 300_000), set('b', 300_000), set('c', 4)]), [1, 2])
    assert.deepEqual(sizes([set('a', 4), set('large', 600_000), set('c', 4)]), [1, 1, 1])
    assert.deepEqual(sizes([]), [])
    for (const batch of transactionBatches(Array.from({ length: 300 }, (_, at) => set(`"\\\u0001${at}`, 9_000)))) {
      assert.ok(Buffer.byteLength(JSON.stringify(batch.map((each) => ({ KV: each })))) <= 512 * 1024)
    }
  })
})
