import assert from 'node:assert/strict'
import { assertMentions, mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { duplicateNames, parseJsonText } from './json-text.ts'

const errors: [text: string, line: number][] = [
  ['{\n  “port”: 80\n}', 2],
  ["{\r  'port': 80\r}", 2],
  ['{\r\n\r\n  // the port\r\n}', 3],
  ['{\n  "port": 80,\n}', 3],
  ['{\n  "port": ,\n}', 2],
  // NEL, a line end of mainframes, is valid inside JSON strings.
  ['{\n  "port": "\u0085",\n}', 3],
  ['{\n  "on": True\n}', 2],
  ['{\n  "path": "C:\\data"\n}', 2],
]

/** Every token is valid in these texts, so the message is Node's. */
const mistakesOfOrder: [text: string, line: number, message: string][] = [
  ['{\n  "a": 1\n  "b": 2\n}', 3, "Expected ',' or '}' after property value in JSON at position 13"],
  ['{\n  "a": [1,\n\n', 2, 'Unexpected end of JSON input'],
  ['{}\n{}', 2, 'Unexpected non-whitespace character after JSON at position 3'],
]

describe('JSON that people write', () => {
  it('is read', () => {
    assert.deepEqual(parseJsonText(' {"a": [1, "“", null]}\r\n'), { a: [1, '“', null] })
  })

  it('has its mistakes named with their line', () => {
    for (const [text, line] of errors) {
      assert.throws(
        () => parseJsonText(text),
        (error: Error) => error.name === 'BadRequest' && mentions(error, line) && matchSnapshot(error.message),
        text,
      )
    }
    for (const [text, line, message] of mistakesOfOrder) {
      assert.throws(
        () => parseJsonText(text),
        (error: Error) => error.name === 'BadRequest' && mentions(error, line, message),
        text,
      )
    }
  })

  it('has its mistakes named without what looks like a secret', () => {
    for (const name of ['token', 'agent_master', 'encrypt', 'acl_token', 'secret_id', 'Authorization', 'default']) {
      for (const value of ['s3cr3t-1', '"s3cr3t-1\n"']) {
        const isHidden = (error: Error) =>
          error.name === 'BadRequest' && mentions(error, 1) && !/s3cr3t/.test(error.message)
        assert.throws(() => parseJsonText(`{"acl": {"tokens": {"${name}": ${value}}}}`), isHidden, name)
      }
    }
  })

  it('may end within a long text, as a file that was cut off: that is found at once', () => {
    for (const text of ['x'.repeat(100_000), '\\n'.repeat(50_000), '\u0085'.repeat(100_000)]) {
      assert.throws(
        () => parseJsonText(`{"a": "${text}`),
        (error: Error) => mentions(error, 1) && matchSnapshot(error.message.replace(/\u0085+/, '<NEL>')),
      )
      assert.deepEqual(duplicateNames(JSON.stringify([text])), [])
    }
  })

  it('has its duplicate names reported, but not those of different objects', () => {
    const names = duplicateNames('{"a": {"a": "a"}, "b": [{"a": 1}, {"a": 2}],\n"a": 3, "b": 4}')
    assert.equal(names.length, 2)
    assertMentions(names[0], '"a"', 2)
    assertMentions(names[1], '"b"', 2)
  })
})
