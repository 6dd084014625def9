/** Many containers over Docker's real wire; `test/bench/registrator-many.ts` measures the same with whole processes. */
import assert from 'node:assert/strict'
import { Client } from 'registry/client'
import { AgentDouble } from '../../test/double/agent.ts'
import { until } from '../../test/until.ts'
import { dockerEngine } from '../src/docker/docker.ts'
import { parseOptions } from '../src/options.ts'
import { Registrator } from '../src/sync/registrator.ts'
import { ManyContainersDouble } from './many-containers-double.ts'

describe('many containers', () => {
  it('cost one write each and few questions, at boot, in a burst, and when they end', async () => {
    const docker = new ManyContainersDouble()
    await docker.start()
    const agent = new AgentDouble()
    const parsed = parseOptions(['consul://'], {})
    assert.ok(parsed.kind === 'run')
    const { rules, id } = parsed.options
    const registrator = new Registrator({
      engine: dockerEngine(`unix://${docker.socket}`),
      client: new Client({ base: 'http://agent:8500', fetch: agent.fetch }),
      rules,
      hostname: 'host',
      isAgentLocal: true,
      id,
      adopt: false,
      reconcileInterval: 3000,
      resync: 0,
      ttlRefresh: 0,
      random: { fraction: () => 0.5 },
      log: () => {},
      clock: () => performance.now(),
      wallClock: Date.now,
      dryRun: false,
      fetchPage: async () => '',
    })
    const registered = (count: number) =>
      until(`${count} are registered`, () => Object.keys(agent.services).length === count)
    try {
      for (let at = 0; at < 100; at++) docker.begin(at)
      registrator.tick(performance.now())
      await registered(100)
      for (let at = 100; at < 150; at++) docker.begin(at)
      await registered(150)
      // Once for the list, and once when the event comes later than that.
      assert.ok(docker.inspected <= 300, `${docker.inspected} questions`)
      for (let at = 0; at < 150; at++) docker.end(at)
      await registered(0)
      assert.equal(agent.writes.length, 300)
    } finally {
      await registrator.stop({ deregister: false })
      await docker.stop()
    }
  })
})
