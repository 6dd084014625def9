/** Behaviour of commands beyond the recordings of Consul (`recorded-commands.test.ts`), at one agent. */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { commands } from '../../src/cli/command-table.ts'
import { Cluster, type Host, until } from './cluster.ts'
import { typed } from './typed.ts'

describe('commands', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const type = (...words: string[]) => typed(words, `${host.address}:8500`)
  const file = (name: string, content: unknown) => {
    const path = join(cluster.folder, name)
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content))
    return path
  }
  before(async () => {
    host.start('-server', '-bootstrap', '-node-meta=rack:r1')
    // The leader registers the node, and the agent adds what it says of itself.
    const known = async () => (await host.json<unknown[]>('/v1/catalog/nodes?node-meta=rack:r1')).length === 1
    await until('the agent in the catalog, with its metadata', known)
  })
  after(() => cluster.end())

  it('a tree of keys goes out and comes back, whole or not at all', async () => {
    const tree = Array.from({ length: 150 }, (_, at) => ({
      key: `tree/${String(at).padStart(3, '0')}`,
      flags: at,
      value: Buffer.from([at, 255]).toString('base64'),
    }))
    const text = JSON.stringify(tree, null, '\t')
    const imported = await typed(['kv', 'import', '-'], `${host.address}:8500`, text)
    assert.deepEqual(imported, { code: 0, output: tree.map(({ key }) => `Imported: ${key}\n`).join('') })
    assert.deepEqual(await type('kv', 'export', 'tree/'), { code: 0, output: `${text}\n` })

    const bad = file('tree.json', [...tree.map((each) => ({ ...each, flags: 7 })), { key: 'tree/bad', value: '!' }])
    const undecoded = await type('kv', 'import', `@${bad}`)
    assert.equal(undecoded.code, 1)
    assert.match(
      undecoded.output,
      /^Error base 64 decoding value for key tree\/bad: illegal base64 data at input byte 0\n.+\n$/,
    )
    assert.deepEqual((await type('kv', 'export', 'tree/')).output, `${text}\n`)

    const large = file('large.json', [{ key: 'large', value: 'A'.repeat(699_052) }])
    const refused = await type('kv', 'import', `@${large}`)
    assert.match(refused.output, /^Error! Failed writing data for key large: Unexpected response code: 413/)
    assert.equal(refused.code, 1)
    await type('kv', 'delete', '-recurse')
  })

  it('the catalog is listed by service, metadata, filter and nearness', async () => {
    const row = /^Node +ID +Address +DC\nhost1 +[0-9a-f]{8} +\S+ +dc1\n$/
    for (const flag of ['-service=consul', '-node-meta=rack=r1', '-near=_agent', '-filter=Meta.rack == r1', '-stale']) {
      assert.match((await type('catalog', 'nodes', flag)).output, row, flag)
    }
    for (const flag of ['-service=nope', '-node-meta=rack=r2', '-filter=Meta.rack != r1']) {
      assert.match((await type('catalog', 'nodes', flag)).output, /^No nodes match the given query/, flag)
    }
    const malformed = await type('catalog', 'nodes', '-node-meta=rack')
    assert.equal(malformed.code, 1)
    matchSnapshot(malformed.output)
    assert.match((await type('catalog', 'services', '-datacenter=dc9')).output, /No path to datacenter/)
  })

  it('services come from flags and from files in any spelling, and go the same way', async () => {
    const words = ['-name=web', '-port=80', '-tag=b', '-tag=a', '-meta=team=x', '-tagged-address=wan=1.2.3.4:81']
    assert.deepEqual(await type('services', 'register', ...words), { code: 0, output: 'Registered service: web\n' })
    const { Port, Tags, Meta, TaggedAddresses } = await host.json<Record<string, unknown>>('/v1/agent/service/web')
    assert.deepEqual([Port, Tags, Meta], [80, ['b', 'a'], { team: 'x' }])
    assert.deepEqual((TaggedAddresses as Record<string, unknown>).wan, { Address: '1.2.3.4', Port: 81 })

    const folder = join(cluster.folder, 'services')
    mkdirSync(folder)
    file('services/one.json', {
      services: [{ id: 'db1', name: 'db', check: { ttl: '10s' }, enable_tag_override: true }, { Name: 'cache' }],
    })
    file('services/two.hcl', 'service { name = "queue" }')
    assert.deepEqual(await type('services', 'register', folder), {
      code: 0,
      output: 'Registered service: db\nRegistered service: cache\nRegistered service: queue\n',
    })
    assert.equal((await host.json<{ EnableTagOverride: boolean }>('/v1/agent/service/db1')).EnableTagOverride, true)
    assert.deepEqual(await type('services', 'deregister', folder), {
      code: 0,
      output: 'Deregistered service: db1\nDeregistered service: cache\nDeregistered service: queue\n',
    })
    const bad = file('bad.json', { service: { name: 'x', port: 'eighty' } })
    const { code, output } = await type('services', 'register', bad)
    assert.equal(code, 1)
    assertMentions(output, 'bad.json', 'service.port', 'eighty')
    assertMentions((await type('services', 'register', '-name=x', '-port=70000')).output, '-port', 70000)
  })

  it('a service may have a socket; a file is registered without its mesh, and not at all with a proxy', async () => {
    await type('services', 'register', '-name=unix', '-socket=/run/unix.sock')
    assert.equal((await host.json<{ SocketPath: string }>('/v1/agent/service/unix')).SocketPath, '/run/unix.sock')
    const meshed = file(
      'meshed.hcl',
      'service { name = "unix" ports = [{ name = "a", port = 1 }] connect { sidecar_service {} } }',
    )
    assertMentions((await type('services', 'register', meshed)).output, '"connect"')
    assert.equal((await host.json<{ Port: number }>('/v1/agent/service/unix')).Port, 1)
    const proxy = await type('services', 'register', file('proxy.hcl', 'service { name = "p" kind = "connect-proxy" }'))
    assert.equal(proxy.code, 1)
    matchSnapshot(cluster.portable(proxy.output))
    await type('services', 'deregister', '-id=unix')
  })

  it('what shows facts shows them as the HTTP API does with -format=json', async () => {
    await type('maint', '-enable', '-reason=new disk')
    await type('kv', 'put', '-flags=18446744073709551615', 'a', 'b')
    const json = async (...words: string[]) => {
      const { code, output } = await type(...words)
      assert.equal(code, 0, output)
      return JSON.parse(output)
    }
    assert.equal((await json('members', '-format=json'))[0].Name, 'host1')
    assert.equal((await json('info', '-format=json')).raft.state, 'Leader')
    assert.deepEqual(await json('catalog', 'datacenters', '-format=json'), ['dc1'])
    assert.equal((await json('catalog', 'nodes', '-format=json', '-service=consul'))[0].Meta.rack, 'r1')
    assert.deepEqual((await json('catalog', 'services', '-format=json')).consul, [])
    assert.equal((await json('maint', '-format=json'))[0].Notes, 'new disk')
    assert.equal((await json('operator', 'raft', 'list-peers', '-format=json')).Servers[0].Leader, true)
    assert.equal((await json('operator', 'autopilot', 'get-config', '-format=json')).MaxTrailingLogs, 250)
    assert.equal((await json('event', '-name=deploy', '-format=json')).Name, 'deploy')
    assert.deepEqual(await json('kv', 'get', '-keys', '-format=json'), ['a'])
    assert.match((await type('kv', 'get', '-format=json', 'a')).output, /"Flags": 18446744073709551615,/)
    assertMentions((await type('info', '-format=xml')).output, '-format', 'pretty', 'json', 'xml')
    await type('maint', '-disable')
  })

  it('debug leaves one archive with what the agent says and logs', async () => {
    const output = join(cluster.folder, 'record')
    const recording = type('debug', '-duration=2s', '-interval=1s', `-output=${output}`)
    await until(
      'a folder for the log',
      () => existsSync(output) && readdirSync(output).some((name) => /^\d+$/.test(name)),
    )
    const logged = () =>
      readdirSync(output, { recursive: true, encoding: 'utf8' }).some((name) => name.endsWith('.log'))
    await until('a log', logged)
    const { code, output: said } = await recording
    assert.equal(code, 0, said)
    assert.equal(existsSync(output), false)
    execFileSync('tar', ['-xzf', `${output}.tar.gz`, '-C', cluster.folder])
    const files = readdirSync(output, { recursive: true, encoding: 'utf8' }).map((name) => name.replace(/^\d+/, 'TIME'))
    for (const name of [
      'agent.json',
      'host.json',
      'cluster.json',
      'raft.json',
      'TIME/metrics.json',
      'TIME/consul.log',
    ]) {
      assert.ok(files.includes(name), `${name} is missing among ${files}`)
    }
    assert.equal(JSON.parse(readFileSync(join(output, 'agent.json'), 'utf8')).Config.NodeName, 'host1')
    const again = await type('debug', `-output=${output}`)
    assert.equal(again.code, 1)
    matchSnapshot(cluster.portable(again.output))
  })

  it('a mistyped command is told the nearest, and every command has help with an example or a flag', async () => {
    assertMentions((await type('mebmers')).output, 'mebmers', 'consul members')
    assertMentions((await type('kv', 'gte')).output, 'consul kv get')
    const unknown = await type('zzz')
    assert.equal(unknown.code, 127)
    assertMentions(unknown.output, 'zzz', 'consul -help')
    const help = await type('kv', 'get', '-help')
    assert.deepEqual(await type('kv', 'help', 'get'), help)
    assert.deepEqual(await type('help', 'kv', 'get'), help)
    assert.match((await type('catalog', 'nodes', '-help')).output, /^ {6}\$ consul .*\n {6}\$ consul /m)
    assert.match((await type('kv', 'get', 'a', '-recurse')).output, /^(?!Usage).*-recurse/m)
    for (const { name, summary } of commands) {
      for (const flag of ['-h', '--help']) {
        const { code, output } = await typed([...name.split(' '), flag], '', '', { calledAs: 'registry' })
        assert.equal(code, 0, name)
        assert.ok(output.startsWith(`Usage: registry ${name}`), output)
        assert.ok(output.includes(`  ${summary}.`), output)
      }
    }
  })
})
