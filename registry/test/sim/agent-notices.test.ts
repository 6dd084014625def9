/** Notices on their way from one host to all. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { noticeLease } from '../../src/api/notices.ts'
import { clusterStateSteps } from '../../src/diagnosis/cluster-state.ts'
import { Store } from '../../src/store/store.ts'
import { completed } from '../completed.ts'
import { cluster } from './server-trio.ts'

async function noticeCluster() {
  const trio = await cluster()
  const report = (...subjects: string[]) =>
    trio.ask(
      's2',
      'PUT',
      '/v1/rollcall/notices/registrator',
      subjects.map((Subject) => ({ Kind: 'test', Subject, Since: '2026-01-01T00:00:00Z' })),
    )
  const seenAt = (host: string) =>
    completed(clusterStateSteps(trio.agent(host)))
      .hosts.flatMap(({ node, notices }) => notices.map(({ subject }) => `${node.name}:${subject}`))
      .join()
  const untilSeen = (text: string) => trio.until(`notices "${text}"`, () => seenAt('s1') === text)
  return { ...trio, report, seenAt, untilSeen }
}

const inner = { kind: 'test', subject: 'inner', service: '', reason: '', since: 0, facts: {} }

describe('a notice', () => {
  it('reaches every agent, is written once, is in snapshots, and ends when it is taken back', async () => {
    const { report, agent, during, untilSeen } = await noticeCluster()
    await report('a', 'b')
    await untilSeen('s2:a,s2:b')
    const { notices } = agent('s1').view
    await report('a', 'b')
    await during(() => true, 10_000)
    assert.equal(agent('s1').view.notices.at(0), notices[0])
    const copy = new Store()
    copy.restore((agent('s1').view as Store).snapshot())
    assert.deepEqual([copy.notices, copy.hasDefaultChecks], [notices, true])
    await report()
    await untilSeen('')
    assert.deepEqual(agent('s1').view.notices, [])
  })

  it('of another program outlasts a restart of the agent, and ends when the program no longer tells it', async () => {
    const { report, agents, agent, settled, during, seenAt, untilSeen } = await noticeCluster()
    await report('a')
    await untilSeen('s2:a')
    agent('s2').notices.report('disk', [inner])
    await untilSeen('s2:a,s2:inner')
    await settled(agents.stop('s2'))
    agents.start('s2')
    await untilSeen('s2:a')
    await during(() => true, noticeLease - 60_000)
    assert.equal(seenAt('s1'), 's2:a')
    await during(() => true, 30_000)
    await untilSeen('')
  })

  it('is refused with a reason where it is malformed, and cut where it is long', async () => {
    const { ask, report, untilSeen } = await noticeCluster()
    for (const body of [{}, [null], [{ Kind: 'x' }], [{ Kind: 1, Since: '2026-01-01T00:00:00Z' }]]) {
      const { status, text } = await ask('s2', 'PUT', '/v1/rollcall/notices/registrator', body)
      assert.equal(status, 400)
      matchSnapshot(text)
    }
    await report('x'.repeat(1000))
    await untilSeen(`s2:${'x'.repeat(400)}`)
  })
})
