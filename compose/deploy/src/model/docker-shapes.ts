/** The fields of Docker's API that the plugin reads or changes. Values have further fields, which the proxy passes through. */

export type Labels = Record<string, string>

export interface EndpointSettings {
  NetworkID?: string
  Aliases?: string[] | null
  Links?: string[] | null
  IPAddress?: string
  IPAMConfig?: { IPv4Address?: string } | null
}

export interface MountRequest {
  Type: string
  Source?: string
  Target: string
  ReadOnly?: boolean
  VolumeOptions?: {
    Labels?: Labels | null
    DriverConfig?: { Name?: string; Options?: Record<string, string> | null } | null
  } | null
}

/** The body of `POST /containers/create`. */
export interface ContainerRequest {
  Image: string
  Labels: Labels
  HostConfig: {
    Binds?: string[] | null
    Mounts?: MountRequest[] | null
    VolumeDriver?: string
    VolumesFrom?: string[] | null
    NetworkMode?: string
    PidMode?: string
    IpcMode?: string
    Links?: string[] | null
    Dns?: string[] | null
    Devices?: { PathOnHost: string }[] | null
    PortBindings?: Record<string, { HostIp?: string; HostPort?: string }[] | null> | null
  }
  NetworkingConfig?: { EndpointsConfig?: Record<string, EndpointSettings | null> | null } | null
}

interface MountPoint {
  Type: string
  Name?: string
  Source: string
  Destination: string
  RW: boolean
}

/** An entry of `GET /containers/json`. */
export interface ContainerSummary {
  Id: string
  Names: string[]
  Image: string
  ImageID: string
  /** Only in the containerd store. */
  ImageManifestDescriptor?: { digest: string; platform?: { architecture: string } }
  Created: number
  State: string
  Status: string
  Labels: Labels
  Ports: { IP?: string; PrivatePort: number; PublicPort?: number; Type: string }[] | null
  Mounts: MountPoint[] | null
  NetworkSettings: { Networks: Record<string, EndpointSettings> | null } | null
}

/** The response to `GET /containers/ID/json`. */
export interface ContainerDetails {
  Id: string
  Name: string
  Config: { Labels: Labels | null }
  HostConfig: ContainerRequest['HostConfig']
  Mounts: MountPoint[] | null
  NetworkSettings: { Networks: Record<string, EndpointSettings> | null } | null
}

/** The body of `POST /networks/create`. */
export interface NetworkRequest {
  Name: string
  Driver?: string
  Internal?: boolean
  EnableIPv6?: boolean
  IPAM?: { Driver?: string; Config?: { Subnet?: string; IPRange?: string; Gateway?: string }[] | null } | null
  Options?: Record<string, string> | null
  Labels?: Labels | null
}

export interface NetworkDetails extends NetworkRequest {
  Id: string
  Containers?: Record<string, unknown> | null
}

/** The body of `POST /volumes/create`, and the response to `GET /volumes/NAME`. */
export interface Volume {
  Name: string
  Driver?: string
  DriverOpts?: Record<string, string> | null
  Labels?: Labels | null
}
