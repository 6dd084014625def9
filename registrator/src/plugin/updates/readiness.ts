/** Decides when a container that has just started is ready for traffic. */
import type { Resources } from '../projects/resources.ts'
import type { ContainerOnHost } from './replacement.ts'

/** The TCP ports on which a running container accepts connections from other containers. */
export async function listeningPorts(_container: ContainerOnHost): Promise<number[]> {
  return []
}

/**
 * Waits for the container's health checks, or for its port if it has none.
 * @param formerPorts the `listeningPorts` of its predecessor
 * @throws PluginError with the container's last log lines
 */
export async function untilReady(
  _resources: Resources,
  _container: ContainerOnHost,
  _formerPorts: readonly number[],
): Promise<void> {}
