/** Guesses which service of a project, and which of its ports, visitors should reach. Pure. */

import type { ComposeProject, ComposeService } from 'rollcall-core/model/placement/compose-project'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { isJobIn } from '../failover/unit-members.ts'
import { type ImagePorts, isTlsPort, likelyHttpPort, publishedTargetsOf, targetOfPort80 } from './http-ports.ts'
import { roleOf, type ServiceRole } from './service-roles.ts'
import { siteTargetsOf, traefikNamesIn } from './site-labels.ts'

export interface WebService {
  name: string
  /** The port of the container. */
  port: number
}

interface Candidate extends WebService {
  service: ComposeService
  role: ServiceRole
}

const frontNames = /(^|[-_.])(front(end)?|web(app|ui)?|ui|client|www|site|app)($|[-_.])/i
const backNames = /(^|[-_.])(api|back(end)?|worker|cron|admin)($|[-_.])/i

/** @param names the services that may be chosen @returns undefined if no service seems to have web pages */
export function likelyWebService(
  project: ComposeProject,
  names: readonly string[],
  imagePorts: ImagePorts,
): WebService | undefined {
  const candidates = names.flatMap((name) => candidateOf(project, name, imagePorts[name]) ?? [])
  const isDependency = ({ name }: Candidate): boolean =>
    candidates.some(({ service, role }) => role !== 'tool' && name in (service.depends_on ?? {}))
  // Each criterion decides only among the candidates that the earlier criteria have left.
  const criteria: ((candidate: Candidate) => boolean)[] = [
    ({ role }) => role !== 'tool',
    ({ service }) => traefikNamesIn('routers', service.labels).length > 0,
    ({ service }) => targetOfPort80(service) !== undefined,
    ({ service, port }) => publishedTargetsOf(service).some((target) => target === port || isTlsPort(target)),
    ({ role }) => isProxy(role),
    ({ name }) => !backNames.test(name),
    (candidate) => !isDependency(candidate),
    ({ name }) => frontNames.test(name),
    ({ name }) => name === project.name,
  ]
  const [best] = criteria.reduce(
    (left, criterion) => (left.some(criterion) ? left.filter(criterion) : left),
    candidates,
  )
  return best && { name: best.name, port: best.port }
}

const isProxy = (role: ServiceRole): boolean => role === 'proxy' || role === 'caddy'

function candidateOf(
  project: ComposeProject,
  name: string,
  imagePorts: readonly number[] | undefined,
): Candidate | undefined {
  const service = project.services[name]
  if (service === undefined || isJobIn(project, name) || replicaCountOf(service) === 0) return undefined
  // A service that shares the network of another service has its ports there.
  if (/^(none$|service:|container:)/.test(service.network_mode ?? '')) return undefined
  const role = roleOf(name, service)
  if (role === 'backend' || role === 'traefik') return undefined
  const labelledPort = Number(siteTargetsOf(service.labels)[0]?.port)
  const port = labelledPort || likelyHttpPort(service, imagePorts ?? (isProxy(role) ? [80] : []))
  return port === undefined ? undefined : { name, port, service, role }
}
