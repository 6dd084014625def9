import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { containerUsage, resourceSample } from '../../../test/resource-samples.ts'
import { sampleLease } from '../../api/resources.ts'
import { Unanswered } from '../../errors.ts'
import type { Member } from '../../model.ts'
import { parseSample } from './parse-sample.ts'
import { Resources } from './resources.ts'
import { SampleHistory } from './sample-history.ts'

const minute = 60_000

describe('the history of samples', () => {
  it("keeps each minute's highest reading for an hour, with gaps, and expires without samples", () => {
    const history = new SampleHistory()
    for (const [at, CPU] of [
      [0, 4],
      [1, 3],
      [1.5, 1],
      [1.7, null],
      [60, 2],
    ] as const)
      history.add(resourceSample({ CPU }), at * minute)
    assert.deepEqual(history.current(60 * minute)?.History.CPU, [3, ...Array(58).fill(null), 2])
    assert.equal(history.current(60 * minute + sampleLease), undefined)
  })

  it('continues for a recreated container, and forgets a removed container', () => {
    const readingsAfter = (absence: number) => {
      const history = new SampleHistory()
      history.add(resourceSample(), 0)
      for (const changes of [{ Containers: [] }, {}]) history.add(resourceSample(changes), absence)
      return history.current(absence)?.Containers[0]?.History.CPU.filter(Boolean).length
    }
    assert.deepEqual([readingsAfter(minute), readingsAfter(10 * minute)], [2, 1])
  })
})

describe("another host's resources", () => {
  function withPeer(request: () => Promise<unknown>, changes: Partial<Member> = {}, now = () => 0): Resources {
    const tags = { role: 'consul', dc: 'dc1', id: 'b', port: '8300' }
    const peer: Member = {
      name: 'b',
      address: { host: 'b', port: 8301 },
      status: 'alive',
      incarnation: 1,
      tags,
      ...changes,
    }
    return new Resources({
      clock: { now },
      rpc: { register() {}, request },
      node: 'a',
      datacenter: 'dc1',
      members: () => [peer],
    })
  }

  it('are missing for a stated reason', async () => {
    assert.equal(await withPeer(() => Promise.reject(new Unanswered('timeout'))).of('b'), 'unreachable')
    assert.equal(await withPeer(assert.fail, { status: 'failed' }).of('b'), 'unreachable')
    assert.equal(await withPeer(assert.fail, { tags: { role: 'node' } }).of('b'), 'client')
    assert.equal(await withPeer(assert.fail).of('B'), 'unknown')
  })

  it('are requested once in five seconds, however many clients ask', async () => {
    let [now, requests] = [0, 0]
    const resources = withPeer(
      () => Promise.reject(new Unanswered(`request ${++requests}`)),
      {},
      () => now,
    )
    for (; now < 10_000; now += 1_000) await Promise.all([resources.of('b'), resources.of('b')])
    assert.equal(requests, 2)
  })
})

describe('a malformed sample', () => {
  it('is refused with the field and the value', () => {
    const option = [containerUsage('db', { Name: '--help' })]
    for (const changes of [
      { CPU: -1 },
      { Cores: '2' },
      { Disks: [null] },
      { Volumes: undefined },
      { Containers: option },
    ])
      assert.throws(() => parseSample({ ...resourceSample(), ...changes }), matchSnapshot)
  })
})
