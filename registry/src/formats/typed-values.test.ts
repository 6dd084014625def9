import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { typedDuration, typedHost, typedText, typedTruth } from './typed-values.ts'

describe('values as people type them', () => {
  it('drops blanks, a carriage return and one pair of quotes', () => {
    const typed = ['blue', ' blue\r', '"blue"', "'blue' ", '“blue”', '" blue "']
    assert.deepEqual(new Set(typed.map(typedText)), new Set(['blue']))
    for (const kept of ['"a" or "b"', '"open', "it's"]) assert.equal(typedText(kept), kept)
  })

  it('reads a truth in its usual spellings, and names what is none', () => {
    for (const text of ['true', 'True', '1', 'yes', 'ON', '"true"']) assert.equal(typedTruth(text).value, true, text)
    for (const text of ['false', 'FALSE\r', '0', 'no', 'off']) assert.equal(typedTruth(text).value, false, text)
    matchSnapshot(typedTruth('maybe').mistake)
  })

  it('reads a duration, in seconds where it has no unit', () => {
    const expected = { '10': '10s', '"10s"': '10s', '10 s': '10s', '1min': '60s', '1d': '86400s', '1h30m': '1h30m' }
    for (const [text, value] of Object.entries(expected)) assert.deepEqual(typedDuration(text), { value }, text)
    for (const ofGo of ['.5s', '1.m', '+5s', '900μs']) assert.deepEqual(typedDuration(ofGo), { value: ofGo })
    assert.equal(typedDuration('250 ms').value, '0.25s')
    for (const text of ['', 'soon', '1,5s', '-1s', '3 weeks']) assert.match(typedDuration(text).mistake ?? '', /10s/)
  })

  it('reads a host, and says what to write in place of a subnet, a port or a URL', () => {
    const expected = { '"10.0.0.5"': '10.0.0.5', '[fd00::1]': 'fd00::1', 'db_1.example.com. ': 'db_1.example.com.' }
    for (const [text, value] of Object.entries(expected)) assert.deepEqual(typedHost(text), { value }, text)
    for (const text of ['10.0.0.5/24', '10.0.0.5:5432', 'http://10.0.0.5:80/x']) {
      assertMentions(typedHost(text).mistake, /(?<!\/)10\.0\.0\.5(?![/:])/)
    }
    matchSnapshot(typedHost('10.0.0.5/24').mistake)
    for (const text of ['', '10,0,0,5', '10.0.0.256', '10.0.5', 'a b']) {
      matchSnapshot(typedHost(text).mistake)
    }
  })
})
