import assert from 'node:assert/strict'
import { execSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { SingleNode } from '../../test/api/single-node.ts'
import type { Agent } from '../agent/agent.ts'
import { plainText } from '../diagnosis/plain-text.ts'
import { backupProblems } from '../diagnosis/problems/backup-problems.ts'
import { Backups } from './backups.ts'

const hour = 3_600_000

describe('an old backup that cannot be deleted', () => {
  it('holds up no other, and is a problem for as long as it is there', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-test-'))
    let now = Date.UTC(2026, 10, 22)
    const clock = { now: () => now, wall: () => now }
    const backups = new Backups({ agent: new SingleNode().api as Agent, io: { clock, log: () => {} } })
    const problemsAfter = async (time: number) => {
      now += time
      await backups.look()
      return backupProblems('golden', { backup: () => backups.state, clock })
    }
    try {
      // Root may delete every file, but no folder in that way.
      const stuck = join(folder, 'rollcall-dc1-golden-20200101T000000Z-e3c1a9d0.snap')
      mkdirSync(stuck)
      backups.configure({ folder, every: 24 * hour, keep: 1 })
      for (const time of [0, hour, 24 * hour]) {
        const [problem] = await problemsAfter(time)
        assert.equal(problem?.id, 'backup-undeleted')
        assertMentions(plainText(problem.detail), stuck)
        if (time === 0) matchSnapshot(problem.title)
        assert.equal(readdirSync(folder).length, 2)
      }
      execSync((await problemsAfter(0))[0]?.next.command ?? '')
      assert.deepEqual(await problemsAfter(60_000), [])
    } finally {
      await backups.close()
      rmSync(folder, { recursive: true })
    }
  })
})

describe('the backups of another server in a shared folder', () => {
  it('stay while it is away, also without a row in the catalog, until gossip forgets it', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-test-'))
    let now = Date.UTC(2026, 10, 22)
    const clock = { now: () => now, wall: () => now }
    let members: object[] = []
    const agent = Object.create(new SingleNode().api, { members: { value: () => members } }) as Agent
    const backups = new Backups({ agent, io: { clock, log: () => {} } })
    const theirs = 'rollcall-dc1-host2-20261101T000000Z-e3c1a9d0.snap'
    try {
      writeFileSync(join(folder, theirs), '')
      backups.configure({ folder, every: hour, keep: 1 })
      for (const status of ['failed', 'left', undefined]) {
        members = status === undefined ? [] : [{ name: 'host2', status }]
        now += hour
        await backups.look()
        assert.equal(readdirSync(folder).includes(theirs), status !== undefined, status)
      }
    } finally {
      await backups.close()
      rmSync(folder, { recursive: true })
    }
  })
})
