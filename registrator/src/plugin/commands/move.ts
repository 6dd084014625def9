/** `docker rollcall move PROJECT SERVICE HOST [--yes]`: moves a service with its data to another host. */
import type { Cluster } from '../engines/cluster.ts'
import { Refusal } from '../errors.ts'

export async function move(_cluster: Cluster, _args: string[]): Promise<number> {
  throw new Refusal('move is not available yet')
}
