/** The advice that commands add when called as `registry`, where Consul's leave their user guessing. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { abandonedText } from '../../src/cli/commands/shared/service-entries.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { lineWith, matchOutput } from './output.ts'

describe('commands that lead on', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const agent = `${host.address}:8500`
  const type = (...words: string[]) => typed(words, agent, '', { calledAs: 'registry' })
  const inContainer = (...words: string[]) =>
    typed(words, agent, '', { calledAs: 'registry', isInContainer: async () => true })
  const register = (Node: string, Service: object, Check?: object) =>
    host.http('PUT', '/v1/catalog/register', JSON.stringify({ Node, Address: '10.0.0.9', Service, Check }))
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    await register('host2', { Service: 'redis', Tags: ['v1'] })
    await register('host3', { Service: 'redis', Tags: ['v2'] })
    await register('host3', { Service: 'web', Meta: { team: 'a' } })
    await register('host2', { Service: 'odd:name' })
  })
  after(() => cluster.end())

  it('services searches as the page does', async () => {
    const found = async (...search: string[]) => {
      const { code, output } = await type('services', '-format=json', ...search)
      return [code, ...JSON.parse(output).map(({ Name }: { Name: string }) => Name)]
    }
    assert.deepEqual(await found('host:host3'), [0, 'redis', 'web'])
    assert.deepEqual(await found('meta.team:a'), [0, 'web'])
    assert.deepEqual(await found('we|odd'), [0, 'odd:name', 'web'])
    assert.deepEqual(await found('tag:v*', 'red'), [0, 'redis'])
    assert.deepEqual(await found('host:host3', 'tag:v1'), [2])
    matchOutput(await type('services', 'tag:v3'), 2)
    assertMentions((await type('services', 'odd:name')).output, /^odd:name /, 'host2', '10.0.0.9')
  })

  it('an error about a file says so when the command runs in a container, and how to do without the file', async () => {
    const none = join(cluster.folder, 'none/file')
    for (const [words, advice] of [
      [['snapshot', 'save', none], 'registry snapshot save - >backup-$(date +%s).snap'],
      [['snapshot', 'restore', none], 'registry snapshot restore - <FILE'],
      [['services', 'register', none], 'registry services register - <FILE'],
      [['kv', 'put', 'a', `@${none}`], 'registry kv put KEY - <FILE'],
      [['kv', 'put', `-token-file=${none}`, 'a', 'b'], 'CONSUL_HTTP_TOKEN'],
    ] as const) {
      const [plain, contained] = [await type(...words), await inContainer(...words)]
      const line = lineWith(contained.output, advice)
      assert.deepEqual(contained, { code: 1, output: `${plain.output}${line}\n` })
      matchSnapshot(line)
    }
    assert.deepEqual(await inContainer('kv', 'get', 'none'), await type('kv', 'get', 'none'))
    const saved = await inContainer('snapshot', 'save', join(cluster.folder, 'inside.snap'))
    assert.equal(saved.code, 0)
    assertMentions(saved.output.split('\n').at(-2), 'registry snapshot save - >backup-$(date +%s).snap')
  })

  it('kv delete -recurse counts the keys, and names those beside the folder', async () => {
    for (const key of ['site', 'site/a', 'sites/b']) await host.put(key, '1')
    const said = async () => (await type('kv', 'delete', '-recurse', 'site')).output.split('\n')[1]
    matchSnapshot(lineWith(await said(), 3, 1, 'sites/b'))
    matchSnapshot(await said())
  })

  it('events corrects a name, maint says that there is nothing, and acl names the way to tokens', async () => {
    assertMentions((await type('events', '-service=redsi')).output, 'redsi', 'redis')
    assertMentions((await type('events', '-node=hots1')).output, 'hots1', 'host1')
    const { output } = await type('events', '-service=Redis', '-kind=login')
    assert.doesNotMatch(output, /redis/)
    matchSnapshot(output)
    matchOutput(await type('maint'), 0)
    assertMentions((await type('acl', 'token', 'list')).output, 'registry secure')
  })

  it('dns leads to the registrator for a name that nobody has', async () => {
    assertMentions((await type('dns', 'blog')).output, 'registrator explain CONTAINER')
  })

  it('a restore and dns name hosts whose instances nobody checks', async () => {
    await register('former', { Service: 'db' }, { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' })
    const file = join(cluster.folder, 'former.snap')
    await type('snapshot', 'save', file)
    matchSnapshot(lineWith((await type('snapshot', 'restore', file)).output, 'former', 'host2', 'host3'))
    assertMentions((await type('dns', 'db')).output, abandonedText('former'))
  })
})
