import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { parsedFlags, printingTo } from '../../../test/commands/answered.ts'
import { startingOutput } from '../../api/container-meta.ts'
import { Client, type ClusterEventShape } from '../../client/client.ts'
import type { Invocation } from '../command.ts'
import { events } from './events.ts'

const time = new Date(2026, 0, 31, 3, 5, 7).toISOString()
const event = (Kind: string, more: Partial<ClusterEventShape> = {}): ClusterEventShape => ({
  ...{ ID: 1, Index: 1, Time: time, Kind, Node: 'host1', ServiceName: '', ServiceID: '', CheckID: '', CheckName: '' },
  ...{ Key: '', Status: '', Cause: '', Count: 1, Since: time, ...more },
})

/** The command's output for these events, standard error included, and the path that it asked for. */
async function printed(list: ClusterEventShape[], flags: Record<string, string> = {}) {
  const lines: string[] = []
  const asked: string[] = []
  const client = new Client({
    base: 'http://registry:8500',
    fetch: (url) => {
      asked.push(url.slice('http://registry:8500'.length))
      return { status: 200, headers: { get: () => '1' }, text: async () => JSON.stringify(list) }
    },
  })
  const notes: string[] = []
  const call = {
    ...{
      client,
      ...parsedFlags(
        events,
        Object.entries(flags).map(([name, value]) => `-${name}=${value}`),
      ),
    },
    ...printingTo(lines, notes),
  }
  assert.equal(await events.run(call as unknown as Invocation), 0)
  return { lines, notes, asked }
}

describe('events', () => {
  it('is a table that reads as sentences do', async () => {
    const { lines } = await printed([
      event('member-failed', { Cause: 'no answer' }),
      event('service-registered', { ServiceName: 'web', ServiceID: 'web-1', Cause: 'container web started' }),
      event('check-changed', { CheckName: 'disk', Status: 'critical', Cause: 'full', Count: 4 }),
      event('lock-lost', { Key: 'leader' }),
      event('of-tomorrow'),
    ])
    assert.equal(lines.length, 6)
    for (const line of lines.slice(1)) assert.match(line, /^2026-01-31 03:05:07 {2}host1 /)
    assert.match(lines[0] ?? '', /\(UTC[^)]*\)/)
    matchSnapshot(lines.map((line) => line.replace(/\(UTC[^)]*\) +/, '(ZONE)  ')))
  })

  it('calls a start no failure, and has calls of the API in words', async () => {
    const { lines } = await printed([
      event('check-changed', { CheckName: 'Docker', Status: 'critical', Cause: startingOutput }),
      event('maintenance-ended', { Cause: 'PUT /v1/agent/maintenance from 10.0.0.7' }),
    ])
    assert.doesNotMatch(lines[1] ?? '', /critical/)
    assertMentions(lines[2], '10.0.0.7')
    matchSnapshot(lines.slice(1))
  })

  it('keeps one line each, whatever names hold', async () => {
    const { lines } = await printed([
      event('service-registered', { ServiceName: 'a\n\u001b[2Jb', ServiceID: 'a\n\u001b[2Jb' }),
    ])
    assert.equal(lines.length, 2)
    assert.match(lines[1] ?? '', /host1 {2}.*a \| \\u001b\[2Jb.*$/)
  })

  it('asks for the latest 50, or for all since a time', async () => {
    assert.deepEqual((await printed([])).asked, ['/v1/rollcall/events?limit=50'])
    assert.deepEqual((await printed([], { since: '1h', service: 'web' })).asked, [
      '/v1/rollcall/events?service=web&since=1h',
      '/v1/rollcall/status',
    ])
    assert.deepEqual((await printed([], { filter: 'Count != 1', limit: '5' })).asked, [
      '/v1/rollcall/events?limit=5&filter=Count%20!%3D%201',
    ])
    const { notes } = await printed([])
    assert.equal(notes.length, 1)
    matchSnapshot(notes)
  })

  it('is what the HTTP API answers with -format=json', async () => {
    const list = [event('member-joined')]
    assert.deepEqual(JSON.parse((await printed(list, { format: 'json' })).lines.join('\n')), list)
  })
})
