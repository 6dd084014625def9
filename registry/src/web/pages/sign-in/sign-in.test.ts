/** The page with and without a sign-in, and the sign-in itself. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { guardedPage } from '../../../../test/web/guarded-page.ts'
import { PageClient } from '../../../../test/web/page-client.ts'
import { plainText } from '../../../../test/web/page-words.ts'

const everything =
  'acl = "write" operator = "write" key_prefix "" { policy = "write" } node_prefix "" { policy = "write" } service_prefix "" { policy = "write" } session_prefix "" { policy = "write" }'

const put = (node: ReturnType<typeof guardedPage>['node'], key: string) =>
  node.apply({ type: 'kv.set', key, value: Buffer.from(`value of ${key}`), flags: '0' })

describe('the web page under access control', () => {
  it('leads to the sign-in where a visitor may see nothing, and from there to the page that was asked for', async () => {
    const { client, node, token } = guardedPage()
    put(node, 'apps/color')
    const secret = token('ops', everything)
    const asked = await client.open('keys?key=apps/color')
    assert.equal(asked.status, 403)
    matchSnapshot(asked.heading)
    assert.doesNotMatch(asked.text, /value of/)
    matchSnapshot((await client.submit(asked, { secret })).heading)
  })

  it('shows without a sign-in what everybody may read, and says that there is more', async () => {
    const { client, node, allowEverybody } = guardedPage()
    allowEverybody('key_prefix "public/" { policy = "read" }')
    for (const key of ['public/a', 'private/b']) put(node, key)
    assert.match((await client.open('keys?key=public/a')).text, /value of public\/a/)
    const document = await client.document('keys')
    matchSnapshot(plainText(/<aside class="notice soft".*?<\/aside>/s.exec(document)?.[0] ?? ''))
    assert.doesNotMatch(plainText(document), /private/)
    for (const address of ['keys?key=private/b', 'search?q=private', 'keys?q=private'])
      assert.doesNotMatch((await client.open(address)).text, /value of|\b1 [a-z]/, address)
    assert.equal((await client.download('keys/file?key=private/b')).includes('value of'), false)
  })

  it('keeps a key in the browser, from which the secret is not known and which is no secret of the API', async () => {
    const { client, node, token, signIn } = guardedPage()
    const secret = token('ops', everything)
    await signIn(secret)
    const [cookie] = client.cookies.values()
    assert.ok(cookie !== undefined && !decodeURIComponent(cookie).includes('secret'))
    assert.throws(() => node.acl.access(cookie), /ACL not found/)
    const [line = ''] = client.setCookies
    assert.match(line, /^rollcall-sign-in=\w+; Path=\/ui\/; HttpOnly; SameSite=Strict$/)
  })

  it('is signed in at every agent of the cluster, and after a restart', async () => {
    const { client, node, token, signIn } = guardedPage()
    await signIn(token('ops', everything))
    const other = new PageClient({}, node)
    for (const [name, value] of client.cookies) other.cookies.set(name, value)
    assertMentions((await other.open('sign-in')).heading, 'ops')
  })

  it('has a cookie of its own for HTTPS, also where a proxy speaks that, and signs out of both', async () => {
    const { client, token, signIn } = guardedPage()
    await signIn(token('over http', everything))
    const https = { Origin: 'https://localhost' }
    await client.send('sign-in', { secret: token('over https', everything) }, https)
    assert.match(client.setCookies[0] ?? '', /^__Secure-rollcall-sign-in=\w+; .*; Secure/)
    assertMentions((await client.open('sign-in')).heading, 'over https')
    await client.send('sign-in', { 'sign-out': '1' }, https)
    assert.equal(client.cookies.size, 0)
  })

  it('says who one is and what that token may do, and signs out', async () => {
    const { client, token, signIn, accessorOf } = guardedPage()
    await signIn(token('deploy', 'key_prefix "apps/" { policy = "write" } key "apps/secret" { policy = "deny" }'))
    const own = await client.open('sign-in')
    matchSnapshot(own.lines)
    assert.match(own.text, new RegExp(accessorOf('deploy')))
    assert.doesNotMatch(own.html, /secret of/)
    assert.match((await client.submit(own)).html, /name="secret"/)
    assert.equal(client.cookies.size, 0)
  })

  it('answers all wrong secrets alike, and slows down a client that guesses', async () => {
    const { client, node, token } = guardedPage()
    const secret = token('ops', everything)
    token('old', everything, { expires: 1 })
    node.options.clock.wall = () => 2
    const send = async (tried: string) => (await client.send('sign-in', { secret: tried })).lead.join('\n')
    const answers = new Set([
      await send('x'),
      await send('secret of old'),
      await send(''),
      await send("' or 1=1"),
      await send('y'),
    ])
    assert.deepEqual([...answers].slice(1), [])
    matchSnapshot([...answers][0])
    const slowed = await send(secret)
    assertMentions(slowed, 10)
    matchSnapshot(slowed)
    assert.equal(client.cookies.size, 0)
    await node.advance(10_000)
    assert.equal((await client.send('sign-in', { secret })).location, '')
    assert.equal(client.cookies.size, 1)
  })

  it('leads back to the sign-in when the token was deleted', async () => {
    const { client, node, token, signIn, accessorOf } = guardedPage()
    put(node, 'a')
    await signIn(token('ops', everything))
    assert.match((await client.open('keys?key=a')).text, /value of a/)
    node.apply({ type: 'acl.token.delete', accessor: accessorOf('ops') })
    const page = await client.open('keys?key=a')
    matchSnapshot(page.heading)
    assert.doesNotMatch(page.text, /value of a/)
  })

  it('warns of a secret that would cross the network in clear', async () => {
    const { client } = guardedPage()
    const inClear = (await client.open('sign-in')).lines
    client.headers = { 'Sec-Fetch-Site': 'none' }
    const confidential = (await client.open('sign-in')).lines
    const warning = inClear.filter((line) => !confidential.includes(line))
    assert.notDeepEqual(warning, [])
    matchSnapshot(warning)
  })

  it('names the token, what it lacks and the rule that said no when a change is refused', async () => {
    const { client, node, token, signIn } = guardedPage()
    put(node, 'apps/color')
    await signIn(token('reader', 'key_prefix "" { policy = "read" }'))
    const refused = await client.send('keys/edit?key=apps/color', { value: 'red' })
    matchSnapshot(refused.lead)
    const asked = await client.open('keys/edit?key=apps/color')
    assert.equal(asked.status, 403)
    matchSnapshot(asked.lead)
  })

  it('needs no sign-in while access control is off', async () => {
    const client = new PageClient()
    matchSnapshot((await client.open('sign-in')).heading)
    assert.doesNotMatch(await client.document(''), /href="sign-in/)
  })
})
