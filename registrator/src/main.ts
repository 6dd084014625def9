#!/usr/bin/env node
/** The process: reads options, connects engines, clock and registry, runs the chosen command, and ends on signals. */

import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostname, uptime } from 'node:os'
import { basename } from 'node:path'
import type { Client } from 'registry/client'
import { asProgram, connect } from 'registry/connect'
import type { Millis } from 'registry/model'
import { bareUrl } from 'registry/secrets'
import { rollcallVersion } from 'registry/versions'
import { dockerEngine, isStaleSocket, socketOf } from './docker/docker.ts'
import { socketProxy } from './docker/socket-proxy.ts'
import { StaleSocketTimer } from './docker/stale-socket.ts'
import { createLog, type Log } from './log.ts'
import { Metrics, prometheusText } from './metrics.ts'
import { hasToken, networkUsage, parseNetworkOptions } from './network/network-command.ts'
import { runNetwork } from './network/network-process.ts'
import { watchHost } from './notices/host-watch.ts'
import {
  type CommandLineOptions,
  parseOptions,
  registryUrl,
  runningArguments,
  usage,
  withRunningOptions,
} from './options.ts'
import { print, printError } from './print.ts'
import { containerCalled, explanation, projectExplanation } from './sync/explain.ts'
import { Registrator } from './sync/registrator.ts'
import { waitForRegistry } from './sync/registry-wait.ts'
import { ServiceSync, type SyncOptions } from './sync/service-sync.ts'

/** `/readyz` fails when engine or registry has not answered for this long. */
const readyWithin: Millis = 30_000
/** The image's health check trusts an answer of engine and registry for this long. */
const healthyWithin: Millis = 15_000
/** Pauses between two ticks. An idle one is a little more than a second, so that three of them never fall short of 3 s. */
const tickPauses = { busy: 50, idle: 1_005 }
const pageWithin: Millis = 10_000
const answerWithin: Millis = 5_000
/** Wait for last events: a stopping Docker signals all its containers within this time. The agent waits longer. */
const lastEventsWithin: Millis = 300
/** Timeout of `explain`: an interrupted `docker exec` leaves its process running. */
const explainWithin: Millis = 60_000

type CommandLine = ReturnType<typeof parseOptions>

/** A function, since a program in one file is a CommonJS module, which has no `await` at its top level. */
async function main(): Promise<void> {
  if (process.argv[2] === 'network') return network(process.argv.slice(3))
  if (process.argv[2] === 'files')
    return (await import('rollcall-recovery/helper/files-command')).runFilesCommand(process.argv.slice(3))
  const parsed = parseOptions(withRunningOptions(process.argv.slice(2), mainProcessArguments()), process.env)
  // Deprecation warnings of dependencies do not help operators: docker-modem calls url.parse for each engine at tcp://.
  process.noDeprecation = true
  switch (parsed.kind) {
    case 'help':
      print(usage)
      break
    case 'version':
      print(rollcallVersion)
      break
    case 'mistakes':
      printError(`registrator: ${parsed.errors.join('; ')}${parsed.usage ? `\n\n${usage}` : ''}`)
      process.exitCode = parsed.usage ? 2 : 1
      break
    case 'explain':
      process.exit(await explain(parsed.container, parsed.options))
      break
    case 'ready':
      process.exit(await checkReadiness(parsed))
      break
    case 'socket-proxy':
      runSocketProxy(parsed.place)
      break
    case 'run':
      await run(parsed.options)
      break
    default:
      parsed satisfies never
  }
}

async function network(args: readonly string[]): Promise<void> {
  const options = exitOnError(() => parseNetworkOptions(args, process.env))
  if (options === 'help') return print(networkUsage)
  const registry = exitOnError(() => registryUrl(options.registry, process.env.CONSUL_HTTP_ADDR))
  if (hasToken(options)) process.env.CONSUL_HTTP_TOKEN_FILE = options.tokenFile
  process.noDeprecation = true
  const log = logOf({ logLevel: 'info', logFormat: 'text' })
  const engine = process.env.DOCKER_HOST
  if (options.action === 'run' && isSocket(engine)) exitWhenSocketIsStale([socketOf(engine)], log)
  try {
    for (const line of await runNetwork(options, clientOf({ registry }), log)) print(line)
  } catch (error) {
    printError(`registrator: ${(error as Error).message}`)
    process.exit(1)
  }
  // Packets to other hosts may still wait for their answers.
  process.exit(0)
}

