import assert from 'node:assert/strict'
import { pack } from 'msgpackr/pack'
import { Store } from '../store.ts'

describe('values as base64 text', () => {
  const pair = { key: 'a', value: 'YQD/', flags: '0' }
  const logs = {
    'a set': [{ type: 'kv.set', ...pair }],
    'a transaction': [{ type: 'txn', operations: [{ type: 'kv.set', ...pair }] }],
    'a restore': [
      { type: 'replacement.add', id: 'x', part: 0, rows: [], pairs: [['a', 'YQD/', '0', 0, '']] },
      { type: 'replacement.take', id: 'x', parts: 1 },
    ],
  }
  for (const [name, commands] of Object.entries(logs)) {
    it(`are replayed from ${name} as bytes`, () => {
      const store = new Store()
      for (const command of commands) store.apply(store.index + 1, pack(command))
      assert.deepEqual(store.kv('a').value?.value, Buffer.from([0x61, 0x00, 0xff]))
    })
  }
})
