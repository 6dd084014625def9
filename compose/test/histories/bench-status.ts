/**
 * What `status` says about a bench. The agent double has one node and no registrator, so this file copies the real keys and backup reports
 * into a store with three servers, and adds the reports of the containers. Gossip and those reports have no delay.
 */
import { recoveryService } from 'registry/backup-reports'
import { textOf } from 'registry/client'
import { projectRecordsPrefix } from 'registry/deployments'
import { type OverviewShape, projectOverview } from 'registry/overview'
import { ownershipPrefix } from 'registry/ownership'
import { replacedPrefix } from 'registry/replaced-containers'
import type { ReportedContainer } from '../../../registry/src/api/container-reports.ts'
import { SingleNode } from '../../../registry/test/api/single-node.ts'
import { exited, needs, reported } from '../../../registry/test/reported-containers.ts'
import { reportCommand } from '../../../registry/test/web/sample-projects.ts'
import { SampleSites } from '../../../registry/test/web/sample-sites.ts'
import type { ContainerDouble } from '../container-double.ts'
import type { EngineDouble } from '../engine-double.ts'
import type { ProjectBench } from '../project-bench.ts'

export async function overviewOf({
  agent,
  engines,
  time,
}: Pick<ProjectBench, 'agent' | 'time'> & { engines: readonly EngineDouble[] }): Promise<OverviewShape> {
  // The first server is the leader.
  const hosts = engines.toSorted((one, other) => Number(one.isDown) - Number(other.isDown))
  const identity = { id: '', name: hosts[0]!.name, datacenter: 'dc1', host: '10.0.0.1', port: 8300 }
  const sites = new SampleSites(new SingleNode({ identity }))
  sites.node.options.clock.wall = () => time
  sites.setServers(Object.fromEntries(hosts.map(({ name }) => [name, 'alive'])))
  const instances = await agent.json<{ Node: string; ServiceMeta: Record<string, string> }[]>(
    `/v1/catalog/service/${recoveryService}`,
  )
  for (const { Node, ServiceMeta } of instances) sites.offer(Node, recoveryService, ServiceMeta)
  for (const { name, containers, isDown } of hosts) {
    const own = containers.filter(({ Labels }) => Labels['com.docker.compose.project'] === 'shop')
    sites.register({ name })
    sites.node.apply(reportCommand(name, own.map(reportOf)))
    if (isDown) sites.fail(name)
  }
  for (const prefix of [ownershipPrefix, projectRecordsPrefix, replacedPrefix])
    for (const pair of (await agent.client.kv.list(prefix)).value)
      await sites.node.request('PUT', `/v1/kv/${pair.Key}`, textOf(pair))
  return projectOverview(sites.status().Overview!, 'shop')
}

function reportOf(container: ContainerDouble): ReportedContainer {
  const { Id, name, Labels, Mounts, State } = container
  const exitStatus = container.variable('EXIT_STATUS')
  return reported(Labels['com.docker.compose.service']!, {
    ...{ id: Id.slice(0, 12), name, project: 'shop', health: '', isJob: exitStatus !== undefined },
    ...(State === 'created' && { state: 'created' }),
    ...(State === 'exited' &&
      exited(
        exitStatus === undefined ? 'stopped' : exitStatus === '0' ? 'finished' : 'crashed',
        Number(exitStatus ?? 0),
      )),
    ...needs('started', ...(Labels['com.docker.compose.depends_on']?.match(/(?<=^|,)\w+/g) ?? [])),
    mounts: Mounts.map(({ Name, Source, Destination, RW }) => ({
      type: Name ? 'volume' : 'bind',
      source: Name ?? Source,
      target: Destination,
      isWritable: RW === true,
    })),
  })
}
