/** The results of `docker rollcall backup test`, in one key for each project. Field names are stored; never rename them. Pure. */
import { rfc3339Time } from '../../formats/go-time.ts'
import { ageText } from '../../lib/age.ts'
import { listed } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { fieldsOf, listOf, millisOf, shownReason, storedFields } from '../deployments.ts'
import type { BackupTestShape } from '../project-shapes.ts'

export const backupTestsPrefix = 'rollcall/deploy/backup-tests/'
export const backupTestsFormat = 1

export interface BackupTest {
  /** The URL of a further target, or '' for the backups on the hosts. */
  from: string
  /** When the test has ended. */
  at: Millis
  duration: Millis
  /** The time of the tested backup; 0 if the test has found none. */
  backupAt: Millis
  /** One line; '' if the test has passed. */
  failure: string
  /** The services whose command in `rollcall.backup.test` has succeeded. */
  commands: string[]
  /** The services whose health check has passed. */
  healthy: string[]
  /** The services without a health check that have kept running. */
  running: string[]
  /** The services with backups that the clone has left out. */
  untested?: string[]
}

/** The value of a project's key. */
export interface BackupTests {
  format: number
  /** The last result for each value of `from`, the newest first. */
  results: BackupTest[]
}

/** `x-rollcall.test-backups` in the record of a project. */
export interface TestInterval {
  interval: Millis
  /** When the setting was first deployed. */
  since: Millis
}

/** Any token that may deploy can write any value. Empty if the value is damaged or has a newer format. */
export function parseBackupTests(value: string): BackupTest[] {
  const { format, results } = storedFields(value)
  return listOf(format === backupTestsFormat ? results : [], 20, (result) => {
    const { from, at, duration, backupAt, failure, commands, healthy, running, untested } = fieldsOf(result)
    return {
      from: shownReason(from),
      at: millisOf(at),
      duration: millisOf(duration),
      backupAt: millisOf(backupAt),
      failure: typeof failure === 'string' ? shownReason(failure) : 'the result is damaged',
      commands: namesOf(commands),
      healthy: namesOf(healthy),
      running: namesOf(running),
      ...(untested !== undefined && { untested: namesOf(untested) }),
    }
  })
}

const namesOf = (value: unknown): string[] => listOf(value, 200, shownReason)

/** What a test has checked, such as "the test command of db; the health checks of db and web". */
export function checksText({ commands, healthy, running, untested = [] }: BackupTest): string {
  return [
    commands.length > 0 ? `the test ${commands.length > 1 ? 'commands' : 'command'} of ${listed(commands)}` : [],
    healthy.length > 0 ? `the health ${healthy.length > 1 ? 'checks' : 'check'} of ${listed(healthy)}` : [],
    running.length > 0 ? `the start of ${listed(running)}` : [],
    untested.length > 0 ? `not tested: ${listed(untested)}` : [],
  ]
    .flat()
    .join('; ')
}

export const placeText = (from: string): string => (from === '' ? 'on the hosts' : `at ${from}`)

export function backupTestShape(test: BackupTest): BackupTestShape {
  const timeText = (at: Millis): string => (at > 0 ? rfc3339Time(at) : '')
  return {
    From: test.from,
    At: timeText(test.at),
    DurationSeconds: Math.round(test.duration / 1000),
    BackupAt: timeText(test.backupAt),
    Checked: checksText(test),
    Failure: test.failure,
  }
}

/** Such as "shop on the hosts: passed at 2027-03-02T09:00:00Z after 42 seconds; checked the health check of db". */
export function backupTestText(project: string, test: BackupTestShape): string {
  const { From, At, DurationSeconds, Checked, Failure } = test
  const result = `${Failure ? 'failed' : 'passed'}${At && ` at ${At}`} after ${ageText(DurationSeconds * 1000)}`
  return `${project} ${placeText(From)}: ${result}${Checked && `; checked ${Checked}`}${Failure && `; cause: ${Failure}`}`
}
