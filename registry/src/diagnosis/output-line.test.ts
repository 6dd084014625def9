import assert from 'node:assert/strict'
import { outputLine } from './output-line.ts'

describe("a check's output on one line", () => {
  it('keeps lines apart that end without punctuation', () => {
    assert.equal(outputLine('host3 is down \r\n\n host2 (10.0.0.2)\nok'), 'host3 is down; host2 (10.0.0.2); ok')
  })

  it('adds nothing after punctuation, or before a closing bracket', () => {
    assert.equal(outputLine('Failed.\nOutput:\n{\n  "a": 1,\n  "b": 2\n}'), 'Failed. Output: { "a": 1, "b": 2 }')
  })
})
