/** `GET /v1/rollcall/projects`: the multi-host Compose projects and their containers. Times are RFC 3339, or '' if unknown. */

import type { Dependency, Mount, ReportedContainer } from './container-reports.ts'
import type { DeploymentShape } from './deployments.ts'
import type { BacklogShape } from './overview.ts'
import type { ClusterProblemShape } from './shapes.ts'

/** `unknown`: nothing is known to be wrong, but the state of a container is not known. */
export type ProjectStatus = 'passing' | 'warning' | 'critical' | 'unknown'

export interface ProjectShape {
  Name: string
  /** '' if nothing runs and nothing is wrong. */
  Status: ProjectStatus | ''
  /** A sentence without a full stop: `All 4 services are running`, `db is down`. */
  Summary: string
  /** The hosts that take part in the project, sorted by name. */
  Hosts: ProjectHostShape[]
  /** The services, sorted by name. */
  Services: ProjectServiceShape[]
  /** The sites that Traefik labels define. */
  URLs: string[]
  /** The project's problems, as in the status of the cluster. Only `GET /v1/rollcall/projects` has them. */
  Problems?: ClusterProblemShape[]
  /** The project's deployments, moves and drains, newest first. Only `GET /v1/rollcall/projects` has them. */
  Deployments?: DeploymentShape[]
  /** Advice about the set-up, in sentences. */
  Notes: string[]
  /** Only for an isolated clone, which has the `Status` '' and never has a problem. */
  Clone?: CloneShape
  /** The last result of `backup test` for each place, the newest first. Missing without a result, and without backups. */
  BackupTests?: BackupTestShape[]
}

export interface CloneShape {
  /** The project whose data the clone has; '' if the token may not read all hosts and services. */
  Source: string
  /** The time of that data; '' while the clone is unfinished. */
  At: string
}

export interface BackupTestShape {
  /** The URL of a further target; '' for the backups on the hosts. */
  From: string
  /** When the test has ended. */
  At: string
  DurationSeconds: number
  /** The time of the tested backup. */
  BackupAt: string
  /** The checks that have passed, in words. */
  Checked: string
  /** '' if the test has passed. */
  Failure: string
}

export interface ProjectHostShape {
  Name: string
  /**
   * How much is known about the host's containers. `basic`: only their names and whether they run.
   * `unreachable` and `outdated`: only their last state, because the host is down, or does not report, or the cluster has no leader.
   */
  Report: 'current' | 'basic' | 'outdated' | 'unreachable'
}

export interface ProjectServiceShape {
  /** The name in the Compose file: `db`. */
  Name: string
  /** The name for `registry wait`, events and ACL rules: `blog-db`. */
  QualifiedName: string
  /** '' for a service that does not run and is not missed, such as a finished job. */
  Status: ProjectStatus | ''
  /** The service is meant to exit. */
  Job: boolean
  /** The service has a problem, or a container that should run is in an unknown state. */
  Problem: boolean
  /** The number of containers that run, and that are healthy if they have a health check. */
  Ready: number
  /** The names of the project's services that this service depends on. */
  DependsOn: string[]
  /** The containers, sorted by host and name. */
  Containers: ProjectContainerShape[]
  /** Missing for a service without data, and for a job. */
  Backup?: ProjectBackupShape
  /** Only for a service with failover. `Standby` is '' if no host stands by, and `Reason` says why the standby is not armed. */
  Failover?: {
    Exclusive: boolean
    Standby: string
    Armed: boolean
    Reason: string
    /** The greatest age that the standby's mirror has reached lately. Absent unless rounds arrive. */
    MirrorAgeSeconds?: number
    /** Only while much data waits for the standby's mirror. */
    Backlog?: BacklogShape
  }
}

export interface ProjectBackupShape {
  /** The time of the newest backup. '' if the service has no backup. */
  At: string
  /** Each place that gets the backups. Empty if backups are not configured. */
  Targets: {
    /** The name of a host, or a URL. */
    Name: string
    /** The host whose data is meant, if the service has separate data on several hosts. Otherwise ''. */
    DataHost: string
    At: string
    /** When the repository was last read and found intact. */
    VerifiedAt: string
    /** The time of the oldest backup. Missing until the first verification. */
    OldestAt?: string
    /** Why the last backup or verification failed; '' if both succeeded. */
    Failure: string
  }[]
  /** Such as omitted data, slow backups and a lack of room, without the last full stop. Missing if there are none. */
  Notices?: string[]
}

export interface ProjectContainerShape {
  /** The first twelve digits of the id; '' if unknown. */
  ID: string
  Name: string
  Host: string
  Status: ProjectStatus | ''
  /** The state in a few words: `healthy`, `running`, `finished`, `exited with status 1`, `unknown`. */
  Text: string
  /** Docker's state. */
  State: ReportedContainer['state'] | 'unknown'
  /** Docker's health status; '' without a health check, and unless the container is known to run. */
  Health: ReportedContainer['health']
  /** Null unless the container is known to have exited. */
  ExitCode: number | null
  Restarts: number
  /** When the container was started, exited or was created, whichever was last. */
  Since: string
  /** '' if unknown. */
  Image: string
  /** `docker compose run` created the container. */
  OneOff: boolean
  /** `Data`: a writable named volume or bind mount, other than the host's sockets and system directories. */
  Mounts: { Type: Mount['type']; Source: string; Target: string; Writable: boolean; Data: boolean }[]
  /** As in `docker ps`: `5432/tcp`, `8080->80/tcp`, `127.0.0.1:8080->80/tcp`. While the container is stopped, the host's port is missing. */
  Ports: string[]
  /** `Kind`: the condition of `depends_on`, or `lookup` if the container has asked DNS for the service. */
  Dependencies: { Service: string; Kind: Dependency['kind'] }[]
}
