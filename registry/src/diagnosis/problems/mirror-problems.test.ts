import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { failingFor, ownMirrored } from '../../../test/web/sample-mirror.ts'
import { minute, now, SampleSites } from '../../../test/web/sample-sites.ts'
import {
  type MirrorProblem,
  type MirrorState,
  noDataReason,
  type Ownership,
  stoppedReason,
} from '../../api/ownership.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { reportedProblems } from './reported-problems.ts'

const replaced: MirrorProblem = { kind: 'replaced', text: 'the volume blog_data is another directory', since: now }
const repaired: MirrorProblem = { kind: 'repaired', text: '1 file of the volume blog_data differed', since: now }
const disarmed = { isArmed: false, reason: 'The data on host2 is too old' }

/** @param age the time since the key was written */
async function blog(mirror: Partial<MirrorState>, changes: Partial<Ownership> = {}, age = 0): Promise<SampleSites> {
  const sites = await SampleSites.create()
  await ownMirrored(sites, mirror, changes)
  sites.node.options.clock.wall = () => now + age
  return sites
}

const alerts = ({ api, node }: SampleSites) =>
  reportedProblems(api, completed(clusterStateSteps(api)), node.options).cluster
const kinds = (sites: SampleSites): string[] => alerts(sites).map(({ id, status }) => `${status} ${id.split('/')[0]}`)
const texts = (sites: SampleSites): string[] =>
  sites.status().Problems.map(({ Title, Detail, Next }) => `${Title}. ${Detail} ${Next.Node}$ ${Next.Command}`)

describe('replaced data', () => {
  it('is critical at once, and names the commands that accept and undo the change', async () => {
    const sites = await blog({ problem: replaced }, disarmed)
    assert.deepEqual(kinds(sites), ['critical replaced-data-project'])
    matchSnapshot(texts(sites))
  })

  it('takes the place of the missing standby', async () => {
    assert.deepEqual(kinds(await blog({ problem: replaced }, disarmed, minute)), ['critical replaced-data-project'])
  })

  it('is no problem in a later epoch', async () => {
    assert.deepEqual(kinds(await blog({ problem: replaced }, { epoch: 2 })), [])
  })

  it("shows the host's words as text, without secrets, and keeps the commands in the alert", async () => {
    const text = `<b>data</b> \u0007 https://user:hunter2@example.com ${'long '.repeat(300)}`
    const sites = await blog({ problem: { ...replaced, text } }, disarmed)
    const { detail } = alerts(sites)[0]!
    assertMentions(detail, 'protect --accept-data blog', 'restore blog --at TIME')
    assert.doesNotMatch(detail, /hunter2|\p{Cc}/u)
    assertMentions(await sites.read('projects/blog'), '<b>data</b>')
  })
})

describe('failing rounds', () => {
  it('are a warning after three minutes', async () => {
    assert.deepEqual(kinds(await blog({ problem: failingFor(3 * minute - 1) })), [])
    const sites = await blog({ problem: failingFor(3 * minute) })
    assert.deepEqual(kinds(sites), ['warning mirror-project'])
    matchSnapshot(texts(sites))
  })

  it('say how much data waits, as a missing standby does', async () => {
    const mirror = { problem: failingFor(20 * minute), backlog: { bytes: 2.3e9, duration: 15 * minute } }
    for (const changes of [{}, disarmed])
      assertMentions(texts(await blog(mirror, changes)), '2.3 GB to send, about 15 minutes')
  })

  it('are no problem while the unit is stopped or being updated', async () => {
    for (const changes of [{ reason: stoppedReason }, { isSuspended: true }])
      assert.deepEqual(kinds(await blog({ problem: failingFor(20 * minute) }, { isArmed: false, ...changes })), [])
  })

  it('are no problem of their own while the standby is unreachable', async () => {
    const sites = await blog({ problem: failingFor(4 * minute) })
    sites.fail('host2')
    assert.doesNotMatch(kinds(sites).join(), /mirror/)
  })

  it('explain a missing standby, even if the owner has just written the key', async () => {
    const sites = await blog({ problem: failingFor(20 * minute) }, disarmed)
    assert.deepEqual(kinds(sites), ['warning standby-project'])
    matchSnapshot(texts(sites))
  })
})

