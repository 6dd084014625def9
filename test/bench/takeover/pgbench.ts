/**
 * The rate of an unthrottled pgbench on one database, whose protection is turned on and off between the runs. A second, unprotected
 * database would not do, because the kernel traces the writes of the whole file system.
 */
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { Project } from '../../docker/deploy/project.ts'
import { untilMirrored } from '../../docker/failover/mirror.ts'
import { median } from '../median.ts'
import { databases, postgresPrograms } from './databases.ts'
import { owner, pair, print, printFigure, printStatus, standby } from './hosts.ts'
import { Shop } from './shop.ts'

interface Rate {
  measured: number
  /** As if the standby had cores of its own. */
  corrected: number
}

const runSeconds = 15
/** About 150 MB. */
const scale = 10
const lostPercentMax = 15

export async function measurePgbench(cluster: DeployCluster, name: string, pairs: number): Promise<void> {
  const photos = { count: 0, layout: 'flat', isWriteOnce: false } as const
  const project = new Project(cluster, name)
  print(`== pgbench, ${pairs} pairs of ${runSeconds} s`)
  new Shop(cluster, name, { database: 'postgres', megabytes: 1, fileSystem: 'ext4', photos }).fill()
  await deploy(project, false)
  await pgbench(project, `--initialize --quiet --scale ${scale}`)
  const shares: Rate[] = []
  let isProtected = false
  // Every second pair has the opposite order, which cancels a drift.
  while (shares.length < pairs) {
    const first = await measureRun(project, isProtected)
    isProtected = !isProtected
    await deploy(project, isProtected)
    const second = await measureRun(project, isProtected)
    const shareOf = (kind: keyof Rate): number =>
      isProtected ? second[kind] / first[kind] : first[kind] / second[kind]
    shares.push({ measured: shareOf('measured'), corrected: shareOf('corrected') })
  }
  const lostPercent = (kind: keyof Rate): number => 100 - 100 * median(shares.map((share) => share[kind]))
  printFigure('Lost rate, with the standby on the same cores', lostPercent('measured'), '%')
  printFigure('Lost rate, without the standby', lostPercent('corrected'), '%', lostPercentMax)
  if (isProtected) await printStatus(cluster)
}

async function deploy(project: Project, isProtected: boolean): Promise<void> {
  const labels = { 'rollcall.host': pair.join() }
  const db = { ...databases.postgres.service, restart: 'unless-stopped', labels, volumes: ['data:/tmp'] }
  const protection = { failover: isProtected, backup: isProtected ? '1d' : 'off' }
  project.write('compose.yml', { 'x-rollcall': protection, services: { db }, volumes: { data: {} } })
  await project.compose('up -d --wait')
  if (!isProtected) return
  // The first backup would otherwise fall into a run.
  await project.cluster.type(`docker rollcall backup now ${project.name}`)
  await untilMirrored(project, standby)
}

async function measureRun(project: Project, isProtected: boolean): Promise<Rate> {
  // Each run begins with a checkpoint, after which PostgreSQL logs whole pages.
  await inDatabase(project, `${databases.postgres.client} -c CHECKPOINT`)
  const cpuBefore = standbyCpuSeconds(project.cluster)
  const start = performance.now()
  const output = await pgbench(project, `--no-vacuum --client 4 --time ${runSeconds}`)
  const standbyCores = (standbyCpuSeconds(project.cluster) - cpuBefore) / ((performance.now() - start) / 1000)
  const measured = Number(/^tps = ([\d.]+)/m.exec(output)?.[1] ?? assert.fail(output))
  const title = `${isProtected ? 'Protected' : 'Unprotected'}, with the standby at ${(100 * standbyCores).toFixed(0)} % of a core`
  printFigure(title, measured, 'transactions a second')
  return { measured, corrected: measured / (1 - standbyCores / availableParallelism()) }
}

const pgbench = (project: Project, options: string): Promise<string> =>
  inDatabase(project, `${postgresPrograms}/pgbench ${options}`)

const inDatabase = ({ cluster, name }: Project, command: string): Promise<string> =>
  cluster.network.type(owner, `docker exec ${name}-db-1 sh -c '${command}'`)

/** Of all containers of the standby, with cgroup v1 or v2. */
function standbyCpuSeconds({ hosts }: DeployCluster): number {
  const cgroup = `${hosts.set}-${standby}`
  const usage = `/sys/fs/cgroup/cpuacct/${cgroup}/cpuacct.usage`
  if (existsSync(usage)) return Number(readFileSync(usage, 'utf8')) / 1e9
  return Number(/usage_usec (\d+)/.exec(readFileSync(`/sys/fs/cgroup/${cgroup}/cpu.stat`, 'utf8'))?.[1]) / 1e6
}
