/** The helpers through which one command works with the backups on the hosts. */

import { randomBytes } from 'node:crypto'
import { display, during } from 'rollcall-core/engine/activities'
import type { Host, Hosts } from 'rollcall-core/engine/hosts'
import { recoveryNetwork } from 'rollcall-core/engine/recovery-address'
import {
  type DataSet,
  fileCapabilities,
  recoveryImage,
  recoveryImageLabel,
  recoveryProgram,
} from 'rollcall-core/model/backups/recovery-plan'
import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable, Refusal } from 'rollcall-core/model/errors'
import { createHelper, startHelper } from 'rollcall-core/protocol/helper-container'
import type { RecoveryOperations } from 'rollcall-recovery/helper/serve-recovery'
import type { BackupOutcome } from 'rollcall-recovery/host/control'
import { isSupported } from '../../engine/supported-release.ts'
import { HelperClient } from '../../helper/helper-client.ts'
import { HostSessions } from '../../helper/host-sessions.ts'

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
  `backups need the private network on ${name}. Run "scripts/join.sh --secure --network" there`

const longOperations: Partial<Record<keyof RecoveryOperations, string>> = {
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
  surveyReencryption: 'Measuring the backups',
  reencrypt: 'Copying the backups for the new password',
  applyJob: 'Scheduling a job',
  removeJob: 'Removing a job',
  jobOutput: 'Reading the output',
  listLeftovers: 'Measuring old data',
  removeSnapshots: 'Deleting backups',
  removeLeftover: 'Deleting old data',
  matchSetAside: 'Measuring old data',
  copySetAside: 'Copying old data',
  deleteClone: 'Deleting the clone',
}

export class RecoveryHosts {
  readonly #hosts: Hosts
  readonly #sessions: HostSessions<RecoveryClient, [socket: string]>
  #sockets: Promise<Map<Host, string>> | undefined

  /** @param lockedProject ends the helpers of an interrupted command of that project */
  constructor({ hosts, openRecovery }: { hosts: Hosts; openRecovery: OpenRecovery }, lockedProject?: string) {
    this.#hosts = hosts
    const name = `rollcall-backups-${lockedProject ?? randomBytes(4).toString('hex')}`
    this.#sessions = new HostSessions((host, socket) => openRecovery(host, name, socket))
  }

  /** The reachable hosts that can take part in backups. */
  async capable(): Promise<Host[]> {
    return [...(await this.#findSockets()).keys()].filter(isSupported)
  }

  /** Freezes the services together. @param isForStandby skips the further targets @returns by repository */
  backUp(host: Host, sets: readonly DataSet[], isForStandby = false): Promise<Record<string, BackupOutcome>> {
    return this.call(host, 'backUpNow', sets, isForStandby)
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

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The network container shows where Docker's socket is. */
  #findSockets(): Promise<Map<Host, string>> {
    const filters = encodeURIComponent(
      JSON.stringify({ label: [recoveryImageLabel, 'com.docker.compose.service=network'] }),
    )
    this.#sockets ??= this.#hosts.collect<ContainerSummary[]>(`/containers/json?all=1&filters=${filters}`).then(
      (lists) =>
        new Map(
          lists.flatMap(({ host, value: [container] }) => {
            const socket = container?.Mounts?.find(({ Destination }) => Destination === '/var/run/docker.sock')
            return socket ? [[host, socket.Source] as const] : []
          }),
        ),
    )
    return this.#sockets
  }
}
