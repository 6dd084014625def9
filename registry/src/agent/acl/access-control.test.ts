import assert from 'node:assert/strict'
import { mentioning } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SingleNode } from '../../../test/api/single-node.ts'
import type { AclTokenDefinition } from '../../acl/model.ts'
import { secretHash } from '../../acl/secret-hash.ts'
import { AclNotFound, NoTokensYet } from '../../errors.ts'
import { aesGcm } from '../../io/node-cipher.ts'
import type { Millis } from '../../model.ts'
import { AccessControl, type AclSettings } from './access-control.ts'
import { type AgentTokenSecrets, AgentTokens } from './agent-tokens.ts'

const cipher = aesGcm(() => {})
const uuid = (last: number) => `00000000-aaaa-4bbb-8ccc-00000000000${last}`

describe('access control', () => {
  let single: SingleNode
  let now: Millis
  let lastContact: Millis
  let refusal: string | undefined
  let isCurrent: boolean
  beforeEach(() => {
    single = new SingleNode()
    now = 0
    lastContact = 0
    isCurrent = true
  })

  function access(settings: Partial<AclSettings> = {}, tokens: AgentTokenSecrets = {}): AccessControl {
    return new AccessControl({
      refusal: () => refusal,
      settings: () => ({ enabled: true, defaultPolicy: 'deny', datacenter: 'dc1', ...settings }),
      node: 'golden',
      view: () => single.store.acl,
      clock: { wall: () => now },
      cipher,
      tokens: AgentTokens.inMemory(() => {}, { configured: tokens }),
      lastContact: () => lastContact,
      isCurrent: () => isCurrent,
    })
  }

  function makeToken(secret: string, rules: string, changes: Partial<AclTokenDefinition> = {}): void {
    const id = uuid(single.store.acl.policies().length)
    const policy = { id, name: `p${id.at(-1)}`, description: '', rules, datacenters: [] }
    single.apply({ type: 'acl.policy.set', policy, create: true })
    const token = {
      accessor: id,
      hash: secretHash(cipher.sha256, secret),
      description: secret,
      policies: [id],
      serviceIdentities: [],
      nodeIdentities: [],
      roles: [],
      local: false,
      created: 0,
      expires: 0,
      ...changes,
    }
    single.apply({ type: 'acl.token.set', token, create: true })
  }

  it('a request without a token has the access of the default token, else of the anonymous one', () => {
    makeToken('d', 'key "a" { policy = "read" }')
    const none = access().access('')
    assert.deepEqual([none.origin, none.authorizer.allows('key', 'read', 'a')], ['anonymous', false])
    const some = access({}, { default: 'd' }).access('')
    assert.deepEqual(
      [some.origin, some.description, some.authorizer.allows('key', 'read', 'a')],
      ['default', 'd', true],
    )
  })

  it('DNS and the agent have their own tokens, else the default one; an unknown one is named by its option', () => {
    makeToken('d', '')
    makeToken('n', '')
    const own = access({}, { default: 'd', dns: 'n' })
    assert.deepEqual([own.agentAccess('dns').description, own.agentAccess('agent').description], ['n', 'd'])
    const wrong = access({}, { dns: 'gone' })
    assert.throws(
      () => wrong.agentAccess('dns'),
      (error) => error instanceof AclNotFound && matchSnapshot(error),
    )
  })

  it('can be switched on, and from allow to deny, while an agent runs', () => {
    const settings: Partial<AclSettings> = { enabled: false, defaultPolicy: 'allow' }
    const control = access(settings)
    const held = control.access('')
    assert.deepEqual([control.enabled, held.authorizer.allows('key', 'read', 'a')], [false, true])
    Object.assign(settings, { enabled: true, defaultPolicy: 'deny' })
    assert.deepEqual([control.enabled, held.authorizer.allows('key', 'read', 'a')], [true, false])
  })

  it('a token ends for those who hold its access, too: when it is deleted, and when it expires', () => {
    makeToken('s', 'key "a" { policy = "read" }', { expires: 1000 })
    const { authorizer, accessor } = access().access('s')
    assert.equal(authorizer.allows('key', 'read', 'a'), true)
    const held = access().access('s')
    now = 1000
    assert.throws(() => held.authorizer, AclNotFound)
    now = 0
    single.apply({ type: 'acl.token.delete', accessor })
    assert.throws(() => held.authorizer, AclNotFound)
    assert.throws(() => access().access('s'), AclNotFound)
  })

  it('the recovery token opens this agent alone, also one that has never reached a server', () => {
    lastContact = Number.POSITIVE_INFINITY
    const control = access({ downPolicy: 'deny' }, { recovery: 'r' })
    const { authorizer } = control.access('r')
    const may = (resource: 'agent' | 'node' | 'key', access: 'read' | 'write', name: string) =>
      authorizer.allows(resource, access, name)
    assert.deepEqual([may('agent', 'write', 'golden'), may('node', 'read', 'x')], [true, true])
    assert.deepEqual(
      [may('agent', 'read', 'x'), may('node', 'write', 'golden'), may('key', 'read', 'a')],
      [false, false, false],
    )
    assert.throws(() => control.access('x'), mentioning('has not reached a server'))
    refusal = 'other keys'
    assert.throws(() => control.access('x'), mentioning('[no-server]', refusal))
    refusal = undefined
  })

  it('an agent that may not have all tokens yet does not say that there is none', () => {
    makeToken('known', 'key "a" { policy = "read" }')
    isCurrent = false
    const control = access()
    assert.equal(control.access('known').authorizer.allows('key', 'read', 'a'), true)
    assert.throws(() => control.access('x'), NoTokensYet)
    isCurrent = true
    assert.throws(
      () => control.access('x'),
      (error) => !(error instanceof NoTokensYet) && error instanceof AclNotFound,
    )
  })

  it('a secret that is the recovery token and one of the cluster counts as the latter, unless that counts for nothing', () => {
    makeToken('both', 'key "a" { policy = "read" }')
    const control = access({ downPolicy: 'deny' }, { recovery: 'both' })
    assert.equal(control.access('both').authorizer.allows('key', 'read', 'a'), true)
    lastContact = 30_001
    assert.equal(control.access('both').authorizer.allows('agent', 'write', 'golden'), true)
  })

  it('where the default policy allows, unknown tokens count as none until somebody has made one', () => {
    const control = access({ defaultPolicy: 'allow' })
    single.apply({
      type: 'acl.bootstrap',
      token: {
        ...single.store.acl.token('00000000-0000-0000-0000-000000000002')!,
        accessor: uuid(8),
        hash: secretHash(cipher.sha256, 'm'),
      },
    })
    assert.deepEqual([control.access('old').origin, control.access('m').origin], ['anonymous', 'request'])
    makeToken('s', '')
    assert.throws(() => control.access('old'), AclNotFound)
  })

  it("the agent's own tokens count as none where the default policy allows and they do not exist", () => {
    makeToken('s', '')
    const own = { default: 'old', dns: 'older' }
    const control = access({ defaultPolicy: 'allow' }, own)
    assert.deepEqual([control.access('').origin, control.agentAccess('dns').origin], ['anonymous', 'anonymous'])
    assert.throws(() => access({}, own).access(''), mentioning('acl.tokens.default'))
  })

  describe('without a server for longer than token_ttl', () => {
    const allows = (control: AccessControl, secret: string) =>
      control.access(secret).authorizer.allows('key', 'read', 'a')
    beforeEach(() => {
      makeToken('s', 'key "a" { policy = "read" }')
      lastContact = 30_001
    })

    it('extend-cache goes on with what the agent knows: a token that does not exist opens nothing', () => {
      for (const downPolicy of ['extend-cache', 'async-cache'] as const) {
        const control = access({ downPolicy })
        assert.deepEqual([allows(control, 's'), allows(control, '')], [true, false])
        assert.throws(() => control.access('x'), AclNotFound)
      }
    })

    it('deny allows nothing, allow everything but changes of tokens, each time', () => {
      const deny = access({ downPolicy: 'deny' })
      assert.equal(allows(deny, 's'), false)
      const allow = access({ downPolicy: 'allow' })
      for (const secret of ['s', 'x', '', 's', 'x']) {
        assert.equal(allows(allow, secret), true)
        assert.equal(allow.access(secret).authorizer.allows('acl', 'read', ''), false)
      }
      lastContact = 30_000
      assert.deepEqual([allows(deny, 's'), allows(allow, '')], [true, false])
    })
  })
})
