/** How a snapshot of everything is taken and put back. */

import type { AgentApi } from '../../../agent/agent-api.ts'
import type { BackupState, OwnFacts } from '../../../diagnosis/own-facts.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type Html, html } from '../../html.ts'
import type { PageContext } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { duration } from '../../parts/durations.ts'
import type { ServersState } from './servers.ts'

/** The section on snapshots; undefined if the reader's token may not take one. */
export function backup(
  { hasLeader }: ServersState,
  { identity }: AgentApi,
  { access: { token }, isConfidential }: Pick<PageContext, 'access' | 'isConfidential'>,
  { backup: saved }: Pick<OwnFacts, 'backup'>,
): Html | undefined {
  if (token !== undefined && !token.authorizer.allows('acl', 'write', '')) return undefined
  const file = `rollcall-${identity.datacenter}.snap`
  const address = hasLeader ? '/v1/snapshot' : '/v1/snapshot?stale'
  const what = 'of all keys and values, services, sessions and prepared queries'
  const take =
    token === undefined
      ? html`<a href="${address}" download="${file}">Download a snapshot</a> ${what}.`
      : html`Save a snapshot ${what}, including ACL tokens: ${copyButton(`registry snapshot save ${hasLeader ? '' : '-stale '}${shellWord(file)}`)}`
  return html`<section><h2>Backup</h2><p>${take}</p>
${token !== undefined && download(address, file, isConfidential)}
<p>A snapshot can contain secrets, so store it securely.</p>${savedByItself(identity.name, saved?.())}
<p>Restoring a snapshot replaces the state on all servers, and discards everything written after the snapshot was taken. To restore, run: ${copyButton(`registry snapshot restore - <${shellWord(file)}`)}</p></section>`
}

/**
 * The form for `browser/snapshot-download.ts`. A snapshot has the secrets of all tokens, so the key of a sign-in must
 * not be enough for one. The field has no name: the form itself sends nothing.
 */
function download(address: string, file: string, isConfidential: boolean): Html {
  return html`<form class="tools scripted" id="snapshot" method="post" data-address="${address}" data-file="${file}"><input type="password" required placeholder="Token secret" aria-label="Re-enter your token secret" autocomplete="current-password"><button>Download a snapshot</button></form>
<p id="snapshot-outcome" role="status" data-own></p>${!isConfidential && html`<p class="scripted">This connection uses plain HTTP, so the secret and the snapshot can be read in transit.</p>`}`
}

function savedByItself(agent: string, state: BackupState | undefined): Html {
  if (state === undefined)
    return html`<p>${agent} does not save snapshots automatically. To schedule backups, set <code>backup.interval</code> on a server.</p>`
  const { every, last } = state
  const latest = last === undefined ? 'None has been saved yet' : html`The last snapshot was saved ${time(last, 'ago')}`
  return html`<p>${agent} saves a snapshot every ${duration(every)}. ${latest}.</p>`
}
