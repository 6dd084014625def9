/** Creates the parts of the private network, and runs its control loop until a signal. */
import { text } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import { dockerEngine } from '../docker/docker.ts'
import type { Log } from '../log.ts'
import { ContainerObserver } from './containers/container-observer.ts'
import { DockerContainers } from './containers/docker-containers.ts'
import { slotsFileOf } from './containers/listed-projects.ts'
import type { ContainerParts, NetworkContext } from './context.ts'
import { DockerNetwork } from './docker-network.ts'
import { LeaseHolder } from './firewall/lease-holder.ts'
import { listenerConnectionPlan } from './firewall/stale-connections.ts'
import { HealthMonitor } from './health-monitor.ts'
import { ProjectNames } from './host-by-host/project-names.ts'
import { projectPlanner } from './host-by-host/project-plan.ts'
import { watchHostFailures } from './host-failure-watch.ts'
import { HostTools } from './host-tools.ts'
import { InterfaceMonitor } from './interface-monitor.ts'
import { holdAfterStart, holdRelease } from './names/boot-hold.ts'
import { ContainerNames, type Lookup } from './names/container-names.ts'
import { ListenerProbe } from './names/listener-probe.ts'
import { NameListener } from './names/name-listener.ts'
import { askPeer, isPeerInSync } from './names/peer-query.ts'
import { SuspectedHosts } from './names/suspected-hosts.ts'
import { hasToken, type NetworkOptions } from './network-command.ts'
import { OutageMonitor } from './outages/outage-monitor.ts'
import { isAnsweredOnce } from './packet-probe.ts'
import { PathMonitor } from './paths/path-monitor.ts'
import { PrivateNetwork } from './private-network.ts'
import { ContainerReporter, reporterTick } from './reports/container-reporter.ts'
import { awaitPeers } from './tunnel/peer-wait.ts'
import { prepare } from './tunnel/preparation.ts'

const retryMin: Millis = 500
const retryMax: Millis = 1_000
const tokenPollInterval: Millis = 1_000
/** How long wireguard-go carries the last requests of containers that stop together with Docker. */
const shutdownDelay: Millis = 3_000
const openClusterText =
  'multi-host Compose projects are disabled on this host: in an unsecured cluster, any host could impersonate their databases. Run "scripts/join.sh --secure" to secure the cluster'

/** @returns the lines that the action prints */
export async function runNetwork(options: NetworkOptions, client: Client, log: Log): Promise<string[]> {
  const { port, mtu, dns, key: privateKeyFile, action, tunnel } = options
  const tools = new HostTools(log)
  // A cluster that becomes protected gives the token to a host that is in the network already. The client was made without it.
  const hadToken = hasToken(options)
  const isProtected = hadToken || Boolean(process.env.CONSUL_HTTP_TOKEN)
  const context: NetworkContext = {
    client,
    docker: new DockerNetwork(process.env.DOCKER_HOST),
    tools,
    log,
    port,
    mtu,
    privateKeyFile,
    dns,
    tunnel,
    projectRefusal: options.projects.length > 0 && !isProtected ? openClusterText : undefined,
    // Without such networks, a witness forwards no port, and no plugin finds it suitable for a project.
    maySpan: isProtected && dns !== undefined && process.env.WITNESS !== 'yes',
    wake: () => monitor.notify(),
    now: () => Date.now(),
    timeText: (seconds) => `${new Date(seconds * 1000).toISOString().slice(0, 19)}Z`,
  }
  if (action === 'run') context.paths = new PathMonitor(context)
  const health = new HealthMonitor(context)
  if (action !== 'run') return runAction(action, options, context, new PrivateNetwork(context, health))
  const onChange = coalesced(() =>
    network.followContainers().catch((error: Error) => {
      log('warn', `cannot apply the latest container changes yet: ${error.message}`)
      monitor.notify()
    }),
  )
  const projects = isProtected ? options.projects : []
  const reporter = new ContainerReporter({
    projects: () => {
      const deployed = isProtected ? containers.observer.deployedProjects : []
      return deployed && [...new Set([...projects, ...deployed])]
    },
    engine: dockerEngine(process.env.DOCKER_HOST, undefined, ['create']),
    agent: client.agent,
    log,
    clock: () => performance.now(),
    wallClock: Date.now,
  })
  const onLookup = (lookup: Lookup) => reporter.noteLookup(lookup)
  const suspectedHosts = new SuspectedHosts()
  const containers: ContainerParts = containerParts({ ...options, projects }, context, {
    health,
    suspectedHosts,
    onChange,
    onLookup,
  })
  const outages = new OutageMonitor({
    health,
    log,
    pause,
    probe: isAnsweredOnce,
    isSuspected: (host) => suspectedHosts.has(host),
    onChange: coalesced(() => network.followOutages().catch(context.wake)),
  })
  const network: PrivateNetwork = new PrivateNetwork({ ...context, containers, outages }, health)
  const stopped = new AbortController()
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stopped.abort())
  // No request has to fail: a cluster that was secured while it ran still accepts requests without a token.
  const hasNewToken = () => !hadToken && hasToken(options)
  if (!hadToken) setInterval(() => hasNewToken() && stopped.abort(), tokenPollInterval).unref()
  stopped.signal.addEventListener('abort', () => context.paths?.stop())
  const pauseUnlessStopped = (time: Millis) => pause(time, undefined, { signal: stopped.signal }).catch(() => {})
  const monitor = new InterfaceMonitor()
  // After a kill, queries are still redirected, and get lost until the listener is back. The reconciler reports an error.
  await containers.listener?.listen().catch(() => {})
  await network
    .restore()
    .catch((error: Error) => log('warn', `cannot restore the previous network state: ${error.message}`))
  void containers.names.ready
    .then(() => pause(holdAfterStart))
    .then(() => tools.execute(holdRelease))
    .catch(({ message }: Error) => log('warn', `cannot release the DNS queries that were held at boot: ${message}`))
  setInterval(() => reporter.tick(), reporterTick).unref()
  void watchHostFailures(client, {
    signal: stopped.signal,
    onChange: context.wake,
    pause: () => pauseUnlessStopped(retryMax),
  })
  void network.peers.watch({ signal: stopped.signal, pause: pauseUnlessStopped })
  void suspectedHosts.watch(client, {
    signal: stopped.signal,
    pause: pauseUnlessStopped,
    onSuspicion: () => outages.follow(),
  })
  await runRounds(network, monitor, log, stopped.signal)
  if (tools.hasUserspaceTunnel && !(await context.docker.isServing())) await pause(shutdownDelay)
  await stop(containers, tools)
  if (hasNewToken())
    throw new Error(`a token has appeared in ${options.tokenFile}; exiting so that the container restarts and uses it`)
  return []
}

