/** The hosts of the failover benchmark, and its output. The user and the visitor are on host1, which never fails. */
import assert from 'node:assert/strict'
import { appendFileSync, statfsSync } from 'node:fs'
import { DeployCluster } from '../../docker/deploy/cluster.ts'
import { type HostName, names } from '../../docker/hosts.ts'

export const owner = 'host2'
export const standby = 'host3'
export const pair: readonly HostName[] = [owner, standby]
export const xfsDirectory = '/var/local/xfs'

export const benchmarkCluster = (): DeployCluster => new DeployCluster('bench-failover')

export function onHosts<T>(measure: (cluster: DeployCluster) => Promise<T>): Promise<T> {
  const cluster = benchmarkCluster()
  // The hosts of an interrupted run are still there.
  cluster.stop()
  return measure(cluster).finally(() => cluster.stop())
}

/** Gives both hosts a disk that returns after a power cut. A running recovery container would not see the new mount. */
export function mountXfs({ hosts }: DeployCluster): void {
  hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes mkfs.xfs:xfsprogs'])
  for (const host of pair) {
    if (hosts.try(host, `mountpoint ${xfsDirectory}`).code === 0) continue
    const image = `${hosts.disk(host)}/xfs.img`
    // Without direct I/O, the page cache holds all data twice.
    const mount = `mount --mkdir -o loop ${image} ${xfsDirectory} && losetup --direct-io=on $(findmnt -no SOURCE ${xfsDirectory})`
    hosts.type(host, `truncate -s 60G ${image} && mkfs.xfs -q ${image} && ${mount}`)
    appendFileSync(`${hosts.disk(host)}/before-docker`, `${mount}\n`)
  }
}

/** Gives the image of the recovery process the present source. The next deployment uses that image. */
export async function updateRecoveryImage({ hosts, network }: DeployCluster): Promise<void> {
  const dist = `${hosts.disk('host1')}/dist`
  hosts.must([process.execPath, 'scripts/bundle.ts', 'registrator'], { ROLLCALL_DIST: dist })
  hosts.must(['cp', 'compose/image/thaw', dist])
  const update = `id=$(docker create rollcall/network) && docker cp ${dist}/. $id:/usr/local/lib/rollcall &&
    docker commit $id rollcall/network && docker rm $id`
  await Promise.all(names.map((host) => network.type(host, update)))
}

/** Removes all projects with their data and their backups, also after a failed measurement. */
export async function removeProjects(cluster: DeployCluster): Promise<void> {
  const { hosts } = cluster
  for (const host of pair) if (hosts.try(host, 'true').code !== 0) cluster.boot(host)
  await cluster.untilRecovered()
  const files = hosts.try('host1', 'ls /var/local/*/compose.yml').stdout.match(/[^/]+(?=\/compose\.yml)/g) ?? []
  for (const name of files)
    await cluster.type(`cd ${name} && docker rollcall compose down --volumes --timeout 1 && rm compose.yml`)
  if (files.length > 0) await pruneOldData(cluster)
}

export async function pruneOldData(cluster: DeployCluster): Promise<void> {
  const { code, output } = await cluster.start('docker rollcall prune --yes --allow-data-loss').result
  const { bavail, bsize } = statfsSync(cluster.hosts.disk(owner))
  if (code !== 0) print(output)
  printFigure('Free disk space', (bavail * bsize) / 1e9, 'GB')
}

/** Prints a failure with the logs of the hosts, and sets the exit status. @returns undefined after a failure */
export async function attempt<T>(
  cluster: DeployCluster,
  title: string,
  work: () => T | Promise<T>,
): Promise<T | undefined> {
  try {
    return await work()
  } catch (error) {
    print(`FAILED: ${title}: ${error instanceof Error ? error.stack : error}`)
    printRecoveryLogs(cluster)
    process.exitCode = 1
    return undefined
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

export async function printStatus(cluster: DeployCluster): Promise<void> {
  print(`docker rollcall status:\n${(await cluster.start('docker rollcall status').result).output}`)
}

export function printRecoveryLogs({ hosts }: DeployCluster): void {
  for (const host of pair)
    print(
      `The recovery process of ${host}:\n${hosts.try(host, 'docker logs --tail 25 --timestamps rollcall-recovery 2>&1').output}`,
    )
}

/** Starts the line with the time of day, which the logs of the hosts also have. */
export function print(text: string): void {
  console.log(`${timeOfDay(Date.now()).slice(0, 8)} ${text}`)
}

export const timeOfDay = (time: number): string => new Date(time).toISOString().slice(11, 23)

export function printFigure(title: string, value: number, unit: string, goal?: number): void {
  const isMissed = goal !== undefined && !(value <= goal)
  const verdict = goal === undefined ? '' : ` (${isMissed ? 'MISSED' : 'goal'}: at most ${goal} ${unit})`
  print(`${title}: ${value.toFixed(1)} ${unit}${verdict}`)
  if (isMissed) process.exitCode = 1
}
