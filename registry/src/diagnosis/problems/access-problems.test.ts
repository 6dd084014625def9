import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { addToken } from '../../../test/api/token-with-rules.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { AccessControl } from '../../agent/acl/access-control.ts'
import { securityStages } from '../../store/cluster-security.ts'

describe('a cluster that has become protected', () => {
  it('says on its pages that it is still open, until it requires tokens', async () => {
    const reader = new PageReader()
    const acl = reader.api.acl as AccessControl
    const stage = securityStages.tokens
    reader.node.apply({ type: 'security.begin', security: { stage, target: stage, authority: { certificate: '' } } })
    acl.useStage(stage)
    matchSnapshot((await reader.open('')).lead)
    assertMentions(await reader.read('cluster'), 'registry secure -require-tokens')
    reader.node.apply({ type: 'security.advance', stage: securityStages.deny })
    acl.useStage(securityStages.deny)
    addToken(
      reader.node,
      'secret',
      'node_prefix "" { policy = "read" } operator = "read" agent_prefix "" { policy = "read" }',
    )
    reader.client.signInKey = acl.signInKey('secret')
    assert.deepEqual((await reader.open('')).problemIds, [])
    assert.doesNotMatch(await reader.read('cluster'), /-require-tokens/)
    matchSnapshot((await reader.open('cluster')).lines)
  })
})
