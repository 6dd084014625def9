/** What `GET /v1/rollcall/names/claims` tells a token that cannot read every node. */
import assert from 'node:assert/strict'
import { applicationDigest } from '../../src/api/application-digest.ts'
import type { NameClaimShape, NameClaimsShape } from '../../src/api/shapes.ts'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

describe('the claims to a name', () => {
  const [hidden, visible] = ['payroll port 80 of app/web', 'nginx port 80 of app/web']

  async function claim(access: 'read' | 'write', query = ''): Promise<[string[], boolean]> {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'allow' } })
    for (const [Node, application] of Object.entries({ vps: hidden, nas: visible })) {
      const Tags = Node === 'vps' ? ['traefik.enable=true'] : []
      const Service = { Service: 'app-web', Tags, Meta: { 'registrator-application': application } }
      await node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node, Address: '192.0.2.7', Service }))
    }
    const secret = 'b7c1d2a4-0000-4000-8000-000000000007'
    addToken(node, secret, `service_prefix "" { policy = "${access}" } node "vps" { policy = "deny" }`)
    const response = await node.request('GET', `/v1/rollcall/names/claims?name=app-web&token=${secret}${query}`)
    assert.doesNotMatch(JSON.stringify(response.json()), /payroll/)
    const { Holders, IsRouted } = (response.json() as NameClaimsShape).Claims[0] as NameClaimShape
    return [Holders.map(({ Application }) => Application), IsRouted]
  }

  it("say whether a host runs Rollcall's Traefik", async () => {
    const node = new SingleNode()
    const entryPoint = async () =>
      ((await node.request('GET', '/v1/rollcall/names/claims')).json() as NameClaimsShape).EntryPoint
    assert.equal(await entryPoint(), undefined)
    const registration = { Node: 'vps', Address: '192.0.2.7', Service: { Service: 'rollcall-entry' } }
    await node.request('PUT', '/v1/catalog/register', JSON.stringify(registration))
    assert.equal(await entryPoint(), true)
  })

  it('omit the nodes that the token cannot read', async () => {
    for (const query of ['', '&digests=1']) assert.deepEqual(await claim('read', query), [[visible], false])
  })

  it('have digests for these nodes if the token may register the name', async () => {
    assert.deepEqual(await claim('write', '&digests=1'), [[applicationDigest(hidden), visible], true])
  })

  it('have no digests for an older registrator, which would take its own application for a rival', async () => {
    assert.deepEqual(await claim('write'), [[visible], true])
  })
})
