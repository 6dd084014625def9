/**
 * `agent`: reads the configuration, opens disk and network, starts the node and listens for clients; at the end closes all
 * of it in reverse.
 */
import { existsSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { join } from 'node:path'
import { Agent, type AgentOptions } from '../agent/agent.ts'
import type { Telemetry } from '../agent/metrics/telemetry.ts'
import { type Founding, loadFounding } from '../agent/security/founding.ts'
import { clusterTls, connectionRules, type HostIdentity, loadIdentity } from '../agent/security/host-identity.ts'
import { removeUserFile, writeUserFile } from '../client/node/user-file.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { type ConfigureResult, configure } from '../config/configure.ts'
import { hostSystem } from '../config/host-system.ts'
import type { OwnFacts } from '../diagnosis/own-facts.ts'
import { BadRequest } from '../errors.ts'
import type { Log, LogLevel } from '../io/io.ts'
import { type NodeIo, openIo } from '../io/node.ts'
import { ProcessRunner } from '../io/node-process-runner.ts'
import { agentOptions } from './agent-options.ts'
import { AgentSignals } from './agent-signals.ts'
import { AgentTls } from './agent-tls.ts'
import { Backups } from './backups.ts'
import { certificateMaker } from './certificate-maker.ts'
import { CertificateWatch } from './certificate-watch.ts'
import { ConfigReload } from './config-reload.ts'
import { ConfiguredWatches } from './configured-watches.ts'
import { DiskSpaceWatch } from './disk-space.ts'
import { withUsableDnsPort } from './dns-port.ts'
import { inProcessClients } from './in-process-clients.ts'
import { joinAtStart, retryJoins } from './join-cluster.ts'
import { type ListeningPorts, openListeners } from './listeners.ts'
import { LogFile } from './log-file.ts'
import { type Logger, logger } from './logger.ts'
import { Notifications } from './notifications.ts'
import { openPorts } from './open-ports.ts'
import { ProcessMetrics } from './process-metrics.ts'
import { executeRemotely } from './remote-execution.ts'
import { openNotifySocket, ServiceManager, startAgain } from './service-manager.ts'
import { expectAllowList, openSourceCheck, sourceFlags } from './sources/agent-sources.ts'
import { openSyslog, type Syslog } from './syslog.ts'
import { startTelemetry } from './telemetry-sinks.ts'
import { startTickTimer } from './tick-timer.ts'
import { untilOnline } from './until-online.ts'
import { presentedCertificates } from './web-page/web-page.ts'
import { withTimeout } from './with-timeout.ts'

interface OwnServices {
  facts: OwnFacts
  backups: Backups
  notifications: Notifications
}

/** Resolves to the exit code when the agent has ended. */
export async function runAgent(args: readonly string[], asConsul: boolean): Promise<number> {
  openNotifySocket()
  const outcome = await runUntilEnd(args, asConsul)
  if (outcome !== 'restart') return outcome
  // The process replaces itself: there may be no supervisor that starts another one.
  startAgain()
  return 1
}

/** An exit code, or that the agent has to start again with another configuration. */
type Outcome = number | 'restart'

async function runUntilEnd(args: readonly string[], asConsul: boolean): Promise<Outcome> {
  const readConfig = () => configure([...sourceFlags(process.env), ...args], hostSystem, asConsul)
  const configured = readConfig()
  if ('help' in configured) {
    console.log(configured.help)
    return 0
  }
  if ('errors' in configured) {
    for (const line of [...configured.errors, ...configured.warnings]) console.error(`==> ${line}`)
    return 1
  }
  const { config } = configured
  const print = (line: string) => process.stdout.write(`${line}\n`)
  let outputs: LogOutput[]
  try {
    outputs = openLogOutputs(config)
  } catch (error) {
    console.error(`==> Failed to setup logging: ${(error as Error).message}`)
    return 1
  }
  const write = (line: string, level: LogLevel) => {
    print(line)
    for (const output of outputs) output.write(line, level)
  }
  const logs = logger({ level: config.logLevel, json: config.logJson, wall: () => Date.now(), write })
  const { log } = logs
  // The reader of the output may go away (a restarted journal); the agent goes on without it.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
  const closers: (() => Promise<unknown>)[] = []
  const serviceManager = new ServiceManager(log)
  const reload = new ConfigReload({ configure: readConfig, config, logs, serviceManager })
  const signals = new AgentSignals(config, log, reload)
  const banner = config.logJson ? () => {} : print
  let outcome: Outcome
  try {
    const context = { logger: logs, banner, closers, signals, reload, readConfig, serviceManager }
    outcome = await run(await withUsableDnsPort(config, log), context)
  } catch (error) {
    logs.startWriting()
    console.error(`==> ${(error as Error).message}`)
    outcome = 1
  }
  if (outcome !== 'restart') serviceManager.stopping()
  await withTimeout(signals.remainingTime, closeAll(closers, log), () =>
    log('warn', 'agent', 'shutdown timed out before all resources were closed'),
  )
  for (const output of outputs) output.close()
  // The next process would not know of a signal that came while this one closed.
  return outcome === 'restart' && signals.isStopping ? 0 : outcome
}

async function closeAll(closers: (() => Promise<unknown>)[], log: Log): Promise<void> {
  for (const close of closers.reverse()) await close().catch((error: Error) => log('warn', 'agent', error.message))
}

interface ProcessContext {
  logger: Logger
  /** Prints a line of the start-up text, unless the log is JSON. */
  banner: (line: string) => void
  /** Functions that close what was opened, in the order of opening. */
  closers: (() => Promise<unknown>)[]
  signals: AgentSignals
  reload: ConfigReload
  /** The same flags as at the start, and the files as they are now. */
  readConfig(): ConfigureResult
  serviceManager: ServiceManager
}

async function run(config: AgentConfig, context: ProcessContext): Promise<Outcome> {
  const { logger, banner, closers, signals, reload, readConfig, serviceManager } = context
  const { log } = logger
  if (config.bootstrap) banner('==> WARNING: Bootstrap mode enabled! Do not enable unless necessary')
  if (config.bootstrapExpect > 0) {
    banner(`==> WARNING: Expect Mode enabled, expecting ${config.bootstrapExpect} servers`)
  }
  banner('==> Starting Consul agent...')
  if (config.dataDir !== undefined) refuseConsulDataDirectory(config.dataDir)
  const tls = new AgentTls(config.tls, (reason) => log('warn', 'agent', reason))
  const certificates = new CertificateWatch(tls, log)
  closers.push(async () => certificates.close())
  const { datacenter, domain } = config
  let identity: HostIdentity | undefined
  let founding: Founding | undefined
  let opened: Agent | undefined
  const sources = openSourceCheck(config, { tls, agent: () => opened, log })
  const io = await openIo({
    dataDir: config.dataDir,
    listen: clusterAddresses(config),
    log,
    tls: { credentials: () => tls.rpc, datacenter, domain: domain.replace(/\.$/, '') },
    peers: sources?.peers,
    checkTls: () => tls.checks(config.nodeName),
    beforeListening: async (disk) => {
      identity = await loadIdentity(disk)
      founding = await loadFounding(disk)
      if (identity === undefined) expectAllowList(config)
      else tls.useCluster(clusterTls(identity))
    },
  })
  closers.push(() => io.close())
  const agent = await Agent.open(io, {
    ...agentOptions(config, io),
    serversAreNamed: () => tls.serversAreNamed,
    ...(identity && { encrypt: { ...config.encrypt, ...connectionRules(identity.stage) } }),
    ...(founding && foundingOptions(config)),
    protection: {
      certificates: certificateMaker,
      identity,
      founding,
      useTls: (cluster) => tls.useCluster(cluster),
      takesPlain: () => tls.takesPlain,
    },
  })
  opened = agent
  closers.push(() => agent.stop())
  const telemetry = startTicking(config, agent, io, context)
  telemetry.add(() => tls.readings(io.clock.wall()))
  // Meanwhile another server that stops may have handed its leadership over to this one.
  closers.push(() => agent.prepareStop())
  const own = openOwnServices(config, agent, io, tls, closers)
  telemetry.add(() => own.backups.readings())
  const listening = { logger, banner, closers, reload, telemetry, tls, sources, ...own }
  const ports = await openListeners(config, agent, io, listening)
  const watches = openWatches(config, agent, io, { tls, ...own }, context)
  // Before the PID file exists: its reader may send a signal at once.
  const stopped = signals.listen(agent, telemetry)
  if (config.pidFile !== undefined) await writePidFile(config.pidFile, closers)
  closers.push(() => agent.prepareStop())
  // Otherwise only an orderly exit would write the compile cache. Without a cache this does nothing.
  flushCompileCache()

  const joining = joinAtStart(config, agent, { log, banner })
  const early = await Promise.race([stopped, joining])
  if (early !== undefined) {
    // The log says why.
    logger.startWriting()
    return early
  }
  // Ready to answer, also while there is no leader: this server may be the first one of several.
  serviceManager.ready()
  banner('==> Consul agent running!')
  // As strict as the cluster, where that protects itself.
  const effective = { ...config, tls: { ...config.tls, rpc: { ...config.tls.rpc, ...tls.rpc?.settings } } }
  for (const line of summary(effective, ports, agent)) banner(line)
  banner('')
  banner('==> Log data will now stream in as it occurs:')
  banner('')
  logger.startWriting()
  watches.set(config.watches)
  for (const warning of config.warnings) log('warn', 'agent', warning)
  for (const note of config.notes) log('info', 'agent', note)
  logOpenPorts(effective, ports, agent, log)
  hastenElection(config, agent)
  const outcomes = [
    stopped,
    ...retryJoins(config, agent, log),
    agentLeft(agent),
    restartDue(agent),
    untilOnline(config, { host: hostSystem, configure: readConfig, log }),
  ]
  return await Promise.race(outcomes.filter((outcome) => outcome !== undefined))
}

/**
 * A cluster that is protected from the beginning begins with one server: the others get their certificates from it. Because
 * access control denies by default, that server uses the newest formats at once.
 */
function foundingOptions({ acl }: AgentConfig): Pick<AgentOptions, 'bootstrapExpect' | 'acl'> {
  return { bootstrapExpect: 1, acl: { ...acl, enabled: true, defaultPolicy: 'deny' } }
}

/** The addresses at which this agent listens for other agents. */
function clusterAddresses({ server, bind, ports, listen }: AgentConfig) {
  return {
    rpc: server ? { host: bind, port: ports.server } : undefined,
    lan: { host: listen.serfLan, port: ports.serfLan },
    wan: server ? { host: listen.serfWan, port: ports.serfWan } : undefined,
  }
}

/** Starts the one timer that drives the agent and its metrics. */
function startTicking(config: AgentConfig, agent: Agent, io: NodeIo, { logger, closers }: ProcessContext): Telemetry {
  const { telemetry, close } = startTelemetry(config.telemetry, {
    clock: io.clock,
    log: logger.log,
    hostname: hostSystem.hostname(),
    lookup: io.resolver.lookup,
  })
  const metrics = new ProcessMetrics()
  telemetry.add(() => agent.readings())
  telemetry.add(() => metrics.readings())
  const stopTimer = startTickTimer(agent.schedule, io.clock, (now, delay) => {
    metrics.recordDelay(delay)
    agent.tick()
    telemetry.tick(now)
  })
  closers.push(async () => {
    stopTimer()
    metrics.close()
    close()
  })
  return telemetry
}

/** Starts backups and notifications, and collects the facts about this agent that the web page and messages show. */
function openOwnServices(
  config: AgentConfig,
  agent: Agent,
  io: NodeIo,
  tls: AgentTls,
  closers: ProcessContext['closers'],
): OwnServices {
  const disk = config.dataDir === undefined ? undefined : new DiskSpaceWatch(config.dataDir)
  const backups = new Backups({ agent, io })
  const facts: OwnFacts = {
    clock: io.clock,
    certificates: () => presentedCertificates(tls),
    disk: () => disk?.space,
    backup: () => backups.state,
    undelivered: () => notifications.undelivered,
  }
  const notifications = new Notifications({ agent, io, facts, dataDir: config.dataDir })
  closers.push(async () => {
    disk?.close()
    notifications.close()
    await backups.close()
  })
  backups.configure(config.backup)
  notifications.start(config.notify)
  return { facts, backups, notifications }
}

/** Starts the parts that run programs here: watches, which a reload replaces, and remote execution if allowed. */
function openWatches(
  config: AgentConfig,
  agent: Agent,
  io: NodeIo,
  { tls, notifications, backups }: { tls: AgentTls } & OwnServices,
  { logger: { log }, closers, reload }: ProcessContext,
): ConfiguredWatches {
  const programs = new ProcessRunner()
  const client = inProcessClients(agent, { clock: io.clock, random: io.random, log })
  const watches = new ConfiguredWatches({ inside: client, programs, probe: io.probe, log })
  closers.push(async () => {
    watches.set([])
    programs.close()
  })
  reload.apply(async (defined) => {
    const useCertificates = tls.prepareReload(defined.tls)
    const useReceiver = notifications.prepareReload(defined.notify)
    await agent.applyDefinitions(defined.definitions)
    agent.applyTokens(defined.tokens)
    useCertificates()
    useReceiver()
    backups.configure(defined.backup)
    watches.set(defined.watches)
  })
  if (config.remoteExecution) {
    const options = {
      client: client({ token: () => agent.acl.tokens.forRemoteExecution }),
      node: config.nodeName,
      programs,
      log,
    }
    agent.events.onExecution((event) => void executeRemotely(event, options))
  }
  return watches
}

/** Saves a server that knows of no other the wait for two ticks: one begins its cluster, and at the next it elects itself. */
function hastenElection({ bootstrap, retryJoin, retryJoinWan }: AgentConfig, agent: Agent): void {
  if (!bootstrap || retryJoin.length + retryJoinWan.length + agent.formerMemberCount > 0) return
  agent.tick()
  setImmediate(() => agent.tick())
}

async function writePidFile(path: string, closers: ProcessContext['closers']): Promise<void> {
  try {
    await writeUserFile(path, `${process.pid}\n`, { mode: 0o666 })
  } catch (error) {
    throw new Error(`could not write the PID file: ${(error as Error).message}; choose a different path with -pid-file`)
  }
  closers.push(() => removeUserFile(path))
}

/** Resolves to the exit code after `PUT /v1/agent/leave`. */
async function agentLeft(agent: Agent): Promise<number> {
  await agent.departed
  return 0
}

/** Resolves when the agent has abandoned its cluster to join another one, or has taken a new node id. */
async function restartDue(agent: Agent): Promise<'restart'> {
  await agent.restartDue
  return 'restart'
}

function logOpenPorts(config: AgentConfig, ports: ListeningPorts, { acl, encrypted }: Agent, log: Log): void {
  const policy = acl.enabled ? acl.defaultPolicy : undefined
  const { lines, warning } = openPorts(config, ports, {
    policy,
    hasDefaultToken: acl.ownKey('default') !== '',
    encrypted,
  })
  for (const line of lines) log('info', 'agent', line)
  if (warning !== undefined) log('warn', 'agent', warning)
}

/** The start-up summary, in Consul's format, which wrappers parse. */
function summary(config: AgentConfig, ports: ListeningPorts, { encrypted }: Agent): string[] {
  const { server, bootstrap, clients, advertise } = config
  const { serfLan, serfWan } = config.ports
  const { verifyOutgoing: outgoing, verifyIncoming: incoming } = config.tls.rpc
  return [
    `         Node name: '${config.nodeName}'`,
    `        Datacenter: '${config.datacenter}'`,
    `            Server: ${server} (bootstrap: ${bootstrap})`,
    `       Client Addr: ${clients.join(' ')} (HTTP: ${ports.http}, HTTPS: ${ports.https}, DNS: ${ports.dns}, RPC: ${ports.rpc})`,
    `      Cluster Addr: ${advertise} (LAN: ${serfLan}, WAN: ${serfWan})`,
    `    Gossip encrypt: ${encrypted}, RPC-TLS: ${outgoing}, TLS-Incoming: ${incoming}`,
    `           Encrypt: Gossip: ${encrypted}, TLS-Outgoing: ${outgoing}, TLS-Incoming: ${incoming}, Auto-Encrypt-TLS: false`,
  ]
}

/** Files of every Consul data directory; ours have `node.json` instead. */
const consulFiles = ['node-id', 'raft/raft.db']

/**
 * A user who replaces Consul with this program would otherwise get an empty cluster.
 * @throws BadRequest for the data directory of a Consul agent that was never used by one of ours
 */
function refuseConsulDataDirectory(dataDir: string): void {
  const found = consulFiles.find((name) => existsSync(join(dataDir, name)))
  if (found === undefined || existsSync(join(dataDir, 'node.json'))) return
  throw new BadRequest(
    `${dataDir} contains Consul data (${found}), which Rollcall cannot read; choose a separate ` +
      'directory with -data-dir. To migrate the keys and the catalog, run "consul snapshot save FILE" ' +
      'while Consul is still running, then "registry snapshot restore FILE"',
  )
}

type LogOutput = Syslog

/** @throws Error when a log file cannot be created */
function openLogOutputs({ logFile, syslog }: AgentConfig): LogOutput[] {
  const outputs: LogOutput[] = []
  if (logFile !== undefined) outputs.push(new LogFile({ ...logFile, wall: () => Date.now() }))
  if (syslog !== undefined) {
    outputs.push(openSyslog(syslog, 'consul', (reason) => console.error(`==> Stopped logging to syslog: ${reason}`)))
  }
  return outputs
}
