/** The standbys of a project's services. */
import { backlogShapeText } from '../../../api/overview.ts'
import { lossDurationText } from '../../../api/ownership.ts'
import type { ProjectShape } from '../../../api/project-shapes.ts'
import { type Html, html } from '../../html.ts'

export function failoverList({ Services }: ProjectShape): Html | false {
  const rows = Services.flatMap(({ Name, Failover }) => {
    if (Failover === undefined) return []
    const { Exclusive, Standby, Armed, Reason, MirrorAgeSeconds = 0, Backlog } = Failover
    const text = Armed ? `${Standby} would take over` : 'no host would take over now'
    const mirror = MirrorAgeSeconds > 0 && ` The mirror is up to ${lossDurationText(MirrorAgeSeconds * 1000)} old.`
    const backlog = Backlog && ` The transfer to ${Standby} has ${backlogShapeText(Backlog)}.`
    return html`<li><b>${Name}</b>${Exclusive && ' (exclusive)'}: ${text}.${mirror}${Reason && ` ${Reason}.`}${backlog}</li>`
  })
  return rows.length > 0 && html`<h2>Failover</h2><ul class="why text">${rows}</ul>`
}
