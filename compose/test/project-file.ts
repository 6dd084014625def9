/** A short notation for Compose files, and its translation into the output of `docker compose config`. */
import { resolve } from 'node:path'
import type { ComposeRun } from './rolling-bench.ts'
import type { ServiceModel } from './rolling-projects.ts'

export interface ServiceEntry {
  /** Default: `app:1`. */
  image?: string
  /** In Compose's short syntax. */
  volumes?: string[]
  /** The label `rollcall.backup`. */
  backup?: string
  /** The label `rollcall.host`. */
  host?: string
  labels?: Record<string, string>
  /** A name with a dot is a file of the project. Any other secret comes from a variable, and contains `value of NAME`. */
  secrets?: string[]
  dependencies?: string[]
  /** The key of a network, which exists on only one host. Default: no network. */
  network?: string
  /** Makes the service a job that exits with this status. */
  exitStatus?: number
  /** Further keys, as Compose prints them. */
  keys?: Partial<ServiceModel>
}

/** Each service follows its dependencies. */
export type ProjectFile = Record<string, ServiceEntry>

export function resolvedProject(name: string, directory: string, file: ProjectFile): ComposeRun['project'] {
  const volumes: Record<string, { name: string }> = {}
  const secrets: Record<string, object> = {}
  const networks: Record<string, { name: string }> = {}
  const services: Record<string, ServiceModel> = {}
  const mountOf = (text: string): NonNullable<ServiceModel['volumes']>[number] => {
    const [source = '', target, mode] = text.split(':')
    if (target === undefined) return { type: 'volume', target: source }
    const read_only = mode === 'ro'
    if (/^[./]/.test(source))
      return { type: 'bind', source: resolve(directory, source), target, read_only, bind: { create_host_path: true } }
    volumes[source] = { name: `${name}_${source}` }
    return { type: 'volume', source, target, read_only }
  }
  const conditionOf = (service: string): string =>
    file[service]?.exitStatus === undefined ? 'service_started' : 'service_completed_successfully'
  for (const [service, entry] of Object.entries(file)) {
    const { image = 'app:1', backup, host, exitStatus, network, dependencies = [] } = entry
    if (network) networks[network] = { name: `${name}_${network}` }
    for (const secret of entry.secrets ?? [])
      secrets[secret] = secret.includes('.') ? { file: resolve(directory, secret) } : { environment: secret }
    services[service] = {
      image,
      ...(network ? { networks: { [network]: null } } : { network_mode: 'none' }),
      restart: exitStatus === undefined ? 'unless-stopped' : 'no',
      environment: exitStatus === undefined ? {} : { EXIT_AFTER: '0', EXIT_STATUS: `${exitStatus}` },
      labels: { ...entry.labels, ...(backup && { 'rollcall.backup': backup }), ...(host && { 'rollcall.host': host }) },
      volumes: (entry.volumes ?? []).map(mountOf),
      secrets: (entry.secrets ?? []).map((source) => ({ source, target: `/run/secrets/${source}` })),
      depends_on: Object.fromEntries(dependencies.map((each) => [each, { condition: conditionOf(each) }])),
      ...entry.keys,
    }
  }
  return { name, services, volumes, secrets, networks }
}
