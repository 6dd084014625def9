/** Which versions of Rollcall run, and what keeps the cluster from using the formats of the newest one: `docs/upgrade-and-recover.md`. */
import type { FormatStatus } from '../../../agent/agent-api.ts'
import { count, shortened } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'

/** @param status undefined while no server answers */
export function versions(status: FormatStatus | undefined): Html {
  return html`<section><h2>Versions</h2>${status === undefined ? html`<p>Not known yet: no server answers.</p>` : [builds(status), level(status)]}</section>`
}

function builds({ agents }: FormatStatus): Html {
  const groups = new Map<string, string[]>()
  for (const { build, name } of agents) groups.set(build, [...(groups.get(build) ?? []), name])
  const [only] = groups.keys()
  if (groups.size === 1)
    return html`<p>${agents.length === 1 ? 'The only agent runs' : `All ${agents.length} agents run`} Rollcall ${only || 'of an unknown version'}.</p>`
  const rows = [...groups].sort(([one], [other]) => (one < other ? 1 : -1))
  return html`<dl class="facts">${rows.map(
    ([build, names]) =>
      html`<dt>${build || 'unknown'}</dt><dd>${count(names.length, 'agent')}: ${shortened(names)}</dd>`,
  )}</dl>`
}

function level({ level, newest, obstacles }: FormatStatus): Html {
  if (level === newest)
    return html`<p class="soft">What they store and send each other is at level ${level}, the highest that they know.</p>`
  if (obstacles.length > 0)
    return html`<p>The cluster stays at level ${level} of ${newest}, so that all of them understand each other:</p>
<ul class="prose">${obstacles.map((blocker) => html`<li>${blocker}</li>`)}</ul>`
  return html`<p>All of them know level ${newest}. The cluster goes from level ${level} to it by itself after a day, or at once. From then on no agent can go back to an older version.</p>
<p>${copyButton('registry operator levels -raise')}</p>`
}
