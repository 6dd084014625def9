/** Which versions of Rollcall run, and what keeps the cluster from using the formats of the newest one: `docs/guides/upgrade.md`. */
import type { FormatStatus } from '../../../agent/agent-api.ts'
import { count, shortened } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'

/** @param status undefined while no server answers */
export function versions(status: FormatStatus | undefined): Html {
  return html`<section><h2>Versions</h2>${status === undefined ? html`<p>Unknown: no server is responding.</p>` : [builds(status), level(status)]}</section>`
}

function builds({ agents }: FormatStatus): Html {
  const groups = new Map<string, string[]>()
  for (const { build, name } of agents) groups.set(build, [...(groups.get(build) ?? []), name])
  const [only] = groups.keys()
  if (groups.size === 1)
    return html`<p>${agents.length === 1 ? 'The agent runs' : `All ${agents.length} agents run`} Rollcall ${only || '(unknown version)'}.</p>`
  const rows = [...groups].sort(([one], [other]) => (one < other ? 1 : -1))
  return html`<dl class="facts">${rows.map(
    ([build, names]) =>
      html`<dt>${build || 'unknown'}</dt><dd>${count(names.length, 'agent')}: ${shortened(names)}</dd>`,
  )}</dl>`
}

function level({ level, newest, obstacles }: FormatStatus): Html {
  if (level === newest)
    return html`<p class="soft">The cluster uses data format level ${level}, the highest level that its agents support.</p>`
  if (obstacles.length > 0)
    return html`<p>The cluster remains at data format level ${level} of ${newest} for these reasons:</p>
<ul class="prose">${obstacles.map((blocker) => html`<li>${blocker}</li>`)}</ul>`
  return html`<p>All agents support data format level ${newest}. The cluster moves from level ${level} to level ${newest} automatically after a day. After that, you cannot roll back to an older version. To raise the level now, run:</p>
<p>${copyButton('registry operator levels -raise')}</p>`
}
