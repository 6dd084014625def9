import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { commandTable } from '../command-table.ts'
import { complete } from './candidates.ts'

describe('what a word may become', () => {
  const answers: Record<string, unknown> = {
    '/v1/catalog/services?stale': { consul: [], web: [], 'my web': [], 'a\nb': [] },
    '/v1/catalog/nodes?stale': [{ Node: 'host1' }, { Node: 'host2' }],
    '/v1/kv/app%2F?keys&separator=%2F&stale': ['app/color', 'app/config/'],
    '/v1/acl/policies?stale': [{ ID: '1f', Name: 'ops' }],
    '/v1/acl/tokens?stale': [
      { AccessorID: '4be5', Description: 'web on host1' },
      { AccessorID: '77aa', Description: 'backups' },
    ],
  }
  const asked: string[] = []
  const agent = createServer((request, response) => {
    asked.push(request.url ?? '')
    const answer = answers[request.url ?? '']
    // An agent that hangs.
    if (answer !== undefined) response.end(JSON.stringify(answer))
  })
  let address = ''
  before(async () => {
    await once(agent.listen(0, '127.0.0.1'), 'listening')
    address = `127.0.0.1:${(agent.address() as AddressInfo).port}`
  })
  after(() => {
    agent.close()
    agent.closeAllConnections()
  })

  /** The word at the cursor is the last one. */
  const completed = async (
    line: string,
    { calledAs = 'registry', timeout = 60_000 }: { calledAs?: 'consul' | 'registry'; timeout?: number } = {},
  ) => {
    const words = line.split(' ')
    const caller = { table: commandTable, calledAs, environment: { CONSUL_HTTP_ADDR: address }, timeout }
    const { candidates, takesFiles } = await complete(words.slice(0, -1), words.at(-1) ?? '', caller)
    return [...candidates.map(({ value }) => value), ...(takesFiles ? ['FILES'] : [])]
  }
  const expected = async (cases: Record<string, string[]>) => {
    for (const [line, words] of Object.entries(cases)) assert.deepEqual(await completed(line), words, line)
  }

  it('is a command, also behind "help"', async () => {
    await expected({
      mem: ['members'],
      'operator raft l': ['list-peers'],
      'help kv ge': ['get'],
      'nothing ': [],
    })
    assert.ok((await completed('')).includes('agent'))
  })

  it('is a flag, with as many dashes as were typed', async () => {
    await expected({
      'kv get -de': ['-detailed'],
      'kv get --se': ['--separator='],
      'agent -retry-j': ['-retry-join=', '-retry-join-wan='],
    })
  })

  it('is a value that the flag takes, joined or not', async () => {
    await expected({
      'members -format=': ['-format=pretty', '-format=json'],
      'members --format=j': ['--format=json'],
      'members -format j': ['json'],
      'watch -passingonly=': ['-passingonly=true', '-passingonly=false'],
    })
  })

  it('is a name that the agent knows, unless a shell could not take it', async () => {
    await expected({
      'dns ': ['consul', 'web', 'my web'],
      'events -service=w': ['-service=web'],
      'rtt host1 ': ['host1', 'host2'],
      'kv get -recurse app/': ['app/color', 'app/config/'],
      'acl token create -policy-name=o': ['-policy-name=ops'],
    })
  })

  it('is an id, which its name finds as well', async () => {
    await expected({ 'acl token read -id=4': ['-id=4be5'], 'acl token read -id=back': ['-id=77aa'] })
  })

  it('is a file where the command takes one', async () => {
    await expected({
      'snapshot restore b': ['FILES'],
      'members -ca-file=': ['FILES'],
      'agent -config-file=a': ['FILES'],
      'members ': [],
    })
  })

  it('is a command that also has subcommands, except as consul', async () => {
    assert.deepEqual(await completed('services w'), ['web'])
    assert.deepEqual(await completed('services ', { calledAs: 'consul' }), ['deregister', 'register'])
  })

  it('is nothing when the agent hangs, is away, or is no agent', async () => {
    const before = asked.length
    // On a busy machine the timeout can end before the request is sent.
    for (let timeout = 50; asked.length === before; timeout *= 2) {
      assert.ok(timeout < 60_000, 'the agent is never asked')
      assert.deepEqual(await completed(`kv get hangs${timeout}/`, { timeout }), [])
    }
    await expected({ 'kv get -http-addr=ftp://a b': [], 'kv get -token-file=/nowhere b': [] })
    // No request was repeated, and a wrong address or token file sent none.
    const requests = asked.slice(before)
    assert.deepEqual(
      requests,
      [...new Set(requests)].filter((url) => url.startsWith('/v1/kv/hangs')),
    )
  })
})
