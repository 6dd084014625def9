/** The results of `docker rollcall backup test`, in one key for each project. Field names are stored; never rename them. Pure. */
import { listed } from '../../lib/counts.ts'
import type { Millis } from '../../model.ts'
import { fieldsOf, listOf, shownReason, storedFields } from '../deployments.ts'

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
}

/** The value of a project's key. */
export interface BackupTests {
  format: number
  /** The last result for each value of `from`, the newest first. */
  results: BackupTest[]
}

/** Any token that may deploy can write any value. Empty if the value is damaged or has a newer format. */
export function parseBackupTests(value: string): BackupTest[] {
  const { format, results } = storedFields(value)
  return listOf(format === backupTestsFormat ? results : [], 20, (result) => {
    const { from, at, duration, backupAt, failure, commands, healthy, running } = fieldsOf(result)
    return {
      from: shownReason(from),
      at: millisOf(at),
      duration: millisOf(duration),
      backupAt: millisOf(backupAt),
      failure: typeof failure === 'string' ? shownReason(failure) : 'the result is damaged',
      commands: namesOf(commands),
      healthy: namesOf(healthy),
      running: namesOf(running),
    }
  })
}

const millisOf = (value: unknown): Millis => (typeof value === 'number' && value > 0 && value < 8e12 ? value : 0)
const namesOf = (value: unknown): string[] => listOf(value, 200, shownReason)

/** What a test has checked, such as "the test command of db; the health checks of db and web". */
export function checksText({ commands, healthy, running }: BackupTest): string {
  return [
    commands.length > 0 ? `the test ${commands.length > 1 ? 'commands' : 'command'} of ${listed(commands)}` : [],
    healthy.length > 0 ? `the health ${healthy.length > 1 ? 'checks' : 'check'} of ${listed(healthy)}` : [],
    running.length > 0 ? `the start of ${listed(running)}` : [],
  ]
    .flat()
    .join('; ')
}
