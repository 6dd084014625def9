import assert from 'node:assert/strict'
import { codeText, findCode, hasCode, type MessageCode, truncateKeepingCode } from './message-codes.ts'

/** What agents of 0.5.0 send, with the value that each message carries. */
const released: Record<MessageCode, [message: string, value?: string]> = {
  'body-required': ['what the request needs depends on its body: give one (EOF)'],
  'dns-ready': ['answers DNS at 172.17.0.1:8653, with the state of index 7'],
  'duplicate-datacenter': ['two clusters are called "dc1": start the servers of one with another -datacenter (a, b)'],
  'duplicate-node-id': [
    '"b" has the node id of "a" at [fd00::1]:8301, which lives; was its data directory copied?',
    '[fd00::1]:8301',
  ],
  'format-level': ['default checks need level 6 of the cluster, which has level 4'],
  'leave-incomplete': ['the leader did not confirm that this server may go: No cluster leader'],
  'name-taken': [
    'the name "a" is taken: 10.0.0.1:8301 has it and 10.0.0.2:8301 asks for it; give one another with -node',
    '10.0.0.1:8301',
  ],
  'no-server': ['No cluster leader: this agent has not reached a server yet, and knows no tokens'],
  'other-datacenter': ['it is of datacenter "dc2" and this pool of "dc1": start it with -datacenter=dc1'],
  'same-node-id': ['the agent "a" at 10.0.0.1:8301 lives and has the same node id; was its data directory copied?'],
  'unknown-request': ['unknown request "secure"; is this agent older?'],
}
const codes = Object.keys(released) as MessageCode[]

describe('message codes', () => {
  for (const code of codes) {
    it(`recognize ${code} by its code and by the released wording, and as no other code`, () => {
      const [old, value] = released[code]
      for (const message of [old, `any sentence ${codeText(code, value)}`]) {
        assert.equal(findCode(message, code)?.value, value ?? '')
        assert.deepEqual(
          codes.filter((each) => hasCode(message, each)),
          [code],
        )
      }
    })
  }

  it('separate the text that follows', () => {
    assert.equal(findCode('first [no-server]. Second.', 'no-server')?.rest, '. Second.')
    assert.equal(findCode(`${released['no-server'][0]}. Second.`, 'no-server')?.rest, '. Second.')
  })

  it('survive the truncation of a long message', () => {
    const cut = truncateKeepingCode(`${'x'.repeat(300)} ${codeText('name-taken', '[fd00::1]:8301')}`, 160)
    assert.equal(cut.length, 160)
    assert.equal(findCode(cut, 'name-taken')?.value, '[fd00::1]:8301')
    assert.equal(truncateKeepingCode('short [no-server]', 160), 'short [no-server]')
  })
})
