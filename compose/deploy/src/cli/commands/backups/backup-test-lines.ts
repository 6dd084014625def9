/** What `backup ls` says about the last tests of the backups. */
import { backupTestShape, backupTestText } from 'registry/backup-tests'
import { readTestResults } from '../../../resources/backups/test-results.ts'
import type { Resources } from '../../../resources/resources.ts'

/** Writes to standard error, because scripts read the tables from standard output. */
export async function logBackupTests(resources: Resources, projects: readonly string[]): Promise<void> {
  const results = await readTestResults(resources)
  const lines = projects.flatMap((project) =>
    (results.get(project) ?? []).map((test) => `Backup test of ${backupTestText(project, backupTestShape(test))}`),
  )
  if (lines.length > 0) resources.log(`\n${lines.join('\n')}`)
}
