/** What `status` says about the backups of a project: the real diagnosis, of the reports as they travel in the catalog. */
import { backupMeta, recoveryService } from 'registry/backup-reports'
import type { ServiceBackupShape } from 'registry/overview'
import { SingleNode } from '../../../registry/test/api/single-node.ts'
import { mounted } from '../../../registry/test/reported-containers.ts'
import { projectContainer, reportCommand } from '../../../registry/test/web/sample-projects.ts'
import { SampleSites } from '../../../registry/test/web/sample-sites.ts'
import type { Host } from './host.ts'
import type { Project } from './project.ts'

/** @returns the row of each project */
export function statusOf(hosts: Host[], projects: Project[], now: number): Map<string, ServiceBackupShape> {
  const identity = { id: '', name: 'server', datacenter: 'dc1', host: '10.0.0.1', port: 8300 }
  const sites = new SampleSites(new SingleNode({ identity }))
  sites.node.options.clock.wall = () => now
  sites.setServers(Object.fromEntries([identity, ...hosts].map(({ name }) => [name, 'alive'])))
  for (const host of hosts) {
    const own = projects.filter(({ owner }) => owner === host)
    const containers = own.map(({ name }) => projectContainer(name, 'db', mounted(`${name}_data`)))
    sites.offer(host.name, recoveryService, backupMeta([...own.map(({ report }) => report), ...host.reports()]))
    sites.node.apply(reportCommand(host.name, containers))
    if (!host.isUp) sites.fail(host.name)
  }
  return new Map(sites.status().Overview!.Backups.map((row) => [row.Project, row]))
}
