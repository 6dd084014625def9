import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { oldImageKind } from '../../api/notices.ts'
import { ChangeTimes, clusterStateSteps } from '../cluster-state.ts'
import { plainText } from '../plain-text.ts'
import { clusterProblems } from './problems.ts'

describe('old images', () => {
  it('are one problem, until the starters stop reporting them', () => {
    const reader = new PageReader()
    reader.register({ name: 'golden', services: [{ name: 'web' }] })
    const problems = () =>
      clusterProblems(completed(clusterStateSteps(reader.api)), new ChangeTimes(reader.api.view), 0)
    const notice = { kind: oldImageKind, service: '', reason: '', since: 0 }
    reader.api.notices.report('starter', [
      { ...notice, subject: 'rollcall', facts: { date: '2026-03-01' } },
      { ...notice, subject: 'traefik', facts: { date: '2026-02-01' } },
    ])
    matchSnapshot(problems().map(({ title, detail, next }) => plainText([title, '. ', detail, ` $ ${next.command}`])))
    reader.api.notices.report('starter', [])
    assert.deepEqual(problems(), [])
  })
})
