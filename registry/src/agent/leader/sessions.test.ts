/** The effect of a session's end on clients that wait for its keys, in whole agents. */
import assert from 'node:assert/strict'
import { simulatedCluster } from '../../../test/agent/simulated-cluster.ts'

describe('a lock-delay of a millisecond', () => {
  it('is over when a client sees that the key is free, at any agent', async () => {
    const { agents, until, put } = await simulatedCluster(1, 3)
    const begin = async (): Promise<string> =>
      (await put('s1', '/v1/session/create', '{"LockDelay": "1ms", "Behavior": "delete", "NodeChecks": []}')).ID
    for (const at of ['s1', 's2', 's3', 's2', 's1', 's3', 'c1']) {
      const [former, next] = [await begin(), await begin()]
      assert.equal(await put('s1', `/v1/kv/leader?acquire=${former}`, 'a'), true)
      const store = agents.station(at).life!.store
      await until('a held key', () => store.kv('leader').value?.session === former)
      const ending = put('s1', `/v1/session/destroy/${former}`)
      await until('a free key', () => store.kv('leader').value === undefined)
      assert.equal(await put(at, `/v1/kv/leader?acquire=${next}`, 'b'), true, `the first try at ${at}`)
      await ending
      await put('s1', `/v1/session/destroy/${next}`)
    }
  })

  it('leaves no mark', async () => {
    const { until, put, stores } = await simulatedCluster(2, 3)
    const { ID: id } = await put('s2', '/v1/session/create', '{"LockDelay": "1ms", "NodeChecks": []}')
    for (const key of ['a', 'b', 'c']) await put('s3', `/v1/kv/${key}?acquire=${id}`)
    await put('s2', `/v1/session/destroy/${id}`)
    await until('no marks', () => stores().every((store) => store.lockDelays().length === 0))
  })
})
