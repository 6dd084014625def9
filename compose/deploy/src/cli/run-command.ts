/** Runs the commands that work with a cluster. */

import { printError } from 'registrator/print'
import { hostTimeout } from '../engine/host-timeout.ts'
import { Hosts } from '../engine/hosts.ts'
import { connect, disconnect } from './access/connect.ts'
import { Logins } from './access/logins.ts'
import { openCluster } from './access/open-cluster.ts'
import { registryThrough } from './access/registry-client.ts'
import { serve } from './access/serve.ts'
import type { Command } from './command-line.ts'
import { abandon } from './commands/abandon.ts'
import { backup } from './commands/backup.ts'
import { compose, needsCluster, prepareCompose } from './commands/compose.ts'
import { drain, undrain } from './commands/drain.ts'
import { failover } from './commands/failover.ts'
import { forget } from './commands/forget.ts'
import { history } from './commands/history.ts'
import { hosts } from './commands/hosts.ts'
import { move } from './commands/move.ts'
import { plan } from './commands/plan.ts'
import { protect } from './commands/protect.ts'
import { readmit } from './commands/readmit.ts'
import { restore } from './commands/restore.ts'
import { rollback } from './commands/rollback.ts'
import { status } from './commands/status.ts'
import { ui } from './commands/ui.ts'

export async function runCommand(command: Exclude<Command, 'version'>, args: string[]): Promise<number> {
  const { env } = process
  // Reports an invalid value once, instead of as a failure of each host.
  hostTimeout()
  // ssh prompts on the terminal, whatever standard input is.
  const logins = new Logins(process.stderr.isTTY)
  if (command === 'connect') return connect(env, logins, args)
  if (command === 'disconnect') return disconnect(env)
  if (command === 'serve') return serve(env)
  const prepared = command === 'compose' ? await prepareCompose(args) : undefined
  if (command === 'compose' && !needsCluster(args)) {
    const empty = { hosts: new Hosts([]), registry: registryThrough([], {}), log: printError, close: () => {} }
    return compose(empty, args, prepared)
  }
  const cluster = await openCluster(env, logins, ['hosts', 'abandon', 'readmit'].includes(command))
  try {
    if (command === 'compose') return await compose(cluster, args, prepared)
    return await {
      status,
      ui,
      plan,
      history,
      rollback,
      backup,
      restore,
      failover,
      protect,
      move,
      hosts,
      drain,
      undrain,
      abandon,
      readmit,
      forget,
    }[command](cluster, args)
  } finally {
    cluster.close()
  }
}
