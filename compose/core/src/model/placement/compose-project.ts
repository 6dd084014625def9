/** A project as `docker compose config --format json` prints it, reduced to the fields that the plugin reads. */

export interface ComposeProject {
  name: string
  services: Record<string, ComposeService>
  networks?: Record<string, ComposeNetwork>
  volumes?: Record<
    string,
    {
      name?: string
      external?: boolean
      driver?: string
      driver_opts?: Record<string, string>
      labels?: Record<string, string>
    }
  >
  configs?: Record<string, ComposeSecret>
  secrets?: Record<string, ComposeSecret>
  /** What Compose has printed while it resolved the project. */
  warnings?: string
  /** See `settingsOf`. */
  'x-rollcall'?: unknown
  /** Not from Compose: the services that fail over together, and so share a host. */
  unitMembers?: string[] | undefined
  /** Not from Compose: the keys of the data that every host has. */
  sharedData?: string[] | undefined
  /** Not from Compose: set if the project was rebuilt from containers, and so lacks `x-rollcall`. */
  isFromContainers?: true
  /** Not from Compose: the bind mounts that the file writes as `../PATH`, as absolute paths. See `parentPathsOf`. */
  parentPaths?: string[]
  /** Not from Compose: the numbers that a service's containers will have, if those have gaps. See `predictContainerNumbers`. */
  containerNumbers?: Record<string, number[]>
  /** Not from Compose: what the keys of `x-rollcall.data` with a variable or `~` stand for. See `expandDataKeys`. */
  expandedDataKeys?: Record<string, string>
  /** Not from Compose: set if the services of inactive profiles are missing, because one of them is invalid. */
  lacksProfiles?: boolean
}

export interface ComposeService {
  image?: string
  build?: { labels?: Record<string, string>; [key: string]: unknown }
  pull_policy?: string
  platform?: string
  container_name?: string
  profiles?: string[]
  labels?: Record<string, string>
  annotations?: Record<string, string>
  command?: string[] | null
  entrypoint?: string[] | null
  working_dir?: string
  tmpfs?: string | string[]
  environment?: Record<string, string | null>
  scale?: number
  deploy?: {
    mode?: string
    labels?: Record<string, string>
    replicas?: number
    placement?: { constraints?: string[]; max_replicas_per_node?: number }
    update_config?: { order?: string; parallelism?: number; delay?: string; monitor?: string; failure_action?: string }
    resources?: { reservations?: { devices?: unknown[] } }
  }
  expose?: string[]
  ports?: { target: number; published?: string; protocol?: string; host_ip?: string }[]
  volumes?: {
    type: string
    source?: string
    target: string
    read_only?: boolean
    bind?: { create_host_path?: boolean }
  }[]
  volumes_from?: string[]
  configs?: { source: string; target?: string }[]
  secrets?: { source: string; target?: string }[]
  networks?: Record<string, { ipv4_address?: string; ipv6_address?: string; mac_address?: string } | null>
  mac_address?: string
  pre_start?: unknown[]
  post_start?: unknown[]
  pre_stop?: unknown[]
  network_mode?: string
  privileged?: boolean
  cap_add?: string[]
  pid?: string
  ipc?: string
  links?: string[]
  devices?: unknown[]
  gpus?: unknown
  models?: unknown
  use_api_socket?: boolean
  depends_on?: Record<string, unknown>
}

export interface ComposeNetwork {
  name?: string
  external?: boolean
  driver?: string
  driver_opts?: Record<string, string>
  labels?: Record<string, string>
  internal?: boolean
  enable_ipv4?: boolean
  enable_ipv6?: boolean
  ipam?: { driver?: string; config?: object[] }
}

/** A secret or a config. */
export interface ComposeSecret {
  file?: string
  environment?: string
  /** For a scheduled job, the plugin also puts the value of the variable `environment` here. */
  content?: string
  external?: boolean
  labels?: Record<string, string>
}
