/** The pages about tokens, policies and roles. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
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
    const { text, html, lead } = await client.open('access')
    matchSnapshot(lead)
    assertMentions(text, `deploy ${accessorOf('deploy')} deploy`)
    assert.doesNotMatch(html, /secret of/)
    const found = (await client.open('access?q=DEPL')).text
    assert.match(found, /deploy/)
    assert.doesNotMatch(found, /auditor/)
    matchSnapshot((await client.open('access?q=nobody')).lines)
  })

  it('show the name and the templates of a token, and a policy with a slash in its name', async () => {
    const { client, node } = await withAuditor()
    const templatedPolicies = [{ template: 'builtin/node', name: 'n1', datacenters: [] }]
    const token = aclToken(1, { name: '<job>', description: '', templatedPolicies, policies: [readOnlyPolicyId] })
    node.apply({ type: 'acl.token.set', token, create: true })
    const { html, lines } = await client.open(`tokens/${token.accessor}`)
    matchSnapshot(lines)
    assert.match(html, /<h1>[^<]*&lt;job&gt;/)
    const address = /href="(policies\/[^"]+)"/.exec(html)?.[1] ?? ''
    matchSnapshot((await client.open(address)).heading)
  })

  it('answer which token may do something, and which rule decides', async () => {
    const { client, token, accessorOf } = await withAuditor()
    token('deploy', 'key_prefix "apps/" { policy = "write" } key "apps/root" { policy = "read" }')
    const { lines } = await client.open('access?to=write&what=key&on=apps/color')
    matchSnapshot(lines)
    const own = await client.open(`tokens/${accessorOf('deploy')}?to=write&what=key&on=apps/root`)
    matchSnapshot(own.lead)
  })

  it('say what a token may do in words, and who has a policy', async () => {
    const { client, token, accessorOf } = await withAuditor()
    token('deploy', 'service_prefix "" { policy = "read" } operator = "read"')
    const { lines } = await client.open(`tokens/${accessorOf('deploy')}`)
    matchSnapshot(lines)
    const policy = await client.open('policies/deploy')
    assert.match(policy.text, /service_prefix "" \{ policy = "read" \}/)
    assertMentions(policy.text, accessorOf('deploy'))
    matchSnapshot(policy.lines)
    for (const address of ['tokens/no', 'policies/no', 'roles/no'])
      assert.equal((await client.open(address)).status, 404)
  })

  it('have their changes among the events, with the token that asked for them, by its name for those who may know it', async () => {
    const { client, node, accessorOf, token, signIn } = await withAuditor()
    const policy = { id: accessorOf('auditor'), name: 'ops', description: '', rules: '', datacenters: [] }
    node.apply({ type: 'acl.policy.set', policy, create: true, by: accessorOf('auditor') })
    assertMentions((await client.open('events?what=access')).text, 'ops', 'auditor')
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
      matchSnapshot(page.heading)
    }
    assert.doesNotMatch(await client.document('keys'), /href="access"/)
  })

  it('name doors that stand open', async () => {
    const allowing = await withAuditor({}, { enabled: true, defaultPolicy: 'allow' })
    matchSnapshot((await allowing.client.open('access')).lead)
    const { client, allowEverybody } = await withAuditor()
    matchSnapshot((await client.open('access')).lead)
    allowEverybody('key_prefix "shared/" { policy = "write" }')
    matchSnapshot((await client.open('access')).lead)
  })

  it('explain access control while it is off', async () => {
    const { lead } = await new PageReader().open('access')
    matchSnapshot(lead)
  })
})
