/** Trees of keys as people keep them in files and change them, at one agent. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'
import { lineWith, matchOutput } from './output.ts'

describe('trees of keys', () => {
  const cluster = new Cluster(1)
  const [host] = cluster.hosts as [Host]
  const agent = `${host.address}:8500`
  const type = (...words: string[]) => typed(words, agent)
  const file = (name: string, content: string) => {
    writeFileSync(join(cluster.folder, name), content)
    return `@${join(cluster.folder, name)}`
  }
  const keys = () => host.json<string[]>('/v1/kv/?keys')
  before(async () => {
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
  })
  beforeEach(async () => {
    await host.http('DELETE', '/v1/kv/?recurse')
    for (const key of ['app/color', 'app/old', 'other']) await host.put(key, 'red')
  })
  after(() => cluster.end())

  it('are exported as text that is imported again', async () => {
    await host.put('app/motd', 'Hello\n')
    const { output } = await type('kv', 'export', '-format=text', 'app/')
    assert.match(output, /^app\/color = red\napp\/motd = <<END\nHello\n\nEND\napp\/old = red\n$/m)
    matchOutput(await type('kv', 'import', '-dry-run', file('same.txt', output)), 0)
    await type('kv', 'import', file('changed.txt', output.replace('color = red', 'color = blue')))
    assert.deepEqual([await host.get('app/color'), await host.get('app/motd')], ['blue', 'Hello\n'])
    const error = await type('kv', 'import', file('wrong.txt', 'a = 1\nb'))
    assertMentions(error.output, 2, '"b"')
    matchOutput(error, 1)
    assert.equal(await host.get('a'), undefined)
  })

  it('lose what a file does not have only in the folder of the file, and after a question', async () => {
    const path = file('tree.txt', 'app/color = blue\napp/new = 1\n')
    const import_ = (...words: string[]) => type('kv', 'import', '-delete-missing', ...words, path)
    const tried = await import_('-dry-run')
    assert.match(tried.output, /^~ app\/color = blue.*red\n- app\/old.*red\n\+ app\/new = 1\n.*\n$/)
    matchOutput(tried, 0)
    const unasked = await import_()
    assertMentions(unasked.output, '- app/old', '-yes')
    matchOutput(unasked, 1)
    assert.deepEqual(await keys(), ['app/color', 'app/old', 'other'])
    const asked: string[] = []
    const prompt = async (question: string) => {
      asked.push(question)
      return 'no'
    }
    assert.equal((await typed(['kv', 'import', '-delete-missing', path], agent, '', { prompt })).code, 1)
    matchSnapshot(lineWith(asked, 'app/', 1))
    assert.match((await import_('-yes')).output, /^Imported: app\/color\nImported: app\/new\n.*app\/old\n$/)
    assert.deepEqual(await keys(), ['app/color', 'app/new', 'other'])
    assert.deepEqual(await type('kv', 'import', '-delete-missing', '-yes', '[]'), { code: 0, output: '' })
    assert.equal((await keys()).length, 3)
  })
})
