import assert from 'node:assert/strict'
import { table } from '../../compose/deploy/src/cli/commands/tables.ts'
import { createLog } from './log.ts'
import { printable } from './print.ts'

describe('text from containers and engines', () => {
  const text = 'http://mon:Zb7pQ2@db \u001b[2J\u202e\r\nforged'
  const shown = 'http://mon:***@db \\u001b[2J\\u202e'

  it('is escaped and redacted in messages, and stays in its cell of a table', () => {
    assert.equal(printable(text), `${shown}\nforged`)
    assert.equal(printable(table([[text]])), `${shown} | forged`)
  })

  it('is escaped and redacted in the log', () => {
    const lines: string[] = []
    const log = (format: 'text' | 'json', text: string) =>
      createLog({ minLevel: 'info', format, now: () => 'now', write: (line) => lines.push(line) })('warn', text, {
        text,
      })
    log('text', text.replace('Zb7pQ2', '***'))
    assert.equal(lines[0], `now [WARN] ${shown} | forged`)
    // A text with a secret loses its terminal sequences, because they could separate the secret from its name.
    log('text', text)
    assert.equal(lines[1], 'now [WARN] http://mon:***@db \\u202e | forged')
    log('json', text)
    assert.equal(JSON.parse(lines[2] ?? '').text, 'http://mon:***@db \u202e\r\nforged')
    assert.doesNotMatch(lines.join(), /Zb7pQ2/)
  })
})
