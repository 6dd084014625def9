import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { mounted } from '../../../test/reported-containers.ts'
import { failingFor, ownMirrored } from '../../../test/web/sample-mirror.ts'
import { minute, now, SampleSites } from '../../../test/web/sample-sites.ts'
import { recoveryService } from '../../api/backup-reports.ts'
import { type LossEffect, mirrorMethods, recoveryPromise, survivalAnswer } from '../../api/overview.ts'
import { overviewLines, standbyText } from '../../api/overview-text.ts'
import type { MirrorState } from '../../api/ownership.ts'
import { whatIfSteps } from '../what-if.ts'

/** The mirror reaches an age of 20 seconds. The newest backup is 10 minutes old, and the interval is 15 minutes. */
async function blog(mirror: Partial<MirrorState> = {}): Promise<SampleSites> {
  const sites = await SampleSites.create()
  sites.backUp('host3', { interval: 15 * minute, at: now - 10 * minute })
  await ownMirrored(sites, mirror)
  return sites
}

function lossOf(sites: SampleSites): Pick<LossEffect, 'DataLossSeconds' | 'FromMirror'> {
  const effects = sites.status().Overview!.HostLosses.flatMap(({ Effects }) => Effects)
  const { DataLossSeconds = Infinity, FromMirror } = effects.find(({ Subject }) => Subject === 'blog-db')!
  return { DataLossSeconds, ...(FromMirror && { FromMirror }) }
}

const answerOf = (sites: SampleSites): string => survivalAnswer(sites.status().Overview!).Text
const whatIf = (sites: SampleSites): string[] =>
  [...whatIfSteps(sites.api, ['host3'], now)]
    .at(-1)!
    .Consequences.flatMap(({ Status, Text }) => (Text.includes('fail over') ? `${Status}: ${Text}` : []))

describe('the possible loss of a unit with a mirror', () => {
  it('is the measured age in a power cut, and 15 seconds more for a host that is cut off', async () => {
    const sites = await blog()
    assert.deepEqual(recoveryPromise(sites.status().Overview!), {
      RecoverySeconds: 70,
      DataLossSeconds: 35,
      PowerCutLossSeconds: 20,
    })
    matchSnapshot([...overviewLines(sites.status()), ...whatIf(sites)])
  })

  it('is on the overview page', async () => {
    const sites = await blog()
    assertMentions(await sites.read(''), '20 seconds of writes (35 seconds if', '20 seconds (35 if cut off)')
  })

  it('is rounded up to minutes if it is long', async () => {
    assertMentions(answerOf(await blog({ loss: 110_000 })), '110 seconds of writes (3 minutes if')
  })

  it('needs no backup', async () => {
    const sites = await blog()
    for (const report of [{ at: 0, since: now }, { failure: 'the disk is full' }]) {
      sites.backUp('host3', report)
      assert.deepEqual(lossOf(sites), { DataLossSeconds: 35, FromMirror: true })
      assertMentions(whatIf(sites), '35 seconds')
    }
  })

  it('comes from the backups before the first round, and with the state of another epoch or standby', async () => {
    for (const mirror of [{ loss: 0 }, { epoch: 0 }, { standby: 'host1' }])
      assert.deepEqual(lossOf(await blog(mirror)), { DataLossSeconds: 900 })
  })

  it('allows for a mirror that is a little older than the backup, while the owner has measured no age', async () => {
    const sites = await blog({ loss: 0 })
    sites.backUp('host3', { interval: 15 * minute, at: now - 14 * minute })
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 960 })
  })

  it('grows while the rounds fail', async () => {
    const sites = await blog({ problem: failingFor(minute) })
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 95, FromMirror: true })
  })

  it('comes from the mirror if a backup is newer by less than two minutes', async () => {
    const sites = await blog({ problem: failingFor(11 * minute) })
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 695, FromMirror: true })
    assert.doesNotMatch(answerOf(sites), /restore/)
  })

  it('comes from the backups if a backup is newer by minutes, whose restore takes time', async () => {
    const sites = await blog({ problem: failingFor(13 * minute) })
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 900 })
    assertMentions(whatIf(sites), 'a backup that is now 10 minutes old', 'plus the time of a restore')
    matchSnapshot(overviewLines(sites.status()))
  })

  it('covers both copies while a long round leaves the choice open', async () => {
    const sites = await blog({ loss: 14 * minute })
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 855, FromMirror: true })
    assertMentions(overviewLines(sites.status()).join(' ').replace(/\s+/g, ' '), 'the mirror or a newer backup')
    assertMentions(answerOf(sites), 'plus the time of a restore')
  })

  it('is not changed by a repair, or by a failure with a future date', async () => {
    for (const problem of [{ ...failingFor(60 * minute), kind: 'repaired' as const }, failingFor(-minute)])
      assert.deepEqual(lossOf(await blog({ problem })), { DataLossSeconds: 35, FromMirror: true })
  })

  it("includes the long promise while the owner's recovery process does not report", async () => {
    const sites = await blog()
    sites.offer('host3', recoveryService, {}, 'critical')
    assert.deepEqual(lossOf(sites), { DataLossSeconds: 320, FromMirror: true })
    assert.match(answerOf(sites), /6 minutes of writes$/)
  })

  it('counts in the answer only if no service with backups may lose more', async () => {
    const sites = await blog({ loss: 55_000 })
    sites.run('host2', 'blog', 'worker', mounted('blog_queue'))
    sites.backUp('host2', { service: 'worker', target: 'host1', interval: 5 * minute })
    assertMentions(answerOf(sites), '5 minutes of writes')
    sites.backUp('host2', { service: 'worker', target: 'host1', interval: minute, at: now - 75_000 })
    assertMentions(answerOf(sites), '60 seconds of writes (70 seconds if')
  })

  it('is the greater figure alone in the reply of an agent that knows no other', async () => {
    const overview = (await blog()).status().Overview!
    for (const effect of overview.HostLosses.flatMap(({ Effects }) => Effects)) delete effect.PowerCutLossSeconds
    assert.match(survivalAnswer(overview).Text, /35 seconds of writes$/)
  })
})

