/**
 * Faults for `comparison.ts`. Each function prepares a new cluster of three servers and returns the measurement, so that the caller can
 * start all clusters before it measures any cluster. A fault happens after a random delay, and thus at any phase of the servers' timers.
 */
import { Resolver } from 'node:dns/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { askEtcd, type Cluster, type Roles } from './clusters.ts'
import { secondsUntil } from './single-server.ts'

/** Causes the fault. @returns seconds until the cluster has recovered */
export type Fault = () => Promise<number>

/** Timeout of a measured write or DNS query, in milliseconds. */
const attemptTimeout = 200
/** Timeout of the other requests, which may be sent while many servers start. */
const setupTimeout = 30_000
const randomDelay = () => 2000 + Math.random() * 5000

/** Time from SIGSTOP of a server until its instance has left the DNS responses of both other servers. */
export async function prepareFreeze(cluster: Cluster, role: keyof Roles): Promise<Fault> {
  const { name, hosts } = cluster
  await cluster.roles()
  for (const host of hosts) {
    await secondsUntil(`${name} registers a service at ${host}`, async () => {
      await askAgent(host, 'agent/service/register', '{"Name":"web","Port":80}')
      return true
    })
  }
  for (const host of hosts) {
    await secondsUntil(`${name} lists all instances at ${host}`, async () => {
      return (await instances(host)).length === hosts.length && (await nodesIn('passing', host)) === hosts.length
    })
  }
  return async () => {
    await pause(randomDelay())
    const frozen = (await cluster.roles())[role]
    const others = hosts.filter((host) => host !== frozen)
    const start = signal(cluster, frozen, 'SIGSTOP')
    const ends = await Promise.all(others.map((host) => timeOfRemoval(host, frozen, others)))
    return (Math.max(...ends) - start) / 1000
  }
}

/** Polls until the catalog shows the failure, so that an instance that leaves DNS and returns counts from its last removal. */
async function timeOfRemoval(host: string, frozen: string, others: readonly string[]): Promise<number> {
  let removed: number | undefined
  await secondsUntil(`${frozen} leaves DNS and fails at ${host}`, async () => {
    await pause(15)
    const addresses = await instances(host)
    if (addresses.includes(frozen)) removed = undefined
    else if (others.every((other) => addresses.includes(other))) removed ??= performance.now()
    return removed !== undefined && (await nodesIn('critical', host)) > 0
  })
  return removed ?? Number.NaN
}

/** Time from SIGKILL of the leader until a client that writes through a follower receives the next acknowledgement. */
export async function prepareKill(cluster: Cluster, api: 'consul' | 'etcd'): Promise<Fault> {
  const write = async (host: string, timeout: number): Promise<boolean> => {
    const value = String(performance.now())
    if (api === 'consul') return (await askAgent(host, 'kv/failover', value, timeout)) === true
    await askEtcd(host, 'kv/put', { key: btoa('failover'), value: btoa(value) }, timeout)
    return true
  }
  const nextWrite = (host: string, timeout = setupTimeout) =>
    secondsUntil(`${cluster.name} accepts a write at ${host}`, () => write(host, timeout))
  await nextWrite((await cluster.roles()).follower)
  return async () => {
    for (;;) {
      const { leader, follower } = await cluster.roles()
      for (const end = performance.now() + randomDelay(); performance.now() < end; await pause(50)) {
        await nextWrite(follower)
      }
      if ((await cluster.roles()).leader !== leader) continue
      await pause(Math.random() * 50)
      signal(cluster, leader, 'SIGKILL')
      return nextWrite(follower, attemptTimeout)
    }
  }
}

/** @returns the time of the signal */
function signal({ name, hosts, processes }: Cluster, host: string, signal: NodeJS.Signals): number {
  if (!processes[hosts.indexOf(host)]?.kill(signal)) throw new Error(`could not send ${signal} to ${name} at ${host}`)
  return performance.now()
}

function instances(host: string): Promise<string[]> {
  const resolver = new Resolver({ timeout: attemptTimeout, tries: 1 })
  resolver.setServers([`${host}:8600`])
  return resolver.resolve4('web.service.consul')
}

/** Counts `serfHealth` checks, which are the only checks in these clusters. */
async function nodesIn(state: 'passing' | 'critical', host: string): Promise<number> {
  return ((await askAgent(host, `health/state/${state}?stale`)) as unknown[]).length
}

/** Sends a PUT if there is a body, and otherwise a GET. */
async function askAgent(host: string, path: string, body?: string, timeout = setupTimeout): Promise<unknown> {
  const request = body === undefined ? {} : { method: 'PUT', body }
  const response = await fetch(`http://${host}:8500/v1/${path}`, { ...request, signal: AbortSignal.timeout(timeout) })
  const text = await response.text()
  if (!response.ok) throw new Error(`/v1/${path} at ${host}: ${response.status} ${text}`)
  return text === '' ? undefined : JSON.parse(text)
}
