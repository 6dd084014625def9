import type { Dependency, Mount, ReportedContainer } from './container-reports.js'
import type { DeploymentShape } from './deployments.js'
import type { ClusterProblemShape } from './shapes.js'
export type ProjectStatus = 'passing' | 'warning' | 'critical' | 'unknown'
export interface ProjectShape {
  Name: string
  Status: ProjectStatus | ''
  Summary: string
  Hosts: ProjectHostShape[]
  Services: ProjectServiceShape[]
  URLs: string[]
  Problems?: ClusterProblemShape[]
  Deployments?: DeploymentShape[]
  Notes: string[]
}
export interface ProjectHostShape {
  Name: string
  Report: 'current' | 'basic' | 'outdated' | 'unreachable'
}
export interface ProjectServiceShape {
  Name: string
  QualifiedName: string
  Status: ProjectStatus | ''
  Job: boolean
  Problem: boolean
  Ready: number
  DependsOn: string[]
  Containers: ProjectContainerShape[]
  Backup?: ProjectBackupShape
  Failover?: {
    Exclusive: boolean
    Standby: string
    Armed: boolean
    Reason: string
    MirrorAgeSeconds?: number
  }
}
export interface ProjectBackupShape {
  At: string
  Targets: {
    Name: string
    DataHost: string
    At: string
    VerifiedAt: string
    OldestAt?: string
    Failure: string
  }[]
  Notices?: string[]
}
export interface ProjectContainerShape {
  ID: string
  Name: string
  Host: string
  Status: ProjectStatus | ''
  Text: string
  State: ReportedContainer['state'] | 'unknown'
  Health: ReportedContainer['health']
  ExitCode: number | null
  Restarts: number
  Since: string
  Image: string
  OneOff: boolean
  Mounts: {
    Type: Mount['type']
    Source: string
    Target: string
    Writable: boolean
    Data: boolean
  }[]
  Ports: string[]
  Dependencies: {
    Service: string
    Kind: Dependency['kind']
  }[]
}
