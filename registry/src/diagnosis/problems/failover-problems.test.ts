import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { type Ownership, ownershipKey, ownershipText, stoppedReason } from '../../api/ownership.ts'
import { clusterStatusSteps } from '../cluster-status.ts'
import { whatIfSteps } from '../what-if.ts'

const now = Date.UTC(2026, 11, 31)
const minute = 60_000
const takeovers = [
  { from: 'host3', to: 'host2', at: now - minute, index: 1000, backupAt: now - 9 * minute, loss: 4.5 * minute },
]

function shop() {
  const reader = new PageReader()
  reader.node.options.clock.wall = () => now
  reader.report({ host2: [reported('db')], host3: [reported('web')] })
  const armed: Ownership = {
    ...{ serial: 1, plan: 'plan', epoch: 1, owner: 'host2', standby: 'host3', isExclusive: true, isArmed: true },
    ...{
      isSuspended: false,
      isStarting: false,
      isLossless: false,
      isReturn: false,
      reason: '',
      changedAt: 0,
      takeovers: [],
    },
  }
  const put = (text: string) => reader.node.request('PUT', `/v1/kv/${ownershipKey('my_shop', 'db')}`, text)
  const problems = () =>
    [...clusterStatusSteps(reader.api, reader.node.options)]
      .at(-1)!
      .Problems.filter(({ Title }) => /my_shop/.test(Title))
      .map(({ Title, Detail, Next }) => `${Title}. ${Detail} ${Next.Node}$ ${Next.Command}`)
  const after = async (changes: Partial<Ownership>, age = minute) => {
    await put(ownershipText({ ...armed, ...changes }, now - age))
    return problems()
  }
  return { reader, put, problems, after }
}

describe('the failover of services', () => {
  it('is no problem while the standby is armed, is just being prepared, or stands by for a stopped service', async () => {
    const { after, put, problems } = shop()
    assert.deepEqual(await after({}), [])
    assert.deepEqual(await after({ isArmed: false, reason: 'host3 is still preparing' }, 5000), [])
    assert.deepEqual(await after({ isArmed: false, isSuspended: true }), [])
    assert.deepEqual(await after({ isArmed: false, reason: stoppedReason }), [])
    for (const text of ['{', '{"format":1,"takeovers":null}', '{"format":2}']) {
      await put(text)
      assert.deepEqual(problems(), [])
    }
  })

  it('is no problem after its removal, while the key waits for an unreachable standby', async () => {
    const removed = { owner: '', standby: '', isArmed: false, isSuspended: true }
    assert.deepEqual(await shop().after(removed, 11 * minute), [])
  })

  it('reports a takeover with its loss, a missing standby, and a takeover that cannot happen', async () => {
    const { after } = shop()
    matchSnapshot([
      await after({ takeovers }),
      await after({ isArmed: false, reason: 'host3 does not respond' }),
      await after({ isArmed: false, isSuspended: true }, 11 * minute),
      await after({ reason: 'The newest backup on host3 is too old' }),
      await after({
        isArmed: false,
        isStarting: true,
        reason: 'host2 cannot start the service: port is already allocated',
      }),
    ])
  })

  it('hides the container of the former owner, and shows the standby and the takeover as text', async () => {
    const { reader, after } = shop()
    reader.report({ host3: [reported('web'), { ...reported('db'), id: 'abcdefabcdef' }] })
    await after({ takeovers, isArmed: false, reason: '<b>host3</b> is busy' })
    assertMentions(
      await reader.read('projects/my_shop'),
      'in 2 containers',
      '<b>host3</b> is busy',
      'db: host3 → host2',
    )
    assertMentions(await reader.read('events'), 'failover succeeded', 'up to 5 minutes were lost')
  })

  it('counts in what-if only while the standby is armed and would remain', async () => {
    const { reader, after } = shop()
    const failsOver = (...gone: string[]) =>
      [...whatIfSteps(reader.api, gone, now)]
        .at(-1)!
        .Consequences.some(({ Text }) => Text === 'my_shop-db would fail over to host3.')
    await after({})
    const results = [failsOver('host2'), failsOver('host2', 'host3')]
    await after({ isArmed: false })
    assert.deepEqual([...results, failsOver('host2')], [true, false, false])
  })
})
