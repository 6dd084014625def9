/** Commands touch what was named, or nothing: names that a request path cannot carry are refused by every command that takes one. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { matchOutput } from './output.ts'

describe('names on the command line', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const type = (...words: string[]) => typed(words, `${host.address}:8500`)
  const keys = ['app/one/a', 'app/two/b', 'other/c']
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    for (const key of keys) await host.put(key, 'v')
    for (const Name of ['b', 'web']) {
      await host.http('PUT', '/v1/agent/service/register', JSON.stringify({ Name, Check: { TTL: '1h' } }))
    }
  })
  after(() => cluster.end())

  const bad = ['app//', 'app/..', './other']
  const commands: [name: string, words: (name: string) => string[]][] = [
    ['kv delete', (name) => ['kv', 'delete', name]],
    ['kv delete -recurse', (name) => ['kv', 'delete', '-recurse', name]],
    ['kv put', (name) => ['kv', 'put', name, 'x']],
    ['kv get', (name) => ['kv', 'get', name]],
    ['kv get -keys', (name) => ['kv', 'get', '-keys', name]],
    ['kv export', (name) => ['kv', 'export', name]],
    ['force-leave', (name) => ['force-leave', name]],
    ['event', (name) => ['event', `-name=${name}`]],
    ['catalog nodes -service', (name) => ['catalog', 'nodes', `-service=${name}`]],
    ['catalog services -node', (name) => ['catalog', 'services', `-node=${name}`]],
    ['watch -type=key', (name) => ['watch', '-type=key', `-key=${name}`]],
    ['lock', (name) => ['lock', name, 'true']],
    ['exec -prefix', (name) => ['exec', `-prefix=${name}`, 'true']],
  ]
  for (const [command, words] of commands) {
    it(`${command} refuses those that would reach another one, and names them`, async () => {
      for (const name of bad) {
        const { code, output } = await type(...words(name))
        assert.equal(code, 1, `${words(name).join(' ')}: ${output}`)
        // A lock is below its prefix, which may end with a slash.
        assert.ok(output.includes(JSON.stringify(name.replace(command === 'lock' ? /\/$/ : /$^/, ''))), output)
      }
    })
  }

  it('nothing else was touched', async () => {
    assert.deepEqual(await host.json('/v1/kv/?keys'), keys)
    assert.deepEqual(Object.keys(await host.json('/v1/agent/services')), ['b', 'web'])
    assert.deepEqual(Object.keys(await host.json('/v1/agent/checks')), ['service:b', 'service:web'])
    assert.deepEqual(await host.json('/v1/session/list'), [])
    assert.deepEqual(await host.json('/v1/event/list'), [])
  })

  it('a key that was let in under such a name can be read and deleted, it alone', async () => {
    const set = async () => {
      const operations = ['app//one', '..'].map((Key) => ({ KV: { Verb: 'set', Key, Value: 'b2Rk' } }))
      await host.http('PUT', '/v1/txn', JSON.stringify(operations))
    }
    await set()
    for (const key of ['app//one', '..']) {
      assert.deepEqual(await type('kv', 'get', key), { code: 0, output: 'odd\n' })
      assert.match((await type('kv', 'delete', '-cas', '-modify-index=1', key)).output, /CAS failed/)
      assert.deepEqual(await type('kv', 'delete', key), { code: 0, output: `Success! Deleted key: ${key}\n` })
      matchOutput(await type('kv', 'delete', key), 1)
    }
    assert.deepEqual(await host.json('/v1/kv/?keys'), keys)
  })

  it('what was exported is imported again, whatever its keys are', async () => {
    const tree = '[{"key":"app//odd","flags":0,"value":"b2Rk"}]'
    const { code, output } = await typed(['kv', 'import', '-'], `${host.address}:8500`, tree)
    assert.equal(code, 0, output)
    assert.match(output, /^Warning: .*"app\/\/odd".*\nImported: app\/\/odd\n$/)
    matchSnapshot(output)
    assert.deepEqual(JSON.parse((await type('kv', 'export', 'app/')).output)[0], JSON.parse(tree)[0])
    assert.equal((await type('kv', 'delete', 'app//odd')).code, 0)
  })

  it('ids of services may be anything, for those that a path cannot carry go another way', async () => {
    for (const id of ['http://web/b', '/b', '..', 'b//']) {
      assert.equal((await type('services', 'register', '-name=odd', `-id=${id}`)).code, 0)
      assert.deepEqual(await type('maint', '-enable', `-service=${id}`), {
        code: 0,
        output: `Service maintenance is now enabled for "${id}"\n`,
      })
      assert.deepEqual(await type('services', 'deregister', `-id=${id}`), {
        code: 0,
        output: `Deregistered service: ${id}\n`,
      })
      assert.deepEqual(Object.keys(await host.json('/v1/agent/services')), ['b', 'web'])
    }
  })

  it('one slash before a key is left out', async () => {
    assert.deepEqual(await type('kv', 'put', '/lead', 'x'), { code: 0, output: 'Success! Data written to: /lead\n' })
    assert.equal(await host.get('lead'), 'x')
    assert.equal((await type('kv', 'get', '/lead')).output, 'x\n')
    assert.deepEqual(await type('kv', 'delete', '/lead'), { code: 0, output: 'Success! Deleted key: lead\n' })
    const doubled = await type('kv', 'put', '//lead', 'x')
    assert.equal(doubled.code, 1)
    assertMentions(doubled.output, '"/lead"')
  })
})