function logOf({ logLevel, logFormat }: Pick<CommandLineOptions, 'logLevel' | 'logFormat'>): Log {
  const now = () => new Date().toISOString()
  return createLog({ minLevel: logLevel, format: logFormat, now, write: console.log })
}

/** Ends the process with the message of an error, for example an unreadable file or invalid address in the environment. */
function exitOnError<T>(made: () => T): T {
  try {
    return made()
  } catch (error) {
    printError(`registrator: ${(error as Error).message}`)
    process.exit(1)
  }
}

function clientOf({ registry }: Pick<CommandLineOptions, 'registry'>): Client {
  return exitOnError(() => connect({ address: registry, timeout: answerWithin }, process.env, asProgram('registrator')))
}

function runSocketProxy({ host, port }: { host: string; port: number }): void {
  const log = logOf({ logLevel: 'info', logFormat: 'text' })
  const socket = exitOnError(() => socketOf(process.env.DOCKER_HOST))
  const server = socketProxy(socket, (request) => log('warn', `denied ${request}`))
  server.on('error', (error) => {
    log('error', `cannot listen on ${host}:${port}: ${error.message}`)
    process.exit(1)
  })
  let answeredAt = Number.NEGATIVE_INFINITY
  server.on('request', (_, response) =>
    response.on('finish', () => {
      if (response.statusCode === 200) answeredAt = performance.now()
    }),
  )
  keepHealthFile(() => answeredAt)
  server.listen(port, host, () => log('info', `serving read-only access to ${socket} on ${host}:${port}`))
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => process.exit(0))
  exitWhenSocketIsStale([socket], log)
}

/**
 * For the health check in compose/image/registrator: writes until which uptime of the host, in seconds, this process is healthy. Without a
 * valid file that check runs `registrator ready`.
 */
function keepHealthFile(answeredAt: () => Millis): void {
  const file = process.env.REGISTRATOR_HEALTH_FILE
  if (!file) return
  setInterval(() => {
    const left = answeredAt() + healthyWithin - performance.now()
    try {
      if (left > 0) writeFileSync(file, `${Math.floor(uptime() + left / 1000)}\n`)
    } catch {
      // The check does without.
    }
  }, 4_000)
}

/** Leaves all services registered, for the next start of the container. */
function exitWhenSocketIsStale(sockets: readonly string[], log: Log): void {
  for (const socket of sockets) {
    const stranded = new StaleSocketTimer()
    setInterval(async () => {
      if (!stranded.tick(performance.now(), await isStaleSocket(socket))) return
      log(
        'error',
        `the Docker socket mounted at ${socket} has been replaced; exiting so that the container restarts with the new socket`,
      )
      process.exit(1)
    }, 3_000)
  }
}

/** The options for each engine; all share one agent. */
function syncOptionsOf(options: CommandLineOptions, client: Client, log: Log): { name: string; sync: SyncOptions }[] {
  return options.engines.map(({ name, host }) => ({
    name: name ?? '',
    sync: {
      engine: exitOnError(() => dockerEngine(host ?? process.env.DOCKER_HOST)),
      client,
      rules: options.rules,
      hostname: name ?? options.hostname ?? configuredHostname(),
      isAgentLocal:
        isSocket(host ?? process.env.DOCKER_HOST) &&
        /^(unix:|https?:\/\/(localhost|127\.[\d.]+|\[::1\])(:|$))/.test(options.registry),
      id: options.id,
      adopt: options.adopt,
      log:
        name === undefined
          ? log
          : (level, message, facts) => log(level, `${name}: ${message}`, { engine: name, ...facts }),
      dryRun: options.dryRun,
      clock: () => performance.now(),
      wallClock: Date.now,
      fetchPage: async (url) => (await fetch(url, { signal: AbortSignal.timeout(pageWithin) })).text(),
    },
  }))
}

