import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageClient } from '../../../../test/web/page-client.ts'
import { actionAddress } from './addresses.ts'

describe('a key that somebody edits', () => {
  let client: PageClient
  const set = (key: string, value: string | Uint8Array = '', flags = '0') =>
    client.node.apply({ type: 'kv.set', key, value: Buffer.from(value), flags })
  const textOf = (key: string) => {
    const value = client.node.store.kv(key).value?.value
    return value && Buffer.from(value).toString()
  }
  const edit = (key: string) => client.open(actionAddress('edit', key))

  beforeEach(() => {
    client = new PageClient()
  })

  it('is saved with what was typed, and keeps its flags', async () => {
    set('apps/motd', 'hello\n', '18446744073709551615')
    const saved = await client.submit(await edit('apps/motd'), { value: 'good\tmorning\n' })
    matchSnapshot(saved.heading)
    assert.equal(textOf('apps/motd'), 'good\tmorning\n')
    assert.equal(client.node.store.kv('apps/motd').value?.flags, '18446744073709551615')
  })

  it('stays as it is when nothing was typed, whatever is in it', async () => {
    const values = [
      '',
      '\n',
      '\n\nx',
      'x',
      'x\n',
      'a\r\nb\r\n',
      'a\r\nb\nc\rd',
      '\ttab\t',
      '\u001b[31mred, long enough to be a text\u001b[0m\u0000',
      '\ufeffmarked',
      'symbols ␛ alone',
      '</textarea><script>alert(1)</script>&amp;&lt;',
      '  blanks  ',
      Buffer.from('\ufeffa\r\nb', 'utf16le'),
      Buffer.from('\ufeffa\nb', 'utf16le').swap16(),
    ]
    for (const value of values) {
      set('key', value)
      const { index } = client.node
      await client.submit(await edit('key'))
      const { value: bytes, modifyIndex } = client.node.store.kv('key').value!
      assert.deepEqual(Buffer.from(bytes), Buffer.from(value), JSON.stringify(value))
      assert.equal(modifyIndex, index)
    }
  })

  it('keeps its kind of line breaks, its control characters and its encoding when lines change', async () => {
    const saved = async (value: string | Uint8Array, typed: (text: string) => string) => {
      set('key', value)
      const page = await edit('key')
      const [, text = ''] = /<textarea[^>]*>\n(.*)<\/textarea>/s.exec(page.html) ?? []
      await client.submit(page, { value: typed(text) })
      return Buffer.from(client.node.store.kv('key').value!.value)
    }
    const addLine = (text: string) => `${text}\nlast`
    assert.equal(String(await saved('a\r\nb', addLine)), 'a\r\nb\r\nlast')
    assert.equal(String(await saved('a\nb', addLine)), 'a\nb\nlast')
    assert.equal(String(await saved('a\nb\r\nc\r\nd', (text) => text.replace('b', 'b\nnew'))), 'a\nb\r\nnew\r\nc\r\nd')
    assert.equal(String(await saved('long enough \u001b[0m', addLine)), 'long enough \u001b[0m\nlast')
    const utf16 = await saved(Buffer.from('\ufeffa\r\nb', 'utf16le'), addLine)
    assert.deepEqual(utf16, Buffer.from('\ufeffa\r\nb\r\nlast', 'utf16le'))
  })

  it('is not offered as text where that would damage it, and is a file with the same bytes', async () => {
    for (const value of [
      Buffer.from([0, 1, 2, 255]),
      Buffer.from('caf\xe9', 'latin1'),
      'next\u0085line, a text',
      '␛ and \u001b in one text',
    ]) {
      set('key', value)
      const page = await edit('key')
      matchSnapshot(page.heading)
      assert.doesNotMatch(page.html, /<textarea/)
      assert.deepEqual(await client.download(actionAddress('file', 'key')), Buffer.from(value))
    }
  })

  it('and that somebody else changed in other lines gets both changes', async () => {
    set('config', 'color=blue\nlimit=3\nname=web\n')
    const mine = await edit('config')
    set('config', 'color=red\nlimit=3\nname=web\n')
    const conflict = await client.submit(mine, { value: 'color=blue\nlimit=3\nname=api\n' })
    matchSnapshot(conflict.lines)
    assert.equal(textOf('config'), 'color=red\nlimit=3\nname=web\n')
    await client.submit(conflict)
    assert.equal(textOf('config'), 'color=red\nlimit=3\nname=api\n')
  })

  it('and that somebody else changed in the same line waits for a choice', async () => {
    const conflictOf = async () => {
      set('config', 'color=blue\nlimit=3')
      const mine = await edit('config')
      set('config', 'color=red\nlimit=3')
      return client.submit(mine, { value: 'color=green\nlimit=4' })
    }
    const conflict = await conflictOf()
    matchSnapshot(conflict.lead)
    matchSnapshot((await client.submit(conflict)).lead)
    assert.equal(textOf('config'), 'color=red\nlimit=3')
    await client.submit(conflict, { 'place-0': 'theirs' })
    assert.equal(textOf('config'), 'color=red\nlimit=4')
    await client.submit(await conflictOf(), {}, 'do=mine')
    assert.equal(textOf('config'), 'color=green\nlimit=4')
    const editor = await client.submit(await conflictOf(), { 'place-0': 'mine' }, 'do=edit')
    assert.match(editor.html, /<textarea[^>]*>\ncolor=green\nlimit=4<\/textarea>/)
    await client.submit(editor, { value: 'color=teal\nlimit=4' })
    assert.equal(textOf('config'), 'color=teal\nlimit=4')
  })

  it('and that changes once more while a person chooses is shown once more', async () => {
    set('key', 'one')
    const mine = await edit('key')
    set('key', 'two')
    const first = await client.submit(mine, { value: 'mine' })
    set('key', 'three')
    const second = await client.submit(first, { 'place-0': 'mine' })
    matchSnapshot(second.lead)
    assert.equal(textOf('key'), 'three')
    await client.submit(second, { 'place-0': 'mine' })
    assert.equal(textOf('key'), 'mine')
  })

  it('and that somebody deleted meanwhile comes back only when asked for', async () => {
    set('key', 'old')
    const mine = await edit('key')
    client.node.apply({ type: 'kv.delete', key: 'key' })
    const conflict = await client.submit(mine, { value: 'new' })
    matchSnapshot(conflict.heading)
    assert.equal(textOf('key'), undefined)
    await client.submit(conflict)
    assert.equal(textOf('key'), 'new')
  })
})

