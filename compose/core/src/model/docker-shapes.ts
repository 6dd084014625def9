/** The fields of Docker's API that the plugin reads or changes. Values have further fields, which the proxy passes through. */

export type Labels = Record<string, string>

export interface EndpointSettings {
  NetworkID?: string
  Aliases?: string[] | null
  Links?: string[] | null
  IPAddress?: string
  MacAddress?: string
  IPAMConfig?: { IPv4Address?: string } | null
}

export interface MountRequest {
  Type: string
  Source?: string
  Target: string
  ReadOnly?: boolean
  VolumeOptions?: {
    NoCopy?: boolean
    Subpath?: string
    Labels?: Labels | null
    DriverConfig?: { Name?: string; Options?: Record<string, string> | null } | null
  } | null
}

/** The body of `POST /containers/create`. */
export interface ContainerRequest {
  Image: string
  Labels: Labels
  Env?: string[] | null
  Hostname?: string
  ExposedPorts?: object | null
  HostConfig: {
    PublishAllPorts?: boolean
    Binds?: string[] | null
    Mounts?: MountRequest[] | null
    VolumeDriver?: string
    VolumesFrom?: string[] | null
    NetworkMode?: string
    PidMode?: string
    IpcMode?: string
    Links?: string[] | null
    Dns?: string[] | null
    GroupAdd?: string[] | null
    Devices?: { PathOnHost: string }[] | null
    PortBindings?: Record<string, { HostIp?: string; HostPort?: string }[] | null> | null
    UTSMode?: string
    UsernsMode?: string
    DeviceRequests?: unknown[] | null
    RestartPolicy?: { Name: string }
    LogConfig?: { Type?: string; Config?: Record<string, string> | null }
  }
  NetworkingConfig?: { EndpointsConfig?: Record<string, EndpointSettings | null> | null } | null
}

export interface MountPoint {
  Type: string
  Name?: string
  Driver?: string
  /** Empty in the list of containers for a volume that the image declares. */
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
  /** The entry point and its arguments, separated by spaces. */
  Command?: string
  Created: number
  State: string
  Status: string
  Labels: Labels
  HostConfig?: { NetworkMode?: string }
  Ports: { IP?: string; PrivatePort: number; PublicPort?: number; Type: string }[] | null
  Mounts: MountPoint[] | null
  NetworkSettings: { Networks: Record<string, EndpointSettings> | null } | null
}

/** The response to `GET /containers/ID/json`. */
export interface ContainerDetails {
  Id: string
  Name: string
  Created: string
  /** The image's ID. */
  Image: string
  Config: {
    Image: string
    Labels: Labels | null
    Env?: string[] | null
    Hostname?: string
    MacAddress?: string
    /** From the request, or else from the image. */
    User?: string
    Tty?: boolean
    /** For `CMD-SHELL`. */
    Shell?: string[] | null
    /** From the request and the image. Times are in nanoseconds, and 0 means Docker's default. */
    Healthcheck?: {
      Test?: string[] | null
      Interval?: number
      StartInterval?: number
      Timeout?: number
      Retries?: number
    } | null
    ExposedPorts?: object | null
    StopTimeout?: number | null
  }
  HostConfig: ContainerRequest['HostConfig']
  RestartCount?: number
  State: {
    Status: string
    Running: boolean
    StartedAt: string
    FinishedAt?: string
    Pid?: number
    ExitCode?: number
    OOMKilled?: boolean
    /** Why the last start has failed. */
    Error?: string
    Health?: { Status: string; FailingStreak?: number; Log?: { Output: string; End?: string }[] | null } | null
  }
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

/** The body of `POST /volumes/create`. */
export interface Volume {
  Name: string
  Driver?: string
  DriverOpts?: Record<string, string> | null
  Labels?: Labels | null
}

/** The response to `GET /volumes/NAME`. */
export type InspectedVolume = Volume & { Mountpoint: string; Options?: Record<string, string> | null }

/** The response to `POST /containers/create`. Compose prints the warnings. */
export interface CreatedContainer {
  Id: string
  Warnings?: string[] | null
}

/** The response to `GET /info`. */
export interface EngineInfo {
  ID: string
  Name: string
  Architecture: string
  Labels: string[] | null
  DockerRootDir: string
  LoggingDriver?: string
  DriverStatus?: string[][] | null
  SecurityOptions: string[] | null
}
