/** The protection of a cluster whose leader has a build that knows nothing of it, as happens in the middle of an upgrade. */
import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterSecurityParts } from '../../src/agent/security/security-setup.ts'
import { firstFormat } from '../../src/format-versions.ts'
import { Random } from '../../src/io/random.ts'
import { securityStages } from '../../src/store/cluster-security.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents } from './agents.ts'
import { World } from './world.ts'

const protection = {
  certificates: {
    newAuthority: async () => ({ certificate: '', privateKey: '' }),
  } as unknown as ClusterSecurityParts['certificates'],
  identity: undefined,
  founding: undefined,
  useTls: () => {},
  takesPlain: () => true,
}

describe('an agent whose leader has an older build', () => {
  it('says that the cluster is open, and what protection needs', async () => {
    const world = new World(1)
    const fail = (error: Error) => {
      throw error
    }
    // An agent without `protection` answers to others what one of an older build does.
    const access = (name: string) => (name === 'new' ? { protection } : {})
    const agents = new Agents({ world, ledger: new Ledger(), random: new Random(1), replica: {}, fail, access })
    agents.add('old', { server: true, expect: 1 })
    agents.add('new', { server: false, expect: 0 })
    for (const station of agents.stations.values()) {
      station.formatMax = firstFormat
      agents.start(station.name)
    }
    const agent = () => agents.station('new').life?.agent
    assert.ok(await world.runWhile(() => (agent()?.leader() ?? '') === '', 30_000, 50))
    const settled = async <T>(asked: Promise<T>): Promise<T> => {
      let done = false
      const end = () => {
        done = true
      }
      asked.then(end, end)
      assert.ok(await world.runWhile(() => !done, 15_000, 50))
      return asked
    }
    const status = await settled(agent()!.security.status())
    assert.deepEqual([status.stage, status.target, status.obstacles], [0, 0, []])
    await assert.rejects(
      settled(agent()!.security.protect(securityStages.tokens)),
      (error) => mentions(error, 1, 4, 'registry operator levels') && matchSnapshot(error),
    )
  })
})
