import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { AccessControl } from '../../agent/acl/access-control.ts'
import { publicApiKind, publicDatabaseKind } from '../../api/notices.ts'
import { securityStages } from '../../store/cluster-security.ts'
import { ChangeTimes, clusterStateSteps } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { exposureWarnings } from './exposure-warnings.ts'
import { clusterProblems } from './problems.ts'

describe('ports on a public address', () => {
  let reader: PageReader
  beforeEach(() => {
    reader = new PageReader()
    reader.register({ name: 'golden', services: [{ name: 'web' }] })
  })
  const report = (kind: string, subject: string, facts: Record<string, string>) =>
    reader.api.notices.report('starter', [{ kind, subject, facts, service: '', reason: '', since: 0 }])
  const warnings = () =>
    exposureWarnings(reader.api, completed(clusterStateSteps(reader.api))).map(({ title, detail }) =>
      plainText([title, '. ', detail]),
    )

  it('are a warning and no problem, until the cluster requires tokens', () => {
    assert.deepEqual(warnings(), [])
    report(publicApiKind, '203.0.113.10', { network: 'bridge' })
    assert.deepEqual(clusterProblems(completed(clusterStateSteps(reader.api)), new ChangeTimes(reader.api.view), 0), [])
    matchSnapshot(warnings())
    const acl = reader.api.acl as AccessControl
    const stage = securityStages.tokens
    reader.node.apply({ type: 'security.begin', security: { stage, target: stage, authority: { certificate: '' } } })
    acl.useStage(stage)
    assertMentions(warnings(), '203.0.113.10', 'without a token', 'ufw')
    reader.node.apply({ type: 'security.advance', stage: securityStages.deny })
    acl.useStage(securityStages.deny)
    assert.deepEqual(warnings(), [])
  })

  it("do not bypass ufw in the host's network", () => {
    report(publicApiKind, '203.0.113.10', { network: 'host' })
    assertMentions(warnings(), 'ufw')
    assert.doesNotMatch(warnings().join(), /bypass/)
  })

  it('include published databases', () => {
    report(publicDatabaseKind, 'blog-db-1:15432', { container: 'blog-db-1', hostPort: '15432', containerPort: '5432' })
    assertMentions(warnings(), 'blog-db-1', '127.0.0.1:15432:5432')
    matchSnapshot(warnings())
  })

  it("include a database in the host's network", () => {
    const facts = { container: 'cache', hostPort: '6379', containerPort: '6379', network: 'host' }
    report(publicDatabaseKind, 'cache:6379', facts)
    matchSnapshot(warnings())
  })
})
