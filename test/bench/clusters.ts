/**
 * Starts clusters of Rollcall, Consul or etcd on loopback addresses, with default ports and settings. When this process exits, fails
 * or is interrupted, the servers are killed and their data is deleted.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { globalAgent } from 'node:http'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { send } from './load.ts'

export interface Cluster {
  name: string
  hosts: string[]
  /** The servers, in the order of `hosts`. */
  processes: ChildProcess[]
  /** Waits until all servers name the same leader. In a cluster of one server, `follower` is the leader. */
  roles(): Promise<Roles>
}

export interface Roles {
  leader: string
  follower: string
}

/** Temporary directory of this run. */
export const folder = mkdtempSync(join(tmpdir(), 'rollcall-bench-'))
const children = new Set<ChildProcess>()
let subnets = 0

process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL')
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
})
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(128 + constants.signals[signal]))
}

/** Starts servers of Rollcall or Consul, which take the same arguments. */
export function startAgents(
  name: string,
  command: string,
  count: number,
  { args = [], env = {} }: { args?: readonly string[]; env?: NodeJS.ProcessEnv } = {},
): Cluster {
  const hosts = unusedHosts(count)
  const joining =
    count === 1 ? ['-bootstrap'] : [`-bootstrap-expect=${count}`, ...hosts.map((host) => `-retry-join=${host}`)]
  const processes = hosts.map((host, at) => {
    const server = ['agent', '-server', `-node=server${at}`, `-data-dir=${join(folder, host)}`]
    const addresses = [`-bind=${host}`, `-client=${host}`, `-advertise=${host}`]
    // Consul's update check would send a request to the internet.
    const all = [...server, ...addresses, ...joining, '-hcl=disable_update_check=true', ...args]
    return killOnExit(spawn(command, all, { stdio: 'ignore', env: { ...process.env, ...env } }))
  })
  return clusterOf({ name, hosts, processes }, async () => {
    const responses = await Promise.all(hosts.map((host) => send(globalAgent, host, 'GET', '/v1/status/leader')))
    return responses.map(({ text }) => hosts.find((host) => text === `"${host}:8300"`))
  })
}

export function startEtcd(name: string, count: number): Cluster {
  const hosts = unusedHosts(count)
  const members = hosts.map((host) => `${host}=http://${host}:2380`).join(',')
  const processes = hosts.map((host) => {
    const args = [
      ...[`--name=${host}`, `--data-dir=${join(folder, host)}`, `--initial-cluster=${members}`],
      ...[`--listen-peer-urls=http://${host}:2380`, `--initial-advertise-peer-urls=http://${host}:2380`],
      ...[`--listen-client-urls=http://${host}:2379`, `--advertise-client-urls=http://${host}:2379`],
    ]
    return killOnExit(spawn('etcd', args, { stdio: 'ignore' }))
  })
  return clusterOf({ name, hosts, processes }, async () => {
    const statuses = await Promise.all(hosts.map((host) => askEtcd(host, 'maintenance/status', {})))
    return statuses.map(({ leader }) => hosts[statuses.findIndex(({ header }) => header.member_id === leader)])
  })
}

interface EtcdResponse {
  header: { member_id: string; revision: string }
  leader?: string
}

/** Sends a request to etcd's JSON gateway, which is too slow for measuring a rate. */
export async function askEtcd(host: string, path: string, request: object, timeout = 5000): Promise<EtcdResponse> {
  const options = { method: 'POST', body: JSON.stringify(request), signal: AbortSignal.timeout(timeout) }
  const response = await fetch(`http://${host}:2379/v3/${path}`, options)
  if (!response.ok) throw new Error(`POST /v3/${path} at ${host}: ${response.status} ${await response.text()}`)
  return (await response.json()) as EtcdResponse
}

export async function stopClusters(clusters: readonly Pick<Cluster, 'hosts' | 'processes'>[]): Promise<void> {
  const running = clusters.flatMap(({ processes }) => processes).filter((child) => children.has(child))
  await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')))
  for (const host of clusters.flatMap(({ hosts }) => hosts))
    rmSync(join(folder, host), { recursive: true, force: true })
}

export function killOnExit(child: ChildProcess): ChildProcess {
  children.add(child)
  return child.once('exit', () => children.delete(child))
}

/** Each cluster has a subnet, which includes the process id so that parallel runs do not collide. */
export function unusedHosts(count: number): string[] {
  const subnet = `127.${1 + (process.pid % 250)}.${subnets++ % 256}`
  return Array.from({ length: count }, (_, at) => `${subnet}.${at + 1}`)
}

/** @param leaders returns the leader that each server names */
function clusterOf(servers: Omit<Cluster, 'roles'>, leaders: () => Promise<(string | undefined)[]>): Cluster {
  const { name, hosts, processes } = servers
  const roles = async (): Promise<Roles> => {
    for (const deadline = performance.now() + 120_000; performance.now() < deadline; await pause(100)) {
      const exited = processes.find((child) => !children.has(child))
      if (exited) throw new Error(`a server of ${name} exited; run it to see why: ${exited.spawnargs.join(' ')}`)
      const [leader, ...others] = await leaders().catch(() => [])
      if (leader !== undefined && others.every((other) => other === leader)) {
        return { leader, follower: hosts.find((host) => host !== leader) ?? leader }
      }
    }
    throw new Error(`${name} elected no leader within 120 s`)
  }
  return { ...servers, roles }
}
