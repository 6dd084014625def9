import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { encodeCommand } from '../../../store/command.ts'
import { Store } from '../../../store/store.ts'
import { countKeys, entriesOf } from './folder-listing.ts'

function storeWith(keys: readonly string[]): Store {
  const store = new Store()
  const value = Buffer.from('x')
  for (const [at, key] of keys.entries()) store.apply(at + 1, encodeCommand({ type: 'kv.set', key, value, flags: '0' }))
  return store
}

describe('a folder of keys', () => {
  it('has what the API folds at the separator, from any entry on', async () => {
    const part = fc.constantFrom('', 'a', 'b', 'a0', 'a.', '\u{10000}', '\uff61', ' ')
    const key = fc
      .array(part, { minLength: 1, maxLength: 4 })
      .map((parts) => parts.join('/'))
      .filter((each) => each !== '')
    await fc.assert(
      fc.property(fc.array(key, { maxLength: 30 }), (keys) => {
        const store = storeWith(keys)
        for (const folder of ['', 'a/', '/', 'a//', '\u{10000}/']) {
          const expected = store.kvKeys(folder, '/').value.filter((each) => each !== folder)
          assert.deepEqual([...entriesOf(store, folder)], expected)
          for (const [at, entry] of expected.entries())
            assert.deepEqual([...entriesOf(store, folder, entry)], expected.slice(at))
        }
      }),
      { numRuns: 200 },
    )
  })

  it('is counted up to a limit', () => {
    const store = storeWith(['test/a', 'test/b/c', 'test2'])
    assert.deepEqual(countKeys(store, 'test/', 2), { keys: 2, isMore: false })
    assert.deepEqual(countKeys(store, 'test/', 1), { keys: 1, isMore: true })
    assert.deepEqual(countKeys(store, 'none/', 1), { keys: 0, isMore: false })
  })
})
