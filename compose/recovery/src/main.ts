/**
 * The programs that back up, restore and fail over services (docs/reference/backups.md and failover.md). Only the image rollcall/network includes them.
 * Each needs the host's root directory at /host. SOCKET is the path of Docker's socket on the host.
 *
 *   recovery.mjs run SOCKET          the recovery process
 *   recovery.mjs work SOCKET HOST    its worker
 *   recovery.mjs serve SOCKET        the plugin's helper, on standard input and output
 *   recovery.mjs update SOCKET       gives the container of the recovery process the current image, if the host has plans
 *   recovery.mjs clean SOCKET HOST   removes the copies and the trace instance of the recovery process, after the removal of its container
 *   recovery.mjs shutdown            passes services to their standbys, because the host is shutting down
 */

import { once } from 'node:events'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { print, printError } from 'registrator/print'
import { oneLine } from 'registry/one-line'
import { findAgent } from 'rollcall-core/engine/agent-container'
import { Engine } from 'rollcall-core/engine/engine'
import { recoveryImage } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { createHelper, type Helper, startHelper } from 'rollcall-core/protocol/helper-container'
import { kernelFences } from './failover/fence.ts'
import { openHeartbeatLink } from './failover/heartbeats.ts'
import { relayConnections } from './helper/connection-relay.ts'
import { serveRecovery } from './helper/serve-recovery.ts'
import { standardChannel } from './helper/standard-channel.ts'
import { historyPort } from './histories/history-protocol.ts'
import type { HostContext, RecoveryContext } from './host/context.ts'
import { askProcess, serveControl } from './host/control.ts'
import { FailoverFiles } from './host/failover-files.ts'
import { withHostLock } from './host/host-lock.ts'
import { connectToAgent } from './host/local-agent.ts'
import { pathBelow, RecoveryFiles } from './host/recovery-files.ts'
import { mirrorPort } from './mirror/round-protocol.ts'
import { removeAllMirrors } from './mirror/standby-data.ts'
import { privatePeerNetwork } from './peers/peer-connections.ts'
import { removeRecoveryContainer, startRecoveryContainer, thawGuardName } from './process/recovery-container.ts'
import { RecoveryProcess } from './process/recovery-process.ts'
import { startRestServer } from './restic/rest-server.ts'
import { ResticProgram } from './restic/restic.ts'
import { Stagings } from './staging/staging.ts'
import { usableSpace } from './system/programs.ts'
import { KernelTracker, removeTraceInstance } from './tracking/kernel-tracker.ts'
import { RecoveryWorker } from './worker/worker.ts'
import { serveWorker, startWorker } from './worker/worker-process.ts'

const root = '/host'
const tracefs = `${root}/sys/kernel/tracing`
const tickInterval = 250

