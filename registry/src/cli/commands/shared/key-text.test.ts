import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { keyText, keyTextRules, parseKeyText, valueSummary } from './key-text.ts'

const pair = (Key: string, value: string | Uint8Array, Flags = '0') => ({
  Key,
  Value: Buffer.from(value).toString('base64'),
  Flags,
})
const read = (text: string) => {
  const { operations, errors } = parseKeyText(text)
  assert.deepEqual(errors, [])
  return operations.map(({ Key, Value, Flags }) => ({ Key, Value, Flags }))
}

describe('keys as plain text', () => {
  it('are lines that people can edit', () => {
    const pairs = [
      pair('app/color', '#ff0000 = "red"'),
      pair('app/config', 'server {\n  listen 80;\n}\n'),
      pair('app/empty', ''),
      pair('app/greeting', '  hello '),
      pair('app/logo', Buffer.of(0, 255)),
      pair('app/mark', 'END\nEND2'),
      pair('app/pid', '17', '42'),
      pair('a = b', '"'),
    ]
    const text = `app/color = #ff0000 = "red"
app/config = <<END
server {
  listen 80;
}

END
app/empty = ""
app/greeting = "  hello "
app/logo = base64:AP8=
app/mark = <<END3
END
END2
END3
app/pid (flags 42) = 17
"a = b" = "\\""
`
    assert.equal(keyText(pairs), text)
    assert.deepEqual(read(keyTextRules + text), pairs)
    assert.deepEqual(read(text.replaceAll('\n', '\r\n')), pairs)
    assert.deepEqual(read('a=5\n\n  b  =  x y  \nc ='), [pair('a', '5'), pair('b', 'x y'), pair('c', '')])
  })

  it('are read as they were, whatever they are', async () => {
    const odd = fc.constantFrom(
      '\n',
      '\r',
      '=',
      '"',
      '<<',
      'END',
      ' ',
      '#',
      '[',
      '\ufeff',
      '\u2028',
      'base64:',
      '(flags 1)',
      'a',
    )
    const text = fc.oneof(
      fc.string({ unit: 'grapheme' }),
      fc.array(odd).map((parts) => parts.join('')),
    )
    const key = text.filter((each) => each !== '')
    const value = fc.oneof(text, fc.uint8Array())
    const pairs = fc.uniqueArray(fc.tuple(key, value, fc.bigInt(0n, 2n ** 64n - 1n)), { selector: ([name]) => name })
    await fc.assert(
      fc.property(pairs, (given) => {
        const all = given.map(([name, bytes, flags]) => pair(name, bytes, String(flags)))
        assert.deepEqual(read(keyText(all)), all)
        assert.doesNotMatch(keyText(all), /^\s*[[{]/)
      }),
    )
  })

  it('have each mistake named by its line', () => {
    const text =
      'a = 1\njust words\na = 2\n"b = 3\nc = "x" y\nd = base64:!\n/e = 1\nf = << x\ng (flags 18446744073709551616) = 1\nh = <<END\nx'
    const { errors } = parseKeyText(text)
    assert.equal(errors.length, 9)
    for (const [at, error] of errors.entries()) assertMentions(error, at + 2)
    matchSnapshot(errors)
  })

  it('have values that are told in a line', () => {
    const summary = (value: string | Uint8Array) => valueSummary(pair('', value).Value)
    assert.equal(summary('blue'), 'blue')
    assert.equal(summary(''), '""')
    assert.equal(summary('a\nb'), '"a\\nb"')
    assert.equal(summary('some words\n'.repeat(9)), '9 lines')
    assert.equal(summary('x'.repeat(99)), `${'x'.repeat(60)}…`)
    assert.equal(summary(Buffer.alloc(1234, 255)), '1,234 bytes')
  })
})
