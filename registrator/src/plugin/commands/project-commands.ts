/** Each command gets the words after its name, and returns the exit status. A `PluginError` is a message for the user. */
import type { Cluster } from '../engines/cluster.ts'

/** `docker rollcall compose ARGS`: runs Compose against a proxy. */
export async function compose(_cluster: Cluster, _args: string[]): Promise<number> {
  return 1
}

/** `docker rollcall plan [COMPOSE OPTIONS]`: shows where each service would run and why. */
export async function plan(_cluster: Cluster, _args: string[]): Promise<number> {
  return 1
}

/** `docker rollcall forget PROJECT [SERVICE...]`: gives up the recorded placement and data of services whose host or data is gone. */
export async function forget(_cluster: Cluster, _args: string[]): Promise<number> {
  return 1
}
