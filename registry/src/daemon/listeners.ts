/** Opens the listeners for clients: HTTP, the port of the command line, and DNS. */
import type { Agent } from '../agent/agent.ts'
import type { Telemetry } from '../agent/metrics/telemetry.ts'
import type { Notice } from '../api/notices.ts'
import { unixSocketPath } from '../config/addresses/agent-addresses.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { agentDnsOptions } from '../config/agent-dns-options.ts'
import { tableSettings } from '../config/table-settings.ts'
import { writeAccessFilter } from '../config/write-access.ts'
import type { OwnFacts } from '../diagnosis/own-facts.ts'
import { DnsMetrics } from '../dns/dns-metrics.ts'
import { dnsSettings } from '../dns/dns-options.ts'
import { MissingNames, missingNamesRound } from '../dns/explain/missing-names.ts'
import { dnsServer } from '../dns/server.ts'
import { Dispatcher } from '../http/dispatcher.ts'
import type { HttpServices, HttpSettings } from '../http/http-options.ts'
import { RequestTimes } from '../http/request-times.ts'
import { ConnectionLimit } from '../http/server/connection-limit.ts'
import { type ServeOptions, serve } from '../http/server/listener.ts'
import { batchedTurns, singleTurns } from '../http/turns.ts'
import type { NodeIo } from '../io/node.ts'
import { compression } from '../io/node-compression.ts'
import { gzipped } from '../io/node-gzip.ts'
import { hostFacts } from '../io/node-host.ts'
import type { AgentTls } from './agent-tls.ts'
import type { ConfigReload } from './config-reload.ts'
import type { Logger } from './logger.ts'
import type { Notifications } from './notifications.ts'
import { serviceResolver } from './service-resolver.ts'
import type { SourceCheck } from './sources/source-check.ts'
import { removeStaleSocket, setSocketPermissions } from './unix-socket.ts'
import { browserHostNames, webPage } from './web-page/web-page.ts'

/** The ports in use; -1 for those that are off. */
export interface ListeningPorts {
  http: number
  https: number
  dns: number
  rpc: number
}

interface ListenerOptions {
  logger: Logger
  banner: (line: string) => void
  /** Collects a closing function for each listener. */
  closers: (() => Promise<unknown>)[]
  reload: ConfigReload
  telemetry: Telemetry
  tls: AgentTls
  sources: SourceCheck | undefined
  facts: OwnFacts
  notifications: Notifications
}

export async function openListeners(
  config: AgentConfig,
  agent: Agent,
  io: NodeIo,
  options: ListenerOptions,
): Promise<ListeningPorts> {
  const { logger, closers, telemetry } = options
  const connections = new ConnectionLimit(config.http.connectionsPerClient, logger.log)
  telemetry.add(() => [{ type: 'gauge', name: 'http.connections', value: connections.size }])
  const dispatcher = new Dispatcher(agent, httpServices(config, agent, io, options), httpSettings(config))
  const shared = { log: logger.log, connections, headBytesMax: config.http.headBytesMax }
  agent.datacenters.setForwardHandler((request, signal) => dispatcher.dispatchForwarded(request, signal))
  const ports: ListeningPorts = { http: -1, https: -1, dns: -1, rpc: -1 }
  // DNS is closed last, so that names resolve until the end.
  if (config.ports.dns >= 0) ports.dns = await openDns(config, agent, io, options)
  const web = webPage(config, agent, io, options)
  const served = { ...shared, web, clients: options.sources?.clients('api') }
  ports.http = await openHttp('http', dispatcher, served, config, options)
  const openHttps = (own: AgentConfig) =>
    openHttp('https', dispatcher, { ...served, tls: () => options.tls.https }, own, options)
  ports.https = config.explicitPorts.https
    ? await openHttps(config)
    : await openHttpsOfCluster(config, openHttps, options)
  const forCommandLine = { ...served, clients: options.sources?.clients('command line') }
  if (config.ports.rpc >= 0) ports.rpc = await openCommandLinePort(dispatcher, forCommandLine, config, options)
  // Runs before the listeners close, so that clients that follow the log see its end.
  closers.push(async () => logger.end())
  return ports
}

/** The HTTPS port of a self-protecting cluster: new hosts get their certificates there, and remote clients connect. */
const clusterHttpsPort = 8501

/**
 * Opens HTTPS when the cluster has issued a certificate to this host, which may be later. A port that is taken is no reason to fail: the
 * agent worked without it.
 */
async function openHttpsOfCluster(
  config: AgentConfig,
  open: (config: AgentConfig) => Promise<number>,
  { tls, logger: { log } }: ListenerOptions,
): Promise<number> {
  const openNow = async (https: string[]) => {
    const { listen, ports } = config
    try {
      const port = await open({
        ...config,
        listen: { ...listen, https },
        ports: { ...ports, https: clusterHttpsPort },
      })
      log('info', 'agent', "serving HTTPS with a certificate from the cluster's CA", { port })
      return port
    } catch (error) {
      const remedy = 'set ports.https to a different port, or to -1 to disable HTTPS'
      log('warn', 'agent', `cannot serve HTTPS: ${(error as Error).message}; ${remedy}`)
      return -1
    }
  }
  const { https } = config.listen
  if (tls.hasCluster) return openNow(https)
  // Unix sockets may be configured without a port, and are opened now.
  tls.onFirstCluster(() => void openNow(https.filter((address) => unixSocketPath(address) === undefined)))
  return open(config)
}

