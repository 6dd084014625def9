/** The cluster's names for shell completion. Never prompts, and never connects a user who has not run `connect`. */
import { setTimeout } from 'node:timers/promises'
import { Records } from '../store/records.ts'
import { openCluster } from './access/open-cluster.ts'
import { parseEngines, readSettings } from './access/settings.ts'

/** Long enough to pass over a host that is down. */
const lookupTimeout = 6000

/** Needs no network. */
export function hostNames(environment: NodeJS.ProcessEnv): string[] {
  const { ROLLCALL_ENGINES: engines } = environment
  const hosts = engines ? parseEngines(engines) : (readSettings(environment)?.hosts ?? [])
  return hosts.filter(({ url }) => url !== 'none').map(({ name }) => name)
}

/** The services of each deployed project. Empty if the cluster does not respond in time. */
export async function serviceNames(environment: NodeJS.ProcessEnv): Promise<Map<string, string[]>> {
  if (hostNames(environment).length === 0) return new Map()
  return Promise.race([readServiceNames(environment), setTimeout(lookupTimeout, new Map(), { ref: false })])
}

async function readServiceNames(environment: NodeJS.ProcessEnv): Promise<Map<string, string[]>> {
  const cluster = await openCluster(environment)
  try {
    const projects = await new Records(cluster.registry).projects()
    return new Map([...projects].map(([name, { services }]) => [name, Object.keys(services)]))
  } finally {
    cluster.close()
  }
}
