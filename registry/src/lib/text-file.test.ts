import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { decodeTextFile } from './text-file.ts'

const text = '{\n  "name": "Orléans €"\n}\n'
const utf16 = (written: string) => Buffer.from(written, 'utf16le')

describe('the text of a file', () => {
  it('is the same in UTF-8 and UTF-16, with a byte-order mark and without', () => {
    for (const bytes of [
      Buffer.from(text),
      Buffer.from(`\ufeff${text}`),
      Buffer.from(`\ufeff\ufeff${text}`),
      utf16(text),
      utf16(`\ufeff${text}`),
      utf16(text).swap16(),
      utf16(`\ufeff${text}`).swap16(),
    ]) {
      assert.equal(decodeTextFile(bytes, 'web.json'), text, bytes.subarray(0, 4).toString('hex'))
    }
    for (const short of ['', 'a', '€', '\ufeff']) {
      assert.equal(decodeTextFile(Buffer.from(short), 'a'), short.replace('\ufeff', ''))
    }
  })

  it('keeps its line ends', () => {
    assert.equal(decodeTextFile(Buffer.from('a\r\nb\rc\n'), 'a'), 'a\r\nb\rc\n')
  })

  it('is refused in another encoding, with the line, whatever the lines end with', () => {
    for (const end of ['\n', '\r\n', '\r']) {
      const bytes = Buffer.from(['{', '"ż": 1,', '  "name": "Orléans"', '}'].join(end))
      const at = bytes.indexOf('é')
      const windows1252 = Buffer.concat([bytes.subarray(0, at), Buffer.from([0xe9]), bytes.subarray(at + 2)])
      assert.throws(
        () => decodeTextFile(windows1252, 'web.json'),
        (error: Error) =>
          error.name === 'BadRequest' && mentions(error, 'web.json', 3, '0xe9') && matchSnapshot(error.message),
      )
    }
  })

  it('is refused when it is cut off within a character, or has half a pair of UTF-16', () => {
    assert.throws(() => decodeTextFile(Buffer.from('a\n€').subarray(0, 4), 'a'), matchSnapshot)
    assert.throws(() => decodeTextFile(utf16('\ufeffab\ud800c'), 'a'), matchSnapshot)
  })

  it('has no zero bytes: those are of UTF-32, or of a disk that lost what was written', () => {
    const utf32 = Buffer.from([0x7b, 0, 0, 0, 0x7d, 0, 0, 0])
    for (const bytes of [utf32, Buffer.alloc(8), Buffer.from('{\0}')]) {
      assert.throws(() => decodeTextFile(bytes, 'a'), matchSnapshot)
    }
  })
})
