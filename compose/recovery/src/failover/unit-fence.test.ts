import assert from 'node:assert/strict'
import type { FailoverPlan } from 'rollcall-core/model/failover/failover-plan'
import type { UnitState } from '../host/failover-files.ts'
import { BackgroundSteps } from './background-steps.ts'
import type { FailoverContext } from './failover-context.ts'
import { batching } from './fence.ts'
import { UnitFence } from './unit-fence.ts'

const lease = 12_000

describe('the renewal of a fence', () => {
  let time: number
  let expiries: number[]
  let keepOpen: (until: number, macs?: string[]) => Promise<void>
  beforeEach(async () => {
    time = 0
    expiries = []
    const set = async (_unit: string, _addresses: string[], duration: number) => void expiries.push(time + duration)
    const context = { fences: { set }, clock: () => time, now: () => time } as unknown as FailoverContext
    const request = { NetworkingConfig: { EndpointsConfig: { shop: { IPAMConfig: { IPv4Address: '10.9.0.2' } } } } }
    const plan = { isExclusive: true, containers: [{ request }] } as unknown as FailoverPlan
    const steps = new BackgroundSteps(context, 'shop.db')
    const fence = new UnitFence(context, steps, plan, {} as UnitState)
    keepOpen = (until, macs = []) => {
      fence.keepOpen(until, macs)
      return steps.settled()
    }
    await keepOpen(lease)
  })

  it('serves three heartbeats, and reaches the end of the last lease', async () => {
    for (time = 1000; time <= 9000; time += 1000) await keepOpen(Math.min(time, 7000) + lease)
    assert.deepEqual(expiries, [12_000, 15_000, 18_000, 19_000])
  })

  it('does not delay a shorter lease, a long lease, or a new container', async () => {
    time = 1000
    await keepOpen(5000)
    await keepOpen(6000)
    await keepOpen(300_000)
    await keepOpen(300_000, ['02:00:00:00:00:01'])
    assert.deepEqual(expiries, [12_000, 5000, 6000, 300_000, 300_000])
  })
})

describe('the calls of nft', () => {
  it('are joined, and repeated one by one after a failure', async () => {
    const calls: string[] = []
    const run = batching(async (commands) => {
      calls.push(commands.join(' '))
      if (commands.includes('bad')) throw new Error('syntax error')
    })
    await Promise.all([run(['a']), run(['b'])])
    const results = await Promise.allSettled([run(['c']), run(['bad'])])
    assert.deepEqual(calls, ['a b', 'c bad', 'c', 'bad'])
    assert.deepEqual(
      results.map(({ status }) => status),
      ['fulfilled', 'rejected'],
    )
  })
})
