import assert from 'node:assert/strict'
import { assertMentions, mentioning } from '../../../../test/mentions.ts'
import { unsupportedKeys } from '../model/placement/unsupported.ts'
import { modelWith } from './variables.ts'

const projectWith = (rolling: unknown) => ({ name: 'shop', services: {}, 'x-rollcall': { rolling } })
const isRolling = (rolling: unknown, variables = {}) => modelWith(projectWith(rolling), '/shop', variables).isRolling

describe('x-rollcall.rolling', () => {
  it('turns rolling updates on or off, also as the text that a variable leaves', () => {
    for (const value of [true, 'true', 1]) assert.equal(isRolling(value), true)
    for (const value of [false, 'false', 0]) assert.equal(isRolling(value), false)
    assert.deepEqual(unsupportedKeys(projectWith(true)), [])
  })

  it('yields to ROLLCALL_ROLLING', () => {
    assert.equal(isRolling(true, { ROLLCALL_ROLLING: '0' }), false)
    assert.equal(isRolling(false, { ROLLCALL_ROLLING: '1' }), true)
    assert.throws(() => isRolling(true, { ROLLCALL_ROLLING: 'web' }), mentioning('ROLLCALL_ROLLING', '"web"'))
  })

  it('refuses other values', () => {
    for (const value of ['start-first', ['web'], null, ''])
      assertMentions(
        unsupportedKeys(projectWith(value)).join(),
        `x-rollcall.rolling is ${JSON.stringify(value)}`,
        'true or false',
      )
  })
})
