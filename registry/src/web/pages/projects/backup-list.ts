/** The backups of a project's services. */
import type { ProjectBackupShape, ProjectShape } from '../../../api/project-shapes.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { shortened } from '../../../lib/counts.ts'
import { type Content, type Html, html } from '../../html.ts'
import { statusMark } from './status-marks.ts'

function ago(text: string, otherwise: string): Content {
  const at = parseRfc3339(text)
  return at === undefined ? otherwise : time(at, 'ago')
}

/** One line for the list of all projects: the services without a backup, or else the age of the oldest backup. */
export function backupSummary({ Services }: ProjectShape): Html | false {
  const missing = Services.filter(({ Backup }) => Backup?.At === '').map(({ Name }) => Name)
  const [oldest] = Services.flatMap(({ Backup }) => Backup?.At ?? []).sort()
  if (missing.length > 0) return html`<small>No backup of ${shortened(missing)}</small>`
  const noted = Services.filter(({ Backup }) => Backup?.Notices).map(({ Name }) => Name)
  if (noted.length > 0) return html`<small>The backup of ${shortened(noted)} needs attention</small>`
  return oldest !== undefined && html`<small>Backed up ${ago(oldest, '')}</small>`
}

export function backupList({ Services }: ProjectShape): Html | false {
  const rows = Services.flatMap(({ Name, Backup }) =>
    Backup
      ? html`<li><b>${Name}</b>: ${ago(Backup.At, 'no backup')}${details(Backup)}${Backup.Notices?.map(notice)}</li>`
      : [],
  )
  return rows.length > 0 && html`<h2>Backups</h2><ul class="why text">${rows}</ul>`
}

const notice = (text: string): Html => html`<div>${statusMark('warning')} ${text}.</div>`

function details({ Targets }: ProjectBackupShape): Content {
  if (Targets.length === 0)
    return html`. To make one every hour, add <code>backup: 1h</code> to <code>x-rollcall</code>.`
  return Targets.map(
    ({ Name, DataHost, At, VerifiedAt, OldestAt }) =>
      html`<div class="soft">${DataHost && `Data of ${DataHost}: `}${ago(At, 'none yet')} on ${Name}, ${VerifiedAt && 'verified '}${ago(VerifiedAt, 'not verified yet')}${OldestAt && html`. The oldest backup was ${ago(OldestAt, '')}`}</div>`,
  )
}
