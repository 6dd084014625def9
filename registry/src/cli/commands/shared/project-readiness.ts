/** Whether a service of a multi-host project is ready, for `wait`. */
import { catalogSpelling } from '../../../api/container-reports.ts'
import type { ProjectShape } from '../../../api/project-shapes.ts'
import { shortened } from '../../../lib/counts.ts'

/** Undefined if no project has the service. @param name PROJECT-SERVICE */
export function projectReadiness(
  projects: readonly ProjectShape[],
  name: string,
): { isReady: boolean; text: string } | undefined {
  const services = projects.flatMap(({ Services }) => Services)
  const service =
    services.find(({ QualifiedName }) => QualifiedName === name) ??
    services.find(({ QualifiedName }) => catalogSpelling(QualifiedName) === catalogSpelling(name))
  const containers = service?.Containers.filter(({ OneOff }) => !OneOff) ?? []
  const [first] = containers
  if (service === undefined || first === undefined) return undefined
  if (service.Job && containers.every(({ ExitCode }) => ExitCode === 0))
    return { isReady: true, text: `has finished on ${first.Host}` }
  const ready = service.Job ? undefined : containers.find(({ Status }) => Status === 'passing')
  if (ready === undefined)
    return { isReady: false, text: shortened(containers.map(({ Name, Host, Text }) => `${Name} on ${Host}: ${Text}`)) }
  const check = ready.Image === '' ? 'health not reported' : 'no health check'
  return {
    isReady: true,
    text: `${ready.Health === 'healthy' ? 'is healthy' : `is running (${check})`} on ${ready.Host}`,
  }
}
