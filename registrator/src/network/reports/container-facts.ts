/** The part of a container's report that follows from Docker's answer alone. Pure. */
import {
  type Dependency,
  dataPerHostLabel,
  finishedLabel,
  hasJobLabel,
  loopbackPrefix,
  type ReportedContainer,
  reportLimits,
} from 'registry/container-reports'
import { siteUrls } from 'registry/entry-point'
import { parseRfc3339 } from 'registry/go-time'
import { isLoopback } from 'registry/ip'
import { composeServiceOf } from '../../docker/compose-labels.ts'
import { type Container, portText } from '../../docker/container.ts'

export type ContainerFacts = Omit<ReportedContainer, 'end' | 'phase'>

const cut = (text: string): string => text.slice(0, reportLimits.text).toWellFormed()
const few = <Item>(items: readonly Item[]): Item[] => items.slice(0, reportLimits.listItems)
/** 0 for Docker's zero time. */
export const timeOf = (text = ''): number => Math.max(0, parseRfc3339(text) ?? 0)

/** Undefined if the container belongs to none of the projects. */
export function containerFacts(container: Container, projects: readonly string[]): ContainerFacts | undefined {
  const compose = composeServiceOf(container)
  if (compose === undefined || !projects.includes(compose.project)) return undefined
  const { id, name, image, labels, state, health, startedAt, createdAt, restarts = 0, mounts = [] } = container
  const hasStarted = timeOf(startedAt) > 0
  const phase = state.running
    ? state.paused
      ? 'paused'
      : 'running'
    : state.restarting
      ? 'restarting'
      : hasStarted
        ? 'exited'
        : 'created'
  return {
    id: id.slice(0, 12),
    // Compose prefixes the name of a new container until it has removed the old container.
    name: cut(name.replace(/^[0-9a-f]{12}_/, '')),
    project: compose.project,
    service: cut(compose.service),
    image: cut(image),
    state: phase,
    health: phase === 'running' ? (health?.status ?? '') : '',
    exitCode: state.exitCode,
    restarts,
    isOneOff: compose.isOneOff,
    since: timeOf(state.running ? startedAt : hasStarted ? state.finishedAt : createdAt),
    isJob: hasJobLabel(labels) || (phase === 'created' && finishedLabel in labels),
    hasDataPerHost: labels[dataPerHostLabel.key]?.trim().toLowerCase() === dataPerHostLabel.value,
    mounts: few(mounts).map((each) => ({ ...each, source: cut(each.source), target: cut(each.target) })),
    ports: few(portsOf(container)),
    dependencies: few(declaredDependencies(labels)),
    urls: few(siteUrls(labels)),
  }
}

/** The host's ports of a stopped container are not known. */
function portsOf({ exposed, bareExposed = [], published, requested }: Container): string[] {
  const open = requested ?? published
  const all = [...exposed, ...bareExposed.map((containerPort) => ({ containerPort, protocol: 'tcp' as const }))]
  const closed = all.filter((port) => !open.some((each) => portText(each) === portText(port)))
  const hostPorts = open.flatMap((port) =>
    port.bindings.map(
      ({ address, hostPort }) =>
        `${isLoopback(address) ? loopbackPrefix : ''}${requested ? '' : hostPort}->${portText(port)}`,
    ),
  )
  return [...new Set([...hostPorts, ...closed.map(portText)])]
}

const conditions: Readonly<Record<string, Dependency['kind']>> = {
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
}

/** The label is `db:service_healthy:false,cache:service_started:false`. With `--no-deps`, Compose leaves out the services that it does not start. */
function declaredDependencies(labels: Container['labels']): Dependency[] {
  return (labels['com.docker.compose.depends_on'] ?? '').split(',').flatMap((entry) => {
    const [service = '', condition = ''] = entry.split(':')
    return service === ''
      ? []
      : {
          service: cut(service),
          kind: Object.hasOwn(conditions, condition) ? (conditions[condition] as Dependency['kind']) : 'started',
        }
  })
}
