/** The settings and I/O adapters that the parts of the private network share. `network-process.ts` creates them. */
import type { Client } from 'registry/client'
import type { Millis } from 'registry/model'
import type { Log } from '../log.ts'
import type { ContainerObserver } from './containers/container-observer.ts'
import type { DockerNetwork } from './docker-network.ts'
import type { LeaseHolder } from './firewall/lease-holder.ts'
import type { HostEntry } from './host-entries.ts'
import type { HostTools } from './host-tools.ts'
import type { ContainerNames } from './names/container-names.ts'
import type { ListenerProbe } from './names/listener-probe.ts'
import type { NameListener } from './names/name-listener.ts'
import type { DesiredNetwork } from './network-plan.ts'
import type { OutageMonitor } from './outages/outage-monitor.ts'
import type { PathMonitor } from './paths/path-monitor.ts'

export interface NetworkContext extends Pick<DesiredNetwork, 'port' | 'mtu' | 'privateKeyFile' | 'dns'> {
  client: Client
  docker: DockerNetwork
  tools: HostTools
  log: Log
  /** Undefined for the commands that end immediately. */
  containers?: ContainerParts | undefined
  paths?: PathMonitor | undefined
  outages?: OutageMonitor | undefined
  /** Set if this host's agent runs inside the tunnel. */
  tunnel?: HostEntry['tunnel']
  /** Why the projects in the options stay on this host. */
  projectRefusal?: string | undefined
  /** Whether this host may join networks that span hosts. */
  maySpan?: boolean | undefined
  /** Starts a full round now. */
  wake: () => void
  /** The wall clock. */
  now: () => Millis
  timeText: (seconds: number) => string
}

/** The parts that follow this host's containers. */
export interface ContainerParts {
  observer: ContainerObserver
  names: ContainerNames
  /** Undefined without `-dns`. */
  listener: NameListener | undefined
  probe: ListenerProbe
  lease: LeaseHolder
}
