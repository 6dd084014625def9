/**
 * Copies this host's report of project containers to the replicated state. Writes only differences, so an idle host writes nothing.
 * The report is held in memory. When it expires, the stored report is marked as unconfirmed.
 */
import { isDeepStrictEqual } from 'node:util'
import { type ContainerReport, reportLease } from '../api/container-reports.ts'
import type { Io } from '../io/io.ts'
import { type Millis, type NodeName, privateNetworkService } from '../model.ts'
import type { Command } from '../store/command.ts'
import { type ContainerReportCommand, type HostReport, isReportCurrent, reportOf } from '../store/container-reports.ts'
import type { StoreView } from '../store/view.ts'
import type { AccessControl } from './acl/access-control.ts'
import type { ContainerReportApi } from './agent-api.ts'
import type { Replication } from './rpc/replication.ts'

const checkInterval: Millis = 1_000
const retryInterval: Millis = 2_000
/** Keeps a command far below the size limit of a log entry. */
const containersPerWrite = 30

interface ContainerReportSyncOptions {
  io: Pick<Io, 'clock' | 'log'>
  view: Pick<StoreView, 'containerReports' | 'level' | 'node' | 'nodeChecks' | 'locations'>
  node: NodeName
  replication: Pick<Replication, 'leader'>
  acl: Pick<AccessControl, 'ownKey'>
  write(command: Command, tokenKey: string): Promise<unknown>
}

export class ContainerReportSync implements ContainerReportApi {
  readonly #options: ContainerReportSyncOptions
  #report: ContainerReport | undefined
  #expiresAt: Millis = Number.NEGATIVE_INFINITY
  #dueAt: Millis = 0
  #isWriting = false
  /** The stored report that was found equal to `#report`. */
  #equalReport: HostReport | undefined

  constructor(options: ContainerReportSyncOptions) {
    this.#options = options
  }

  /** The stored report stays valid for one lease. Call it after a restart of the agent alone, which does not affect containers. */
  trustStoredReport(): void {
    this.#expiresAt = this.#options.io.clock.now() + reportLease
  }

  set(report: ContainerReport): void {
    const now = this.#options.io.clock.now()
    this.#report = report
    this.#equalReport = undefined
    this.#expiresAt = now + reportLease
    this.#dueAt = now
    this.tick(now)
  }

  get(): ContainerReport {
    const { projects = [], containers = [] } = this.#report ?? this.#stored ?? {}
    return { projects, containers }
  }

  tick(now: Millis): void {
    const { io, replication, acl, write } = this.#options
    if (now < this.#dueAt || this.#isWriting || replication.leader === '') return
    this.#dueAt = now + checkInterval
    const command = now < this.#expiresAt ? this.#update() : this.#expiry()
    if (command === undefined) return
    this.#isWriting = true
    write(command, acl.ownKey('work')).then(
      () => {
        this.#isWriting = false
        this.#dueAt = 0
      },
      (error: Error) => {
        this.#isWriting = false
        this.#dueAt = io.clock.now() + retryInterval
        io.log('debug', 'agent', `could not write this host's project containers: ${error.message}`)
      },
    )
  }

  get #stored(): HostReport | undefined {
    return reportOf(this.#options.view.containerReports().value, this.#options.node)
  }

  #update(): ContainerReportCommand | undefined {
    const { view, node } = this.#options
    const stored = this.#stored
    if (this.#report === undefined || (stored === undefined && this.#report.projects.length === 0)) return undefined
    const isCurrent = stored !== undefined && isReportCurrent(stored, view.nodeChecks(node).value)
    if (isCurrent && stored === this.#equalReport) return undefined
    const { projects, containers } = this.#report
    const known = new Map(stored?.containers.map((each) => [each.id, each]))
    const changed = containers.filter((each) => !isDeepStrictEqual(each, known.get(each.id)))
    for (const { id } of containers) known.delete(id)
    const isSame = changed.length + known.size === 0 && isDeepStrictEqual(projects, stored?.projects)
    if (isSame) this.#equalReport = stored
    if ((isSame && isCurrent) || view.node(node).value === undefined) return undefined
    return {
      type: 'containers.update',
      node,
      projects,
      removed: [...known.keys()],
      containers: changed.slice(0, containersPerWrite),
      isConfirmed: isCurrent || changed.length <= containersPerWrite,
    }
  }

  /** Marks the stored report as unconfirmed, or deletes it if the host has left the private network. */
  #expiry(): ContainerReportCommand | undefined {
    const stored = this.#stored
    if (stored === undefined) return undefined
    const { node, projects, isConfirmed } = stored
    const hosts = this.#options.view.locations(privateNetworkService).value
    const isInNetwork = hosts.some((each) => each.node.name === node)
    if (isInNetwork && !isConfirmed) return undefined
    const nothing = { containers: [], removed: [], isConfirmed: false }
    return { type: 'containers.update', node, projects: isInNetwork ? projects : [], ...nothing }
  }
}
