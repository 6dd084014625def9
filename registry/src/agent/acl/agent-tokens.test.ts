import assert from 'node:assert/strict'
import { SimulatedDisk } from '../../../test/sim/disk.ts'
import { Random } from '../../io/random.ts'
import { AgentTokens } from './agent-tokens.ts'

describe("the agent's own tokens", () => {
  const logged: string[] = []
  const log = (_level: string, _area: string, message: string) => logged.push(message)
  beforeEach(() => logged.splice(0))

  it('those set over HTTP count before those of the configuration, until that has another one', async () => {
    const tokens = AgentTokens.inMemory(log, { configured: { agent: 'a1', dns: 'd1' } })
    await tokens.set('agent', 'a2')
    tokens.configure({ agent: 'a1', dns: 'd2' })
    assert.deepEqual([tokens.get('agent'), tokens.get('dns'), tokens.get('default')], ['a2', 'd2', ''])
    tokens.configure({ agent: 'a3' })
    assert.deepEqual([tokens.get('agent'), tokens.get('dns')], ['a3', ''])
  })

  it('with persistence they survive a restart and a reload, and the log says that the file is without effect', async () => {
    const disk = new SimulatedDisk(new Random(1))
    const first = await AgentTokens.open({ disk: disk.open(), log })
    await first.set('agent', 'kept')
    await first.set('default', 'also')
    await first.set('default', '')
    const again = await AgentTokens.open(
      { disk: disk.open(), log },
      { configured: { agent: 'configured', default: 'd' } },
    )
    assert.deepEqual([again.get('agent'), again.get('default')], ['kept', ''])
    assert.deepEqual(logged, [
      '"agent" token present in both the configuration and persisted token store, using the persisted token',
    ])
    again.configure({ agent: 'another' })
    assert.equal(again.get('agent'), 'kept')
  })

  it('programs of `exec` never run with the management token, which the agent may use for itself', () => {
    const tokens = AgentTokens.inMemory(log, { management: 'm' })
    assert.deepEqual([tokens.forCatalogWrites, tokens.forRemoteExecution], ['m', ''])
    tokens.configure({ agent: 'a', default: 'd' })
    assert.deepEqual([tokens.forCatalogWrites, tokens.forRemoteExecution], ['a', 'a'])
    tokens.configure({ default: 'd' })
    assert.equal(tokens.forRemoteExecution, 'd')
  })

  it('others hear of each change', async () => {
    const tokens = AgentTokens.inMemory(log)
    let changes = 0
    tokens.subscribe(() => changes++)
    await tokens.set('dns', 'd')
    tokens.configure({})
    assert.equal(changes, 2)
  })

  it('uses the token that the cluster gives where nothing is configured, also for DNS', () => {
    const tokens = AgentTokens.inMemory(() => {}, { configured: { default: '', agent: '', dns: 'own' } })
    tokens.useHostToken('given')
    assert.deepEqual([tokens.get('agent'), tokens.get('dns'), tokens.get('default')], ['given', 'own', ''])
    assert.equal(tokens.forCatalogWrites, 'given')
  })
})
