/** The three answers at the top of the overview, each with the rows that it follows from. */
import {
  type Answer,
  backupsAnswer,
  hasManyProjects,
  lossAnswer,
  mirrorMethods,
  type OverviewShape,
  shownLosses,
  sitesAnswer,
  survivalAnswer,
  survivalCaveats,
  withoutTakeovers,
  worstFirst,
} from '../../../api/overview.ts'
import { hostLink, projectAddress } from '../../../diagnosis/links.ts'
import { link, time } from '../../../diagnosis/phrase.ts'
import { parseRfc3339 } from '../../../formats/go-time.ts'
import { capitalized } from '../../../lib/counts.ts'
import { type Content, type Html, html } from '../../html.ts'
import { siteLink } from '../projects/project-table.ts'
import { statusClass, statusMark } from '../projects/status-marks.ts'

interface Row extends Answer {
  id: string
  name: Content
  value?: Content
  notes: readonly string[]
}

/** Further rows are folded. */
const rowsMax = 4

export function answers(overview: OverviewShape): Html {
  const { Sites, Backups, Uncertainty } = overview
  const sites = Sites.map((site) => ({
    ...site,
    id: site.Name,
    name: siteLink(site.URL),
    notes: [capitalized(site.Text)],
  }))
  const results = shownLosses(overview).map((loss) => ({
    ...loss,
    ...lossAnswer(loss),
    Reasons: lossAnswer(hasManyProjects(overview) ? withoutTakeovers(loss) : loss).Reasons,
  }))
  const reachable = results.filter(({ Unreachable }) => !Unreachable)
  const shared = reachable[1]?.Reasons.filter((each) => reachable.every(({ Reasons }) => Reasons.includes(each))) ?? []
  const sharedNote = shared.length === 0 ? [] : [`In each case, ${shared.join('; ')}`]
  const losses = results.map((loss) => ({
    ...loss,
    id: loss.Host,
    name: hostLink(loss.Host),
    value: loss.Text,
    notes: loss.Reasons.filter((each) => !shared.includes(each)),
  }))
  const backups = Backups.map((backup) => ({
    ...backup,
    id: `${backup.Project}/${backup.Service}`,
    name: link(projectAddress(backup.Project), backup.Service),
    value: ago(backup.At),
    notes: [capitalized(backup.Text)],
  }))
  const lossNotes = [...sharedNote, ...mirrorMethods(overview), ...survivalCaveats(overview)]
  const siteHint = sites.length === 0 && Uncertainty === '' ? ['No service has a Traefik label with a Host rule'] : []
  return html`<div class="answers">
${section('sites', 'Sites', sitesAnswer(overview), sites, siteHint)}
${section('host-loss', 'If a host fails', survivalAnswer(overview), losses, lossNotes)}
${section('backups', 'Backups', backupsAnswer(overview), backups, [])}
</div>`
}

export function ago(text = ''): Content {
  const at = parseRfc3339(text)
  return at !== undefined && time(at, 'ago')
}

function section(
  id: string,
  title: string,
  { Status, Text, At }: Answer & { At?: string | undefined },
  rows: readonly Row[],
  notes: readonly string[],
): Html {
  const shown = rows.length <= rowsMax + 1 ? rows : worstFirst(rows).slice(0, rowsMax)
  const folded = rows.filter((row) => !shown.includes(row))
  return html`<section id="${id}" class="${statusClass(Status)}"><div><h2>${title}</h2><p class="verdict">${statusMark(Status)} <strong>${Text} ${ago(At)}</strong></p></div>
<div>${list(
    id,
    rows.filter((row) => shown.includes(row)),
  )}
${folded.length > 0 && html`<details><summary>${folded.length} more</summary>${list(id, folded)}</details>`}${notes.map((note) => html`<p>${note}.</p>`)}</div></section>`
}

function list(section: string, rows: readonly Row[]): Content {
  const item = ({ id, Status, name, value, notes }: Row): Html =>
    html`<li id="${section}/${encodeURIComponent(id)}">${statusMark(Status)} ${name} <span>${value}</span> ${notes.map((note) => html`<small>${note}</small> `)}</li>`
  return rows.length > 0 && html`<ul>${rows.map(item)}</ul>`
}
