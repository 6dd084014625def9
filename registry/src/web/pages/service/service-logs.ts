/** The logs on the page of a service in the catalog, if the instances are containers of one service of a multi-host project. */
import { markOf } from '../../../api/container-meta.ts'
import { catalogSpelling, qualifiedName, type ReportedContainer } from '../../../api/container-reports.ts'
import type { Instance } from '../../../model.ts'
import type { StoreView } from '../../../store/view.ts'
import type { Html } from '../../html.ts'
import { logSection } from '../../parts/log-section.ts'

export function serviceLogs(view: StoreView, name: string, instances: readonly Instance[]): Html | undefined {
  const ids = new Set(instances.map(({ service }) => markOf(service, 'container')?.slice(0, 12)))
  // The name keeps the logs on the page while a new container is registered but not yet reported.
  const isOfService = (container: ReportedContainer): boolean =>
    ids.has(container.id.slice(0, 12)) || catalogSpelling(qualifiedName(container)) === name
  const [first, ...others] = view.containerReports().value.flatMap(({ containers }) => containers.filter(isOfService))
  if (!first || others.some(({ project, service }) => project !== first.project || service !== first.service))
    return undefined
  return logSection(first.project, first.service)
}
