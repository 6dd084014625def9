/** The hosts of the failover benchmark, and its output. The user and the visitor are on host1, which never fails. */
import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { DeployCluster } from '../../docker/deploy/cluster.ts'
import type { HostName } from '../../docker/hosts.ts'

export const owner = 'host2'
export const standby = 'host3'
export const pair: readonly HostName[] = [owner, standby]
export const xfsDirectory = '/var/local/xfs'

export function onHosts<T>(measure: (cluster: DeployCluster) => Promise<T>): Promise<T> {
  const cluster = new DeployCluster('bench-failover')
  // The hosts of an interrupted run are still there.
  cluster.stop()
  return measure(cluster).finally(() => cluster.stop())
}

/** Gives both hosts a disk that returns after a power cut. A running recovery container would not see the new mount. */
export function mountXfs({ hosts }: DeployCluster): void {
  hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs'])
  for (const host of pair) {
    const image = `${hosts.disk(host)}/xfs.img`
    // Without direct I/O, the page cache holds all data twice.
    const mount = `mount --mkdir -o loop ${image} ${xfsDirectory} && losetup --direct-io=on $(findmnt -no SOURCE ${xfsDirectory})`
    hosts.type(host, `truncate -s 60G ${image} && mkfs.xfs -q ${image} && ${mount}`)
    appendFileSync(`${hosts.disk(host)}/before-docker`, `${mount}\n`)
  }
}

/** Creates a volume as Compose does. A service goes to the host that has its data. @returns the volume's name */
export function createVolume({ hosts }: DeployCluster, project: string, volume: string): string {
  const labels = `--label com.docker.compose.project=${project} --label com.docker.compose.volume=${volume}`
  return hosts.type(owner, `docker volume create ${labels} ${project}_${volume}`)
}

/** @returns a function that gives the percentage of one core that the recovery container and its thaw guard have used since this call */
export async function startCpuMeter(cluster: DeployCluster, host: HostName): Promise<() => Promise<number>> {
  const before = await cpuNanoseconds(cluster, host)
  const start = performance.now()
  return async () => {
    let used = 0
    for (const [name, total] of await cpuNanoseconds(cluster, host)) {
      const earlier = before.get(name) ?? 0
      // A container that has restarted counts from zero.
      used += total >= earlier ? total - earlier : total
    }
    return (100 * used) / 1e6 / (performance.now() - start)
  }
}

/** By the name of each running container. Includes the processes that have ended. */
async function cpuNanoseconds({ network }: DeployCluster, host: HostName): Promise<Map<string, number>> {
  const totals = new Map<string, number>()
  for (const name of ['rollcall-recovery', 'rollcall-thaw']) {
    const url = `http://docker/containers/${name}/stats?stream=false&one-shot=true`
    const stats = JSON.parse(await network.type(host, `curl -sS --noproxy '*' --unix-socket /run/docker.sock '${url}'`))
    const total: number | undefined = stats.cpu_stats?.cpu_usage.total_usage
    if (total) totals.set(name, total)
  }
  return totals
}

/** The host's ID of the worker of the recovery process. */
export function workerOn({ hosts }: DeployCluster, host: HostName): number {
  const processes = hosts.type(host, 'docker top rollcall-recovery -o pid,args')
  const [, id] = /^(\d+) .*recovery\.mjs work /m.exec(processes) ?? assert.fail(`${host} has no worker:\n${processes}`)
  return Number(id)
}

/** Since the start of each worker, and without its child processes, such as restic. */
export function printPeakMemory(cluster: DeployCluster, time: string): void {
  for (const host of pair) {
    const kibibytes = cluster.hosts.type(host, `awk '/VmHWM/ { print $2 }' /proc/${workerOn(cluster, host)}/status`)
    printFigure(`Peak memory of the worker of ${host}, ${time}`, (Number(kibibytes) * 1024) / 1e6, 'MB')
  }
}

export function printRecoveryLogs({ hosts }: DeployCluster): void {
  for (const host of pair)
    print(`The recovery process of ${host}:\n${hosts.try(host, 'docker logs --tail 60 rollcall-recovery 2>&1').output}`)
}

/** Starts the line with the time of day, which the logs of the hosts also have. */
export function print(text: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)} ${text}`)
}

export function printFigure(title: string, value: number, unit: string, goal?: number): void {
  const isMissed = goal !== undefined && !(value <= goal)
  const verdict = goal === undefined ? '' : ` (${isMissed ? 'MISSED' : 'goal'}: at most ${goal} ${unit})`
  print(`${title}: ${value.toFixed(1)} ${unit}${verdict}`)
  if (isMissed) process.exitCode = 1
}