async function main(): Promise<void> {
  const [command = '', socket, knownHost] = process.argv.slice(2)
  if (command === 'forward') return relayConnections(process.stdin, process.stdout)
  const files = new RecoveryFiles(root)
  if (command === 'shutdown') return askProcess({ files, host: 'this host' }, 'handOver')
  if (!['run', 'work', 'serve', 'update', 'clean'].includes(command) || socket === undefined)
    throw new Error(
      `expected run, work, serve, update or clean, and the path of Docker's socket; received "${process.argv.slice(2).join(' ')}"`,
    )
  // The container's root directory is read-only.
  process.env.TMPDIR = '/dev/shm'
  // restic sends this signal to the process that a stale lock names.
  process.on('SIGHUP', () => {})
  // The handlers of `exit` end a freeze.
  let prepareStop = async (): Promise<unknown> => undefined
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => prepareStop().finally(() => process.exit(0)))
  const common = await hostContextOf(files, socket, knownHost, command === 'run' || command === 'work')
  const { engine, host } = common
  const agent = (): ReturnType<typeof connectToAgent> => connectToAgent(engine)
  const start = (): Promise<void> => startRecoveryContainer(engine, socket)
  if (command === 'update') return files.projects().length > 0 ? withHostLock(files, start) : undefined
  if (command === 'clean') {
    const context = dataContextOf(common, files, false)
    removeTraceInstance({ tracefs, directory: files.directory })
    await removeAllMirrors(context)
    return new Stagings(context).cleanUp()
  }
  if (command === 'work') {
    const tracker = new KernelTracker({ root, tracefs, directory: files.directory, log: common.log })
    process.on('exit', () => tracker.close())
    return serveWorker(new RecoveryWorker({ ...dataContextOf(common, files, true), tracker }, agent))
  }
  if (command === 'serve') {
    const control = { start, agent, stop: () => removeRecoveryContainer(engine) }
    return serveRecovery(standardChannel(), dataContextOf(common, files, false), control)
  }
  const worker = startWorker(['work', socket, host])
  const context = { ...common, fences: kernelFences, openHeartbeatLink }
  const recovery = new RecoveryProcess(context, worker.call, agent)
  const { failovers } = recovery
  let isStopping = false
  prepareStop = () => {
    isStopping = true
    return Promise.all([failovers.prepareStop(), worker.stop()])
  }
  await serveControl(files, recovery.requests)
  setInterval(() => failovers.tick(), tickInterval)
  const ending = await Promise.race([recovery.run(), worker.ended])
  // Docker restarts the container, and the standbys wait for that.
  await failovers.prepareStop()
  if (!isStopping) throw new Error(`the worker of the recovery process has ended with ${ending}`)
}

/** @param hasLog false for the helper, whose standard output belongs to the plugin */
async function hostContextOf(
  files: RecoveryFiles,
  socket: string,
  knownHost: string | undefined,
  hasLog: boolean,
): Promise<HostContext> {
  const path = pathBelow(root, socket)
  const engine = new Engine('Docker', async () => {
    const connection = connect({ path, allowHalfOpen: true })
    await once(connection, 'connect')
    return connection
  })
  // Compose removes the agent's container for a moment during an upgrade. Docker then restarts this process.
  const host = knownHost ?? (await findAgent(engine))?.name ?? ''
  if (host === '') throw new Error("this host has no container of Rollcall's agent. Run scripts/join.sh")
  return {
    host,
    engine,
    failoverFiles: new FailoverFiles(root, files.directory),
    now: Date.now,
    clock: () => performance.now(),
    log: (level, message) =>
      hasLog && print(`${new Date().toISOString()} [${level.toUpperCase()}] ${oneLine(message)}`),
  }
}

function dataContextOf(common: HostContext, files: RecoveryFiles, isWorker: boolean): RecoveryContext {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  const address = addresses.find(({ internal, family }) => !internal && family === 'IPv4')?.address ?? '127.0.0.1'
  const startThawGuard = async (): Promise<Helper> => {
    const own = { name: common.host, address, engine: common.engine }
    const id = await createHelper(own, {
      name: thawGuardName,
      image: recoveryImage,
      replacesPredecessor: true,
      program: ['bash', '/usr/local/lib/rollcall/thaw'],
      Binds: [`/sys/fs/cgroup:${root}/sys/fs/cgroup`],
    })
    return startHelper(own, id)
  }
  const onCrash = (trace: string): void => common.log('error', `restic has crashed: ${trace}`)
  const restic = new ResticProgram(isWorker ? { cache: `${files.directory}/cache`, isBackground: true, onCrash } : {})
  const networks = {
    mirrorNetwork: privatePeerNetwork(address, mirrorPort),
    historyNetwork: privatePeerNetwork(address, historyPort),
  }
  return { ...common, address, root, files, restic, startRestServer, ...networks, startThawGuard, usableSpace }
}

main().then(
  () => process.exit(0),
  (error) => {
    printError(messageOf(error))
    process.exit(1)
  },
)
