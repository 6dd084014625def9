/** Replaces one running container with a container that has been created. The names of the two containers record the progress. */
import type { Host } from '../engines/hosts.ts'
import type { Resources } from '../projects/resources.ts'

export interface ContainerOnHost {
  host: Host
  id: string
}

export interface Replacement {
  /** The name that the predecessor has, and that the successor gets. */
  name: string
  predecessor: ContainerOnHost
  /** Created in the phase `starting`. */
  successor: ContainerOnHost
}

/** @throws PluginError with the successor's last log lines if it does not become ready. The predecessor then keeps serving. */
export async function startFirst(_resources: Resources, _replacement: Replacement): Promise<void> {}
