import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { simulatedCluster } from '../../../test/agent/simulated-cluster.ts'

describe('a member that is forced to leave', () => {
  it('has left, and is out of the catalog, as soon as it is found dead', async () => {
    const { agents, until, given, stores } = await simulatedCluster(1, 1)
    const { agent } = agents.station('s1').life!
    agents.down('c1', true)
    assert.equal(await given('an answer', agent.forceLeave('c1', false)), undefined)
    const status = () => agent.members('lan').find(({ name }) => name === 'c1')?.status
    await until('its leaving', () => status() === 'left', 5_000)
    await until('a catalog without it', () => stores().every((store) => store.node('c1').value === undefined), 2_000)
  })

  it('stays when it is alive, which is reported at once', async () => {
    const { world, agents, given, stores } = await simulatedCluster(2, 1)
    const { agent } = agents.station('s1').life!
    const from = world.now
    const linesBefore = world.lines.length
    assert.equal(await given('an answer', agent.forceLeave('c1', true)), 'stays')
    assert.equal(await given('an answer', agent.forceLeave('s1', true)), 'stays')
    assert.ok(world.now - from < 200, `${world.now - from} ms`)
    const warnings = world.lines.slice(linesBefore).flatMap((line) => line.split('[warn] serf: ')[1] ?? [])
    assert.equal(warnings.length, 2)
    matchSnapshot(warnings)
    await world.runFor(10_000)
    assert.ok(stores().every((store) => store.node('c1').value !== undefined))
  })

  it('is an error when there is no such member', async () => {
    const { agents } = await simulatedCluster(3, 1)
    const { agent } = agents.station('s1').life!
    await assert.rejects(agent.forceLeave('nobody', false), /No node found with name 'nobody'/)
  })
})
