/** Backups whose last `docker rollcall backup test` has failed, or is older than `x-rollcall.test-backups` allows. */
import { type BackupTest, placeText, type TestInterval } from '../../api/plugin/backup-tests.ts'
import { ageText } from '../../lib/age.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { Millis } from '../../model.ts'
import type { ClusterState } from '../cluster-state.ts'
import { projectAddress } from '../links.ts'
import { code, phrase, time } from '../phrase.ts'
import type { Problem } from './problem.ts'

/** The times come from the clock of the machine that has run the command. */
const clockTolerance: Millis = 3_600_000

export function backupTestProblems({ projects }: ClusterState, now: Millis): Problem[] {
  return projects.flatMap(({ name, backupTests }) => {
    const { results = [], expected } = backupTests ?? {}
    const failed = results.filter(({ failure }) => failure !== '')
    // The test that ends a failure also ends a delay.
    if (failed.length > 0) return failed.map((each) => failedTest(name, each, now))
    return expected ? overdueTest(name, results, expected, now) : []
  })
}

function about(project: string, from: string): Pick<Problem, 'topic' | 'project' | 'next'> {
  const command =
    from === ''
      ? `docker rollcall backup test ${project}`
      : `docker rollcall backup test ${project} --from ${shellWord(from)}`
  return { topic: 'services', project, next: { address: projectAddress(project), label: 'View project', command } }
}

function failedTest(project: string, { from, at, failure }: BackupTest, now: Millis): Problem {
  return {
    ...about(project, from),
    id: `failed-backup-test/${project}${from && `/${from}`}`,
    tone: 'bad',
    since: at > 0 && at <= now ? at : undefined,
    title: `The backup of ${project} ${placeText(from)} has failed its test`,
    detail: `A restore may fail in the same way: ${failure.replace(/[.:]$/, '')}. Fix the cause, and repeat the test.`,
  }
}

/** A test of any place counts, so that a single test of a further target does not have to be repeated forever. */
function overdueTest(project: string, results: readonly BackupTest[], expected: TestInterval, now: Millis): Problem[] {
  // A time in the future would hide the problem until that time.
  const credible = (at: Millis): Millis => (at > now + clockTolerance ? 0 : at)
  const testedAt = Math.max(0, ...results.map(({ at }) => credible(at)))
  const start = testedAt || credible(expected.since)
  const dueAt = start + expected.interval
  if (now <= dueAt) return []
  const untested = results.length > 0 ? 'The last result has a wrong date' : 'The backups have never been tested'
  const fact = testedAt > 0 ? phrase`The last test ended ${time(testedAt, 'ago')}` : untested
  return [
    {
      ...about(project, ''),
      id: `overdue-backup-test/${project}`,
      tone: 'warn',
      since: start > 0 ? dueAt : undefined,
      title: `The backup test of ${project} is overdue`,
      detail: phrase`${fact}, but ${code('x-rollcall.test-backups')} expects a test every ${ageText(expected.interval)}. Check the schedule that runs the test.`,
    },
  ]
}
