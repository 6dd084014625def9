/** Commands to paste: what users wrote stays one word, and the agent's address is one that can be reached. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { shellWord } from '../../lib/shell-word.ts'
import { agentUrl } from './commands.ts'

describe('commands to paste', () => {
  it('a shell takes any text for one word', () => {
    const texts = ['web', 'a b', "it's", '$(id)', '`id`', '"', '\\', '!!', '~', '*', '', 'a\nb', '#x', 'é']
    const script = `for word in ${texts.map(shellWord).join(' ')}; do printf '%s\\0' "$word"; done`
    assert.equal(
      execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8' }),
      texts.map((text) => `${text}\0`).join(''),
    )
  })

  it('name an address at which the agent listens', () => {
    const urlOf = (HTTPAddrs: string[], HTTPPort = 8500) => agentUrl({ configuration: () => ({ HTTPAddrs, HTTPPort }) })
    assert.equal(urlOf(['tcp://0.0.0.0:8500']), 'http://127.0.0.1:8500')
    assert.equal(urlOf(['unix:///run/rollcall', 'tcp://10.0.0.1:80'], 80), 'http://10.0.0.1:80')
    assert.equal(urlOf(['tcp://fd00::1:8500']), 'http://[fd00::1]:8500')
    assert.equal(urlOf([]), 'http://127.0.0.1:8500')
  })
})
