/** Says what a removal means for the cluster, and asks for confirmation. */
import { isatty } from 'node:tty'
import { askCluster } from '../host/agent.ts'
import { say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import { readLine } from '../lib/prompt.ts'
import type { LeaveOptions } from './options.ts'

/** @returns the risk if the remaining servers could not go on, or if projects need the host */
export async function weighRemoval(agent: string, name: string, token: string): Promise<string> {
  let risk = ''
  const warn = (text: string, summary = text): void => {
    say(`warning: ${text}`)
    risk = summary
  }
  const deployments = await askCluster(agent, 'deployment-risk', { host: name }, token)
  if (deployments?.ok === false)
    warn(deployments.obstacle, `${name} has containers that "docker rollcall" has deployed`)
  const relay = await askCluster(agent, 'relay-risk', { host: name }, token)
  if (relay?.ok === false) warn(relay.obstacle)
  const quorum = await askCluster(agent, 'removal-risk', { host: name }, token)
  if (quorum?.ok) say(quorum.effect)
  else
    warn(
      quorum?.obstacle ??
        `the cluster has no leader, so the vote of ${name} cannot be removed, and the other servers would still count it towards the quorum`,
    )
  return risk
}

/** Without a terminal, a risk requires --yes. */
export function confirmRemoval({ isConfirmed, isDryRun }: LeaveOptions, question: string, risk = ''): void {
  if (isConfirmed || isDryRun) return
  if (isatty(0) && !/^y/i.test(readLine(`${question} [y/N] `).line)) fail('cancelled; nothing was changed')
  if (!isatty(0) && risk) fail(`${risk}. Nothing was changed; add --yes to continue anyway`)
}

export function sayJoinAddresses(name: string): void {
  say(
    `the other hosts do not need ${name} to find each other. However, a host whose JOIN_IP in compose/.env is the address of ${name} will log join`,
  )
  say(
    'errors, and cannot rejoin if it loses its data. On such a host, run "scripts/join.sh ADDRESS" with the address of a current member',
  )
}
