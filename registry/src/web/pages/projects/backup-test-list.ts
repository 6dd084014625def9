/** The results of the last tests of a project's backups. */
import { placeText } from '../../../api/plugin/backup-tests.ts'
import type { BackupTestShape, ProjectShape } from '../../../api/project-shapes.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { ageText } from '../../../lib/age.ts'
import { type Html, html } from '../../html.ts'
import { statusMark } from './status-marks.ts'

export function backupTestList({ BackupTests }: ProjectShape): Html | undefined {
  return BackupTests && html`<h2>Backup tests</h2><ul class="why text">${BackupTests.map(row)}</ul>`
}

function row({ From, At, DurationSeconds, Checked, Failure }: BackupTestShape): Html {
  const at = parseRfc3339(At)
  return html`<li>${statusMark(Failure ? 'critical' : 'passing')} The backup ${placeText(From)} ${Failure ? 'failed' : 'passed'} its test ${at !== undefined && time(at)}, after ${ageText(DurationSeconds * 1000)}.
${Failure && html`<div>${Failure}</div>`}${Checked && html`<div class="soft">Checked: ${Checked}.</div>`}</li>`
}
