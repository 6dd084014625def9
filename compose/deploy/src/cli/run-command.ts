/** Runs the commands that work with a cluster. */

import { printError } from 'registrator/print'
import { during, lendTerminal } from 'rollcall-core/engine/activities'
import { hostTimeout } from 'rollcall-core/engine/host-timeout'
import { Hosts } from 'rollcall-core/engine/hosts'
import { requireSupportedHosts } from '../engine/supported-release.ts'
import { access } from './access/access-command.ts'
import { connect, disconnect } from './access/connect.ts'
import { accessTo } from './access/host-access.ts'
import { endKeptLogins } from './access/kept-logins.ts'
import { Logins } from './access/logins.ts'
import { openCluster } from './access/open-cluster.ts'
import { registryThrough } from './access/registry-client.ts'
import { serve } from './access/serve.ts'
import { pluginDirectory } from './access/settings.ts'
import { clone } from './clones/clone.ts'
import type { Command } from './command-table.ts'
import { abandon } from './commands/abandon.ts'
import { backup } from './commands/backup.ts'
import { compose, needsCluster, prepareCompose } from './commands/compose.ts'
import { drain, undrain } from './commands/drain.ts'
import { failover } from './commands/failover.ts'
import { forget } from './commands/forget.ts'
import { history } from './commands/history.ts'
import { hosts } from './commands/hosts.ts'
import { jobs } from './commands/jobs.ts'
import { move } from './commands/move.ts'
import { notify } from './commands/notify.ts'
import { plan } from './commands/plan.ts'
import { protect } from './commands/protect.ts'
import { prune } from './commands/prune.ts'
import { readmit } from './commands/readmit.ts'
import { restore } from './commands/restore.ts'
import { rollback } from './commands/rollback.ts'
import { status } from './commands/status.ts'
import { ui } from './commands/ui.ts'
import { showStatus } from './status-line.ts'

/** The commands that need nothing but an open cluster. */
export const clusterCommands = {
  status,
  plan,
  history,
  rollback,
  jobs,
  prune,
  notify,
  backup,
  restore,
  clone,
  failover,
  protect,
  move,
  hosts,
  drain,
  undrain,
  abandon,
  readmit,
  forget,
}

/** These commands start no work on the hosts, and help to get rid of an unsupported host. */
const commandsForAnyRelease: readonly Command[] = ['status', 'hosts', 'ui', 'abandon', 'readmit']

export function runCommand(command: Exclude<Command, 'version'>, args: string[]): Promise<number> {
  const { stderr, stdout, env } = process
  // The reader of a pipe, such as a pager, may use the terminal.
  const hasTerminal = stderr.isTTY && stdout.isTTY && env.TERM !== 'dumb' && command !== 'serve'
  const endStatus = hasTerminal ? showStatus(stderr, [stdout]) : undefined
  return dispatch(command, args).finally(endStatus)
}

async function dispatch(command: Exclude<Command, 'version'>, args: string[]): Promise<number> {
  const { env } = process
  // Reports an invalid value once, instead of as a failure of each host.
  hostTimeout()
  if (command === 'init' || command === 'host' || (command === 'access' && args[0] === 'rotate'))
    return (await import('./installation/host-command.ts')).runHostCommand(command, args)
  // ssh prompts on the terminal, whatever standard input is.
  const keptIn = command === 'connect' || command === 'disconnect' ? undefined : pluginDirectory(env)
  const logins = new Logins(process.stderr.isTTY, accessTo, keptIn)
  // An interrupted command exits at once.
  process.once('exit', () => logins.close())
  if (command === 'connect') endKeptLogins(pluginDirectory(env))
  if (command === 'connect') return connect(env, logins, args)
  if (command === 'disconnect') return disconnect(env, logins)
  if (command === 'serve') return serve(env)
  if (command === 'access') return access(env, logins, args)
  const prepared = command === 'compose' ? await prepareCompose(args) : undefined
  if (command === 'compose' && !needsCluster(args)) {
    const empty = { hosts: new Hosts([]), registry: registryThrough([], {}), log: printError, close: () => {} }
    return compose(empty, args, prepared)
  }
  const cluster = await during('Connecting to the hosts', () =>
    openCluster(env, logins, ['hosts', 'abandon', 'readmit'].includes(command)),
  )
  try {
    if (!commandsForAnyRelease.includes(command)) await requireSupportedHosts(cluster.hosts)
    if (command === 'compose') return await compose(cluster, args, prepared)
    if (command === 'ui') return await lendTerminal('exclusive', () => ui(cluster, args))
    return await clusterCommands[command](cluster, args)
  } finally {
    cluster.close()
  }
}
