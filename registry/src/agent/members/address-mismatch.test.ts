import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { addressMismatch } from './address-mismatch.ts'

describe('a warning about addresses that cannot reach each other', () => {
  for (const [own, other, isMismatch] of [
    ['10.0.0.1', '10.0.0.2', false],
    ['127.0.0.1', '127.9.9.9', false],
    ['fd00::1', 'fd00::2', false],
    ['::1', '127.0.0.1', true],
    ['10.0.0.1', '127.0.0.1', true],
    ['127.0.0.1', '10.0.0.2', true],
    ['10.0.0.1', 'fd00::2', true],
  ] as const) {
    it(`${own} and ${other}`, () => {
      const said = addressMismatch({ host: own, port: 8301 }, { host: other, port: 8301 }, 'b')
      assert.equal(said !== undefined, isMismatch)
      if (isMismatch) matchSnapshot(said)
    })
  }
})