function httpSettings(config: AgentConfig): HttpSettings {
  const { responseHeaders, blockEndpoints, useCache, bodies, rates, writers } = config.http
  return {
    ...tableSettings(config),
    remoteScripts: config.scripts.remote,
    pretty: config.dev,
    defaultIntentionPolicy: config.defaultIntentionPolicy,
    waitDefault: config.waits.default,
    waitMax: config.waits.max,
    mayWrite: writeAccessFilter(writers),
    hostNames: browserHostNames(config),
    responseHeaders,
    blockEndpoints,
    useCache,
    bodies,
    rates,
  }
}

function httpServices(config: AgentConfig, agent: Agent, io: NodeIo, options: ListenerOptions): HttpServices {
  const { logger, reload, telemetry, facts, notifications } = options
  const times = new RequestTimes(io.clock)
  telemetry.add(() => times.metrics())
  return {
    clock: io.clock,
    random: io.random,
    wakeTurn: batchedTurns(io.turn),
    sliceTurn: singleTurns(io.turn),
    isStopping: () => agent.isStopping,
    addParkedQueries: (more: number) => agent.addParkedQueries(more),
    log: logger.log,
    logs: logger,
    reload: () => reload.run(),
    gzip: gzipped,
    compression,
    telemetry,
    requestTimes: times,
    facts,
    testNotification: () => notifications.test(),
    resolveService: serviceResolver(config, agent, io, options.closers),
    host: hostFacts,
  }
}

type SharedServeOptions = Omit<ServeOptions, 'host' | 'port' | 'flag'>

/** @returns the port of the last address, or -1 where HTTP is served at Unix sockets only, or not at all */
async function openHttp(
  scheme: 'http' | 'https',
  dispatcher: Dispatcher,
  shared: SharedServeOptions,
  { listen, ports, sockets }: AgentConfig,
  { logger, closers }: ListenerOptions,
): Promise<number> {
  let port = -1
  for (const address of listen[scheme]) {
    const path = unixSocketPath(address)
    // A port of -1 turns off ports only, not sockets.
    if (path === undefined && ports[scheme] < 0) continue
    if (path !== undefined) await removeStaleSocket(path)
    const listenAddress = { host: path ?? address, port: ports[scheme], flag: `-${scheme}-port` }
    const server = await serve(dispatcher, { ...shared, ...listenAddress })
    closers.push(() => server.close())
    if (path === undefined) port = server.port
    else {
      setSocketPermissions(path, sockets)
      logger.log('info', 'agent', `Started ${scheme.toUpperCase()} server`, { address: path, network: 'unix' })
    }
  }
  return port
}

/** The HTTP API and the web UI once more, at the port that the command line of Consul before 0.8 uses. The plugin reaches this port over ssh. */
async function openCommandLinePort(
  dispatcher: Dispatcher,
  shared: SharedServeOptions,
  { clients, ports, explicitPorts }: AgentConfig,
  { logger, banner, closers }: ListenerOptions,
): Promise<number> {
  banner('==> Starting Consul agent RPC...')
  let port = -1
  for (const host of clients) {
    try {
      const server = await serve(dispatcher, { ...shared, host, port: ports.rpc, flag: '-rpc-port' })
      closers.push(() => server.close())
      port = server.port
    } catch (error) {
      if (explicitPorts.rpc) throw error
      logger.log('warn', 'agent', `CLI requests are served only on the HTTP port: ${(error as Error).message}`)
    }
  }
  return port
}

async function openDns(
  config: AgentConfig,
  agent: Agent,
  io: NodeIo,
  { closers, telemetry }: ListenerOptions,
): Promise<number> {
  const metrics = new DnsMetrics(config.nodeName, () => agent.lastContactAtTick)
  telemetry.add(() => metrics.readings())
  const listen = { hosts: config.listen.dns, port: config.ports.dns }
  const options = agentDnsOptions(config)
  const report = (source: string) => (notices: Notice[]) => agent.notices.report(source, notices)
  const missingNames = new MissingNames(agent, dnsSettings(options), io.clock, report('dns'))
  const rounds = setInterval(() => missingNames.tick(), missingNamesRound).unref()
  closers.push(async () => clearInterval(rounds))
  const counters = { metrics, missingNames }
  const dns = await dnsServer(agent.dns, listen, options, io, counters, report('recursors'))
  closers.push(() => dns.close())
  if (config.ports.dnsNetwork >= 0) {
    const inNetwork = { ...listen, port: config.ports.dnsNetwork }
    const networkOptions = { ...options, privateNetwork: true }
    const network = await dnsServer(agent.dns, inNetwork, networkOptions, io, counters, report('network-recursors'))
    closers.push(() => network.close())
  }
  return config.ports.dns
}
