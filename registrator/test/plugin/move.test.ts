import assert from 'node:assert/strict'
import { Cluster } from '../../../registry/test/processes/cluster.ts'
import { mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { forget } from '../../src/plugin/commands/forget.ts'
import { move } from '../../src/plugin/commands/move.ts'
import { moveLabel } from '../../src/plugin/moves/move-record.ts'
import type { Step } from '../../src/plugin/moves/steps.ts'
import { resourcesOf } from '../../src/plugin/projects/resources.ts'
import { composeRequest, ProxyBench, project } from './proxy-bench.ts'

describe('an unfinished move', () => {
  const agents = new Cluster(1)
  const name = `${project}-db-1`
  const binds = ['rows:/data:rw']
  let bench: ProxyBench

  before(() => agents.begin())
  after(() => agents.end())
  beforeEach(async () => {
    await agents.host(1).http('DELETE', '/v1/kv/rollcall/deploy/?recurse')
    bench = new ProxyBench(`${agents.host(1).address}:8500`)
    await bench.up('db', { host: 'host2', binds })
  })
  afterEach(() => bench.close())

  async function run(command: typeof move, ...args: string[]): Promise<number> {
    const cluster = bench.cluster()
    const [{ log }, { isTTY }] = [console, process.stdin]
    console.log = cluster.log
    process.stdin.isTTY = false
    return command(cluster, [project, ...args], bench.withFiles(resourcesOf(cluster))).finally(() => {
      console.log = log
      process.stdin.isTTY = isTTY
      cluster.close()
    })
  }

  /** Leaves what a killed move from host2 leaves. */
  function interruptAt(step: Step, target = 'host3'): Promise<void> {
    const [, source, host3] = bench.engines
    if (target === 'host3') host3.create(name, composeRequest('db', { binds, labels: { [moveLabel]: 'ID' } }))
    const container = { id: source.containers[0]!.Id, name, service: 'db', number: 1, wasRunning: true }
    const containers = [{ ...container, restartPolicy: {}, ports: [] }]
    const record = { id: 'ID', service: 'db', source: 'host2', target, step, containers }
    return bench.command((_client, { deployments }) =>
      deployments.change(project, async ({ state }) => {
        state.record.services.db!.replicas[1] = target
        state.record.move = { ...record, items: [], volumes: ['rows'], paths: [] }
      }),
    )
  }

  it('keeps every other command from changing the project', async () => {
    await interruptAt('copying')
    const command = mentioning(`docker rollcall move ${project} db host3`)
    const { Id } = bench.engines[1].containers[0]!
    await assert.rejects(
      bench.command((client) => client.call('POST', `/containers/${Id}/start`)),
      command,
    )
    await assert.rejects(bench.up('web'), command)
    await assert.rejects(run(move, 'db', 'host1'), command)
    await assert.rejects(run(forget), matchSnapshot)
  })

  it('stays unfinished while the source is unreachable, and then ends with the data recorded on the target', async () => {
    await interruptAt('retiring')
    bench.engines[1].isDown = true
    await assert.rejects(run(move, 'db', 'host3'), mentioning('host2', 'unreachable', 'abandon'))
    bench.engines[1].isDown = false
    assert.equal(await run(move, 'db', 'host3'), 0)
    assert.deepEqual(bench.hostsOf('db'), ['host3'])
    await bench.down()
    await assert.rejects(bench.up('db', { host: 'host2', binds }), mentioning('rows', 'host3'))
  })

  it('is undone if its target has left the cluster', async () => {
    await interruptAt('preparing', 'host4')
    await assert.rejects(run(move, 'db', 'host4'), mentioning('host4', 'host1, host2, host3'))
    await bench.down()
    await bench.up('db', { binds })
    assert.deepEqual(bench.hostsOf('db'), ['host2'])
  })
})
