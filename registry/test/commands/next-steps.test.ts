/** The advice that commands add when called as `registry`, where Consul's leave their user guessing. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'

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
    assert.deepEqual(await type('services', 'tag:v3'), { code: 2, output: 'No service matches tag:v3.\n' })
    assert.match((await type('services', 'odd:name')).output, /^odd:name runs/)
  })

  it('an error about a file says so when the command runs in a container, and how to do without the file', async () => {
    const none = join(cluster.folder, 'none/file')
    const place = 'This command runs in a container, whose files are not those of the host.'
    const dash = `${place} "-" stands for standard input or output: registry`
    for (const [words, advice] of [
      [['snapshot', 'save', none], `${dash} snapshot save - >FILE`],
      [['snapshot', 'restore', none], `${dash} snapshot restore - <FILE`],
      [['services', 'register', none], `${dash} services register - <FILE`],
      [['kv', 'put', 'a', `@${none}`], `${dash} kv put KEY - <FILE`],
      [['kv', 'put', `-token-file=${none}`, 'a', 'b'], `${place} Give the token in CONSUL_HTTP_TOKEN.`],
    ] as const) {
      const plain = await type(...words)
      assert.deepEqual(await inContainer(...words), { code: 1, output: `${plain.output}${advice}\n` })
    }
    assert.doesNotMatch((await inContainer('kv', 'get', 'none')).output, /container/)
    const saved = await inContainer('snapshot', 'save', join(cluster.folder, 'inside.snap'))
    assert.deepEqual([saved.code, saved.output.split('\n').at(-2)], [0, `${dash} snapshot save - >FILE`])
  })

  it('kv delete -recurse counts the keys, and names those beside the folder', async () => {
    for (const key of ['site', 'site/a', 'sites/b']) await host.put(key, '1')
    const said = async () => (await type('kv', 'delete', '-recurse', 'site')).output.split('\n')[1]
    assert.deepEqual(
      [await said(), await said()],
      ['That was 3 keys, 1 of them outside site/: sites/b.', 'No key began so.'],
    )
  })

  it('events corrects a name, maint says that there is nothing, and acl names the way to tokens', async () => {
    assert.match((await type('events', '-service=redsi')).output, / No service is called redsi\. There is redis\.\n$/)
    assert.match((await type('events', '-node=hots1')).output, / No host is called hots1\. There is host1\.\n$/)
    assert.match((await type('events', '-service=Redis', '-kind=login')).output, /^Nothing happened [^.]*\.\n$/)
    assert.match((await type('maint')).output, /^Nothing is in maintenance on this host\./)
    assert.match((await type('acl', 'token', 'list')).output, /^Access control is off\. "registry secure" switches/m)
  })

  it('dns leads to the registrator for a name that nobody has', async () => {
    assert.match((await type('dns', 'blog')).output, /why it is no service: .*registrator explain CONTAINER\n/)
  })

  it('a restore and dns name hosts whose instances nobody checks', async () => {
    await register('former', { Service: 'db' }, { CheckID: 'serfHealth', Name: 'Serf', Status: 'passing' })
    const file = join(cluster.folder, 'former.snap')
    await type('snapshot', 'save', file)
    assert.match(
      (await type('snapshot', 'restore', file)).output,
      /^No agent of this cluster runs on former, host2 and host3: DNS/m,
    )
    assert.match((await type('dns', 'db')).output, /^former has no agent in this cluster now, so nobody checks/m)
  })
})
