/**
 * What a host reports about its containers of multi-host Compose projects. `registrator network` sends the report to the agent, which
 * replicates it (`store/container-reports.ts`). The report has no environment values, commands or output of health checks, because
 * those may contain secrets. Field names and values are in the log and in snapshots: never rename them.
 */
import type { Millis, ServiceName } from '../model.ts'

export interface ContainerReport {
  /** The projects that the host takes part in, with or without containers. */
  projects: readonly string[]
  containers: readonly ReportedContainer[]
}

export const containerStates = ['created', 'running', 'paused', 'restarting', 'exited'] as const
export const containerHealths = ['', 'starting', 'healthy', 'unhealthy'] as const
/**
 * `finished`: exited by itself with status 0. `stopped`: by `docker stop` or Compose. `interrupted`: ended with Docker or the host,
 * and was not started again. '' while the container runs.
 */
export const containerEnds = ['', 'finished', 'stopped', 'interrupted', 'crashed', 'killed', 'out-of-memory'] as const
/**
 * What the host has seen over time, so that readers need no clock.
 * - `changing`: the container does not run, but its service changed a moment ago, as in a deployment.
 * - `stalled`: Compose has replaced a container with this container, and has not started it.
 * - `looping`: the container keeps exiting soon after its start.
 * - `recovering`: the container waits for its first health check after an outage of its service.
 * - `booting`: the same, after an outage of its host.
 */
export const containerPhases = ['', 'changing', 'stalled', 'looping', 'recovering', 'booting'] as const
/** A condition of `depends_on`, or `lookup` if the container has asked DNS for the service. */
export const dependencyKinds = ['started', 'healthy', 'completed', 'lookup'] as const

export interface ReportedContainer {
  /** The first twelve digits of the id. */
  id: string
  name: string
  project: string
  service: string
  image: string
  state: (typeof containerStates)[number]
  /** Docker's health status; '' without a health check, and while the container does not run. */
  health: (typeof containerHealths)[number]
  end: (typeof containerEnds)[number]
  phase: (typeof containerPhases)[number]
  exitCode: number
  /** How often Docker's restart policy has started the container again. */
  restarts: number
  /** When the container was started, exited or was created, whichever was last; 0 if unknown. */
  since: Millis
  /** `docker compose run` created the container. */
  isOneOff: boolean
  /** The container has the label `jobLabel`, or has `finishedLabel` and has never started. */
  isJob: boolean
  /** The container has the label `dataPerHostLabel`. */
  hasDataPerHost: boolean
  mounts: readonly Mount[]
  /** Exposed and published ports as in `docker ps`: `5432/tcp`, `8080->80/tcp`. Only a port on loopback has an address. */
  ports: readonly string[]
  dependencies: readonly Dependency[]
  /** The sites that the container's Traefik labels define. */
  urls: readonly string[]
}

export interface Mount {
  /** `anonymous` is a volume without a name. */
  type: 'volume' | 'anonymous' | 'bind'
  /** The volume's name, or the path on the host. */
  source: string
  target: string
  isWritable: boolean
}

export interface Dependency {
  service: string
  kind: (typeof dependencyKinds)[number]
}

/** Says that a service is meant to have separate data on each host. */
export const dataPerHostLabel = { key: 'rollcall.data', value: 'per-host' } as const

/** With the value `true`, says that a service is meant to exit. */
export const jobLabel = 'rollcall.job'
/** Has the cron expression of a scheduled job. */
export const scheduleLabel = 'rollcall.schedule'

/** Marks a container that a restore or a move has created in place of a finished job. Counts only until the container starts. */
export const finishedLabel = 'rollcall.finished'

export const hasJobLabel = (labels: Record<string, string> | undefined): boolean =>
  labels?.[jobLabel]?.trim().toLowerCase() === 'true' || labels?.[scheduleLabel] !== undefined

/** Begins a port that is published on any loopback address. */
export const loopbackPrefix = '127.0.0.1:'

export const reportLimits = { containers: 1_000, listItems: 64, text: 400 }
/** A report counts for this time, unless the host repeats it. */
export const reportLease: Millis = 20_000

/** The kind of the notices about names that containers of a project ask for in vain. Facts: `project`, `name`, `clients`, `times`, `persistent`. */
export const failedLookupNotice = 'project-lookup'

/** The name of a project's service in commands, events and ACL rules: `blog-db`. */
export const qualifiedName = ({ project, service }: Pick<ReportedContainer, 'project' | 'service'>): ServiceName =>
  `${project}-${service}`

/** A qualified name as the registrator spells it in the catalog, if the container publishes a port: `my_shop-db` is `my-shop-db`. */
export const catalogSpelling = (name: string): ServiceName =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '')

/** Whether a URL is one of a site, and therefore safe as a link. */
export const isSiteUrl = (url: string): boolean => /^https?:\/\/[a-z0-9][a-z0-9.-]*(\/[\w./~-]*)?$/i.test(url)
