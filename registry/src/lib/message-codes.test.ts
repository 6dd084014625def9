import assert from 'node:assert/strict'
import { codeText, findCode, hasCode, truncateKeepingCode } from './message-codes.ts'

describe('message codes', () => {
  it('are found in any sentence, with their value', () => {
    assert.equal(findCode(`any sentence ${codeText('no-server')}`, 'no-server')?.value, '')
    assert.equal(findCode(`any ${codeText('name-taken', '[fd00::1]:8301')}`, 'name-taken')?.value, '[fd00::1]:8301')
  })

  it('are not taken for another code', () => {
    assert.equal(hasCode(`any sentence ${codeText('same-node-id')}`, 'duplicate-node-id'), false)
  })

  it('separate the text that follows', () => {
    assert.equal(findCode('first [no-server]. Second.', 'no-server')?.rest, '. Second.')
  })

  it('survive the truncation of a long message', () => {
    const cut = truncateKeepingCode(`${'x'.repeat(300)} ${codeText('name-taken', '[fd00::1]:8301')}`, 160)
    assert.equal(cut.length, 160)
    assert.equal(findCode(cut, 'name-taken')?.value, '[fd00::1]:8301')
    assert.equal(truncateKeepingCode('short [no-server]', 160), 'short [no-server]')
  })
})
