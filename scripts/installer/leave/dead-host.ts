/** Removes the vote, the services and the tokens of a host that is permanently down. */
import { askCluster, sayWhatIf } from '../host/agent.ts'
import type { Installation } from '../host/installation.ts'
import { correctOwnJoinIp } from '../host/join-ip.ts'
import { applyPhases, patiently, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import { phase } from '../lib/phases.ts'
import type { Ask, Removal } from '../lib/questions.ts'
import { within } from '../lib/waiting.ts'
import type { LeaveOptions } from './options.ts'
import { confirmRemoval, sayJoinAddresses, weighRemoval } from './risks.ts'

export async function removeDeadHost(host: Installation, agent: string, options: LeaveOptions): Promise<void> {
  const { name } = options
  const token = process.env.CONSUL_HTTP_TOKEN ?? ''
  const ask: Ask = (question, args) => askCluster(agent, question, args, token)
  if (options.purges) fail(`--purge applies only to the local host; run scripts/leave.sh --purge on ${name}`)
  if (options.restoresDns)
    fail(`--restore-docker-dns does not apply to a host that is down; if ${name} is running, write ssh://${name}`)
  if (!agent || !(await askCluster(agent, 'answers', {})))
    fail('the agent on this host is not responding; run this script on another member of the cluster')
  const anyToken = '/v1/acl/token/00000000-0000-0000-0000-000000000001'
  if ((await ask('may', { method: 'DELETE', path: anyToken, isStrict: false })) === false)
    fail(
      `removing a host from a secured cluster requires the management token. Run: CONSUL_HTTP_TOKEN=… scripts/leave.sh ${name}`,
    )
  const found = await ask('find-host', { host: name })
  if (!found) fail('cannot remove a host while the cluster has no leader; see docs/guides/backup-and-recovery.md')
  if (found.state === 'alive')
    fail(`${name} is still running; run scripts/leave.sh on that host, or "scripts/leave.sh ssh://${name}" here`)
  if (found.state === 'unknown')
    fail(`the cluster has no host named "${name}". Its hosts are: ${found.members.join(', ')}`)
  say(`${name} is down. Its vote, services and tokens will be removed from the cluster`)
  await sayWhatIf(agent, name, ['services', 'locks'], `without ${name}:`, token)
  confirmRemoval(options, `Remove ${name}?`, await weighRemoval(agent, name, token))

  const { serverId } = found
  const phases = [
    serverId === undefined ? [] : phase(`Remove the vote of ${name}`, () => removeVote(ask, name, serverId)),
    phase(`Remove the services and tokens of ${name}`, () => removeMember(ask, name)),
  ]
  await applyPhases(phases.flat(), options.isDryRun)
  if (options.isDryRun) return
  say(`${name} was removed from the cluster`)
  await correctOwnJoinIp(host, [name])
  if (host.setting('ENTRY_HOOK_SETTINGS') === 'yes' || host.setting('ACME_DNS_CREDENTIALS') === 'yes')
    say(
      `if ${name} was an entry host, its disk still has the secrets of the entry hook or of DNS challenges; replace these secrets at your provider`,
    )
  if (host.isInTunnel)
    say(
      `a host that is removed from the tunnel needs a new join command to come back. To uninstall Rollcall, run scripts/leave.sh on ${name}`,
    )
  else
    say(
      `if ${name} starts again, it will rejoin automatically. To prevent that, run scripts/leave.sh on ${name}, or delete Rollcall's volumes there`,
    )
  sayJoinAddresses(name)
}

async function removeVote(ask: Ask, name: string, serverId: string): Promise<void> {
  const verdict = await ask('remove-server', { serverId })
  if (!verdict?.ok)
    fail(`cannot remove the vote of ${name} at the moment: ${verdict?.obstacle ?? 'the agent is not responding'}`)
}

async function removeMember(ask: Ask, name: string): Promise<void> {
  let removal: Removal | undefined
  const isRemoved = within(30, async () => {
    removal = await ask('remove-member', { host: name })
    return removal?.state === 'removed'
  })
  if (await patiently(`waiting for ${name} to be removed`, isRemoved)) return
  const traces = removal?.state === 'incomplete' ? removal.traces : undefined
  const details = traces
    ? `member status: ${traces.status}, server ID: ${traces.serverId ?? '-'}, in the catalog: ${traces.inCatalog}, tokens: ${traces.tokens}`
    : 'the agent is not responding'
  fail(`${name} has not been removed completely (${details}). Run this script again`)
}
