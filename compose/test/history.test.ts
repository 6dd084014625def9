import assert from 'node:assert/strict'
import { historyLength, historyPrefix } from 'registry/deployments'
import { historyEntry } from '../../registry/test/sample-deployments.ts'
import { assertMentions } from '../../test/mentions.ts'
import type { History } from '../deploy/src/operations/projects/history.ts'
import { composeRequest, ProxyBench, project } from './proxy-bench.ts'

describe("a project's history", () => {
  let bench: ProxyBench
  const entries = async () => {
    const events = await bench.agent.json<{ Deployment?: Record<string, unknown> }[]>('/v1/rollcall/events')
    return events.flatMap(({ Deployment }) => (Deployment ? [Deployment] : []))
  }
  const last = async (...fields: string[]) => {
    const entry = (await entries()).at(-1)
    return fields.map((field) => entry?.[field])
  }
  const change = (work: (history: History) => unknown) =>
    bench.command((_, { deployments }) => deployments.change(project, async ({ history }) => work(history)))
  const app = (...Hosts: string[]) => [{ Image: 'app', ImageID: '1', Hosts }]
  const next = [{ Image: 'app:2', ImageID: '2', Hosts: ['host1'] }]
  const web = (Before: object[], After: object[], Attempted: object[] = []) => [
    { Service: 'web', Before, After, Attempted },
  ]
  const replace = (at: 0 | 1, changes: object) => {
    bench.engines[0].containers = []
    Object.assign(bench.engines[at].create(`${project}-web-1`, composeRequest('web', {})), changes)
  }

  beforeEach(async () => {
    bench = new ProxyBench()
    await bench.up('web', { host: 'host1' })
  })
  afterEach(() => bench.close())

  it("has the containers that a client of the context creates, without claiming the client's success", async () => {
    assert.deepEqual(await last('Action', 'Result', 'Changes'), ['deployment', 'finished', web([], app('host1'))])
  })

  it('has nothing about commands that change nothing, or about down', async () => {
    await change((history) => history.describe('deployment'))
    await change((history) => history.describe('move'))
    await bench.down()
    assert.equal((await entries()).length, 1)
  })

  it('has the images before and after, and finds the name of an image that has lost its tag', async () => {
    bench.engines[0].containers[0]!.Image = 'sha256:1'
    await change(async (history) => {
      history.describe('deployment')
      await history.attempt('web', 'app:2', 'sha256:2', 'host1')
      replace(0, { Image: 'app:2', ImageID: 'sha256:2' })
    })
    assert.deepEqual(await last('Result', 'Changes'), ['succeeded', web(app('host1'), next)])
  })

  it('has the hosts of a move', async () => {
    await change((history) => {
      history.describe('move')
      replace(1, {})
    })
    assert.deepEqual(await last('Action', 'Changes'), ['move', web(app('host1'), app('host2'))])
  })

  it('has the discarded image of a failure, and stores neither log lines nor passwords', async () => {
    await change(async (history) => {
      await history.attempt('web', 'app:2', 'sha256:2', 'host1')
      history.fail('cannot use https://ann:hunter2@example.com\nhunter2 in a log line')
      history.fail('Compose exited with status 1')
    })
    assert.deepEqual(await last('Result', 'Reason', 'Changes'), [
      'failed',
      'cannot use https://ann:***@example.com',
      web(app('host1'), app('host1'), next),
    ])
    const stored = await bench.agent.json<{ Value: string }[]>(`/v1/kv/${historyPrefix}?recurse`)
    assert.doesNotMatch(stored.map(({ Value }) => atob(Value)).join(), /hunter2/)
  })

  it('counts a new container that has crashed as a failure of a client of the context', async () => {
    await change(async (history) => {
      await history.attempt('web', 'app', 'sha256:1', 'host1')
      replace(0, { Status: 'Exited (1) 2 seconds ago' })
    })
    assert.deepEqual(await last('Result'), ['failed'])
  })

  it('does not take the containers of an unreachable host for removed', async () => {
    await change((history) => {
      history.describe('deployment')
      bench.engines[0].isDown = true
    })
    assert.equal((await entries()).length, 1)
  })

  it('shows a command as interrupted when its lock ends before the command does', async () => {
    await change(async (history) => {
      await history.attempt('web', 'app:2', 'sha256:2', 'host1')
      assert.equal((await entries()).length, 1)
      await bench.agent.expireSessions()
      assert.deepEqual(await last('Result', 'Changes'), ['interrupted', web(app('host1'), [], next)])
    })
  })

  it('drops the oldest entries', async () => {
    for (let minute = 1; minute <= historyLength; minute++) await bench.agent.put(...historyEntry(project, minute))
    await change((history) => {
      history.describe('deployment')
      history.fail('no space')
    })
    const kept = await entries()
    assert.deepEqual(
      [kept.length, kept[0]?.StartedAt, kept.at(-1)?.Reason],
      [historyLength, '2026-01-31T03:02:00Z', 'no space'],
    )
  })

  it('only warns if the registry rejects the entry', async () => {
    await change((history) => history.attempt('web', 'x'.repeat(600_000), 'sha256:2', 'host1'))
    assertMentions(bench.log, 'Warning', 'history', project)
  })
})
