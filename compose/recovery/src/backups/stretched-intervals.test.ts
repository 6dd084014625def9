import assert from 'node:assert/strict'
import fs from 'node:fs'
import { overdueAt } from 'registry/backup-reports'
import type { BackupJob } from 'rollcall-core/model/backups/recovery-plan'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import type { RecoveryContext } from '../host/context.ts'
import { RecoveryFiles } from '../host/recovery-files.ts'
import type { UploadTask } from '../tasks/backup-tasks.ts'
import { TaskHistory } from '../tasks/task-history.ts'
import { reportOf } from '../tasks/task-reports.ts'
import { dueRunsOf } from './due-runs.ts'
import { StretchedIntervals } from './stretched-intervals.ts'

const minute = 60_000

function uploadOf(service: string, changes: Partial<BackupJob> = {}): UploadTask {
  const job = { interval: 15 * minute, mayStretch: true, receiver: { name: 'host2' }, ...changes }
  return { project: 'shop', service, key: service, job, interval: job.interval, isFurtherTarget: false } as UploadTask
}

describe('the interval of backups that take ten minutes', () => {
  const db = uploadOf('db')
  const further = { ...db, key: 'further', isFurtherTarget: true }
  let root: string
  let time: number
  let history: TaskHistory
  let intervals: StretchedIntervals

  beforeEach(() => {
    root = fs.mkdtempSync('/dev/shm/stretched-intervals-')
    time = 1e12
    const context = { files: new RecoveryFiles(root), now: () => time, clock: () => time } as RecoveryContext
    history = new TaskHistory(context)
    intervals = new StretchedIntervals(context, history)
    intervals.uploads = [db, further]
    history.note(db.key, { at: time, duration: 10 * minute })
    history.note(further.key, { at: time, duration: 300 * minute })
  })
  afterEach(() => fs.rmSync(root, { recursive: true }))

  function confirmAfter(minutes: number, lossMax = 15 * minute): void {
    time += minutes * minute
    intervals.noteConfirmedRound('shop', 0, { lossMax, mirrorInterval: undefined })
  }
  const minutesOf = (task: UploadTask): number => intervals.stretched(task).interval / minute

  it('is 50 minutes for all targets while the mirror works', () => {
    confirmAfter(49)
    assert.equal(minutesOf(db), 50)
    assert.equal(intervals.holdsBack(db), true)
    assert.equal(intervals.holdsBack(further), true)
    matchSnapshot(intervals.noticesOf(db))
    confirmAfter(1)
    assert.equal(intervals.holdsBack(db), false)
    assert.equal(intervals.holdsBack(further), false)
  })

  for (const [event, happen] of [
    ['a round fails', () => intervals.noteMirrorFailure('shop')],
    ['the rounds stop', () => (time += 6 * minute)],
  ] as const)
    it(`ends when ${event}, and the backup that has waited is not overdue`, () => {
      confirmAfter(40)
      assert.equal(intervals.holdsBack(db), true)
      happen()
      assert.equal(intervals.holdsBack(db), false)
      assert.deepEqual(intervals.noticesOf(db), [])
      assert.ok(overdueAt(reportOf(intervals.stretched(db), history.stateOf(db.key))) > time + 10 * minute)
    })

  for (const [own, expected] of [
    [30, [30, 50, 80, 100]],
    [60, [50, 100]],
    [120, [100]],
  ] as const)
    it(`leaves a further target its own interval of ${own} minutes`, () => {
      const offSite = { ...further, target: 'off-site', interval: own * minute }
      intervals.uploads = [db, offSite]
      const times: number[] = []
      for (let minutes = 1; minutes <= 100; minutes++) {
        confirmAfter(1)
        const released = intervals.uploads.filter((task) => !intervals.holdsBack(task))
        const runs = dueRunsOf(released, history, time, (task) => intervals.extensionOf(task))
        const started = runs.flatMap(({ tasks }) => tasks)
        for (const { key } of started) history.record(key, time, '')
        if (started.includes(offSite)) times.push(minutes)
      }
      assert.deepEqual(times, expected)
      assert.equal(minutesOf(offSite), Math.max(own, 50))
      assert.deepEqual(intervals.noticesOf(offSite), [])
    })

  it('follows the shorter of the last two backups', () => {
    confirmAfter(1)
    const stretchedAfter = (minutes: number): number => {
      intervals.noteBackup(db, minutes * minute)
      return minutesOf(db)
    }
    assert.deepEqual([10, 10, 300, 12, 1].map(stretchedAfter), [15, 50, 50, 60, 15])
  })

  it('delays no retry', () => {
    confirmAfter(20)
    history.record(further.key, 0, 'no answer')
    assert.equal(intervals.holdsBack(further), false)
    assert.equal(intervals.holdsBack(db), true)
    history.record(db.key, 0, 'no answer')
    assert.equal(intervals.holdsBack(db), false)
  })

  it('stays if the user has set that interval for a service of the same moment', () => {
    intervals.uploads = [db, uploadOf('queue', { mayStretch: undefined })]
    confirmAfter(20)
    assert.equal(minutesOf(db), 15)
    assert.equal(intervals.holdsBack(db), false)
  })

  it('keeps the backups within a max-data-loss that they could keep so far', () => {
    confirmAfter(20, 60 * minute)
    assert.equal(minutesOf(db), 30)
  })
})
