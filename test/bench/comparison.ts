/**
 * The last table of `npm run bench`: failover, replicated writes, the time of a command and idle CPU time, compared with Consul and etcd.
 * Rollcall runs from the packed and installed npm package, and all programs use their default settings. The rows that mostly wait
 * run at the same time. The other rows run alone and alternate between the programs.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { globalAgent } from 'node:http'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type Cluster, folder, killOnExit, startAgents, startEtcd, stopClusters } from './clusters.ts'
import { prepareFreeze, prepareKill } from './failover.ts'
import { isInstalled, run, send } from './load.ts'
import { median } from './median.ts'
import { peerConsul, processorSeconds, root } from './single-server.ts'
import { etcdWriteRate, rollcallWriteRate } from './write-load.ts'

/** The parts of the table, and the number of servers that each part uses. */
export const comparisonParts = { failover: 3, idle: 3, writes: 3, command: 1 }

interface Setup {
  rounds: number
  /** Duration of one measurement of a rate. */
  seconds: number
  /** Path of the installed `registry` command. */
  registry: string
  consul: string
  /** Name and version of etcd, if it is installed. */
  etcd: string | undefined
}

const consulName = 'Consul 1.8.7'

export async function printComparison(parts: readonly string[], rounds: number, seconds: number): Promise<void> {
  const etcd = isInstalled('etcd') ? `etcd ${/[\d.]+/.exec(await output('etcd', ['--version']))?.[0]}` : undefined
  if (etcd === undefined && (parts.includes('failover') || parts.includes('writes'))) {
    console.error('etcd is not on the PATH, so its rows are left out. On Debian, run: apt-get install etcd-server')
  }
  const setup = { rounds, seconds, etcd, consul: peerConsul(), registry: await installPackage() }
  console.log(`\n| median of ${rounds} (range) | Rollcall | peer | result of the peer | ratio |\n|---|---|---|---|---|`)
  const compareIdle = parts.includes('idle') ? await prepareIdle(setup) : undefined
  if (parts.includes('failover')) await compareFailover(setup)
  await compareIdle?.()
  if (parts.includes('writes') && etcd !== undefined) await compareWrites(setup, etcd)
  if (parts.includes('command')) await compareCommands(setup)
}

async function compareFailover({ rounds, registry, consul, etcd }: Setup): Promise<void> {
  const [ourFollower, consulFollower, ourLeader, consulLeader, ourKill, consulKill, etcdKill] = await repeat(
    rounds,
    async () => {
      const clusters: Cluster[] = []
      const keep = (cluster: Cluster) => clusters[clusters.push(cluster) - 1] as Cluster
      const both = () => [keep(startAgents('Rollcall', registry, 3)), keep(startAgents(consulName, consul, 3))]
      const faults = await Promise.all([
        ...both().map((cluster) => prepareFreeze(cluster, 'follower')),
        ...both().map((cluster) => prepareFreeze(cluster, 'leader')),
        ...both().map((cluster) => prepareKill(cluster, 'consul')),
        ...(etcd === undefined ? [] : [prepareKill(keep(startEtcd(etcd, 3)), 'etcd')]),
      ])
      const results = await Promise.all(faults.map((fault) => fault()))
      await stopClusters(clusters)
      return results
    },
  )
  printRow("a frozen follower's instance leaves DNS, s", 2, ourFollower, consulName, consulFollower)
  printRow("a frozen leader's instance leaves DNS, s", 2, ourLeader, consulName, consulLeader)
  if (etcd !== undefined) printRow('no writes after the leader is killed, s', 3, ourKill, etcd, etcdKill)
  printRow('no writes after the leader is killed, s', 3, ourKill, consulName, consulKill)
}

/** Starts the clusters, which settle for as long as in `idle-agent.ts` while other rows run. @returns the measurement */
async function prepareIdle({ rounds, registry, consul }: Setup): Promise<() => Promise<void>> {
  const clusters = [startAgents('Rollcall', registry, 3), startAgents(consulName, consul, 3)]
  for (const cluster of clusters) await cluster.roles()
  const settled = pause(100_000)
  const seconds = 12
  const used = ({ processes }: Cluster) => processes.reduce((sum, process) => sum + processorSeconds({ process }), 0)
  const millisecondsPerMinute = async (cluster: Cluster) => {
    const before = used(cluster)
    await pause(seconds * 1000)
    return ((used(cluster) - before) * 60_000) / seconds
  }
  return async () => {
    await settled
    const [ours, theirs] = await repeat(rounds, () => Promise.all(clusters.map(millisecondsPerMinute)))
    printRow('CPU time of three idle servers, ms per minute', 0, ours, consulName, theirs)
    await stopClusters(clusters)
  }
}

