import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { runCommandLine } from './command-line.ts'

describe('a line of the command line', () => {
  const type = (...args: string[]) => typeAs('registry', ...args)
  const typeAs = async (calledAs: 'consul' | 'registry', ...args: string[]) => {
    let output = ''
    const say = (line: string) => {
      output += `${line}\n`
    }
    const code = await runCommandLine(args, {
      calledAs,
      environment: {},
      out: say,
      err: say,
      readBytes: async () => new Uint8Array(),
      writeBytes: () => {},
    })
    return { code, output }
  }

  it('lists the subcommands in the help of a command that has some', async () => {
    const subcommands = async (name: string) =>
      /^Subcommands:\n(.+\n)+/m.exec((await type(name, '-help')).output)?.[0].match(/(?<=^ {4})\S+/gm)
    assert.deepEqual(await subcommands('network'), ['add-device', 'remove-device'])
    assert.deepEqual(await subcommands('secure'), ['init', 'join', 'join-token', 'rotate'])
    assert.equal(await subcommands('status'), undefined)
  })

  it('that names no agent that could be asked ends with the reason', async () => {
    const scheme = await type('members', '-http-addr=ftp://a')
    assert.equal(scheme.code, 1)
    assert.match(scheme.output, /^Error connecting to Consul agent: Unknown protocol scheme: ftp\b.*\n$/)
    const { code, output } = await type('members', '-http-addr=https://a', '-ca-file=/nowhere')
    assert.equal(code, 1)
    assert.match(
      output,
      /^Error connecting to Consul agent: Error loading CA File: open \/nowhere: no such file or directory\n$/,
    )
  })

  it('that begins with options gets a message that they follow the command', async () => {
    const { code, output } = await type('-http-addr=localhost', 'members')
    assert.equal(code, 127)
    matchSnapshot(output)
  })

  it('services is a command, and as consul a group of commands', async () => {
    const nowhere = '-http-addr=ftp://a'
    for (const args of [['services'], ['services', 'web'], ['services', '--', 'register']]) {
      assert.match((await type(args[0] as string, nowhere, ...args.slice(1))).output, /Unknown protocol scheme: ftp/)
    }
    assert.match(
      (await type('services', 'help')).output,
      /^Usage: registry services \[options\] \[NAME \| SEARCH\.\.\.\]/,
    )
    assert.match((await type('services', 'register', '-help')).output, /^Usage: registry services register /)
    const group = await typeAs('consul', 'services')
    assert.equal(group.code, 1)
    assert.match(group.output, /^Usage: consul services <subcommand> .*\bderegister\b.*\bregister\b/s)
    const unknown = await typeAs('consul', 'services', 'web')
    assertMentions(unknown.output, 'services web')
    matchSnapshot(unknown)
  })

  it('advises -stale without a leader only where that helps', async () => {
    const known: Record<string, unknown> = {
      '/v1/agent/members': [{ Name: 'host1', Status: 1, Tags: { role: 'consul' } }],
      '/v1/status/peers': ['10.0.0.1:8300'],
    }
    const server = createServer(({ url = '' }, response) => {
      const answer = known[url.replace(/\?.*/, '')]
      response.writeHead(answer === undefined ? 500 : 200)
      response.end(answer === undefined ? 'No cluster leader' : JSON.stringify(answer))
    }).listen(0, '127.0.0.1')
    await new Promise((resolve) => server.once('listening', resolve))
    const place = `-http-addr=127.0.0.1:${(server.address() as AddressInfo).port}`
    try {
      assert.match((await type('operator', 'raft', 'list-peers', place)).output, /-stale/)
      assert.doesNotMatch((await type('operator', 'autopilot', 'state', place)).output, /-stale/)
    } finally {
      server.close()
    }
  })

  it('with a mistake gets two lines', async () => {
    for (const args of [['nonsense'], ['kv', 'nonsense', 'a'], ['members', '-statsu=failed'], ['monitor', '-x']]) {
      const { code, output } = await type(...args)
      assert.notEqual(code, 0)
      assert.match(output, /^.+\nUsage: .+ -help\b.*\n$/, args.join(' '))
    }
  })

  it('may have its options behind the arguments, but not behind text that may be anything', async () => {
    const address = ['-http-addr=ftp://a']
    const refused = { code: 1, output: /Unknown protocol scheme: ftp/ }
    for (const args of [
      ['kv', 'get', 'a'],
      ['kv', 'put', 'a', '-stale'],
      ['rtt', 'host1'],
      ['logs'],
      ['kv', 'ls', 'a/'],
    ]) {
      const { code, output } = await type(...args, ...address)
      assert.equal(code, refused.code)
      assert.match(output, refused.output, args.join(' '))
    }
    const { output } = await type('kv', 'get', 'a', '-kesy')
    assert.match(output, /^flag provided but not defined: -kesy\b.*-keys\b/m)
  })

  it('that lacks something is told how to call the command', async () => {
    const validated = await type('validate')
    assert.equal(validated.code, 1)
    assertMentions(validated.output, 'Must specify at least one config file or directory', 'registry validate -help')
    matchSnapshot(validated.output)
    const { output } = await type('tls', 'ca', 'create', '-additional-name-constraint=a')
    assertMentions(output, '-additional-name-constraint', '\nUsage: ')
    matchSnapshot(output)
  })
})
