/** Notices on their way from one host to all, and the upgrade to the level that has them. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { noticeLease } from '../../src/api/notices.ts'
import type { DefaultChecksShape, NameClaimsShape } from '../../src/api/shapes.ts'
import { clusterStateSteps } from '../../src/diagnosis/cluster-state.ts'
import { noticesFormat } from '../../src/store/notices.ts'
import { Store } from '../../src/store/store.ts'
import { completed } from '../completed.ts'
import { cluster, servers } from './server-trio.ts'

async function noticeCluster(formatMax?: number) {
  const trio = await cluster(formatMax)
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

  it('stays on its host until an upgraded cluster has the level, which leaves default checks off', async () => {
    const { report, agents, settled, during, ask, get, seenAt, untilSeen } = await noticeCluster(noticesFormat - 1)
    for (const name of servers) {
      await settled(agents.stop(name))
      agents.station(name).formatMax = undefined
      agents.start(name)
      await during(() => true, 10_000)
    }
    await report('a')
    await during(() => true, 10_000)
    assert.deepEqual([seenAt('s1'), seenAt('s2')], ['', 's2:a'])
    assert.match((await ask('s1', 'PUT', '/v1/rollcall/default-checks?enable=true')).text, /level 6.*\[format-level\]/)
    await ask('s1', 'PUT', '/v1/rollcall/levels/raise')
    await untilSeen('s2:a')
    assert.equal((await get<DefaultChecksShape>('s1', '/v1/rollcall/default-checks')).Enabled, false)
    await ask('s1', 'PUT', '/v1/rollcall/default-checks?enable=true')
    assert.equal((await get<NameClaimsShape>('s1', '/v1/rollcall/names/claims')).DefaultChecks, true)
  })
})