describe('a mirror', () => {
  it('has a warning after a repair', async () => {
    const sites = await blog({ problem: repaired })
    assert.deepEqual(kinds(sites), ['warning repaired-mirror-project'])
    matchSnapshot(texts(sites))
  })

  it('does not hide a missing standby behind a repair', async () => {
    const sites = await blog({ problem: repaired }, disarmed, minute)
    assert.deepEqual(kinds(sites), ['warning standby-project', 'warning repaired-mirror-project'])
  })

  it('has five minutes for its first round, as a standby of 0.8.0 has for its first backup', async () => {
    for (const reason of [noDataReason('host2'), 'host2 has not received a backup yet']) {
      const waiting = { isArmed: false, reason }
      assert.deepEqual(kinds(await blog({ loss: 0 }, waiting, 5 * minute - 1)), [])
      assert.deepEqual(kinds(await blog({ loss: 0 }, waiting, 5 * minute)), ['warning standby-project'])
    }
  })

  it('would remain if the owner has the only backup', async () => {
    const sites = await blog({})
    sites.backUp('host3', { target: 'host3' })
    assertMentions(texts(sites), 'only the mirror on host2 remains')
  })
})

describe('a handover that has lost writes', () => {
  const lostWrites = { text: 'the old data in /srv/rows.rollcall-moved differs at /table (changed)', since: now }
  const takeovers = [{ from: 'host2', to: 'host3', at: now, index: 1000, backupAt: now, loss: 0, lostWrites }]

  it('is critical at once, and names the files and their place', async () => {
    const sites = await blog({}, { takeovers })
    assert.deepEqual(kinds(sites), ['critical lost-writes-project'])
    matchSnapshot(texts(sites))
    assert.doesNotMatch(await sites.read('projects/blog'), /No data was lost/)
  })

  it('is shown for a week at most', async () => {
    const isShown = async (days: number) =>
      /lost-writes/.test(`${kinds(await blog({}, { takeovers }, days * 1440 * minute))}`)
    assert.equal(await isShown(7), true)
    assert.equal(await isShown(8), false)
  })
})

describe('the alert after a takeover from a mirror', () => {
  const takeover = { from: 'host2', to: 'host3', at: now, index: 1000, backupAt: now - 2 * minute }

  it('gives the loss in seconds, and mentions no backup', async () => {
    const [alert] = alerts(await blog({}, { takeovers: [{ ...takeover, loss: 27_300 }] }))
    assertMentions(alert!.detail, '28 seconds', 'host2 keeps its data')
    assert.doesNotMatch(alert!.title + alert!.detail, /backup/)
  })

  it('gives the loss of a power cut first', async () => {
    const [alert] = alerts(await blog({}, { takeovers: [{ ...takeover, loss: 16_300, powerCutLoss: 2550 }] }))
    assertMentions(alert!.detail, /3 seconds .*17 seconds if the host was only cut off/)
  })

  it('mentions no kept data if the former host has been replaced under its name', async () => {
    const [alert] = alerts(await blog({}, { takeovers: [{ ...takeover, index: 1, loss: 27_300 }] }))
    matchSnapshot(alert!.detail)
  })

  it('is not sent after a handover, which is no problem either', async () => {
    for (const backupAt of [takeover.backupAt, 0]) {
      const sites = await blog({}, { takeovers: [{ ...takeover, backupAt, loss: 0 }] })
      assert.deepEqual(alerts(sites), [])
      assert.deepEqual(sites.status().Problems, [])
    }
  })
})
