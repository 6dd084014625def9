/** How a snapshot of everything is taken and put back. */
import type { AgentSurface } from '../../../agent/surface.ts'
import type { BackupState, OwnFacts } from '../../../diagnosis/own-facts.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { type Html, html } from '../../html.ts'
import type { PageAccess } from '../../page-access.ts'
import { copyButton } from '../../parts/copy.ts'
import { duration } from '../../parts/durations.ts'
import type { ServersState } from './servers.ts'

/** Undefined: the token of the reader may not have one. */
export function backup(
  { hasLeader }: ServersState,
  { identity }: AgentSurface,
  { token }: PageAccess,
  { backup: saved }: Pick<OwnFacts, 'backup'>,
): Html | undefined {
  if (token !== undefined && !token.authorizer.allows('acl', 'write', '')) return undefined
  const file = `rollcall-${identity.datacenter}.snap`
  const what = 'of all keys with their values, services, sessions and prepared queries, as they are at one moment'
  // The API takes the secret of a token, which the browser does not have.
  const take =
    token === undefined
      ? html`<a href="${hasLeader ? '/v1/snapshot' : '/v1/snapshot?stale'}" download="${file}">Download a snapshot</a> ${what}.`
      : html`This takes a snapshot ${what}, and of tokens: ${copyButton(`registry snapshot save ${hasLeader ? '' : '-stale '}${file}`)}`
  return html`<section><h2>Backup</h2><p>${take} Keep it as safe as the secrets in it.</p>
${savedByItself(identity.name, saved?.())}
<p>This puts it back, on all servers at once, and what was written since is gone: ${copyButton(`registry snapshot restore ${file}`)}</p></section>`
}

function savedByItself(agent: string, state: BackupState | undefined): Html {
  if (state === undefined)
    return html`<p>With <code>backup.interval</code>, servers save snapshots by themselves. ${agent} does not.</p>`
  const { every, last } = state
  const latest = last === undefined ? 'there is none yet' : html`the last one was made ${time(last, 'ago')}`
  return html`<p>${agent} saves one every ${duration(every)} by itself; ${latest}.</p>`
}
