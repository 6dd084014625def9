import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { readWatches } from './watch-definitions.ts'

function read(value: unknown) {
  const errors: string[] = []
  return { watches: readWatches([{ path: 'w.json', key: 'watches', value }], errors), errors }
}

describe('watches in configuration files', () => {
  it('call a program or a URL, with the defaults of Consul', () => {
    const { watches, errors } = read([
      { type: 'key', key: 'a', args: ['run', 'it'], datacenter: 'dc2', token: 't', stale: true },
      { type: 'nodes', handler: 'run it' },
      { type: 'nodes', handler_type: 'http', http_handler_config: { path: 'https://hook/', header: { 'X-A': ['b'] } } },
    ])
    assert.deepEqual(errors, [])
    const here = { datacenter: '', token: '', stale: false }
    assert.deepEqual(watches[0], {
      parameters: { type: 'key', key: 'a' },
      datacenter: 'dc2',
      token: 't',
      stale: true,
      handler: { kind: 'script', args: ['run', 'it'] },
    })
    const shell = process.env.SHELL || '/bin/sh'
    assert.deepEqual(watches[1], {
      parameters: { type: 'nodes' },
      ...here,
      handler: { kind: 'script', args: [shell, '-c', 'run it'] },
    })
    assert.deepEqual(watches[2]?.handler, {
      kind: 'http',
      url: 'https://hook/',
      method: 'POST',
      headers: { 'X-A': ['b'] },
      timeout: 10_000,
      tlsSkipVerify: false,
    })
  })

  it('take one text for a program without words, as Consul does', () => {
    assert.deepEqual(read([{ type: 'nodes', args: '/bin/true' }]).watches[0]?.handler, {
      kind: 'script',
      args: ['/bin/true'],
    })
  })

  const wrong: unknown[] = [
    { type: 'key' },
    ['x'],
    [{ args: ['x'] }],
    [{ type: 'key', args: ['x'] }],
    [{ type: 'nodes', bogus: 1, args: ['x'] }],
    [{ type: 'nodes', args: 'x y' }],
    [{ type: 'nodes' }],
    [{ type: 'nodes', args: ['x'], handler: 'y' }],
    [{ type: 'nodes', handler_type: 'mail' }],
    [{ type: 'nodes', handler_type: 'http', http_handler_config: { path: 'hook' } }],
    [{ type: 'nodes', handler_type: 'http', http_handler_config: { timeout: 'soon' } }],
  ]
  for (const value of wrong)
    it(`refuse ${JSON.stringify(value)}`, () => {
      const { watches, errors } = read(value)
      assert.deepEqual([watches, errors.length], [[], 1])
      matchSnapshot(errors[0])
    })

  it('are judged one by one', () => {
    const { watches, errors } = read([{ type: 'nodes', args: ['a'] }, {}, { type: 'services', args: ['b'] }])
    assert.deepEqual(
      [watches.length, errors],
      [2, ['failed to parse w.json: watches[1]: Watch type must be specified']],
    )
  })
})
