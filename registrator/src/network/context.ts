/** The settings and I/O adapters that the parts of the private network share. `network-command.ts` creates them. */
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'
import type { DockerNetwork } from './docker-network.ts'
import type { HostTools } from './host-tools.ts'
import type { DesiredNetwork } from './network-plan.ts'
import type { NameListener } from './projects/name-listener.ts'
import type { ProjectNames } from './projects/project-names.ts'
import type { ProjectObserver } from './projects/project-observer.ts'

export interface NetworkContext extends Pick<DesiredNetwork, 'port' | 'mtu' | 'privateKeyFile' | 'dns'> {
  client: Client
  docker: DockerNetwork
  tools: HostTools
  log: Log
  /** Undefined if no project of this host spans hosts. */
  projects?: { observer: ProjectObserver; names: ProjectNames; listener: NameListener } | undefined
  /** Why the projects in the options stay on this host. */
  projectRefusal?: string | undefined
  /** The wall clock. */
  now: () => Millis
  timeText: (seconds: number) => string
}
