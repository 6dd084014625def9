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
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'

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
      const { code, output, asked } = await atTerminal('no', 'kv', 'delete', '-recurse', prefix)
      assert.deepEqual([code, output], [1, 'Nothing was done.\n'])
      assert.deepEqual(asked, ['The prefix is empty, so this deletes all keys: 3. Type "yes" to do it: '])
    }
    assert.deepEqual(await keys(), ['a', 'b/c', 'b/d'])
    const part = await atTerminal('no', 'kv', 'delete', '-recurse', 'b/')
    assert.deepEqual([part.code, part.asked], [0, []])
    assert.deepEqual(await keys(), ['a'])
    assert.equal((await atTerminal('yes', 'kv', 'delete', '-recurse')).output, 'Success! Deleted keys with prefix: \n')
    assert.deepEqual(await type('kv', 'get', '-keys'), { code: 0, output: '' })
    assert.deepEqual((await atTerminal('no', 'kv', 'delete', '-recurse', '-yes')).asked, [])
    assert.deepEqual(await type('kv', 'delete', '-recurse', ''), {
      code: 0,
      output: 'Warning: the prefix is empty, so this deletes all keys\nSuccess! Deleted keys with prefix: \n',
    })
  })

  it('restoring a snapshot asks, and says what is replaced; as consul it does not, like Consul', async () => {
    await host.put('kept', '1')
    const file = join(cluster.folder, 'backup.snap')
    assert.match((await type('snapshot', 'save', file)).output, /^Saved and verified snapshot to index \d+\n$/)
    await host.put('kept', '2')
    const { code, output, asked } = await atTerminalAs('registry', 'no', 'snapshot', 'restore', file)
    assert.deepEqual([code, output], [1, 'Nothing was done.\n'])
    assert.match(
      asked.join(),
      /^The cluster's keys \(\d+\), services \(3\) and nodes \(1\) are replaced by those of 20\d\d-\S+ \d\d:\d\d UTC\. Type "yes" to do it: $/,
    )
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
    const { code, output } = await piped('k')
    assert.equal(code, 0)
    assert.match(output, /^Warning: no DATA was given, so the value is empty; "-" as DATA reads it.*\nSuccess! /)
    for (const data of ['-', '', 'x']) assert.equal((await piped('k', data)).output, 'Success! Data written to: k\n')
    assert.equal((await type('kv', 'put', 'k')).output, 'Success! Data written to: k\n')
  })

  it('words that mean nothing to a command are named', async () => {
    const { code, output } = await type('members', 'x')
    assert.equal(code, 0)
    assert.match(output, /^Warning: "x" is not expected; usage: consul members \[options\]\nNode /)
    const shown = await type('members', '-detailed', 'false')
    assert.equal(shown.code, 0)
    assert.match(shown.output, /^Warning: "false" is not expected; usage: .*\nNode /)
    const { code: status, output: none } = await type('maint', 'status')
    assert.equal(status, 0)
    assert.match(none, /^Warning: "status" is not expected; usage: .*\n$/)
  })

  it('"maint enable" and flags with a detached false change nothing', async () => {
    const { code, output } = await type('maint', 'enable')
    assert.equal(code, 1)
    assert.match(output, /^"enable" does nothing: expected -enable or -disable, or "maint on"$/m)
    for (const words of [
      ['maint', '-enable', 'false'],
      ['operator', 'autopilot', 'set-config', '-cleanup-dead-servers', 'false'],
    ]) {
      const { code, output } = await type(...words)
      assert.equal(code, 1, output)
      assert.match(output, /^Error: "false" is not expected; write -option=false$/m)
    }
    assert.equal((await type('maint')).output, '')
    assert.match((await type('operator', 'autopilot', 'get-config')).output, /^CleanupDeadServers = true$/m)
  })

  it('an empty variable does not widen what a flag narrows without a word', async () => {
    for (const [words, problem] of [
      [['maint', '-disable', '-service='], '-service is empty, so this is for the whole node'],
      [['event', '-name=deploy', '-node='], '-node is empty, so it chooses all'],
      [['exec', '-service=', 'true'], '-service is empty, so it chooses all'],
    ] as const) {
      assert.deepEqual(await atTerminal('', ...words), {
        code: 1,
        output: 'Nothing was done.\n',
        asked: [`${problem}. Type "yes" to do it: `],
      })
      const { code, output } = await type(...words)
      assert.equal(code, 0)
      assert.ok(output.startsWith(`Warning: ${problem}\n`), output)
    }
  })

  it('a service that is not registered is not deregistered, and one that is can be named', async () => {
    const problem = 'no service with the id "web" was registered with this agent; "web" is the name of web1\n'
    // Scripts that call Consul rely on the exit code.
    assert.deepEqual(await type('services', 'deregister', '-id=web'), {
      code: 0,
      output: `Warning: ${problem}Deregistered service: web\n`,
    })
    const deregister = (name: string) => typed(['services', 'deregister', name], agent, '', { calledAs: 'registry' })
    assert.deepEqual(await deregister('-id=web'), { code: 1, output: `Error: ${problem}` })
    // To Consul it is a file that is missing.
    const missing = await type('services', 'deregister', 'web1')
    assert.equal(missing.code, 1)
    assert.match(missing.output, /^Error: config: Open failed on web1\. .*\n.* services deregister -id=web1\n$/)
    const unknown = await deregister('nope')
    assert.equal(unknown.code, 1)
    assert.match(
      unknown.output,
      /Open failed on nope\. .*\nError: no service of this agent has the id or the name "nope"$/m,
    )

    for (const id of ['cache1', 'cache2']) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'cache', ID: id }))
    }
    assert.deepEqual(await deregister('cache'), {
      code: 1,
      output: 'Error: 2 services are called "cache"; choose one by its id: cache1, cache2\n',
    })
    assert.equal((await deregister('cache1')).output, 'Deregistered service: cache1\n')
    assert.equal((await deregister('cache')).output, 'Deregistered service: cache2\n')
    // A folder beside the user, without definitions of services.
    await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'registry' }))
    const folder = await deregister('registry')
    assert.equal(folder.code, 1)
    assert.match(folder.output, /^Error: "registry" is a file or folder here; the service is named by -id=registry$/m)
    await type('services', 'deregister', '-id=registry')
    assert.deepEqual(Object.keys(await host.json('/v1/agent/services')), ['db', 'web1'])
  })

  it('a service that is registered by its name alone is told the flags', async () => {
    const { code, output } = await typed(['services', 'register', 'api', '8080'], agent, '', { calledAs: 'registry' })
    assert.equal(code, 1)
    assert.match(output, /^Without a file it is "registry services register -name=api -port=8080"\.$/m)
  })

  it('as consul, options behind an argument do nothing that they do not do with Consul', async () => {
    await host.put('app/a', '1')
    assert.deepEqual(await type('kv', 'delete', 'app', '-recurse'), {
      code: 1,
      output:
        'Error! Too many arguments (expected 1, got 2)\n-recurse stands behind an argument: options come first.\n',
    })
    assert.equal(await host.get('app/a'), '1')
    const { code, output } = await type('maint', 'node', '-enable')
    assert.equal(code, 0)
    assert.match(output, /^Warning: "node" is not expected; .*\n$/)
    const asRegistry = await typed(['kv', 'delete', 'app', '-recurse'], agent, '', { calledAs: 'registry' })
    assert.equal(asRegistry.output, 'Success! Deleted keys with prefix: app\nThat was 1 key.\n')
  })

  it('maintenance is begun and ended with a word, for this node or one of its services', async () => {
    assert.equal((await type('maint', 'on', '-reason=new disk')).output, 'Node maintenance is now enabled\n')
    assert.equal((await type('maint')).output, 'Node:\n  Name:   host1\n  Reason: new disk\n\n')
    const again = await typed(['maint', 'on', '-reason=other'], agent, '', { calledAs: 'registry' })
    assert.match(again.output, /^Node .*\nWarning: it was in maintenance already, and the reason stays: new disk$/m)
    assert.equal((await type('maint', 'off', '-node=HOST1')).output, 'Node maintenance is now disabled\n')
    assert.equal((await type('maint', 'on', 'web')).output, 'Service maintenance is now enabled for "web1"\n')
    assert.equal((await type('maint', 'off', 'web1')).output, 'Service maintenance is now disabled for "web1"\n')
    assert.equal((await type('maint')).output, '')
    for (const [words, message] of [
      [['on', 'nope'], 'Error: no service of this agent has the id or the name "nope"\n'],
      [['on', ''], 'SERVICE is empty: expected an id or a name, or no argument for the whole node\n'],
      [['on', '-node=host2'], 'Error: there is no node "host2"; "consul members" lists them\n'],
      [['-enable', '-node='], 'Error: there is no node ""; "consul members" lists them\n'],
    ] as const) {
      assert.deepEqual(await type('maint', ...words), { code: 1, output: message })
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
    assert.match(legacy.output, /latin1: not UTF-8, line 1: byte 0xf6 after/)
    assert.deepEqual(await type('kv', 'import', 'tree.json'), {
      code: 1,
      output: 'Error! Expected JSON, received "tree.json"; a file is named with "@": kv import @tree.json\n',
    })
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
    assert.equal(refused.code, 1)
    assert.match(refused.output, /the value of binary is not UTF-8/)
  })

  it('dns shows the reason for maintenance', async () => {
    await type('maint', '-enable', '-service=web1', '-reason=new disk')
    assert.match((await type('dns', 'web')).output, /web1 .*left out: in maintenance: new disk$/m)
    await type('maint', '-enable', '-reason=new roof')
    assert.match((await type('dns', 'db')).output, /db .*left out: node host1 is in maintenance: new roof$/m)
    await type('maint', '-disable')
  })
})
