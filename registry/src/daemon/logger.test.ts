import assert from 'node:assert/strict'
import { logger } from './logger.ts'

const wall = () => Date.UTC(2026, 10, 25, 9, 3, 30, 5)

describe('log', () => {
  it('keeps its lines until it is opened, then writes in the old words', () => {
    const lines: string[] = []
    const { log, startWriting } = logger({ level: 'info', json: false, wall, write: (line) => lines.push(line) })
    log('error', 'agent', 'failed to sync remote state: No cluster leader')
    assert.deepEqual(lines, [])
    startWriting()
    log('info', 'raft', 'x', { a: 1, b: 'two words' })
    log('debug', 'raft', 'not at this level')
    assert.deepEqual(lines, [
      '    2026/11/25 09:03:30 [ERR] agent: failed to sync remote state: No cluster leader',
      '    2026/11/25 09:03:30 [INFO] raft: x a=1 b="two words"',
    ])
  })

  it('a message from elsewhere cannot begin a line of its own', () => {
    const lines: string[] = []
    const { log, startWriting } = logger({ level: 'info', json: false, wall, write: (line) => lines.push(line) })
    startWriting()
    log('info', 'http', 'bad\n2026/01/01 [ERR] forged')
    assert.equal(lines.join('').includes('\n'), false)
  })

  it('what others say cannot reach the terminal: a name asked over DNS may hold any octet', () => {
    const lines: string[] = []
    const { log, startWriting } = logger({ level: 'info', json: false, wall, write: (line) => lines.push(line) })
    startWriting()
    log('info', 'dns', 'recursor failed \x1b[2J', { name: '\x1b]0;x\x07\x9b2J.com.' })
    assert.match(lines[0] ?? '', /recursor failed \\u001b\[2J name=\\u001b\]0;x\\u0007\\u009b2J\.com\.$/)
  })

  it('JSON lines parse', () => {
    const lines: string[] = []
    const { log, startWriting } = logger({ level: 'info', json: true, wall, write: (line) => lines.push(line) })
    startWriting()
    log('warn', 'dns', 'odd "name"', { name: 'x' })
    assert.deepEqual(JSON.parse(lines[0] ?? ''), {
      '@level': 'warn',
      '@message': 'odd "name"',
      '@module': 'dns',
      '@timestamp': '2026-11-25T09:03:30.005Z',
      name: 'x',
    })
  })

  it('redacts secrets for its output, its followers and later readers', () => {
    const seen: unknown[] = []
    const url = 'http://mon:Zb7pQ2@db/'
    const feed = logger({ level: 'info', json: true, wall, write: (line) => seen.push(line) })
    feed.startWriting()
    feed.subscribe({ level: 'info', receive: (entry) => seen.push(entry), ended: () => {} })
    feed.log('warn', 'agent', url, { url, error: new Error(url), args: [url] })
    const text = JSON.stringify([seen, feed.latest(1, 'info')])
    assert.equal(text.match(/mon:\*\*\*@db/g)?.length, 12)
    assert.doesNotMatch(text, /Zb7pQ2/)
  })
})
