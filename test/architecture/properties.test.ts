/** fast-check reports a broken property through a promise, so a test that does not wait for that promise cannot fail. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allFiles, root } from './source.ts'

describe('the tests of properties', () => {
  it('await each assertion', () => {
    const calls = allFiles()
      .filter((path) => path.endsWith('.ts'))
      .flatMap((path) => {
        const lines = readFileSync(join(root, path), 'utf8').match(/^.*\bfc\.assert\(/gm) ?? []
        return lines.map((line) => `${path}: ${line.trim()}`)
      })
    assert.notDeepEqual(calls, [])
    assert.deepEqual(
      calls.filter((call) => !/await fc\.assert\($/.test(call)),
      [],
    )
  })
})
