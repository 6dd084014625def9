/** The pages about tokens, policies and roles. */
import assert from 'node:assert/strict'
import { aclToken } from '../../../../test/store/samples.ts'
import { guardedPage } from '../../../../test/web/guarded-page.ts'
import { PageReader } from '../../../../test/web/page-reader.ts'
import { readOnlyPolicyId } from '../../../acl/model.ts'

const readsAcls = 'acl = "read"'

/** A reader who may read ACLs is signed in. */
async function withAuditor(...acl: Parameters<typeof guardedPage>) {
  const page = guardedPage(...acl)
  await page.signIn(page.token('auditor', readsAcls))
  return page
}

describe('the pages Access', () => {
  it('list tokens, policies and roles, and find them by name', async () => {
    const { client, token, accessorOf } = await withAuditor()
    token('deploy', 'key_prefix "apps/" { policy = "write" }')
    const { text, html } = await client.open('access')
    assert.match(text, /Nobody gets in without a token 3 tokens, 4 policies and 0 roles/)
    assert.match(text, new RegExp(`deploy ${accessorOf('deploy')} deploy never`))
    assert.doesNotMatch(html, /secret of/)
    const found = (await client.open('access?q=DEPL')).text
    assert.match(found, /deploy/)
    assert.doesNotMatch(found, /auditor/)
    assert.match((await client.open('access?q=nobody')).text, /No token, policy or role has “nobody” in it/)
  })

  it('show the name and the templates of a token, and a policy with a slash in its name', async () => {
    const { client, node } = await withAuditor()
    const templatedPolicies = [{ template: 'builtin/node', name: 'n1', datacenters: [] }]
    const token = aclToken(1, { name: '<job>', description: '', templatedPolicies, policies: [readOnlyPolicyId] })
    node.apply({ type: 'acl.token.set', token, create: true })
    const { text, html } = await client.open(`tokens/${token.accessor}`)
    assert.match(
      text,
      /It has builtin\/global-read-only , template builtin\/node n1 .* templated policy builtin\/node n1/,
    )
    assert.match(html, /<h1>&lt;job&gt; may change some things/)
    const address = /href="(policies\/[^"]+)"/.exec(html)?.[1] ?? ''
    assert.match((await client.open(address)).text, /builtin\/global-read-only lets a token read, and change nothing/)
  })

  it('answer which token may do something, and which rule decides', async () => {
    const { client, token, accessorOf } = await withAuditor()
    token('deploy', 'key_prefix "apps/" { policy = "write" } key "apps/root" { policy = "read" }')
    const { text } = await client.open('access?to=write&what=key&on=apps/color')
    assert.match(text, /1 token may change the key apps\/color/)
    assert.match(text, /deploy ✓ yes key_prefix "apps\/" = "write" in policy deploy/)
    assert.match(text, /auditor ✕ no no rule is about it; the default policy is deny/)
    const own = await client.open(`tokens/${accessorOf('deploy')}?to=write&what=key&on=apps/root`)
    assert.match(own.text, /✕ It may not change the key apps\/root : key "apps\/root" = "read" in policy deploy/)
  })

  it('say what a token may do in words, and who has a policy', async () => {
    const { client, token, accessorOf } = await withAuditor()
    token('deploy', 'service_prefix "" { policy = "read" } operator = "read"')
    const { text } = await client.open(`tokens/${accessorOf('deploy')}`)
    assert.match(text, /deploy may only read/)
    assert.match(text, /All services read policy deploy .*The servers and their settings read/)
    const policy = await client.open('policies/deploy')
    assert.match(policy.text, /deploy lets a token read, and change nothing/)
    assert.match(policy.text, /service_prefix "" \{ policy = "read" \}/)
    assert.match(policy.text, new RegExp(`Used by deploy ${accessorOf('deploy')}`))
    for (const address of ['tokens/no', 'policies/no', 'roles/no'])
      assert.equal((await client.open(address)).status, 404)
  })

  it('have their changes among the events, with the token that asked for them, by its name for those who may know it', async () => {
    const { client, node, accessorOf, token, signIn } = await withAuditor()
    const policy = { id: accessorOf('auditor'), name: 'ops', description: '', rules: '', datacenters: [] }
    node.apply({ type: 'acl.policy.set', policy, create: true, by: accessorOf('auditor') })
    assert.match((await client.open('events?what=access')).text, /Policy ops was created — .*by auditor/)
    await client.submit(await client.open('sign-in'))
    await signIn(token('reader', 'key_prefix "" { policy = "read" }'))
    assert.doesNotMatch((await client.open('events')).text, /ops|auditor/)
  })

  it('are for those who may read ACLs', async () => {
    const { client, token, signIn } = guardedPage()
    await signIn(token('deploy', 'key_prefix "" { policy = "write" }'))
    for (const address of ['access', 'tokens/x', 'policies/deploy', 'roles/x']) {
      const page = await client.open(address)
      assert.equal(page.status, 403)
      assert.match(page.text, /“deploy” may not read tokens, policies and roles/)
    }
    assert.doesNotMatch(await client.document('keys'), />Access</)
  })

  it('name doors that stand open', async () => {
    const allowing = await withAuditor({}, { enabled: true, defaultPolicy: 'allow' })
    assert.match((await allowing.client.open('access')).text, /Requests without a token may still change everything/)
    const { client, allowEverybody } = await withAuditor()
    assert.doesNotMatch((await client.open('access')).text, /without a token may|Everybody may/)
    allowEverybody('key_prefix "shared/" { policy = "write" }')
    assert.match(
      (await client.open('access')).text,
      /Everybody may change something without a token It is about keys that begin with shared\/, because of policy everybody/,
    )
  })

  it('explain access control while it is off', async () => {
    const text = await new PageReader().read('access')
    assert.match(
      text,
      /Whoever reaches this agent may do everything .* registry secure .* registry secure -require-tokens/,
    )
  })
})
