import assert from 'node:assert/strict'
import { acceptsOperationsFlag } from './operation-versions.ts'

describe('the helper', () => {
  it('accepts a range of versions that includes its own version', () => {
    const flags = ['-move=1', '-move=1-7', '-move=2', '-move=3-7', '-move=0', '-protocol=1']
    assert.deepEqual(flags.filter(acceptsOperationsFlag), ['-move=1', '-move=1-7', '-move=2'])
  })
})
