import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { joinTokenText, parseJoinToken } from './join-token.ts'

const parts = { role: 'server', secret: 'a-b_'.repeat(6), fingerprints: ['0f'.repeat(32)] } as const

describe('a join token', () => {
  it('survives being copied with blanks around it', () => {
    assert.deepEqual(parseJoinToken(` ${joinTokenText(parts)}\n`), parts)
  })

  it('has the fingerprints of both CAs during a rotation', () => {
    const ofRotation = { ...parts, fingerprints: ['0f'.repeat(32), 'a1'.repeat(32)] }
    assert.deepEqual(parseJoinToken(joinTokenText(ofRotation)), ofRotation)
  })

  it('is refused in words that do not repeat it when a part is missing', () => {
    for (const text of ['', 'server', joinTokenText(parts).slice(0, -3), joinTokenText(parts).replace('server', 'x')]) {
      assert.throws(
        () => parseJoinToken(text),
        (error: Error) => !error.message.includes(parts.secret) && matchSnapshot(error),
      )
    }
  })
})
