import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { mentioning } from '../../../../test/mentions.ts'
import { HelperClient } from '../../../deploy/src/helper/helper-client.ts'
import { diskInProcess, helperOf } from '../../../test/helper-in-process.ts'
import { dispatch, resultOf, serveCalls } from './calls.ts'
import type { Channel } from './channel.ts'

const tableOf = (channel: Channel) => ({
  join: (...words: string[]) => words.join(' '),
  fail: () => Promise.reject(new Error('no space')),
  async spell(word: string) {
    for (const letter of word) await channel.sendFrame(Buffer.from(letter))
  },
})

describe('calls to a host', () => {
  let starts: number
  const client = new HelperClient<ReturnType<typeof tableOf>>(() => {
    starts++
    return helperOf((channel) => serveCalls(channel, tableOf(channel)))
  })
  beforeEach(() => {
    starts = 0
  })
  afterEach(() => client.close())

  it('take turns in one helper, also with a stream and after an error', async () => {
    const results = await Promise.all([
      client.call('join', 'a', 'b', 'c'),
      text(client.stream('spell', 'de')),
      client.call('fail').catch(({ message }) => message),
      client.call('join', 'f'),
    ])
    assert.deepEqual([results, starts], [['a b c', 'de', 'no space', 'f'], 1])
  })

  it('never receive the rest of an abandoned stream', async () => {
    for await (const _ of client.stream('spell', 'abc')) break
    assert.equal(await client.call('join', 'd'), 'd')
  })

  it('start no helper if the client is closed while they wait', async () => {
    await Promise.all([assert.rejects(client.call('join'), mentioning('closed')), client.close()])
    assert.equal(starts, 0)
  })

  it('name an unknown operation', async () => {
    for (const name of ['fly', 'constructor']) {
      const reply = await dispatch({}, [name])
      assert.throws(() => resultOf(reply), mentioning(name, 'host upgrade'))
    }
  })

  it('end the helper of moves at an error, because a transfer takes any reply for a success', () =>
    assert.rejects(diskInProcess('/missing').call('measure', '/data'), mentioning('helper container failed', 'ENOENT')))
})
