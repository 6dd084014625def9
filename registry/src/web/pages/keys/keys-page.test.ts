import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { PageClient } from '../../../../test/web/page-client.ts'
import { keyAddress } from '../../../diagnosis/links.ts'
import { valueAddress } from './addresses.ts'

/** Names that other editors of keys lose, hide or change. */
const oddKeys = [
  '/begins',
  'a//b',
  'a//',
  'ends/',
  'create',
  'edit',
  'with space',
  'q?x=1#y%20z',
  `"quotes" 'single' <b>`,
  'ключ/значение',
  '🚀/🌕',
  'foo',
  'foo/bar',
  'x/../y',
  './here',
  'ctrl\u001b[31m',
  '+1&key=2',
]

describe('the pages about keys', () => {
  const client = new PageClient()
  const { node } = client
  const set = (key: string, value: string | Uint8Array = '', flags = '0') =>
    node.apply({ type: 'kv.set', key, value: Buffer.from(value), flags })

  before(() => {
    for (const key of oddKeys) set(key, `value of ${key}`)
  })

  it('lead from the top to every key, whatever its name is', async () => {
    const seen = new Set<string>()
    const open = [keyAddress('')]
    for (let address = open.shift(); address !== undefined; address = open.shift()) {
      if (seen.has(address)) continue
      seen.add(address)
      const { status, html } = await client.open(address)
      assert.equal(status, 200, address)
      for (const [, link = ''] of html.matchAll(/<a class="mono" href="([^"]*)"/g))
        open.push(link.replaceAll('&amp;', '&'))
    }
    for (const key of oddKeys) assert.ok(seen.has(valueAddress(key)), key)
  })

  it('show the value of the key that was asked for, and of no other', async () => {
    for (const key of oddKeys) {
      const { text } = await client.open(valueAddress(key))
      assert.ok(text.includes(`value of ${key.replace('\u001b', '␛')}`), `${key}: ${text}`)
    }
  })

  it('say what is missing, and which folder has that name', async () => {
    const missing = await client.open(keyAddress('ключ'))
    assert.equal(missing.status, 404)
    matchSnapshot(missing.lead)
    assert.equal((await client.open(keyAddress('none/'))).status, 404)
  })

  it('show the first keys of a long folder, the way to the next ones, and find the others', async () => {
    for (let number = 0; number < 450; number++) set(`long/key-${String(number).padStart(3, '0')}`, 'x')
    const first = await client.open(keyAddress('long/'))
    assertMentions(first.heading, 'long/', 450)
    assert.match(first.text, /key-199/)
    assert.doesNotMatch(first.text, /key-200/)
    const [, next = ''] = /href="([^"]*from=[^"]*)"/.exec(first.html) ?? []
    const second = await client.open(next.replaceAll('&amp;', '&'))
    assert.match(second.text, /key-200 .* key-399/)
    const found = await client.open('keys?key=long/&q=KEY+44')
    matchSnapshot(found.heading)
    matchSnapshot((await client.open('keys?q=none-such')).heading)
  })

  it('say who holds the lock of a key, until when, and where it can be taken away', async () => {
    const { ID } = (await node.request('PUT', '/v1/session/create', '{"Name":"backup","TTL":"30s"}')).json()
    await node.request('PUT', `/v1/kv/jobs/lock?acquire=${ID}`, 'host1')
    const held = await client.open(keyAddress('jobs/lock'))
    matchSnapshot(held.lines)
    assert.ok(held.html.includes(`<a href="sessions/${ID}">`))
    matchSnapshot((await client.open(keyAddress('jobs/'))).lines)
    await node.request('PUT', `/v1/session/destroy/${ID}`)
    matchSnapshot((await client.open(keyAddress('jobs/lock'))).lines)
  })

  it('give commands that read exactly this key', async () => {
    set("it's/$HOME")
    const { text } = await client.open(keyAddress("it's/$HOME"))
    assert.ok(text.includes(`registry kv get 'it'\\''s/$HOME'`), text)
    assert.match(text, /curl 'http:\S+\/v1\/kv\/it'\\''s\/%24HOME\?raw'/)
    assert.match((await client.open(valueAddress('/begins'))).text, /registry kv get \/\/begins/)
    assert.doesNotMatch((await client.open(valueAddress('a//b'))).text, /curl/)
  })

  it('format JSON for reading without a change of its words', async () => {
    set('json', '{"b":1.0,"10":12345678901234567890,"b":[],"c":{"d":"[1,{"}}')
    const { html } = await client.open('keys/value?key=json&formatted=1')
    const [, shown = ''] = /<pre>\n(.*?)<\/pre>/s.exec(html) ?? []
    const expected = '{\n  "b": 1.0,\n  "10": 12345678901234567890,\n  "b": [],\n  "c": {\n    "d": "[1,{"\n  }\n}'
    assert.equal(shown.replaceAll('&quot;', '"'), expected)
  })
})
