import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { withAdvice } from './disk-errors.ts'

describe('a disk that fails', () => {
  it('gets an explanation; other errors stay unchanged', () => {
    const full = Object.assign(new Error("ENOSPC: no space left on device, writev 'raft/wal/1'"), { code: 'ENOSPC' })
    const { message, code } = withAdvice(full) as NodeJS.ErrnoException
    assertMentions(message, full.message)
    matchSnapshot(message)
    assert.equal(code, 'ENOSPC')
    const other = new Error('assertion failed')
    assert.equal(withAdvice(other), other)
  })
})
