/** A project as `docker compose config --format json` prints it, reduced to the fields that the plugin reads. */

export interface ComposeProject {
  name: string
  services: Record<string, ComposeService>
  networks?: Record<string, ComposeNetwork>
  volumes?: Record<string, { name?: string; external?: boolean }>
  configs?: Record<string, { file?: string; external?: boolean }>
  secrets?: Record<string, { file?: string; external?: boolean }>
}

export interface ComposeService {
  image?: string
  build?: object
  platform?: string
  container_name?: string
  labels?: Record<string, string>
  scale?: number
  deploy?: { mode?: string; replicas?: number; placement?: { constraints?: string[] } }
  ports?: { target: number; published?: string; protocol?: string; host_ip?: string }[]
  volumes?: { type: string; source?: string; target: string; read_only?: boolean }[]
  volumes_from?: string[]
  configs?: { source: string }[]
  secrets?: { source: string }[]
  networks?: Record<string, { ipv4_address?: string } | null>
  network_mode?: string
  pid?: string
  ipc?: string
  devices?: unknown[]
  depends_on?: Record<string, unknown>
}

export interface ComposeNetwork {
  name?: string
  external?: boolean
  driver?: string
  enable_ipv6?: boolean
  ipam?: { driver?: string; config?: object[] }
}
