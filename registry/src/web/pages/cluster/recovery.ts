/** Recovery from lost servers, for the cluster's current state: the steps of `docs/upgrade-and-recover.md`. */

import { listed } from '../../../lib/counts.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import type { ServersState } from './servers.ts'

const container = 'rollcall-registry-1'

/** @param dataDirectory the data directory of this agent */
export function recoverySteps(state: ServersState, agent: string, dataDirectory: string): Html {
  const { servers, voters, agreeing, needed } = state
  const lost = servers.filter(({ isWell, votes }) => votes && !isWell).map(({ name }) => name)
  if (agreeing >= needed)
    return steps(
      html`<li><b>Wait some seconds.</b> ${agreeing} of ${voters} servers answer, which is enough to elect a leader.</li>
<li><b>It takes longer.</b> The servers do not reach each other at their server ports, or a disk is full: their logs say which. ${copyButton('registry monitor')}</li>`,
    )
  return steps(
    html`<li><b>Start ${listed(lost)} again.</b> As soon as ${needed} of the ${voters} servers run, everything goes on where it was: nothing that was acknowledged is lost. If they run, and <code>registry status</code> there names a leader, the fault is on ${agent}, and none of the following is needed.</li>
<li><b>Meanwhile, save what ${agent} knows.</b> ${copyButton('registry snapshot save -stale - >backup.snap')}</li>
<li><b>They cannot come back, since their disks are gone.</b> If one server is left, let it go on alone: stop its agent, then run this, which shows what it will do and asks. ${copyButton(`registry recover -data-dir ${shellWord(dataDirectory)}`)} On a host of <code>scripts/join.sh</code>, these two do both: ${copyButton(`docker stop ${container}`)}${copyButton(`docker run --rm -it --volumes-from ${container} --entrypoint registry rollcall/registry recover -data-dir=/data`)} Start the agent, and then others with empty data directories, which join it. What a lost server alone had acknowledged is lost with it.</li>
<li><b>Several servers are left.</b> Stop all of them and write the same <code>raft/peers.json</code> into their data directories; <code>raft/peers.info</code> beside it says how.</li>`,
  )
}

const steps = (items: Html) => html`<h2>What to do</h2><ol class="steps">${items}</ol>`

/** Advice on lost servers for a cluster that still works. */
export function lossAdvice({ servers }: ServersState): Html {
  const lost = servers.filter(({ isWell }) => !isWell).map(({ name }) => name)
  return html`<section><h2>${lost.length === 0 ? 'When a server is lost' : `What to do about ${listed(lost)}`}</h2><dl class="facts">
<dt>It comes back</dt><dd>Start it again, also at another address. It goes on where it was.</dd>
<dt>Its disk is gone</dt><dd>Start it with an empty data directory and <code>-retry-join</code>. It gets everything, and votes when it has been well for a while.</dd>
<dt>It stays away</dt><dd>Start another server, which takes its place. Until then the lost one may stay in this list, which costs nothing.</dd></dl></section>`
}
