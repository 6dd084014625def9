/** The processor time that ten projects with `failover: true` cost their owner and their standby while nothing writes. */
import { setTimeout } from 'node:timers/promises'
import { dataUnit } from 'registry/ownership'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { Project } from '../../docker/deploy/project.ts'
import { untilOwnership } from '../../docker/failover/worker.ts'
import { createVolume, owner, pair, print, printFigure, printStatus, standby, startCpuMeter } from './hosts.ts'

const projectCount = 10
const cpuPercentMax = 5

export async function measureIdleProjects(cluster: DeployCluster, prefix: string, minutes: number): Promise<void> {
  const projects = Array.from({ length: projectCount }, (_, index) => new Project(cluster, `${prefix}-${index + 1}`))
  for (const project of projects) await deploy(project)
  // The first backups would otherwise fall into the measurement.
  for (const { name } of projects) await cluster.type(`docker rollcall backup now ${name}`)
  for (const { name } of projects)
    await untilOwnership(cluster, `${name}/${dataUnit}`, { owner, standby, isArmed: true })
  print(`== ${projectCount} idle projects, ${minutes} minutes`)
  const ownerCpu = await startCpuMeter(cluster, owner)
  const standbyCpu = await startCpuMeter(cluster, standby)
  await setTimeout(minutes * 60_000)
  printFigure('CPU of the owner', await ownerCpu(), '% of a core', cpuPercentMax)
  printFigure('CPU of the standby', await standbyCpu(), '% of a core', cpuPercentMax)
  await printStatus(cluster)
}

async function deploy(project: Project): Promise<void> {
  const app = {
    image: 'rollcall/redis',
    user: 'root',
    init: true,
    restart: 'unless-stopped',
    command: ['sh', '-c', 'for n in $$(seq 100); do head -c 10000 /dev/urandom >/data/$$n; done; exec sleep 1d'],
    healthcheck: { disable: true },
    volumes: ['data:/data'],
    labels: { 'rollcall.host': pair.join() },
  }
  createVolume(project.cluster, project.name, 'data')
  project.write('compose.yml', { 'x-rollcall': { failover: true }, services: { app }, volumes: { data: {} } })
  await project.compose('up -d')
}
