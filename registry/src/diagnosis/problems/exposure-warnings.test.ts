import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import type { AccessControl } from '../../agent/acl/access-control.ts'
import { entryService } from '../../api/entry-point.ts'
import { publicApiKind, publicPortKinds } from '../../api/notices.ts'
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

  it('are only unencrypted if the agent checks sources, unless the agent allows everybody', () => {
    const { acl, view } = reader.api
    const state = completed(clusterStateSteps(reader.api))
    const hosts = state.hosts.map((host) => ({
      ...host,
      node: { ...host.node, address: '203.0.113.10' },
      role: 'server' as const,
    }))
    const warningsWith = (AllowFrom: string[]) =>
      exposureWarnings({ acl, view, configuration: () => ({ AllowFrom }) }, { ...state, hosts }).map(({ detail }) =>
        plainText(detail),
      )
    matchSnapshot(warningsWith([]))
    assertMentions(warningsWith(['0.0.0.0/0']), 'anyone on the internet', '203.0.113.10')
  })

  it("do not bypass ufw in the host's network", () => {
    report(publicApiKind, '203.0.113.10', { network: 'host' })
    assertMentions(warnings(), 'ufw')
    assert.doesNotMatch(warnings().join(), /bypass/)
  })

  const problems = () => clusterProblems(completed(clusterStateSteps(reader.api)), new ChangeTimes(reader.api.view), 0)
  const published = { container: 'blog-db-1', project: 'blog', hostPort: '15432', containerPort: '5432' }

  it("are a problem of their project if they are a database's", () => {
    report(publicPortKinds.database, 'blog-db-1:15432', published)
    assert.deepEqual(warnings(), [])
    assert.deepEqual(
      problems().map(({ id, affectedProjects }) => ({ id, affectedProjects })),
      [{ id: 'public-database/hosts/golden/blog-db-1:15432', affectedProjects: ['blog'] }],
    )
  })

  it('come with the lines for either intention', () => {
    const textOf = (kind: string, facts: Record<string, string>): string => {
      report(kind, 'subject', facts)
      return problems()
        .map(({ title, detail }) => plainText([title, '. ', detail]))
        .join()
    }
    const { database, site, relay } = publicPortKinds
    assert.equal(textOf(site, { container: 'web', hostPort: '8080', containerPort: '80' }), '')
    reader.register({ name: 'golden', services: [{ name: entryService }] })
    matchSnapshot({
      published: textOf(database, published),
      hostNetwork: textOf(database, { container: 'cache', hostPort: '6379', containerPort: '6379', network: 'host' }),
      site: textOf(site, { container: 'web', hostPort: '8080', containerPort: '80', reach: 'cluster' }),
      relay: textOf(relay, { container: 'mail', hostPort: '25', containerPort: '25', reach: 'cluster' }),
    })
  })
})
