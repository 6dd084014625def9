/** The helpers through which one command works with the backups on the hosts. */

import { randomBytes } from 'node:crypto'
import { display, during } from '../../engine/activities.ts'
import type { Host, Hosts } from '../../engine/hosts.ts'
import { recoveryNetwork } from '../../engine/recovery-address.ts'
import { HelperClient } from '../../helper/helper-client.ts'
import { createHelper, startHelper } from '../../helper/helper-container.ts'
import { HostSessions } from '../../helper/host-sessions.ts'
import {
  type DataSet,
  fileCapabilities,
  recoveryImage,
  recoveryImageLabel,
  recoveryProgram,
  repositoryNameOf,
} from '../../model/backups/recovery-plan.ts'
import type { ContainerSummary } from '../../model/docker-shapes.ts'
import { HostUnreachable, Refusal } from '../../model/errors.ts'
import type { BackupOutcome } from '../../recovery/backups/backup-runs.ts'
import type { RecoveryOperations } from '../../recovery/serve-recovery.ts'

type RecoveryClient = HelperClient<RecoveryOperations>
/** @param socket the path of Docker's socket on the host */
export type OpenRecovery = (host: Host, name: string, socket: string) => RecoveryClient

export const openRecovery: OpenRecovery = (host, name, socket) =>
  new HelperClient(async () => {
    const id = await createHelper(host, {
      name,
      image: recoveryImage,
      replacesPredecessor: true,
      NetworkMode: recoveryNetwork,
      Binds: ['/:/host'],
      program: [...recoveryProgram, 'serve', socket],
      capabilities: fileCapabilities,
    })
    return startHelper(host, id)
  })

export const unableHost = (name: string): string =>
  `backups need the private network and this release of Rollcall on ${name}. Run "scripts/join.sh --secure --network" of this release there`

const longOperations: Partial<Record<keyof RecoveryOperations, string>> = {
  backUp: 'Backing up',
  backUpNow: 'Backing up',
  backUpBeforeUpdate: 'Copying the data',
  awaitUploads: 'Waiting for running backups',
  passHistories: 'Passing on the earlier backups',
  handOver: 'Handing over',
  download: 'Restoring the data',
  downloadFiles: 'Restoring the files',
}

/** These operations report no progress. */
const otherOperations: typeof longOperations = {
  mergeHistory: 'Merging the backups',
  applyJob: 'Scheduling a job',
  removeJob: 'Removing a job',
  jobOutput: 'Reading the output',
  listLeftovers: 'Measuring old data',
  removeSnapshots: 'Deleting backups',
  removeLeftover: 'Deleting old data',
}

export class RecoveryHosts {
  readonly #hosts: Hosts
  readonly #sessions: HostSessions<RecoveryClient, [socket: string]>
  readonly #versions = new Map<Host, number>()
  #sockets: Promise<Map<Host, string>> | undefined

  /** @param lockedProject ends the helpers of an interrupted command of that project */
  constructor({ hosts, openRecovery }: { hosts: Hosts; openRecovery: OpenRecovery }, lockedProject?: string) {
    this.#hosts = hosts
    const name = `rollcall-backups-${lockedProject ?? randomBytes(4).toString('hex')}`
    this.#sessions = new HostSessions((host, socket) => openRecovery(host, name, socket))
  }

  /** The reachable hosts that can take part in backups. */
  async capable(): Promise<Host[]> {
    return [...(await this.#findSockets()).keys()]
  }

  /** The capable hosts that know format 2 of backups, and its operations. */
  async current(): Promise<Host[]> {
    return (await this.capable()).filter((host) => this.#versions.get(host) !== 1)
  }

  /** The capable hosts that read the plans of `x-rollcall`. */
  async knowingUnits(): Promise<Host[]> {
    return (await this.capable()).filter((host) => (this.#versions.get(host) ?? 0) >= 3)
  }

  /** The capable hosts that run scheduled jobs, and have the operations of `prune`. */
  async knowingJobs(): Promise<Host[]> {
    return (await this.capable()).filter((host) => (this.#versions.get(host) ?? 0) >= 4)
  }

  /** The capable hosts that send and keep mirrors. */
  async knowingMirrors(): Promise<Host[]> {
    return (await this.capable()).filter((host) => (this.#versions.get(host) ?? 0) >= 5)
  }

  /** The reachable hosts that could run a unit, but only with backups. */
  async lackingMirrors(): Promise<Host[]> {
    const knowing = await this.knowingMirrors()
    return (await this.knowingUnits()).filter((host) => !knowing.includes(host))
  }

  /** Whether every host has responded to the question about its release. */
  async knowsAllReleases(): Promise<boolean> {
    await this.#findSockets()
    return this.#hosts.all.every((host) => this.#versions.has(host))
  }

  /** Freezes the services together, unless the host is too old for that. @param isForStandby skips the further targets @returns by repository */
  async backUp(host: Host, sets: readonly DataSet[], isForStandby = false): Promise<Record<string, BackupOutcome>> {
    if ((await this.current()).includes(host)) return this.call(host, 'backUpNow', sets, isForStandby)
    const outcomes: Record<string, BackupOutcome> = {}
    for (const set of sets) outcomes[repositoryNameOf(set)] = await this.call(host, 'backUp', set)
    return outcomes
  }

  /** Calls on one host take turns. An error names the host. @throws Refusal if the host cannot take part in backups */
  async call<N extends keyof RecoveryOperations>(
    host: Host,
    name: N,
    ...args: Parameters<RecoveryOperations[N]>
  ): Promise<Awaited<ReturnType<RecoveryOperations[N]>>> {
    const client = await this.clientOf(host)
    let progress = ''
    const onProgress = (text: string): void => {
      progress = text && `: ${text}`
    }
    const title = (): string =>
      `${longOperations[name] ?? otherOperations[name] ?? 'Waiting for the backups'} on ${host.name}${progress}`
    const isFollowed = display.onEnd !== undefined && name in longOperations
    return during(title, () =>
      isFollowed ? client.follow(onProgress, name, ...args) : client.call(name, ...args),
    ).catch((error) => {
      if (!(error instanceof HostUnreachable) && !error.message.includes(host.name))
        error.message = `${host.name}: ${error.message}`
      throw error
    })
  }

  async clientOf(host: Host): Promise<RecoveryClient> {
    const socket = (await this.#findSockets()).get(host)
    if (socket === undefined) throw this.#hosts.failureOf(host) ?? new Refusal(unableHost(host.name))
    return this.#sessions.of(host, socket)
  }

  /** Never fails. */
  close(): Promise<void> {
    return this.#sessions.close()
  }

  /** The network container shows the release, and where Docker's socket is. */
  #findSockets(): Promise<Map<Host, string>> {
    const filters = encodeURIComponent(
      JSON.stringify({ label: [recoveryImageLabel, 'com.docker.compose.service=network'] }),
    )
    this.#sockets ??= this.#hosts.collect<ContainerSummary[]>(`/containers/json?all=1&filters=${filters}`).then(
      (lists) =>
        new Map(
          lists.flatMap(({ host, value: [container] }) => {
            const socket = container?.Mounts?.find(({ Destination }) => Destination === '/var/run/docker.sock')
            this.#versions.set(host, Number(container?.Labels[recoveryImageLabel]))
            return socket ? [[host, socket.Source] as const] : []
          }),
        ),
    )
    return this.#sockets
  }
}