/** One for each engine. They run from now on. */
function startRegistrators(
  options: CommandLineOptions,
  client: Client,
  log: Log,
): { name: string; registrator: Registrator }[] {
  let pause = tickPauses.busy
  let timer = setInterval(tick, pause)
  function tickEvery(wanted: Millis): void {
    if (wanted === pause) return
    pause = wanted
    clearInterval(timer)
    timer = setInterval(tick, pause)
  }
  function tick(): void {
    for (const { registrator } of registrators) registrator.tick(performance.now())
    tickEvery(tickPauses[registrators.every(({ registrator }) => registrator.isIdle) ? 'idle' : 'busy'])
  }
  const registrators = syncOptionsOf(options, client, log).map(({ name, sync }) => ({
    name,
    registrator: new Registrator({
      ...sync,
      reconcileInterval: 3000,
      resync: options.resync,
      ttlRefresh: options.ttlRefresh,
      random: { fraction: Math.random },
      onActivity: () => tickEvery(tickPauses.busy),
    }),
  }))
  return registrators
}

const answeredAt = ({ metrics }: Registrator): Millis => metrics.answeredAt ?? Number.NEGATIVE_INFINITY

/** @param host like DOCKER_HOST */
function isSocket(host: string | undefined): boolean {
  return !host || host.startsWith('unix://')
}

/** Arguments of the registrator that runs as process 1 of this container; undefined: none does, or this process is it. */
function mainProcessArguments(): string[] | undefined {
  if (process.pid === 1) return undefined
  try {
    const args = readFileSync('/proc/1/cmdline', 'utf8').split('\0').slice(0, -1)
    const program = process.argv[1] as string
    // A single executable, called by a link of that name.
    if (basename(args[0] as string) === program) return args.slice(1)
    return runningArguments(args, program)
  } catch {
    return undefined
  }
}

async function explain(container: string, options: CommandLineOptions): Promise<number> {
  const log = logOf({ ...options, logLevel: 'error' })
  const giveUp = () => {
    printError(`registrator: timed out after ${explainWithin / 1000} s waiting for Docker and the agent`)
    process.exit(1)
  }
  setTimeout(giveUp, explainWithin).unref()
  let failed = false
  for (const { sync: of } of syncOptionsOf({ ...options, dryRun: true }, clientOf(options), log)) {
    const sync = new ServiceSync(of, new Metrics())
    try {
      await sync.run()
    } catch (error) {
      printError(`registrator: ${(error as Error).message}`)
      failed = true
    }
    // The desired services may be known even if the run has failed.
    const { lastResult } = sync
    const refusals = new Map<string, string>()
    // Consul does not tell.
    for (const id of lastResult?.unregistered ?? []) refusals.set(id, await of.client.agent.refusal(id).catch(() => ''))
    const lines = lastResult && explanation(container, lastResult, options.rules, refusals)
    if (lines === undefined) continue
    const found = lastResult && containerCalled(container, lastResult.containers)
    const ofProject = found === undefined ? [] : await projectExplanation(found.name, of.client)
    for (const line of [...lines, ...ofProject]) print(line)
    return failed ? 1 : 0
  }
  if (failed) return 1
  printError(
    `registrator: no container has the name or ID prefix "${container}"; run docker ps -a to list the containers`,
  )
  return 1
}

async function checkReadiness({ engines, registry }: Extract<CommandLine, { kind: 'ready' }>): Promise<number> {
  const answers: Promise<unknown>[] = engines.map(({ host }) =>
    exitOnError(() => dockerEngine(host ?? process.env.DOCKER_HOST)).list(),
  )
  // A response without a leader counts as an answer.
  if (registry !== undefined) answers.push(clientOf({ registry }).status.leader())
  const outcomes = await Promise.allSettled(answers)
  const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as Error] : []))
  for (const { message } of failures) printError(`registrator: ${message}`)
  return failures.length > 0 ? 1 : 0
}

