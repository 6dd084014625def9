/** Samples of resource use on their way from one host to another. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { resourceGaps } from '../../src/agent/resources/resources.ts'
import type { HostResources } from '../../src/api/resources.ts'
import { resourceSample } from '../resource-samples.ts'
import { cluster } from './server-trio.ts'

describe('a sample of resource use', () => {
  it('reaches another agent without a write', async () => {
    const { agent, ask, get, during } = await cluster()
    await during(() => true, 1_000)
    const { index } = agent('s1').view
    await ask('s2', 'PUT', '/v1/rollcall/resource-sample', resourceSample())
    const { Containers } = await get<HostResources>('s1', '/v1/rollcall/resources/s2')
    assert.deepEqual(Containers[0]?.History.CPU.slice(-2), [null, 0.25])
    assert.equal(agent('s1').view.index, index)
    const { status, text } = await ask('s1', 'GET', '/v1/rollcall/resources/s3')
    assert.equal(status, 404)
    assertMentions(text, 's3', resourceGaps.unsampled)
  })
})