/** Runs one round after the other, and waits longer after each failure. */
async function runRounds(
  network: PrivateNetwork,
  monitor: InterfaceMonitor,
  log: Log,
  stopped: AbortSignal,
): Promise<void> {
  let last = ''
  for (let failures = 0; !stopped.aborted;) {
    try {
      const hasChanged = monitor.takeChange()
      await network.round(AbortSignal.any([stopped, monitor.signal]), hasChanged)
      if (last !== '') log('info', 'the private network is working again')
      last = ''
      failures = 0
    } catch (error) {
      if (stopped.aborted) break
      if (monitor.signal.aborted) continue
      const { message } = error as Error
      if (message !== last) log('error', `cannot update the private network, retrying: ${message}`)
      last = message
      await network
        .offlineRound()
        .catch((reason) =>
          log('error', `cannot maintain the private network without the agent: ${(reason as Error).message}`),
        )
      await pause(Math.min(retryMin * 2 ** failures++, retryMax), undefined, { signal: stopped }).catch(() => {})
    }
  }
}

async function runAction(
  action: Exclude<NetworkOptions['action'], 'run'>,
  { timeout, needsAll }: NetworkOptions,
  context: NetworkContext,
  network: PrivateNetwork,
): Promise<string[]> {
  if (action === 'key') return [await context.tools.publicKey(context.privateKeyFile)]
  if (action === 'prepare') return [await prepare(context, await text(process.stdin))]
  if (action === 'await-peers') return awaitPeers(context, (await network.load()).others, { timeout, needsAll, pause })
  await network[action]()
  await context.tools.untilWritten()
  return []
}

/** Loses no DNS query: new queries go directly to the agent, and the listener still answers those that it has. */
async function stop({ lease, listener }: ContainerParts, tools: HostTools): Promise<void> {
  lease.release()
  const bound = listener?.bound
  await listener?.drain()
  const commands = bound === undefined ? [] : listenerConnectionPlan(bound.address, bound.port)
  for (const command of commands) await tools.execute(command).catch(() => {})
  listener?.close()
  await tools.untilWritten()
  tools.stop()
}

interface ContainerWiring {
  health: HealthMonitor
  suspectedHosts: SuspectedHosts
  onChange: () => void
  onLookup: (lookup: Lookup) => void
}

function containerParts(
  { projects, dns, key, listenerPort }: NetworkOptions,
  { docker, tools, log, now, wake }: NetworkContext,
  { health, suspectedHosts, onChange, onLookup }: ContainerWiring,
): ContainerParts {
  const [address = '', port] = (dns ?? '').split(':')
  const observer = new ContainerObserver({
    projects,
    projectPlanner,
    dnsAddress: address,
    slotsFile: slotsFileOf(key),
    tools,
    onChange,
    docker: new DockerContainers(process.env.DOCKER_HOST),
    now: () => performance.now(),
  })
  const isAlive = (host: string): boolean => health.isAlive(host)
  const isSuspected = (host: string): boolean => suspectedHosts.has(host)
  const hasProjects = projects.length > 0
  const names = new ContainerNames({
    observer,
    projectNames: new ProjectNames({ hasProjects, isPeerInSync, isAlive, isSuspected, pause, now }),
    dns: { address, port: Number(port) },
    askPeer,
    isAlive,
    isSuspected,
    onLookup,
    pause,
    now,
  })
  const listener = dns === undefined ? undefined : new NameListener(names, { address, port: listenerPort, log })
  const attempt = async () => listener?.bound && docker.reachesListener(listener.bound)
  const probe = new ListenerProbe({ attempt, onChange: wake, log, now: () => performance.now() })
  return { observer, names, listener, probe, lease: new LeaseHolder() }
}

/** Calls during a run of `work` cause one more run. */
function coalesced(work: () => Promise<void>): () => void {
  let calls = 0
  return async () => {
    if (calls++ > 0) return
    for (let handled = 0; handled < calls;) {
      handled = calls
      await work()
    }
    calls = 0
  }
}