async function run(options: CommandLineOptions): Promise<void> {
  const log = logOf(options)
  const client = clientOf(options)
  let stopping = false
  let registrators: ReturnType<typeof startRegistrators> = []
  const stop = async () => {
    if (stopping) return
    stopping = true
    const deregister = options.deregisterOnExit
    // A hanging request must not delay the exit: after 10 s the engine kills this process.
    const cut = () => {
      if (deregister) log('warn', 'stopped before all services were deregistered')
      process.exit(0)
    }
    setTimeout(cut, deregister ? 4500 : 1500).unref()
    const lastEvents = new Promise((elapsed) => setTimeout(elapsed, lastEventsWithin))
    const stopped = registrators.map(({ registrator }) => registrator.stop({ deregister, lastEvents }))
    for (const outcome of await Promise.allSettled(stopped)) {
      if (outcome.status === 'rejected') log('error', (outcome.reason as Error).message)
    }
    log('info', 'stopped')
    process.exit(0)
  }
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => void stop())
  // From the systemd unit of scripts/installer/host/systemd-units.ts.
  process.on('SIGUSR2', () => {
    log('info', 'the host is shutting down')
    for (const { registrator } of registrators) registrator.expectShutdown()
  })
  log('info', `registrator ${rollcallVersion}, agent ${bareUrl(options.registry)}`)
  if (options.listen !== undefined) serveStatus(options.listen, () => registrators, log)
  const isThere = await waitForRegistry({
    // A response without a leader counts as an answer.
    ask: () => client.status.leader(),
    attempts: options.retryAttempts,
    interval: options.retryInterval,
    pause: (time) => new Promise((elapsed) => setTimeout(elapsed, time)),
    clock: () => performance.now(),
    log,
  })
  if (!isThere) process.exit(1)
  if (stopping) return
  if (options.once) process.exit(await runOnce(options, client, log))
  registrators = startRegistrators(options, client, log)
  const hosts = options.engines.map(({ host }) => host ?? process.env.DOCKER_HOST)
  exitWhenSocketIsStale(hosts.filter(isSocket).map(socketOf), log)
  keepHealthFile(() => Math.min(...registrators.map(({ registrator }) => answeredAt(registrator))))
  const engines = registrators.map(({ name, registrator }, at) => ({
    name,
    engine: dockerEngine(hosts[at]),
    isInSync: () => performance.now() - answeredAt(registrator) < answerWithin,
  }))
  if (!options.dryRun) void watchHost(client, engines, process.env.REGISTRATOR_DNS ?? '')
}

async function runOnce(options: CommandLineOptions, client: Client, log: Log): Promise<number> {
  let due = 0
  let failed = false
  for (const { name, sync } of syncOptionsOf(options, client, log)) {
    try {
      due += await new ServiceSync(sync, new Metrics()).run()
    } catch (error) {
      log('error', `${name === '' ? '' : `${name}: `}${(error as Error).message}`)
      failed = true
    }
  }
  return failed ? 1 : options.dryRun && due > 0 ? 3 : 0
}

/** Serves `/healthz` (the process runs), `/readyz` (engines and registry answered within 30 s) and `/metrics`. */
function serveStatus(
  address: { host: string; port: number },
  registrators: () => ReturnType<typeof startRegistrators>,
  log: Log,
): void {
  const pages: Record<string, () => { status: number; type?: string; text: string }> = {
    '/healthz': () => ({ status: 200, text: 'ok\n' }),
    '/readyz': () => {
      const all = registrators()
      const ready =
        all.length > 0 && all.every(({ registrator }) => performance.now() - answeredAt(registrator) < readyWithin)
      const text = ready ? 'ok\n' : 'Docker or the agent is not responding; see the log\n'
      return { status: ready ? 200 : 503, text }
    },
    '/metrics': () => {
      const samples = registrators().flatMap(({ name, registrator }) =>
        registrator.metrics.samples(performance.now(), name === '' ? '' : `engine="${name}"`),
      )
      return { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', text: prometheusText(samples) }
    },
  }
  const server = createServer(({ url = '' }, response) => {
    const path = url.replace(/\?.*$/, '')
    const found = Object.hasOwn(pages, path) ? pages[path]?.() : undefined
    const { status, type, text } = found ?? { status: 404, text: `expected one of ${Object.keys(pages).join(', ')}\n` }
    response.writeHead(status, { 'Content-Type': type ?? 'text/plain; charset=utf-8' }).end(text)
  })
  server.listen(address.port, address.host, () => {
    const { address, port } = server.address() as AddressInfo
    log('info', `serving metrics and health endpoints on ${address}:${port}`)
  })
  server.on('error', (error) => {
    log(
      'error',
      `cannot listen on ${address.host}:${address.port}: ${error.message}; choose another address with -listen`,
    )
    process.exit(1)
  })
}

/** Undefined if the host name is a container id, which changes with each container. The engine's name is used then. */
function configuredHostname(): string | undefined {
  const name = hostname()
  return /^[0-9a-f]{12}$/.test(name) ? undefined : name
}

void main()