describe('the data that waits for a standby', () => {
  const backlog = { bytes: 2.3e9, duration: 15 * minute }
  const lineOf = (sites: SampleSites) => sites.status().Overview!.Projects!.find(({ Name }) => Name === 'blog')!

  it('is beside the standby, in JSON, and on the pages', async () => {
    const sites = await blog({ backlog })
    assert.deepEqual(lineOf(sites).Backlog, { Bytes: 2.3e9, Seconds: 900 })
    assert.equal(standbyText(lineOf(sites)), 'host2, host1 (2.3 GB to send, about 15 minutes)')
    assertMentions(await sites.read('projects/blog'), '2.3 GB to send, about 15 minutes')
  })

  it('has no time before the owner has measured a rate', async () => {
    const sites = await blog()
    await ownMirrored(sites, { loss: 0, backlog: { bytes: 5e8 } }, { isArmed: false })
    assert.equal(standbyText(lineOf(sites)), 'host2, host1 (not ready: 500 MB to send)')
  })

  it('is left out if it is damaged or belongs to another epoch, and the unit keeps its standby', async () => {
    const damaged = [null, 'much', { bytes: -1 }, { bytes: '1' }, { bytes: 1, duration: null }]
    for (const mirror of [...damaged.map((each) => ({ backlog: each as never })), { backlog, epoch: 0 }])
      assert.equal(standbyText(lineOf(await blog(mirror))), 'host2, host1')
  })
})

describe('the method of a mirror', () => {
  const reason = 'the volume blog_data is on XFS'
  const mirrorOf = (sites: SampleSites) =>
    sites.status().Overview!.Projects!.find(({ Name }) => Name === 'blog')!.Mirror

  it('is in the status, in JSON and on the overview page, and a fallback is no problem', async () => {
    const sites = await blog({ method: { kind: 'reading', reason } })
    assert.deepEqual(mirrorOf(sites), { Method: 'reading', Reason: reason })
    assertMentions(overviewLines(sites.status(), { project: 'blog' }).join(' ').replace(/\s+/g, ' '), reason)
    assertMentions(await sites.read(''), reason)
    assert.deepEqual(sites.status().Problems, (await blog()).status().Problems)
  })

  it('is said once for the projects that share it', async () => {
    const overview = (await blog({ method: { kind: 'tracking' } })).status().Overview!
    const line = overview.Projects!.find(({ Name }) => Name === 'blog')!
    const reading = { ...line, Name: 'wiki', Mirror: { Method: 'reading', Reason: reason } } as const
    matchSnapshot(mirrorMethods({ ...overview, Projects: [line, { ...line, Name: 'shop' }, reading] }))
  })

  it('is left out if it is damaged or unknown, and the unit keeps its mirror', async () => {
    for (const method of [null, 'tracking', { kind: 'newer' }, { kind: 'reading' }, { kind: 'reading', reason: 1 }]) {
      const sites = await blog({ method: method as never })
      assert.equal(mirrorOf(sites), undefined)
      assert.deepEqual(lossOf(sites), { DataLossSeconds: 35, FromMirror: true })
    }
  })
})

describe('the age of a mirror', () => {
  it('is on the page of the project while rounds arrive', async () => {
    const sites = await blog()
    assertMentions(await sites.read('projects/blog'), 'up to 20 seconds old')
    await ownMirrored(sites, { problem: failingFor(minute) })
    assert.doesNotMatch(await sites.read('projects/blog'), /20 seconds/)
  })
})