async function compareWrites({ rounds, seconds, registry }: Setup, etcdName: string): Promise<void> {
  const [rollcall, etcd] = [startAgents('Rollcall', registry, 3), startEtcd(etcdName, 3)]
  for (const role of ['leader', 'follower'] as const) {
    const ourRate = async () => rollcallWriteRate((await rollcall.roles())[role], seconds)
    const etcdRate = async (connections: number) => etcdWriteRate((await etcd.roles())[role], seconds, connections)
    // The warm-up also finds the number of connections with which etcd is fastest.
    let best = { connections: 1, rate: 0 }
    for (const connections of [16, 4, 1]) {
      await ourRate()
      const rate = await etcdRate(connections)
      if (rate > best.rate) best = { connections, rate }
    }
    const [ours, theirs] = await repeat(rounds, async () => [await ourRate(), await etcdRate(best.connections)])
    const peer = `${etcdName}, gRPC connections: ${best.connections}`
    printRow(`durable writes per second at ${role === 'leader' ? 'the' : 'a'} ${role}`, 0, ours, peer, theirs)
  }
  await stopClusters([rollcall, etcd])
}

/** CommonJS, because importing `node:http` as an ES module also loads `fetch`, which would slow the baseline down. */
const bareRequest = `require('node:http').get(\`http://\${process.env.CONSUL_HTTP_ADDR}/v1/kv/greeting?raw\`, (response) => {
  response.on('data', (bytes) => process.stdout.write(bytes))
})`

async function compareCommands({ rounds, registry, consul }: Setup): Promise<void> {
  const clusters = [startAgents('Rollcall', registry, 1), startAgents(consulName, consul, 1)]
  const [ourHost = '', consulHost = ''] = await Promise.all(clusters.map(async (each) => (await each.roles()).leader))
  for (const host of [ourHost, consulHost]) await send(globalAgent, host, 'PUT', '/v1/kv/greeting', 'hello')
  const script = join(folder, 'bare-request.cjs')
  writeFileSync(script, bareRequest)
  // The warm-up fills the command's code cache. Extra certificates would add the same delay to each start of Node.
  const env = { XDG_CACHE_HOME: folder, NODE_DISABLE_COMPILE_CACHE: undefined, NODE_EXTRA_CA_CERTS: undefined }
  const milliseconds = async (host: string, command: string, args: string[]) => {
    const start = performance.now()
    const value = await output(command, args, { ...env, CONSUL_HTTP_ADDR: `${host}:8500` })
    if (value !== 'hello') throw new Error(`expected "hello" from ${command} ${args.join(' ')}, received "${value}"`)
    return performance.now() - start
  }
  const runEach = async () => [
    await milliseconds(ourHost, registry, ['kv', 'get', 'greeting']),
    await milliseconds(ourHost, process.execPath, [script]),
    await milliseconds(consulHost, consul, ['kv', 'get', 'greeting']),
  ]
  await repeat(2, runEach)
  const [ours, bare, theirs] = await repeat(rounds, async () => (await repeat(9, runEach)).map(median))
  printRow('`kv get` with one server, ms', 0, ours, `a bare request in Node ${process.versions.node}`, bare)
  printRow('`kv get` with one server, ms', 0, ours, consulName, theirs)
  await stopClusters(clusters)
}

/** @returns the path of the `registry` command */
async function installPackage(): Promise<string> {
  const project = join(folder, 'project')
  mkdirSync(project)
  const script = join(root, 'scripts/packages/npm-package.ts')
  const archive = await output(process.execPath, [script, project], { TMPDIR: folder })
  await output('npm', ['install', '--prefix', project, '--offline', '--no-audit', '--no-fund', archive])
  return join(project, 'node_modules/.bin/registry')
}

async function output(command: string, args: string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  // `npm run` passes its options on in the environment.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))
  const running = run(command, args, { env: { ...Object.fromEntries(inherited), ...env } })
  killOnExit(running.child)
  return (await running).stdout.trim()
}

/** @param round returns one result for each program. @returns the results of each program */
async function repeat(rounds: number, round: () => Promise<number[]>): Promise<number[][]> {
  const results: number[][] = []
  for (let count = 0; count < rounds; count++) {
    for (const [at, result] of (await round()).entries()) results[at] = [...(results[at] ?? []), result]
  }
  return results
}

type Results = readonly number[] | undefined

function printRow(title: string, decimals: number, ours: Results = [], peer: string, theirs: Results = []): void {
  const cell = (results: readonly number[]) => {
    const figures = [median(results), Math.min(...results), Math.max(...results)]
    const [middle, lowest, highest] = figures.map((figure) => figure.toFixed(decimals))
    return `${middle} (${lowest} to ${highest})`
  }
  console.log(`| ${[title, cell(ours), peer, cell(theirs), (median(ours) / median(theirs)).toFixed(2)].join(' | ')} |`)
}
