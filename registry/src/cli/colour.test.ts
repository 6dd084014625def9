import assert from 'node:assert/strict'
import { printedLine, styleFor } from './colour.ts'
import { columns } from './command.ts'

describe('colour', () => {
  const shown = (isTerminal: boolean, environment: Record<string, string>) =>
    printedLine(styleFor(isTerminal, environment).health('bad', 'critical'))
  const [inColour, marked, word] = ['\u001b[31m✕ critical\u001b[0m', '✕ critical', 'critical']

  it('is for terminals, and never says more than the mark and the word beside it', () => {
    assert.equal(shown(true, { TERM: 'xterm' }), inColour)
    assert.equal(shown(false, { TERM: 'xterm' }), word)
  })

  it('is there or not as the environment wants it', () => {
    for (const [isTerminal, environment, text] of [
      [true, { NO_COLOR: '1' }, marked],
      [true, { NO_COLOR: '1', FORCE_COLOR: '1' }, marked],
      [true, { NO_COLOR: '' }, inColour],
      [true, { TERM: 'dumb' }, marked],
      [true, { FORCE_COLOR: '0' }, marked],
      [false, { FORCE_COLOR: '1', TERM: 'dumb' }, inColour],
      [false, { CLICOLOR_FORCE: '1' }, inColour],
      [false, { CLICOLOR_FORCE: '0' }, word],
    ] as const) {
      assert.equal(shown(isTerminal, environment), text, JSON.stringify(environment))
    }
  })

  it("is the only escape sequence that is printed, even if a user's text imitates it", () => {
    const line = printedLine(styleFor(true, {}).strong('a\u001b[0m\r\nb\u202e'))
    assert.equal(line, '\u001b[1ma\\u001b[0m | b\\u202e\u001b[0m')
  })

  it('takes no room in a table', () => {
    const { health } = styleFor(true, {})
    assert.deepEqual(
      columns([
        [health('good', 'ok'), 'a'],
        ['1234567', 'b'],
      ]).map(printedLine),
      ['\u001b[32m✓ ok\u001b[0m     a', '1234567  b'],
    )
  })
})
