import assert from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { mentioning } from '../../../../test/mentions.ts'
import { confirm } from './confirmation.ts'

const answer = (text: string, isTTY = true) =>
  confirm('Continue?', false, Object.assign(Readable.from([text]), { isTTY }), new PassThrough())

describe('confirm', () => {
  it('continues only after "y" or "yes"', async () => {
    for (const text of ['y\n', ' Yes\n']) await answer(text)
    for (const text of ['\n', 'no\n', 'yesterday\n', '']) await assert.rejects(answer(text), mentioning('canceled'))
  })

  it('takes no answer from a pipe', () => assert.rejects(answer('y\n', false), mentioning('--yes')))
})
