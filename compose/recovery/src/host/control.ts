/** The socket through which the plugin's helper reaches the recovery process of its host. Each connection carries one request. */

import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { BackupNotice } from 'registry/backup-reports'
import { recoveryService } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import { type CallRequest, dispatch, exchange, type Result, resultOf } from 'rollcall-core/protocol/calls'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import type { RecoveryContext } from './context.ts'
import type { RecoveryFiles } from './recovery-files.ts'

/** Of one service. */
export interface BackupOutcome {
  /** 0 if no copy was made. */
  at: Millis
  /** Equal for the services that were frozen together. */
  counter?: number
  bytes: number
  pause: Millis
  /** Explains each mount that the backup leaves out. */
  skipped: string[]
  /** By the title of each repository; '' for a success. */
  failures: Record<string, string>
  /** The scheduler adds the notices after the run. */
  notices?: BackupNotice[]
}

export interface PassOutcome {
  /** Of the repository. */
  name: string
  receiver: string
  /** '' if the receiver has the history, and this host has deleted its repository. */
  failure: string
}

export interface ControlRequests {
  backUpNow(names: readonly string[], isForStandby: boolean): Promise<Record<string, BackupOutcome>>
  backUpBeforeUpdate(project: string): Promise<string[]>
  awaitUploads(project: string): Promise<void>
  passHistories(project: string): Promise<PassOutcome[]>
  transferProgress(): Promise<string>
  dropCopies(): Promise<void>
  reload(): Promise<void>
  handOver(): Promise<void>
  handOverUnit(name: string): Promise<void>
  handoverProgress(name: string): Promise<string>
}

const startTimeout = 60_000

export async function serveControl(files: RecoveryFiles, requests: ControlRequests): Promise<Server> {
  const server = createServer(async (socket) => {
    const channel = new Channel(
      socket.on('error', () => {}),
      socket,
    )
    await channel
      .receive<CallRequest>()
      .then(async (request) => channel.send(await dispatch(requests, request)))
      .catch(() => {})
    socket.end()
  })
  files.folder()
  rmSync(files.socket, { force: true })
  await once(server.listen(files.socket), 'listening')
  return server
}

/** Waits for a process that is starting. */
export async function askProcess<N extends keyof ControlRequests>(
  { files, host }: Pick<RecoveryContext, 'files' | 'host'>,
  name: N,
  ...args: Parameters<ControlRequests[N]>
): Promise<Result<ControlRequests, N>> {
  const advice = `Run "docker logs ${recoveryService}" on ${host}`
  for (const start = performance.now(); performance.now() - start < startTimeout; await pause(100)) {
    const socket = connect(files.socket)
    if (!(await once(socket, 'connect').catch(() => {}))) continue
    const channel = new Channel(
      socket.on('error', () => {}),
      socket,
    )
    try {
      return resultOf(await exchange(channel, [name, ...args]))
    } catch (error) {
      throw error instanceof ChannelClosed
        ? new Error(`the container ${recoveryService} has stopped. ${advice}`)
        : error
    } finally {
      socket.destroy()
    }
  }
  throw new Error(`the container ${recoveryService} does not respond. ${advice}`)
}