describe('a new key', () => {
  let client: PageClient
  const create = async (folder: string, name: string, value = '', button?: string) =>
    client.submit(await client.open(actionAddress('new', folder)), { name, value }, button)
  const keys = () => client.node.store.kvKeys('').value

  beforeEach(() => {
    client = new PageClient()
  })

  it('is created below the folder, and may be empty', async () => {
    matchSnapshot((await create('apps/web/', 'port', '80')).heading)
    matchSnapshot((await create('', 'flag')).heading)
    matchSnapshot((await create('apps/', 'create')).heading)
    matchSnapshot((await create('apps/', 'db/')).heading)
    assert.deepEqual(keys(), ['apps/create', 'apps/db/', 'apps/web/port', 'flag'])
  })

  it('needs a name', async () => {
    matchSnapshot((await create('apps/', '')).lead)
    assert.deepEqual(keys(), [])
  })

  it('never replaces one that is there', async () => {
    client.node.apply({ type: 'kv.set', key: 'apps/web', value: Buffer.from('theirs'), flags: '7' })
    const conflict = await create('apps/', 'web', 'mine')
    matchSnapshot(conflict.heading)
    const renamed = await client.submit(conflict, {}, 'do=rename')
    await client.submit(renamed, { name: 'web2' })
    assert.deepEqual(keys(), ['apps/web', 'apps/web2'])
    assert.equal(String(client.node.store.kv('apps/web').value?.value), 'theirs')
    assert.equal(String(client.node.store.kv('apps/web2').value?.value), 'mine')
  })

  it('with a name that most programs cannot read is created when somebody insists', async () => {
    for (const name of ['/port', 'a//b', '../b', ' port', 'port ']) {
      const doubted = await create('apps/', name)
      matchSnapshot(doubted.lead)
      assert.deepEqual(keys(), [])
      await client.submit(doubted, {}, 'insist=1')
      assert.deepEqual(keys(), [`apps/${name}`])
      client.node.apply({ type: 'kv.delete', key: '', recurse: true })
    }
  })
})

describe('a value that cannot be saved', () => {
  const client = new PageClient({ valueBytesMax: 100 })
  const typed = 'x'.repeat(101)
  const create = async (name: string, value: string, button?: string) =>
    client.submit(await client.open('keys/new'), { name, value }, button)

  it('is still in the form: it is too long, or the cluster has no leader', async () => {
    const tooLong = await create('key', typed)
    matchSnapshot(tooLong.lead)
    assert.ok(tooLong.html.includes(typed))
    client.node.hasLeader = false
    const unled = await create('key', 'typed')
    client.node.hasLeader = true
    matchSnapshot(unled.lead)
    matchSnapshot((await client.submit(unled)).heading)
  })

  it('has a mistake in JSON: its place is named, and it can be saved nevertheless', async () => {
    const json = await create('a.json', '{"a": 1,\n}')
    matchSnapshot(json.lead)
    assert.deepEqual(client.node.store.kvKeys('a').value, [])
    await client.submit(json, {}, 'insist=1')
    await create('a.yaml', '{"a": b}')
    assert.deepEqual(client.node.store.kvKeys('a').value, ['a.json', 'a.yaml'])
    client.node.apply({ type: 'kv.set', key: 'was-json', value: Buffer.from('[1]'), flags: '0' })
    const broken = await client.submit(await client.open('keys/edit?key=was-json'), { value: '[1' })
    matchSnapshot(broken.lead)
  })
})

it('a client that may not write reads keys, and is told why there is no form', async () => {
  const client = new PageClient({ mayWrite: () => false })
  client.node.apply({ type: 'kv.set', key: 'key', value: Buffer.from('x'), flags: '0' })
  for (const address of ['keys', 'keys?key=key', 'keys/edit?key=key', 'keys/new', 'keys/delete?key=key']) {
    const page = await client.open(address)
    matchSnapshot(page.lines)
    assert.doesNotMatch(page.html, /method="post"|keys\/(edit|new|delete)/)
  }
})
