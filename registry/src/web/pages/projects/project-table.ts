/** Projects as a table, a row each: name, state, hosts and sites. */
import { hostLink, projectAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { backupSummary } from './backup-list.ts'
import type { ProjectView } from './project-view.ts'
import { statusMark } from './status-marks.ts'

const hostsMax = 4
const sitesMax = 2

export function projectTable(projects: readonly ProjectView[]): Html {
  return html`<table class="projects"><thead><tr><th scope="col">Project</th><th scope="col">State</th><th scope="col">Hosts</th><th scope="col">Sites</th></tr></thead><tbody>${projects.map(row)}</tbody></table>`
}

function row({ shape, containers }: ProjectView): Html {
  const { Name, Status, Summary, Hosts, URLs } = shape
  const hosts =
    Hosts.length > hostsMax
      ? count(Hosts.length, 'host')
      : Hosts.map(({ Name }, at) => [at > 0 && ', ', hostLink(Name)])
  return html`<tr id="project-${Name}"><td><a class="go" href="${projectAddress(Name)}">${Name}</a></td><td>${statusMark(Status)} ${Summary}${backupSummary(shape)}</td>
<td class="soft">${count(containers.length, 'container')} on ${hosts}</td>
<td>${URLs.slice(0, sitesMax).map((url) => html`<div>${siteLink(url)}</div>`)}${URLs.length > sitesMax && html`<small>and ${URLs.length - sitesMax} more</small>`}</td></tr>`
}

/** The store accepts only HTTP and HTTPS URLs. */
export const siteLink = (url: string): Html =>
  html`<a class="site" href="${url}" rel="noreferrer">${url.replace(/^https:\/\//, '')}</a>`
