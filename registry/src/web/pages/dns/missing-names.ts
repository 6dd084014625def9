/** The unknown names that programs asked for, in the words of `registry dns`. */
import type { ClusterState } from '../../../diagnosis/cluster-state.ts'
import { address, projectAddress } from '../../../diagnosis/links.ts'
import { listedMissingNames } from '../../../diagnosis/missing-names.ts'
import { type Html, html } from '../../html.ts'

export function askedInVain(state: ClusterState): Html | undefined {
  const names = listedMissingNames(state)
  if (names.length === 0) return undefined
  return html`<h2>Failed queries</h2><ul class="why prose">${names.map(
    ({ name, project, why, asked }) =>
      html`<li>${project === undefined ? html`<a href="${address('dns', { name })}">${name}</a>` : html`${name} in the project <a href="${projectAddress(project)}">${project}</a>`}: ${why()} ${asked}</li>`,
  )}</ul>`
}
