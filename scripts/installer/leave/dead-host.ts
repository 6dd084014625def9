/** Removes the vote, the services and the tokens of a host that is permanently down. */
import { askCluster, sayWhatIf } from '../host/agent.ts'
import type { Installation } from '../host/installation.ts'
import { applyPhases, patiently, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import { phase } from '../lib/phases.ts'
import type { Answer } from '../lib/programs.ts'
import { wordsOf } from '../lib/text.ts'
import { within } from '../lib/waiting.ts'
import type { LeaveOptions } from './options.ts'
import { confirmRemoval, sayJoinAddresses, weighRemoval } from './risks.ts'

export async function removeDeadHost(host: Installation, agent: string, options: LeaveOptions): Promise<void> {
  const { name } = options
  const token = process.env.CONSUL_HTTP_TOKEN ?? ''
  const ask = (...args: string[]): Promise<Answer> => askCluster(agent, args, token)
  if (options.purges) fail(`--purge applies only to the local host; run scripts/leave.sh --purge on ${name}`)
  if (options.restoresDns)
    fail(`--restore-docker-dns does not apply to a host that is down; if ${name} is running, write ssh://${name}`)
  if (!agent || !(await askCluster(agent, ['answers'])).yes)
    fail('the agent on this host is not responding; run this script on another member of the cluster')
  if ((await ask('may', 'DELETE', '/v1/acl/token/00000000-0000-0000-0000-000000000001')).no)
    fail(
      `removing a host from a secured cluster requires the management token. Run: CONSUL_HTTP_TOKEN=… scripts/leave.sh ${name}`,
    )
  const found = await ask('find-host', name)
  if (!found.yes) fail('cannot remove a host while the cluster has no leader; see docs/guides/backup-and-recovery.md')
  const [state, ...details] = wordsOf(found.text)
  if (state === 'alive')
    fail(`${name} is still running; run scripts/leave.sh on that host, or "scripts/leave.sh ssh://${name}" here`)
  if (state === 'unknown') fail(`the cluster has no host named "${name}". Its hosts are: ${details.join(' ')}`)
  say(`${name} is down. Its vote, services and tokens will be removed from the cluster`)
  await sayWhatIf(agent, name, 'services locks', `without ${name}:`, token)
  confirmRemoval(options, `Remove ${name}?`, await weighRemoval(agent, name, token))

  async function removeVote(): Promise<void> {
    const { yes, text } = await ask('remove-server', ...details)
    if (!yes) fail(`cannot remove the vote of ${name} at the moment: ${text}`)
  }

  async function removeMember(): Promise<void> {
    let traces: string[] = []
    const isRemoved = within(30, async () => {
      const { yes, text } = await ask('remove-member', name)
      traces = wordsOf(text)
      return yes
    })
    if (await patiently(`waiting for ${name} to be removed`, isRemoved)) return
    const [kind, first = 'unknown', server = 'unknown', node = 'unknown'] = traces
    if (kind === 'tokens')
      fail(
        `${name} was removed, but its ${first} tokens were not, because the agent on this host is too old. Run scripts/upgrade.sh, then run this script again`,
      )
    fail(
      `${name} has not been removed completely (member status: ${first}, server ID: ${server}, in the catalog: ${node}). Run this script again`,
    )
  }

  const phases = [
    phase(`Remove the vote of ${name}`, removeVote, details[0] !== '-'),
    phase(`Remove the services and tokens of ${name}`, removeMember),
  ]
  await applyPhases(phases.flat(), options.isDryRun)
  if (options.isDryRun) return
  say(`${name} was removed from the cluster`)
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
