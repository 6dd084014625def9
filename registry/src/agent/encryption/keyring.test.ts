import assert from 'node:assert/strict'
import { randomFillSync } from 'node:crypto'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { BadRequest, Refused } from '../../errors.ts'
import { aesGcm } from '../../io/node-cipher.ts'
import { Keyring, parseKey } from './keyring.ts'

const cipher = aesGcm((bytes) => randomFillSync(bytes))
const context = new Uint8Array([1])
const said = Buffer.from('said')
const [first, second, third] = [1, 2, 3].map((fill) => Buffer.alloc(32, fill).toString('base64')) as [
  string,
  string,
  string,
]
const seal = (ring: Keyring) => ring.seal(cipher, said, context)
const opens = (ring: Keyring, sealed: Uint8Array, now = 0) => ring.open(cipher, sealed, context, now) !== undefined

describe('a key', () => {
  // As Go's base64.StdEncoding says it; the first two were seen on Consul 1.8.7.
  const wrong: [string, string][] = [
    ['abc', 'illegal base64 data at input byte 0'],
    ['not base64!!', 'illegal base64 data at input byte 3'],
    ['AAAAA', 'illegal base64 data at input byte 4'],
    ['AAAA=', 'illegal base64 data at input byte 4'],
    ['AA=A', 'illegal base64 data at input byte 2'],
    ['AA=', 'illegal base64 data at input byte 3'],
    ['AA==AAAA', 'illegal base64 data at input byte 4'],
    ['-_-_', 'illegal base64 data at input byte 0'],
    ['AAAA', 'key size must be 16, 24 or 32 bytes'],
    ['', 'key size must be 16, 24 or 32 bytes'],
    [Buffer.alloc(33).toString('base64'), 'key size must be 16, 24 or 32 bytes'],
  ]
  for (const [text, reason] of wrong) {
    it(`${JSON.stringify(text)} is none: ${reason}`, () => {
      assert.throws(() => parseKey(text), new BadRequest(reason))
    })
  }

  it('has 16, 24 or 32 bytes, and line ends do not matter', () => {
    for (const length of [16, 24, 32]) {
      const bytes = Buffer.alloc(length, 7)
      const text = bytes.toString('base64')
      assert.deepEqual(parseKey(text), { text, bytes })
      assert.equal(parseKey(`${text}\n`).text, text)
      assert.equal(parseKey(`${text.slice(0, 6)}\r\n${text.slice(6)}`).text, text)
    }
  })
})

describe('a keyring', () => {
  it('encrypts with the first key and decrypts with any', () => {
    const ring = new Keyring([first, second])
    assert.ok(opens(new Keyring([first]), seal(ring)))
    assert.ok(!opens(new Keyring([second]), seal(ring)))
    assert.ok(opens(ring, seal(new Keyring([second]))))
    assert.ok(!opens(ring, seal(new Keyring([third]))))
  })

  it('reports errors of changes as Consul does', () => {
    const ring = new Keyring([first, second])
    assert.deepEqual(ring.withChange('install', third), [first, second, third])
    assert.deepEqual(ring.withChange('install', second), [first, second])
    assert.deepEqual(ring.withChange('use', second), [second, first])
    assert.deepEqual(ring.withChange('remove', second), [first])
    assert.deepEqual(ring.withChange('remove', third), [first, second])
    assert.throws(() => ring.withChange('use', third), new Refused('Requested key is not in the keyring'))
    assert.throws(() => ring.withChange('use', ''), new Refused('Requested key is not in the keyring'))
    assert.throws(() => ring.withChange('remove', first), new Refused('Removing the primary key is not allowed'))
    assert.throws(() => ring.withChange('install', 'AAAA'), new Refused('key size must be 16, 24 or 32 bytes'))
    assert.deepEqual(ring.texts, [first, second], 'asking changed nothing')
  })

  it('has a maximum number of keys', () => {
    const many = Array.from({ length: 16 }, (_, at) => Buffer.alloc(16, at).toString('base64'))
    assert.throws(() => new Keyring(many).withChange('install', first), matchSnapshot)
    assert.deepEqual(new Keyring(many).withChange('install', many[3] as string), many)
  })

  it('still decrypts with a removed key for a moment, and not later', () => {
    const ring = new Keyring([first])
    const sealed = seal(ring)
    ring.replace([first, second], 0)
    ring.replace([second, first], 0)
    ring.replace([second], 1000)
    assert.deepEqual(ring.texts, [second])
    assert.ok(opens(ring, sealed, 5999))
    assert.ok(!opens(ring, sealed, 6000))
    // Whatever changes in between.
    ring.replace([second, third], 2000)
    assert.ok(opens(ring, sealed, 5999))
    assert.ok(!opens(ring, sealed, 6000))
  })
})
