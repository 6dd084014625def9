import assert from 'node:assert/strict'
import { decode } from '../../formats/dns/codec.ts'
import { record } from '../../formats/dns/message.ts'
import { messageLines, recordText, typeFrom, typeText } from './presentation.ts'

describe('messages as people read them', () => {
  it('a record is a line that a zone file would take', () => {
    const name = ['web', 'service', 'consul']
    const target = ['moe', 'node', 'dc1', 'consul']
    const table = [
      [{ type: 'A', address: '10.0.0.1' }, 'A 10.0.0.1'],
      [{ type: 'SRV', priority: 1, weight: 2, port: 80, target }, 'SRV 1 2 80 moe.node.dc1.consul.'],
      [{ type: 'TXT', texts: ['a="b"', '\x1b[2J\xc3'] }, 'TXT "a=\\"b\\"" "\\027[2J\\195"'],
      [{ type: 'other', code: 99, octets: '\x01\xff' }, 'TYPE99 \\# 2 01ff'],
    ] as const
    for (const [data, text] of table)
      assert.equal(recordText(record(name, 5, data)), `web.service.consul. 5 IN ${text}`)
  })

  it('types are read in any case, and by number', () => {
    assert.deepEqual(
      [typeFrom('srv'), typeFrom('TYPE257'), typeFrom('x'), typeFrom('TYPE70000')],
      [33, 257, undefined, undefined],
    )
    assert.deepEqual([typeText(33), typeText(257)], ['SRV', 'TYPE257'])
  })

  it('sections without records are left out', () => {
    const nothing = decode(Buffer.from('000184030001000000000000016100000100 01'.replace(' ', ''), 'hex'))
    assert.ok(nothing)
    assert.deepEqual(messageLines(nothing), [';; NXDOMAIN, authoritative'])
  })
})
