import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { Refused } from '../../errors.ts'
import { parsePeers } from './peers-file.ts'

const parse = (text: string) => parsePeers(Buffer.from(text))
const id = 'adf4238a-882b-9ddc-4a9d-5b6758e4159e'

describe('raft/peers.json', () => {
  it('is a list of servers, or of their addresses', () => {
    assert.deepEqual(
      parse(
        `[{"id":"${id.toUpperCase()}","address":"10.1.0.1:8300"},{"id":"x","address":"[::1]:8300","non_voter":true}]`,
      ),
      [
        { id, address: '10.1.0.1:8300', voter: true },
        { id: 'x', address: '[::1]:8300', voter: false },
      ],
    )
    assert.deepEqual(parse('["10.1.0.1:8300"]'), [{ id: undefined, address: '10.1.0.1:8300', voter: true }])
  })

  it('may have been saved by an editor', () => {
    const text = '[\r\n  "10.1.0.1:8300"\r\n]\r\n'
    const expected = [{ id: undefined, address: '10.1.0.1:8300', voter: true }]
    assert.deepEqual(parse(`\ufeff${text}`), expected)
    assert.deepEqual(parsePeers(Buffer.from(`\ufeff${text}`, 'utf16le')), expected)
  })

  for (const text of ['', '[{]']) {
    it(`${text} is refused, with the reason of the JSON parser`, () => {
      assert.throws(() => parse(text), { name: 'Refused', message: /JSON/ })
    })
  }

  for (const text of [
    '[\n"10.1.0.1:8300",\n]',
    '{}',
    '[]',
    '[7]',
    `[{"id":"${id}","address":"10.1.0.1:8300"},{"address":"10.1.0.2:8300"}]`,
    `[{"id":"${id}"}]`,
    `[{"id":"${id}","address":"10.1.0.1"}]`,
    `[{"id":"${id}","address":"10.1.0.1:0"}]`,
    '["10.1.0.1:0"]',
    `[{"id":"${id}","address":"10.1.0.1:8300","non_voter":"no"}]`,
    `[{"id":"${id}","adress":"10.1.0.1:8300"}]`,
  ]) {
    it(`${text} is refused, with what is wrong and where`, () => {
      assert.throws(
        () => parse(text),
        (error: Error) => error instanceof Refused && matchSnapshot(error),
      )
    })
  }
})
