/** Reports of project containers on their way from one host to all, and the upgrade to the format that has them. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { type ReportedContainer, reportLease } from '../../src/api/container-reports.ts'
import type { ProjectShape } from '../../src/api/project-shapes.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { Store } from '../../src/store/store.ts'
import { exited, reported } from '../reported-containers.ts'
import { cluster, servers } from './server-trio.ts'

const path = '/v1/rollcall/container-report'

async function projectCluster() {
  const trio = await cluster()
  const { ask, agent, until } = trio
  await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'rollcall-network' })
  const stored = () => agent('s1').view.containerReports()
  const send = (containers: ReportedContainer[]) => ask('s2', 'PUT', path, { projects: ['my_shop'], containers })
  const report = async (...containers: ReportedContainer[]) => {
    await send(containers)
    const sorted = (all: readonly ReportedContainer[] = []) =>
      all
        .map((each) => JSON.stringify(Object.entries(each).sort()))
        .sort()
        .join()
    await until(
      'the report',
      () => stored().value[0]?.isConfirmed === true && sorted(stored().value[0]?.containers) === sorted(containers),
    )
  }
  const states = async () => {
    const [project] = await trio.get<ProjectShape[]>('s1', '/v1/rollcall/projects')
    return project?.Services.flatMap(({ Containers }) => Containers.map(({ State }) => State)).join()
  }
  return { ...trio, stored, send, report, states }
}

describe('the report of project containers', () => {
  it('reaches every agent, makes no writes while 200 containers are idle, and is in snapshots', async () => {
    const { agent, report, send, during, stored } = await projectCluster()
    const containers = Array.from({ length: 200 }, (_, at) => reported(`web${at}`))
    await report(...containers)
    const { index } = stored()
    for (let round = 0; round < 20; round++) {
      await send(containers)
      await during(() => true, 5_000)
    }
    assert.equal(stored().index, index)
    assert.ok(![...agent('s1').view.clusterEvents().value].some(({ project }) => project !== undefined))
    await report(reported('web0', exited('stopped')))
    const copy = new Store()
    copy.restore((agent('s1').view as Store).snapshot())
    assert.deepEqual(copy.containerReports(), stored())
    assert.deepEqual([...copy.clusterEvents().value], [...agent('s1').view.clusterEvents().value])
  })

  it('makes events that name the container', async () => {
    const { report, get } = await projectCluster()
    await report(reported('db'))
    await report(reported('db', { health: 'unhealthy' }))
    await report(reported('db'))
    await report(reported('db', exited('killed', 137)))
    await report(reported('db', { since: 3_000, restarts: 1 }))
    await report(reported('db', exited('stopped')))
    await report(reported('db', { id: 'another' }))
    await report()
    const { Events } = await get<ClusterStatusShape>('s1', '/v1/rollcall/status')
    const happenings = [
      'became unhealthy',
      'became healthy again',
      'was killed — exit status 137',
      'was restarted by Docker',
      'stopped',
      'started',
      'was removed',
    ]
    assert.deepEqual(
      Events.map(({ Text }) => Text)
        .filter((text) => text.includes('db'))
        .reverse(),
      happenings.map((each) => `my_shop-db-1 on s2 ${each}`),
    )
  })

  it('is unknown when the host stops reporting, and is deleted when the host leaves the private network', async () => {
    const { report, during, until, states, problems, ask, stored } = await projectCluster()
    await report(reported('db'))
    await during(() => true, reportLease + 3_000)
    assert.deepEqual([await states(), await problems()], ['unknown', ['unreported/hosts/s2']])
    await report(reported('db'))
    assert.deepEqual([await states(), await problems()], ['running', []])
    await ask('s2', 'PUT', '/v1/agent/service/deregister/rollcall-network')
    await until('no report', () => stored().value.length === 0)
  })

  it('stays valid over a restart of the agent, but not over a reboot', async () => {
    const { report, agents, agent, settled, reboot, until, during, states, get } = await projectCluster()
    const restart = async (start: () => void) => {
      await settled(agents.stop('s2'))
      start()
      await until('a leader', () => servers.every((name) => agents.station(name).life?.agent?.leader()))
      await during(() => agent('s2').leader() !== '', 3_000)
    }
    await report(reported('db'))
    await restart(() => agents.start('s2'))
    assert.equal(await states(), 'running')
    await report(reported('db'))
    await restart(() => reboot('s2'))
    assert.equal(await states(), 'unknown')
    assert.deepEqual(await get('s2', path), { projects: ['my_shop'], containers: [reported('db')] })
  })

  it('is rejected with the invalid value, and is stored without unknown fields', async () => {
    const { ask, send, until, stored } = await projectCluster()
    for (const [changes, value] of [
      [{ state: 'asleep' }, 'asleep'],
      [{ urls: ['javascript:alert(1)'] }, 'javascript'],
      [{ project: 'My Shop' }, 'My Shop'],
    ] as const) {
      const { status, text } = await ask('s2', 'PUT', path, {
        projects: [],
        containers: [{ ...reported('db'), ...changes }],
      })
      assert.equal(status, 400)
      assertMentions(text, value)
    }
    await send([{ ...reported('db'), env: ['PASSWORD=hunter2'] } as ReportedContainer])
    await until('the report', () => stored().value.length > 0)
    assert.deepEqual(stored().value[0]?.containers, [reported('db')])
  })
})
