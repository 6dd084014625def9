/**
 * Commands that are probably mistakes. Where one does harm, a user at a terminal is asked. Without a terminal it runs
 * with a warning, since scripts rely on it.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { lineWith, matchOutput } from './output.ts'

describe('commands that are probably not meant', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const agent = `${host.address}:8500`
  const type = (...words: string[]) => typed(words, agent)
  /** With a terminal and an answer. */
  const atTerminalAs = async (calledAs: 'consul' | 'registry', answer: string, ...words: string[]) => {
    const asked: string[] = []
    const prompt = async (question: string) => {
      asked.push(question)
      return answer
    }
    return { ...(await typed(words, agent, '', { calledAs, prompt })), asked }
  }
  const atTerminal = (answer: string, ...words: string[]) => atTerminalAs('consul', answer, ...words)
  const keys = () => host.json<string[]>('/v1/kv/?keys')
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    for (const key of ['a', 'b/c', 'b/d']) await host.put(key, 'v')
    for (const service of [{ Name: 'web', ID: 'web1' }, { Name: 'db' }]) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify(service))
    }
  })
  after(() => cluster.end())

  it('deleting under an empty prefix asks with the number of keys', async () => {
    for (const prefix of ['', '/']) {
      const declined = await atTerminal('no', 'kv', 'delete', '-recurse', prefix)
      assertMentions(declined.asked, 3)
      matchSnapshot(declined.asked)
      matchOutput(declined, 1)
    }
    assert.deepEqual(await keys(), ['a', 'b/c', 'b/d'])
    const part = await atTerminal('no', 'kv', 'delete', '-recurse', 'b/')
    assert.deepEqual([part.code, part.asked], [0, []])
    assert.deepEqual(await keys(), ['a'])
    assert.equal((await atTerminal('yes', 'kv', 'delete', '-recurse')).output, 'Success! Deleted keys with prefix: \n')
    assert.deepEqual(await type('kv', 'get', '-keys'), { code: 0, output: '' })
    assert.deepEqual((await atTerminal('no', 'kv', 'delete', '-recurse', '-yes')).asked, [])
    const scripted = await type('kv', 'delete', '-recurse', '')
    assert.match(scripted.output, /^Warning: .*\nSuccess! Deleted keys with prefix: \n$/)
    matchOutput(scripted, 0)
  })

  it('restoring a snapshot asks, and says what is replaced; as consul it does not, like Consul', async () => {
    await host.http('DELETE', '/v1/kv/?recurse')
    await host.put('kept', '1')
    const file = join(cluster.folder, 'backup.snap')
    assert.match((await type('snapshot', 'save', file)).output, /^Saved and verified snapshot to index \d+\n$/)
    await host.put('kept', '2')
    const { code, asked } = await atTerminalAs('registry', 'no', 'snapshot', 'restore', file)
    assert.equal(code, 1)
    const question = asked.join().replace(/20\d\d-\S+ \d\d:\d\d/, '<time>')
    assertMentions(question, 3, 1, '<time>')
    matchSnapshot(question)
    assert.equal(await host.get('kept'), '2')
    assert.equal((await atTerminalAs('registry', 'yes', 'snapshot', 'restore', file)).output, 'Restored snapshot\n')
    assert.equal(await host.get('kept'), '1')
    assert.deepEqual((await atTerminalAs('registry', 'no', 'snapshot', 'restore', '-yes', file)).asked, [])
    const absent = await atTerminalAs('registry', 'yes', 'snapshot', 'restore', `${file}.none`)
    assert.deepEqual([absent.code, absent.asked], [1, []])
    await host.put('kept', '3')
    assert.deepEqual((await atTerminal('no', 'snapshot', 'restore', file)).asked, [])
    assert.equal(await host.get('kept'), '1')
  })

  it('a value that stands in standard input and is not asked for is missed', async () => {
    const piped = (...words: string[]) => typed(['kv', 'put', ...words], agent, 'from a pipe', { hasInput: () => true })
    const missed = await piped('k')
    assert.match(missed.output, /^Warning: .*"-".*\nSuccess! /)
    matchOutput(missed, 0)
    for (const data of ['-', '', 'x']) assert.equal((await piped('k', data)).output, 'Success! Data written to: k\n')
    assert.equal((await type('kv', 'put', 'k')).output, 'Success! Data written to: k\n')
  })

  it('words that mean nothing to a command are named', async () => {
    const { code, output } = await type('members', 'x')
    assert.equal(code, 0)
    assert.match(output, /^Warning: .*"x".*\nNode /)
    assertMentions(output, 'consul members [options]')
    const shown = await type('members', '-detailed', 'false')
    assert.equal(shown.code, 0)
    assert.match(shown.output, /^Warning: .*"false".*\nNode /)
    const status = await type('maint', 'status')
    assert.match(status.output, /^Warning: .*"status".*\n$/)
    matchOutput(status, 0)
  })

  it('"maint enable" and flags with a detached false change nothing', async () => {
    const { code, output } = await type('maint', 'enable')
    assert.equal(code, 1)
    matchSnapshot(lineWith(output, '"enable"', '-enable', '-disable', 'maint on'))
    for (const words of [
      ['maint', '-enable', 'false'],
      ['operator', 'autopilot', 'set-config', '-cleanup-dead-servers', 'false'],
    ]) {
      const { code, output } = await type(...words)
      assert.equal(code, 1, output)
      matchSnapshot(lineWith(output, '"false"', '=false'))
    }
    assert.equal((await type('maint')).output, '')
    assert.match((await type('operator', 'autopilot', 'get-config')).output, /^CleanupDeadServers = true$/m)
  })

  it('an empty variable does not widen what a flag narrows without a word', async () => {
    for (const [flag, ...words] of [
      ['-service', 'maint', '-disable', '-service='],
      ['-node', 'event', '-name=deploy', '-node='],
      ['-service', 'exec', '-service=', 'true'],
    ] as const) {
      const declined = await atTerminal('', ...words)
      assert.deepEqual([declined.code, declined.asked.length], [1, 1])
      matchSnapshot(lineWith(declined.asked, flag))
      const { code, output } = await type(...words)
      assert.equal(code, 0)
      assert.match(output, new RegExp(`^Warning: .*${flag}`))
    }
  })

  it('a service that is not registered is not deregistered, and one that is can be named', async () => {
    // Scripts that call Consul rely on the exit code.
    const asConsul = await type('services', 'deregister', '-id=web')
    assert.match(asConsul.output, /^Warning: .*web1.*\nDeregistered service: web\n$/)
    matchOutput(asConsul, 0)
    const deregister = (name: string) => typed(['services', 'deregister', name], agent, '', { calledAs: 'registry' })
    const problem = asConsul.output.slice('Warning: '.length, asConsul.output.indexOf('\n'))
    assert.deepEqual(await deregister('-id=web'), { code: 1, output: `Error: ${problem}\n` })
    // To Consul it is a file that is missing.
    const missing = await type('services', 'deregister', 'web1')
    assert.equal(missing.code, 1)
    assert.match(missing.output, /^Error: config: Open failed on web1\. .*\n.*services deregister -id=web1.*\n$/)
    const unknown = await deregister('nope')
    assert.equal(unknown.code, 1)
    assert.match(unknown.output, /Open failed on nope\. .*\nError: .*"nope"/)

    for (const id of ['cache1', 'cache2']) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'cache', ID: id }))
    }
    const ambiguous = await deregister('cache')
    assertMentions(ambiguous.output, 'cache1', 'cache2')
    matchOutput(ambiguous, 1)
    assert.equal((await deregister('cache1')).output, 'Deregistered service: cache1\n')
    assert.equal((await deregister('cache')).output, 'Deregistered service: cache2\n')
    // A folder beside the user, without definitions of services.
    await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'registry' }))
    const folder = await deregister('registry')
    assert.equal(folder.code, 1)
    matchSnapshot(lineWith(folder.output, '-id=registry'))
    await type('services', 'deregister', '-id=registry')
    assert.deepEqual(Object.keys(await host.json('/v1/agent/services')), ['db', 'web1'])
  })

  it('a service that is registered by its name alone is told the flags', async () => {
    const { code, output } = await typed(['services', 'register', 'api', '8080'], agent, '', { calledAs: 'registry' })
    assert.equal(code, 1)
    matchSnapshot(lineWith(output, 'registry services register -name=api -port=8080'))
  })

  it('as consul, options behind an argument do nothing that they do not do with Consul', async () => {
    await host.put('app/a', '1')
    const misplaced = await type('kv', 'delete', 'app', '-recurse')
    assert.match(misplaced.output, /^Error! Too many arguments \(expected 1, got 2\)\n.*-recurse/)
    matchOutput(misplaced, 1)
    assert.equal(await host.get('app/a'), '1')
    const { code, output } = await type('maint', 'node', '-enable')
    assert.equal(code, 0)
    assert.match(output, /^Warning: .*"node".*\n$/)
    const asRegistry = await typed(['kv', 'delete', 'app', '-recurse'], agent, '', { calledAs: 'registry' })
    assert.match(asRegistry.output, /^Success! Deleted keys with prefix: app\n.*\b1\b.*\n$/)
  })

  it('maintenance is begun and ended with a word, for this node or one of its services', async () => {
    assert.equal((await type('maint', 'on', '-reason=new disk')).output, 'Node maintenance is now enabled\n')
    assert.equal((await type('maint')).output, 'Node:\n  Name:   host1\n  Reason: new disk\n\n')
    const again = await typed(['maint', 'on', '-reason=other'], agent, '', { calledAs: 'registry' })
    assert.match(again.output, /^Node maintenance is now enabled$/m)
    matchSnapshot(lineWith(again.output, /^Warning: /, 'new disk'))
    assert.equal((await type('maint', 'off', '-node=HOST1')).output, 'Node maintenance is now disabled\n')
    assert.equal((await type('maint', 'on', 'web')).output, 'Service maintenance is now enabled for "web1"\n')
    assert.equal((await type('maint', 'off', 'web1')).output, 'Service maintenance is now disabled for "web1"\n')
    assert.equal((await type('maint')).output, '')
    for (const words of [
      ['on', 'nope'],
      ['on', ''],
      ['on', '-node=host2'],
      ['-enable', '-node='],
    ]) {
      matchOutput(await type('maint', ...words), 1)
    }
    assert.equal((await type('maint')).output, '')
  })

  it('a service is deregistered also where the agent lists none', async () => {
    const server = createServer((request, response) => response.writeHead(request.method === 'PUT' ? 200 : 403).end())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    try {
      const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
      const output = 'Deregistered service: web\n'
      assert.deepEqual(await typed(['services', 'deregister', '-id=web'], address), { code: 0, output })
    } finally {
      server.close()
    }
  })

  it('files are read however they were saved, and values are bytes', async () => {
    const file = (name: string, bytes: Uint8Array) => {
      writeFileSync(join(cluster.folder, name), bytes)
      return join(cluster.folder, name)
    }
    const tree = JSON.stringify([{ key: 'größe', flags: '42', value: 'Z3LDvG4=' }])
    const marked = { 'utf-8': Buffer.from(`\ufeff${tree}`), 'utf-16': Buffer.from(`\ufeff${tree}`, 'utf16le') }
    for (const [encoding, bytes] of Object.entries(marked)) {
      const path = file(encoding, bytes)
      assert.deepEqual(await type('kv', 'import', `@${path}`), { code: 0, output: 'Imported: größe\n' })
      const [pair] = await host.json<[{ Flags: number; Value: string }]>('/v1/kv/gr%C3%B6%C3%9Fe')
      assert.deepEqual([pair.Flags, pair.Value], [42, 'Z3LDvG4='])
      await type('kv', 'put', 'bytes', `@${path}`)
      const [{ Value }] = await host.json<[{ Value: string }]>('/v1/kv/bytes')
      assert.equal(Value, bytes.toString('base64'))
    }
    const legacy = await type('kv', 'import', `@${file('latin1', Buffer.from(tree, 'latin1'))}`)
    assertMentions(legacy.output, 'latin1', 'UTF-8', 1, '0xf6')
    const unmarked = await type('kv', 'import', 'tree.json')
    assertMentions(unmarked.output, 'kv import @tree.json')
    matchOutput(unmarked, 1)
    const service = file('service.json', Buffer.from('\ufeff{"service": {"name": "saved"}}', 'utf16le'))
    assert.equal((await type('services', 'register', service)).output, 'Registered service: saved\n')
    await type('services', 'deregister', service)
  })

  it('values are shown as text in JSON, and without a line end, where that is asked for', async () => {
    await type('kv', 'put', 'text', 'grün')
    const { output } = await type('kv', 'get', '-raw', '-format=json', 'text')
    assert.equal(JSON.parse(output)[0].Value, 'grün')
    assert.equal((await type('kv', 'get', '-raw', 'text')).output, 'grün')
    await type('kv', 'put', '-base64', 'binary', '/w==')
    // Only JSON has no place for them.
    assert.equal((await type('kv', 'get', '-raw', 'binary')).code, 0)
    const refused = await type('kv', 'get', '-raw', '-format=json', '-recurse', '')
    assertMentions(refused.output, 'binary', 'UTF-8')
    matchOutput(refused, 1)
  })

  it('dns shows the reason for maintenance', async () => {
    const reason = (row: string) => row.split(/ {2,}/).at(-1)
    await type('maint', '-enable', '-service=web1', '-reason=new disk')
    matchSnapshot(reason(lineWith((await type('dns', 'web')).output, 'web1', 'new disk')))
    await type('maint', '-enable', '-reason=new roof')
    matchSnapshot(reason(lineWith((await type('dns', 'db')).output, 'db', 'host1', 'new roof')))
    await type('maint', '-disable')
  })
})
