/** The place of a container in a Compose project, from the labels of Compose and Coolify. */
import type { Container } from './container.ts'

interface ComposeService {
  project: string
  service: string
  /** `project/service`, the same in each deployment and on each host. */
  place: string
  /** Tells two projects of one name on a host apart: their files. */
  origin: string | undefined
  /** `docker compose run` made the container. */
  isOneOff: boolean
  /** The words by which people know the service, in order. */
  words: string[]
}

/** Cache by labels, which are never modified: each reconciliation asks many times. */
const cache = new WeakMap<Container['labels'], ComposeService | undefined>()

/** Undefined if Compose did not make this container. */
export function composeServiceOf({ labels }: Pick<Container, 'labels'>): ComposeService | undefined {
  if (!cache.has(labels)) cache.set(labels, fromLabels(labels))
  return cache.get(labels)
}

function fromLabels(labels: Container['labels']): ComposeService | undefined {
  const label = (name: string) => labels[`com.docker.compose.${name}`]
  const [project, service, oneOff] = [label('project'), label('service'), label('oneoff')]
  // Compose also writes project, service and version into the images that it builds, and `docker run` inherits them.
  const isOfImage = label('version') !== undefined && oneOff === undefined && label('config-hash') === undefined
  if (!project || !service || isOfImage) return undefined
  const isOneOff = /^true$/i.test(oneOff ?? '')
  const words = coolifyWords(labels, project, service)
  if (words !== undefined)
    return { project, service, isOneOff, words, place: `${project}/${words[1]}`, origin: 'coolify' }
  const origin = label('project.config_files')
  return { project, service, isOneOff, words: [project, service], place: `${project}/${service}`, origin }
}

/** Coolify names projects by random ids, and the service of an application anew with each deployment. It runs one resource once for each environment and pull request. */
function coolifyWords(labels: Container['labels'], project: string, service: string): string[] | undefined {
  const [resource, part, environment, request] = [
    'resourceName',
    'serviceName',
    'environmentName',
    'pullRequestId',
  ].map((name) => labels[`coolify.${name}`])
  if (!resource) return undefined
  return [
    resource,
    part || (service.startsWith(project) ? resource : service),
    ...(environment && environment !== 'production' ? [environment] : []),
    ...(Number(request) > 0 ? [`pr-${request}`] : []),
  ]
}
