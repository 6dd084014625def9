/** Containers of a multi-host project as their hosts report them. */
import { createHash } from 'node:crypto'
import type { Dependency, ReportedContainer } from '../src/api/container-reports.ts'

export type Changes = Partial<ReportedContainer>

/** A healthy container of the project `my_shop`. The fields have the order in which an agent stores them. */
export function reported(service: string, changes: Changes = {}): ReportedContainer {
  const { project = 'my_shop', name = `${project}-${service}-1` } = changes
  return {
    ...{ id: createHash('sha256').update(name).digest('hex').slice(0, 12), name, project, service },
    ...{ image: `${service}:1`, state: 'running', health: 'healthy', end: '', phase: '', exitCode: 0, restarts: 0 },
    ...{ since: 1_000, isOneOff: false, isJob: false, hasDataPerHost: false },
    ...{ mounts: [], ports: [], dependencies: [], urls: [] },
    ...changes,
  }
}

export const exited = (end: ReportedContainer['end'], exitCode = 0): Changes => ({
  state: 'exited',
  health: '',
  end,
  exitCode,
  since: 2_000,
})

export const needs = (kind: Dependency['kind'], ...services: string[]): Changes => ({
  dependencies: services.map((service) => ({ service, kind })),
})

export const mounted = (source: string, isWritable = true): Changes => ({
  mounts: [{ type: source.startsWith('/') ? 'bind' : 'volume', source, target: '/data', isWritable }],
})
