import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { code, phrase, time } from './phrase.ts'
import { plainText, plainTitle } from './plain-text.ts'

describe('plainText', () => {
  it('keeps the text of users as it is', () => {
    const output = `<b>"5 > 4" & it's so &amp; so</b>`
    assert.equal(plainText(phrase`Its check ${code(output)} fails`), `Its check ${output} fails`)
    assert.equal(plainText(code('\x1b[2J')), '␛[2J')
  })

  it('keeps moments, except in titles', () => {
    const title = phrase`host is silent ${time(0, 'since')}`
    assert.equal(plainText(title), 'host is silent since 1970-01-01 00:00:00 UTC')
    assert.equal(plainTitle(title), 'host is silent')
  })

  it('says times as a browser does, if it is told what time it is', () => {
    const lost = phrase`It is silent ${time(0, 'since')}, and ended ${time(0, 'ago')}`
    matchSnapshot(plainText(lost, 240_000))
    assertMentions(plainText(lost), '1970-01-01 00:00:00 UTC')
  })
})
