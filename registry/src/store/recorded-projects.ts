/**
 * Reads which projects are isolated clones, and how their backups were tested, from the keys that `docker rollcall` writes. Any token
 * that may deploy can write any value, so no field is trusted.
 */
import { fieldsOf, millisOf, projectRecordsPrefix, shownReason, storedFields } from '../api/deployments.ts'
import { type BackupTest, backupTestsPrefix, parseBackupTests, type TestInterval } from '../api/plugin/backup-tests.ts'
import { isProjectName } from '../api/projects.ts'
import type { Millis, NodeName } from '../model.ts'
import type { KeyReads } from './view.ts'

export interface RecordedProject {
  /** Only while the clone is isolated. */
  clone?: IsolatedClone | undefined
  /** Only while the project has backups, because no further test could end a problem otherwise. */
  backupTests?: { results: BackupTest[]; expected: TestInterval | undefined } | undefined
}

interface IsolatedClone {
  /** '' if the reader may not know the project. */
  source: string
  host: NodeName
  /** The time of the data; 0 while the clone is unfinished. */
  at: Millis
}

const decoder = new TextDecoder()

/** By name. Leaves out the projects about which there is nothing to tell. */
export function readRecordedProjects(view: KeyReads): Map<string, RecordedProject> {
  const projects = new Map<string, RecordedProject>()
  for (const { key, value } of view.kvWithPrefix(projectRecordsPrefix).value) {
    const name = key.slice(projectRecordsPrefix.length)
    const text = decoder.decode(value)
    const tests = view.kv(backupTestsPrefix + name).value
    // Parsing every record would slow down each status.
    if (!isProjectName(name) || (tests === undefined && !/"(clone|testBackups)"/.test(text))) continue
    const { clone, backups, testBackups } = storedFields(text)
    const { isIsolated, source, host, at } = fieldsOf(clone)
    if (isIsolated === true) {
      projects.set(name, { clone: { source: shownReason(source), host: shownReason(host), at: millisOf(at) } })
    } else if (Object.keys(fieldsOf(backups)).length > 0) {
      const results = parseBackupTests(decoder.decode(tests?.value))
      projects.set(name, { backupTests: { results, expected: testIntervalOf(testBackups) } })
    }
  }
  return projects
}

function testIntervalOf(stored: unknown): TestInterval | undefined {
  const { interval, since } = fieldsOf(stored)
  return millisOf(interval) > 0 ? { interval: millisOf(interval), since: millisOf(since) } : undefined
}
