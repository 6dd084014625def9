/** The deployments, moves and drains of projects, with the images before and after. */

import {
  deploymentDetails,
  deploymentText,
  deploymentTone,
  hostsText,
  imageText,
} from '../../../api/deployment-text.ts'
import type { DeploymentShape, ImagePlacementShape } from '../../../api/deployments.ts'
import { projectAddress } from '../../../diagnosis/links.ts'
import { link, time } from '../../../diagnosis/phrase.ts'
import { capitalized, count } from '../../../lib/counts.ts'
import { mapSteps, type Steps } from '../../../lib/steps.ts'
import type { DeploymentRow } from '../../../store/deployments.ts'
import { type Html, html } from '../../html.ts'
import { eventMark } from '../../parts/event-list.ts'

const shownMax = 5

/** The whole history of one project. @param rows newest first */
export function* projectHistorySteps(rows: readonly DeploymentRow[]): Steps<Html | false> {
  const entries = yield* mapSteps(rows, (row) => entry(row, false))
  const earlier = entries.slice(shownMax)
  return (
    rows.length > 0 &&
    html`<h2>Deployments</h2>${list(entries.slice(0, shownMax))}
${earlier.length > 0 && html`<details class="more"><summary>${count(earlier.length, 'earlier deployment')}</summary>${list(earlier)}</details>`}`
  )
}

/** The latest entries of all projects. */
export const recentDeployments = (rows: readonly DeploymentRow[]): Html | false =>
  rows.length > 0 &&
  html`<h2>Recent deployments</h2>${list(rows.slice(0, shownMax).map((row) => entry(row, true)))}<p><a href="events?what=deployments">All deployments</a></p>`

const list = (entries: readonly Html[]): Html => html`<ul class="events deployments">${entries}</ul>`

function entry({ at, deployment }: DeploymentRow, namesProject: boolean): Html {
  const { Project, Reason } = deployment
  const text = deploymentText(deployment)
  return html`<li>${time(at)}${eventMark(deploymentTone(deployment))}<div>${namesProject ? [link(projectAddress(Project), Project), ': ', text] : capitalized(text)}
${Reason !== '' && html`<p>${Reason}</p>`}${changes(deployment)}</div></li>`
}

/** The command line lists all changes. */
const changesMax = 40

function changes(deployment: DeploymentShape): Html[] {
  const { Action, Changes, EndedAt } = deployment
  if (Action === 'failover') return deploymentDetails({ ...deployment, Reason: '' }).map((each) => html`<p>${each}</p>`)
  const shown = Changes.slice(0, changesMax).map(
    ({ Service, Before, After, Attempted }) =>
      html`<div class="change"><b>${Service}</b><dl>${images('Before', Before)}${Attempted.length > 0 && images('Attempted', Attempted)}${EndedAt !== '' && images('After', After)}</dl></div>`,
  )
  const rest = Changes.length - shown.length
  return rest === 0 ? shown : [...shown, html`<p>And ${count(rest, 'more service')}.</p>`]
}

const images = (title: string, all: readonly ImagePlacementShape[]): Html =>
  html`<dt>${title}</dt><dd>${all.length === 0 ? 'no container' : all.map(image)}</dd>`

const image = (each: ImagePlacementShape): Html =>
  html`<div><code>${imageText(each)}</code> on ${hostsText(each)}</div>`
