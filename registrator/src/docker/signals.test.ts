import assert from 'node:assert/strict'
import { constants } from 'node:os'
import { signalNumber } from './signals.ts'

describe('signalNumber', () => {
  it("knows Linux's names, with and without SIG, in any case", () => {
    for (const [name, number] of Object.entries(constants.signals)) {
      for (const text of [name, name.slice(3), name.toLowerCase(), String(number)]) {
        assert.equal(signalNumber(text), number, text)
      }
    }
  })

  it('knows the real-time signals, with which systemd is stopped', () => {
    const table: [string, number | undefined][] = [
      ['SIGRTMIN', 34],
      ['SIGRTMIN+3', 37],
      ['rtmax-14', 50],
      ['RTMAX', 64],
      ['37', 37],
      ['RTMIN-1', undefined],
      ['RTMAX+1', undefined],
    ]
    for (const [text, number] of table) assert.equal(signalNumber(text), number, text)
  })

  it('is undefined for what is no signal', () => {
    for (const text of ['', 'SIG', 'STOPPED', 'constructor']) assert.equal(signalNumber(text), undefined, text)
  })
})
