import assert from 'node:assert/strict'
import { JsonCache } from './json-cache.ts'

describe('cached JSON', () => {
  it('is encoded once, and evicted by many short texts as well', () => {
    let rendered = 0
    const texts = new JsonCache((row: object) => {
      rendered++
      return row
    })
    const first = [{}]
    for (const source of [first, first]) assert.equal(texts.encode(source), '[{}]')
    assert.equal(rendered, 1)
    // Each read of a service without instances returns a new empty list.
    for (let times = 0; times < 20_000; times++) texts.encode([])
    const before = rendered
    texts.encode(first)
    assert.equal(rendered, before + 1)
  })

  it('leaves a long list to the caller, which streams it', () => {
    const texts = new JsonCache((row: string) => row)
    assert.equal(texts.encode(['a', '<']), '["a","\\u003c"]')
    assert.equal(texts.encode(Array(9).fill('a'.repeat(500_000))), undefined)
  })
})
