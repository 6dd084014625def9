/**
 * Services of a Docker swarm. A port that a swarm service publishes does not appear at its containers (tasks): every node of the
 * swarm listens there and forwards to any task. So a node with at least one task registers such a port once. To that end the
 * service is added as a container of its own, with the service's name. Ports that a task publishes on its host stay with the task.
 */
import type { Container, PublishedPort } from './container.ts'

export interface SwarmService {
  id: string
  name: string
  labels: Record<string, string>
  /** Ports that all nodes of the swarm publish (mode `ingress`). */
  published: PublishedPort[]
}

/** Id of the swarm service that a container is a task of; undefined: none. */
export function swarmServiceId({ labels }: Container): string | undefined {
  return labels['com.docker.swarm.service.id']
}

/** @param services by id, as far as this engine knows them. @param internal leave out the ports that the swarm publishes */
export function withSwarmServices(
  containers: readonly Container[],
  services: ReadonlyMap<string, SwarmService>,
  internal: boolean,
): Container[] {
  // Tasks inherit the service's labels; their own take precedence.
  const tasks = containers.map((container) => {
    const service = services.get(swarmServiceId(container) ?? '')
    return service === undefined ? container : { ...container, labels: { ...service.labels, ...container.labels } }
  })
  if (internal) return tasks
  const shared = [...services.values()].flatMap(({ id, name, published }) => {
    const own = tasks.filter((task) => swarmServiceId(task) === id && task.state.running)
    const best = own.sort((one, other) => taskRank(other) - taskRank(one))[0]
    if (best === undefined || published.length === 0) return []
    return [{ ...best, id, name, published, exposed: [], networkMode: 'ingress' }]
  })
  return [...tasks, ...shared]
}

/** The service takes its state from the task with the highest rank: it is available while one task is. */
function taskRank({ state, health }: Container): number {
  if (state.paused || state.stopping === true) return 0
  return health === undefined || health.status === 'healthy' ? 2 : 1
}
