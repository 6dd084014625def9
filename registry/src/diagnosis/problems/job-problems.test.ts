import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { type JobRun, type JobState, jobKey, jobText } from '../../api/plugin/scheduled-jobs.ts'
import { clusterStatusSteps } from '../cluster-status.ts'

const now = Date.UTC(2026, 11, 31)
const run = (result: JobRun['result'], reason = ''): JobRun => ({
  id: '0123456789ab',
  host: 'host2',
  scheduledAt: 0,
  startedAt: now,
  endedAt: 0,
  result,
  reason,
})

async function problemsWith(changes: Partial<JobState>): Promise<string[]> {
  const reader = new PageReader()
  reader.node.options.clock.wall = () => now
  const job = { plan: '', schedule: '@hourly', timezone: 'UTC', hosts: ['host2', 'host3'], isPaused: false, since: 0 }
  const text = jobText({ ...job, usedTimes: [], nextAt: now - 60_000, requestedRun: '', runs: [], ...changes })
  await reader.node.request('PUT', `/v1/kv/${jobKey({ project: 'shop', service: 'report' })}`, text)
  const { Problems } = [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  return Problems.filter(({ ID }) => ID.includes('job/')).map(
    ({ Title, Detail, Next }) => `${Title}. ${Detail} $ ${Next.Command}`,
  )
}

describe('a scheduled job', () => {
  it('is no problem after a success, while it is stopped, or if its key is damaged', async () => {
    for (const changes of [
      { runs: [run('succeeded'), run('failed')] },
      { isPaused: true, nextAt: 0 },
      { nextAt: 0, hosts: 'a' as never },
    ])
      assert.deepEqual(await problemsWith(changes), [])
  })

  it('is a problem while one of its hosts lacks something', async () => {
    assert.deepEqual(await problemsWith({ missing: { host1: 'the image report' } }), [])
    const problems = await problemsWith({ missing: { host2: 'the volume shop_rows', host3: 'the image report' } })
    assert.equal(problems.length, 1)
    matchSnapshot(problems.join('\n'))
  })

  it('is a problem after a failure or an interruption, and while it is overdue', async () => {
    const nextAt = now - 3_600_000
    const problems = [
      ...(await problemsWith({ nextAt, runs: [run('running'), run('failed', 'exit status 1')] })),
      ...(await problemsWith({ nextAt, runs: [run('interrupted', 'the host became unreachable')] })),
    ]
    assert.equal(problems.length, 4)
    matchSnapshot(problems.join('\n'))
  })
})
