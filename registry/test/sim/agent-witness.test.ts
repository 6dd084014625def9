/** Two servers and a witness. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { abandonedCheckId } from '../../src/api/abandoned-hosts.ts'
import { witnessKey, witnessMark } from '../../src/api/witnesses.ts'
import { openScene } from './agent-scene.ts'

/** The witness creates the cluster, as it does in the tunnel. */
async function start(seed = 1) {
  const joining = { server: true, expect: 0, joins: ['vps'] }
  const scene = openScene({ vps: { server: true, expect: 1, witness: true }, s1: joining, s2: joining }, { seed })
  const { agents, until, voters } = scene
  for (const name of ['vps', 's1', 's2']) agents.start(name)
  const untilServerLeads = (within: number) =>
    until('a server as the leader', () => agents.leader()?.witness === false && voters('vps') === 3, within)
  await untilServerLeads(60_000)
  const markOf = (name: string) => agents.station('s1').life!.store.kv(witnessKey(name)).value?.value.toString()
  return { ...scene, untilServerLeads, markOf }
}

describe('a witness', () => {
  it('leads only until the remaining server has caught up, whichever server is lost', async () => {
    let handovers = 0
    for (let seed = 1; seed <= byEffort(3, 40); seed++) {
      const { agents, world, put, said, untilServerLeads } = await start(seed)
      for (let round = 0; round < 2; round++) {
        const lost = agents.leader()!.name
        const other = lost === 's1' ? 's2' : 's1'
        const before = said(/is a witness, transferring/).length
        // Only the witness has the last write, and must therefore win the election.
        world.network.cut(lost, other)
        await put(`before-${round}`, lost)
        agents.down(lost, false)
        world.network.heal()
        await untilServerLeads(8000)
        handovers += said(/is a witness, transferring/).length - before
        await put(`after-${round}`, other)
        agents.start(lost)
        await world.runFor(20_000)
        assert.equal(agents.leader()?.name, other, `seed ${seed}`)
      }
    }
    assert.ok(handovers >= 6, `only ${handovers} handovers`)
  })

  it('delays no write while both servers run', async () => {
    const { agents, world, put } = await start()
    for (const server of ['s1', 's2']) world.network.clog(server, 'vps', Number.POSITIVE_INFINITY)
    await put('first', 's1')
    await put('second', 's2')
    assert.equal(agents.station('vps').life!.store.kv('second').value, undefined)
  })

  it('has a key that the leader restores, and is not taken for abandoned', async () => {
    const { agents, world, until, markOf } = await start()
    assert.equal(markOf('vps'), witnessMark)
    assert.equal(markOf('s1'), undefined)
    void agents.request('s1', 'DELETE', `/v1/kv/${witnessKey('vps')}`, '')
    void agents.request('vps', 'PUT', '/v1/agent/service/register', '{"Name":"web"}')
    await world.runFor(5000)
    assert.equal(markOf('vps'), witnessMark)
    const { services, checks } = agents.station('s1').life!.store.node('vps').value!
    assert.ok(services.some(({ name }) => name === 'web'))
    assert.ok(!checks.some(({ id }) => id === abandonedCheckId))

    agents.down('vps', false)
    await world.runFor(60_000)
    assert.equal(markOf('vps'), witnessMark)
    agents.station('vps').witness = false
    agents.start('vps')
    await until('the removal of the key', () => markOf('vps') === undefined, 30_000)
  })
})
