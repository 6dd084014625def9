/** Containers of multi-host Compose projects, as their hosts report them. */
import type { Dependency, ReportedContainer } from '../../src/api/container-reports.ts'
import type { ContainerReportCommand } from '../../src/store/container-reports.ts'
import { type Changes, reported } from '../reported-containers.ts'

export const killed: Changes = { state: 'exited', health: '', end: 'killed', exitCode: 137 }
export const stopped: Changes = { state: 'exited', health: '', end: 'stopped' }

export const needs = (...services: string[]): Dependency[] => services.map((service) => ({ service, kind: 'healthy' }))

export function projectContainer(project: string, service: string, changes: Changes = {}): ReportedContainer {
  return reported(service, { project, since: Date.UTC(2026, 0, 31, 3), ...changes })
}

/** A proxy, an application on two hosts, a migration, a database and a cache. @param changes by service */
export function blog(changes: Record<string, Changes> = {}): Record<'host1' | 'host2' | 'host3', ReportedContainer[]> {
  const of = (service: string, own: Changes) => projectContainer('blog', service, { ...own, ...changes[service] })
  const image = 'ghcr.io/acme/blog:1.4'
  const dependencies: Dependency[] = [...needs('db', 'redis'), { service: 'migrate', kind: 'completed' }]
  const web = of('web', { image, ports: ['8000/tcp'], dependencies })
  const nginx = of('nginx', {
    ...{
      image: 'nginx:1.27',
      ports: ['32769->80/tcp'],
      dependencies: needs('web'),
      urls: ['https://blog.example.com'],
    },
    mounts: [{ type: 'bind', source: '/srv/blog/nginx.conf', target: '/etc/nginx/nginx.conf', isWritable: false }],
  })
  const db = of('db', {
    ...{ image: 'postgres:15', ports: ['5432/tcp'] },
    mounts: [{ type: 'volume', source: 'blog_pgdata', target: '/var/lib/postgresql/data', isWritable: true }],
  })
  const redis = of('redis', {
    ...{ image: 'redis:7', ports: ['6379/tcp'], restarts: 2 },
    mounts: [{ type: 'anonymous', source: '', target: '/data', isWritable: true }],
  })
  const migrate = of('migrate', { image, state: 'exited', health: '', end: 'finished', dependencies: needs('db') })
  return { host1: [nginx], host2: [migrate, redis, web], host3: [db, web] }
}

export function reportCommand(node: string, containers: readonly ReportedContainer[]): ContainerReportCommand {
  const projects = [...new Set(containers.map(({ project }) => project))]
  return { type: 'containers.update', node, projects, containers, removed: [], isConfirmed: true }
}
