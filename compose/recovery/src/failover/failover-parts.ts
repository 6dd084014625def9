/** What the owner's side and the standby's side of a unit share. None of these parts knows either side. */
import type { Millis } from 'registry/model'
import type { FailoverPlan, Peer } from 'rollcall-core/model/failover/failover-plan'
import type { OwnershipMachine } from 'rollcall-core/model/failover/ownership-machine'
import type { WithAgent } from '../host/local-agent.ts'
import type { CallWorker } from '../worker/worker-process.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { HeartbeatLink } from './heartbeats.ts'
import type { RoleFile } from './role-file.ts'
import type { RunningHosts } from './running-hosts.ts'
import type { ShareChecks } from './share-checks.ts'
import type { UnitContainers } from './unit-containers.ts'
import type { UnitKey } from './unit-key.ts'

export interface FailoverParts {
  plan: FailoverPlan
  machine: OwnershipMachine
  key: UnitKey
  file: RoleFile
  containers: UnitContainers
  shares: ShareChecks
  steps: BackgroundSteps
  services: UnitServices
}

/** What the recovery process provides to each unit. */
export interface UnitServices {
  link: HeartbeatLink
  withAgent: WithAgent
  hosts: RunningHosts
  callWorker: CallWorker
  /** Calls `tick`, unless another plan has replaced this unit. */
  wake(): void
  /** Called when this host's part in the service's backups has changed. */
  onRoleChange(): void
  isShuttingDown(): boolean
  /** As in `UnitRounds`. */
  roundCosts: Map<string, Millis>
}

/** For the owner, the standby. For the other hosts, the owner. */
export const peerOf = ({ plan, machine }: FailoverParts): Peer | undefined =>
  plan.peers.find(({ name }) => name === machine.peer)

/** Whether the key names this host neither as the owner nor as the standby. */
export const isSpareHost = (host: string, { current, isOwner }: OwnershipMachine): boolean =>
  !isOwner && current !== undefined && current.standby !== host
