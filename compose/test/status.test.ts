import assert from 'node:assert/strict'
import { projectShapeSteps } from '../../registry/src/diagnosis/cluster-status.ts'
import { TenProjects } from '../../registry/test/web/ten-projects.ts'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { status } from '../deploy/src/cli/commands/status.ts'
import { ProjectBench } from './project-bench.ts'

describe('status with ten projects', () => {
  let bench: ProjectBench
  let cluster: TenProjects
  beforeEach(async () => {
    cluster = await TenProjects.create()
    bench = new ProjectBench()
    const { sites } = cluster
    Object.assign(bench.agent.client.operator, {
      status: async () => sites.status(),
      projects: async () => ({ value: [...projectShapeSteps(sites.api, sites.node.options.clock.wall())].at(-1) }),
    })
  })
  afterEach(() => bench.close())

  async function output(exitStatus: number, ...args: string[]): Promise<string> {
    assert.equal(await bench.run((opened, open) => status(opened, args, open(opened))), exitStatus, bench.log.join())
    return bench.log.join('\n')
  }

  function assertOneScreen(text: string): void {
    const lines = text.split('\n')
    matchSnapshot(text)
    assert.ok(lines.length <= 30, `${lines.length} lines`)
    assert.deepEqual(
      lines.filter(({ length }) => length > 100),
      [],
    )
  }

  it('fits 30 lines of 100 columns while all is well', async () => {
    assertOneScreen(await output(0))
  })

  it('fits 30 lines of 100 columns during a takeover', async () => {
    cluster.loseHost()
    assertOneScreen(await output(3))
  })

  it('fits 30 lines of 100 columns after a takeover', async () => {
    cluster.loseHost()
    await cluster.finishTakeovers()
    assertOneScreen(await output(3))
  })

  it('has the table of a lost host in the field Detail too', async () => {
    cluster.loseHost()
    const { Problems } = JSON.parse(await output(3, '--format', 'json'))
    assert.equal(Problems.length, 1)
    assert.equal(Problems[0].Next.Command, 'docker rollcall failover --from host2')
    for (const project of TenProjects.ofHost2) assertMentions(Problems[0].Detail, `${project}: failing over`)
  })

  it('names the host for a command that is not part of the plugin', async () => {
    cluster.sites.offer('host3', 'grafana', {}, 'critical')
    assertMentions(await output(3), '> on host1: registry services grafana')
  })

  it('advises the plugin in place of "registry projects"', async () => {
    cluster.loseHost()
    await cluster.finishTakeovers()
    cluster.sites.setServers({ host1: 'alive', host2: 'alive', host3: 'alive' })
    cluster.sites.register({ name: 'host2' })
    const text = await output(3)
    assertMentions(text, '5 projects have failed over from host2', '> docker rollcall ui')
    assert.doesNotMatch(text, /registry projects/)
  })
})
