import assert from 'node:assert/strict'
import { Ledger } from '../../test/sim/agent-ledger.ts'
import { Agents } from '../../test/sim/agents.ts'
import { World } from '../../test/sim/world.ts'
import { Random } from '../io/random.ts'

describe('an agent that has no cluster yet', () => {
  it('reports the metadata of its node that it will register in the catalog', async () => {
    const world = new World(1)
    const fail = (error: Error) => assert.fail(error)
    const agents = new Agents({ world, ledger: new Ledger(), random: new Random(1), replica: {}, fail })
    agents.add('s1', { server: true, expect: 3 })
    agents.start('s1')
    await world.runWhile(() => agents.running().length === 0, 5_000, 10)
    let answer: { status: number; text: string } | undefined
    void agents.request('s1', 'GET', '/v1/agent/self', '', 5_000).then((given) => {
      answer = given
    })
    await world.runWhile(() => answer === undefined, 10_000, 10)
    assert.deepEqual(JSON.parse(answer!.text).Meta, { 'consul-network-segment': '', 'consul-version': '1.8.0' })
  })
})
