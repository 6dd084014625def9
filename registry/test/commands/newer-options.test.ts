/** Options and commands of Consul 1.14 and later, typed at one agent in this process. */
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { runCommandLine } from '../../src/cli/command-line.ts'
import { writeArchive } from '../../src/http/endpoints/snapshot/archive.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { compression } from '../../src/io/node-compression.ts'
import { SingleNode } from '../api/single-node.ts'
import { lineWith } from './output.ts'

describe('options of newer Consuls', () => {
  let node: SingleNode
  let listener: HttpListener
  let folder: string
  const file = (name: string) => join(folder, name)

  async function type(...words: string[]) {
    const result = { code: 0, out: '', err: '' }
    result.code = await runCommandLine(words, {
      calledAs: 'consul',
      environment: { CONSUL_HTTP_ADDR: `127.0.0.1:${listener.port}` },
      out: (line) => (result.out += `${line}\n`),
      err: (line) => (result.err += `${line}\n`),
      readBytes: async () => new Uint8Array(),
      writeBytes: (bytes) => (result.out += Buffer.from(bytes).toString()),
    })
    return result
  }

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-options-'))
    node = new SingleNode()
    listener = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
    for (const key of ['a/b/c', 'a/b/d', 'a/x'])
      await node.request('PUT', `/v1/kv/${key}?flags=18446744073709551615`, '1')
    // Longer than a piece of the archive.
    await node.request('PUT', '/v1/kv/top', 'x'.repeat(300 * 1024))
    for (const Node of ['n1', 'n2'])
      await node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node, Address: '10.0.0.1' }))
    assert.equal((await type('snapshot', 'save', file('a.snap'))).code, 0)
  })
  after(async () => {
    await listener.close()
    rmSync(folder, { recursive: true })
  })

  it('members -filter', async () => {
    assert.match((await type('members', '-filter', 'Name == golden')).out, /^golden /m)
    assert.deepEqual(await type('members', '-filter', 'Name == other'), { code: 2, out: '', err: '' })
  })

  it('watch -filter, for the types that have rows', async () => {
    const { out } = await type('watch', '-type=nodes', '-filter=Node == n2')
    assert.deepEqual(
      JSON.parse(out).map(({ Node }: { Node: string }) => Node),
      ['n2'],
    )
    assert.equal((await type('watch', '-type=key', '-key=a', '-filter=a == b')).err, 'Invalid parameters: [filter]\n')
  })

  it('force-leave -wan reaches the agent', async () => {
    const asked: unknown[] = []
    node.api.forceLeave = async (...given) => void asked.push(given)
    await type('force-leave', '-wan', 'a.dc2')
    await type('force-leave', 'a')
    assert.deepEqual(asked, [
      ['a.dc2', false, true],
      ['a', false, false],
    ])
  })

  it('those without effect are accepted, and a namespace or partition that does not exist is refused', async () => {
    assert.equal((await type('catalog', 'datacenters', '-datacenter=nowhere', '-stale')).out, 'dc1\n')
    for (const command of ['exec', 'lock', 'operator autopilot set-config']) {
      assert.match(
        (await type(...command.split(' '), '-stale', '-bogus')).err,
        /^flag provided but not defined: -bogus\n/,
      )
    }
    assert.equal((await type('kv', 'get', '-namespace=', '-partition', 'default', 'a/x')).out, '1\n')
    const { code, err } = await type('kv', 'delete', '-namespace=team', 'a/x')
    assert.equal(code, 1)
    matchSnapshot(lineWith(err, '-namespace', '"team"'))
  })

  it('commands that are absent say why', async () => {
    for (const words of [
      'peering list',
      'services export',
      'troubleshoot ports',
      'operator utilization',
      'resource read',
    ]) {
      const { code, err } = await type(...words.split(' '))
      assert.notEqual(code, 0)
      assert.match(err, /^.+\n$/, words)
      matchSnapshot(err)
    }
  })

  it('snapshot save -append-filename', async () => {
    const { err } = await type('snapshot', 'save', '-append-filename=status,dc,colour,version,node', file('b.tar.gz'))
    assert.ok(existsSync(file(`b.tar-${node.api.identity.version}-dc1-golden-leader.gz`)))
    matchSnapshot(lineWith(err, /^Warning: /, '-append-filename', '"colour"'))
  })

  it('snapshot inspect shows what takes the space', async () => {
    const { out } = await type('snapshot', 'inspect', '-kvdetails', file('a.snap'))
    assert.match(out, /\nVersion +1\n\n Type +Count +Size\n( +----){3}\n KVS +4 +300\.\dKB\n/)
    assert.match(
      out,
      /\n Key Name +Count +Size\n( +----){3}\n top +1 +300\.1KB\n a\/b +2 +\d+B\n a\/x +1 +\d+B\n( +----){3}\n Total +300\.\dKB\n$/,
    )
    const json = JSON.parse(
      (await type('snapshot', 'inspect', '-format=json', '-kvdepth=1', '-kvfilter=a/b', file('a.snap'))).out,
    )
    assert.deepEqual(json.StatsKV, [{ Name: 'a', Sum: json.TotalSizeKV, Count: 2 }])
    assert.equal(json.TotalSize, json.Meta.Size)
    const negative = await type('snapshot', 'inspect', '-kvdepth=-1', file('a.snap'))
    assert.equal(negative.code, 1)
    matchSnapshot(lineWith(negative.err, '-kvdepth', '-1'))
  })

  it('snapshot decode prints each record', async () => {
    const { code, out } = await type('snapshot', 'decode', file('a.snap'))
    assert.equal(code, 0)
    assert.match(out, /^\{"Type":"SnapshotHeader","Data":\{"LastIndex":\d+/)
    assert.match(out, /^\{"Type":"KVS","Data":\{"Key":"a\/x","Value":"MQ==","Flags":18446744073709551615,/m)
  })

  it('a whole archive with records that cannot be decoded is still verified', async () => {
    const state = { index: 1, term: 1, servers: [], at: 0, pieces: () => [Buffer.of(0x80, 2, 0xc1)] }
    writeFileSync(file('odd.snap'), await buffer(writeArchive(state, compression)))
    const { code, err } = await type('snapshot', 'inspect', file('odd.snap'))
    assert.equal(code, 0)
    assert.match(err, /^Warning: .*0xc1.*\n$/)
    matchSnapshot(err)
    assert.equal((await type('snapshot', 'decode', file('odd.snap'))).code, 1)
  })
})
