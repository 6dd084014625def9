/**
 * The programs that back up, restore and fail over services (docs/reference/backups.md and failover.md). Only the image rollcall/network includes them.
 * Each needs the host's root directory at /host. SOCKET is the path of Docker's socket on the host.
 *
 *   recovery.mjs run SOCKET      the recovery process
 *   recovery.mjs serve SOCKET    the plugin's helper, on standard input and output
 *   recovery.mjs update SOCKET   gives the container of the recovery process the current image, if the host has plans
 *   recovery.mjs shutdown        passes services to their standbys, because the host is shutting down
 */

import { once } from 'node:events'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { print, printError } from 'registrator/print'
import { oneLine } from 'registry/one-line'
import { findAgent } from '../engine/agent-container.ts'
import { Engine } from '../engine/engine.ts'
import { resolveBelow } from '../helper/files/examine.ts'
import { createHelper, type Helper, startHelper } from '../helper/helper-container.ts'
import { standardChannel } from '../helper/standard-channel.ts'
import { recoveryImage } from '../model/backups/recovery-plan.ts'
import { messageOf } from '../model/errors.ts'
import type { RecoveryContext } from './context.ts'
import { askProcess } from './control.ts'
import { kernelFences } from './failover/fence.ts'
import { openHeartbeatLink } from './failover/heartbeats.ts'
import { connectToAgent } from './local-agent.ts'
import { usableSpace } from './programs.ts'
import { removeRecoveryContainer, startRecoveryContainer } from './recovery-container.ts'
import { RecoveryFiles } from './recovery-files.ts'
import { RecoveryProcess } from './recovery-process.ts'
import { startRestServer } from './rest-server.ts'
import { ResticProgram } from './restic.ts'
import { serveRecovery } from './serve-recovery.ts'

const root = '/host'
const tickInterval = 250

async function main(): Promise<void> {
  const [command = '', socket] = process.argv.slice(2)
  if (command === 'shutdown') return askProcess({ files: new RecoveryFiles(root), host: 'this host' }, 'handOver')
  if (!['run', 'serve', 'update'].includes(command) || socket === undefined)
    throw new Error(
      `expected run, serve or update, and the path of Docker's socket; received "${process.argv.slice(2).join(' ')}"`,
    )
  // The container's root directory is read-only.
  process.env.TMPDIR = '/dev/shm'
  // restic sends this signal to the process that a stale lock names.
  process.on('SIGHUP', () => {})
  // The handlers of `exit` end a freeze.
  let recovery: RecoveryProcess | undefined
  for (const signal of ['SIGTERM', 'SIGINT'])
    process.on(signal, () => Promise.resolve(recovery?.failovers.prepareStop()).finally(() => process.exit(0)))
  const engine = new Engine('Docker', async () => {
    const connection = connect({ path: root + resolveBelow(root, socket).existing, allowHalfOpen: true })
    await once(connection, 'connect')
    return connection
  })
  const control = {
    start: () => startRecoveryContainer(engine, socket, needsFences(context.files)),
    stop: () => removeRecoveryContainer(engine),
    agent: () => connectToAgent(engine),
  }
  const context = await contextOf(engine, command === 'run')
  if (command === 'serve') return serveRecovery(standardChannel(), context, control)
  if (command === 'update') return context.files.projects().length > 0 ? control.start() : undefined
  recovery = new RecoveryProcess(context, control.agent)
  // The heartbeats cannot wait until the start has removed a large copy.
  setInterval(() => recovery.failovers.tick(), tickInterval)
  await recovery.start()
  await recovery.run()
}

/** Only a host with an exclusive service gives the process access to the host's network. */
function needsFences(files: RecoveryFiles): boolean {
  const isNeeded = (read: () => boolean | undefined): boolean => {
    try {
      return read() === true
    } catch {
      return true
    }
  }
  return (
    files.units('failovers').some((name) => isNeeded(() => files.failoverPlan(name)?.isExclusive)) ||
    files.units('roles').some((name) => isNeeded(() => files.unitState(name)?.hasFence))
  )
}

async function contextOf(engine: Engine, isProcess: boolean): Promise<RecoveryContext> {
  const files = new RecoveryFiles(root)
  // Compose removes the agent's container for a moment during an upgrade. Docker then restarts this process.
  const { name: host = '' } = (await findAgent(engine)) ?? {}
  if (host === '') throw new Error("this host has no container of Rollcall's agent. Run scripts/join.sh")
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  const address = addresses.find(({ internal, family }) => !internal && family === 'IPv4')?.address ?? '127.0.0.1'
  const startThawGuard = async (args: readonly string[]): Promise<Helper> => {
    const own = { name: host, address, engine }
    const id = await createHelper(own, {
      ...{ name: 'rollcall-thaw', image: recoveryImage, replacesPredecessor: true },
      program: ['bash', '/usr/local/lib/rollcall/thaw', ...args],
      Binds: [`/sys/fs/cgroup:${root}/sys/fs/cgroup`],
    })
    return startHelper(own, id)
  }
  return {
    ...{ host, address, root, engine, files, startRestServer, startThawGuard, usableSpace, now: Date.now },
    ...{ fences: kernelFences, openHeartbeatLink, clock: () => performance.now() },
    restic: new ResticProgram(isProcess ? { cache: `${files.directory}/cache`, isBackground: true } : {}),
    // The standard output of the helper belongs to the plugin.
    log: (level, message) =>
      isProcess && print(`${new Date().toISOString()} [${level.toUpperCase()}] ${oneLine(message)}`),
  }
}

main().then(
  () => process.exit(0),
  (error) => {
    printError(messageOf(error))
    process.exit(1)
  },
)
