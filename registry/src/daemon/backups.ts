/**
 * Saves a snapshot of the cluster at intervals (`backup.interval`). Each server that is configured to does it for
 * itself, so a lost host takes no other's backups along, and no server depends on another one for them.
 */
import type { Agent } from '../agent/agent.ts'
import type { BackupConfig } from '../config/agent-config.ts'
import type { BackupState } from '../diagnosis/own-facts.ts'
import { NoLeader } from '../errors.ts'
import { checkArchive, stateArchive } from '../http/endpoints/snapshot/snapshot.ts'
import type { Io } from '../io/io.ts'
import { compression } from '../io/node-compression.ts'
import type { Metric } from '../lib/counters.ts'
import type { Millis } from '../model.ts'
import { BackupFiles } from './backup-files.ts'

interface BackupsOptions {
  agent: Agent
  io: Pick<Io, 'clock' | 'log'>
}

const lookEvery: Millis = 5_000
/** Pause before the first retry of a failed backup; it doubles with each failure. */
const retryPause: Millis = 60_000
const retryPauseMax: Millis = 3_600_000

export class Backups {
  readonly #options: BackupsOptions
  readonly #timer: NodeJS.Timeout
  #config: BackupConfig | undefined
  #state: BackupState | undefined
  #failures = 0
  #notBefore: Millis = Number.NEGATIVE_INFINITY
  #running: Promise<void> | undefined
  #isClosed = false

  constructor(options: BackupsOptions) {
    this.#options = options
    this.#timer = setInterval(() => void this.look(), lookEvery).unref()
  }

  /** Undefined turns backups off. */
  configure(config: BackupConfig | undefined): void {
    if (JSON.stringify(config) === JSON.stringify(this.#config)) return
    this.#config = config
    // A backup that hangs, in a folder that does not answer, becomes overdue some day.
    this.#state = config && { every: config.every, last: undefined, since: this.#wall, error: undefined }
    this.#failures = 0
    this.#notBefore = Number.NEGATIVE_INFINITY
  }

  /** A backup that is being written is abandoned. */
  async close(): Promise<void> {
    clearInterval(this.#timer)
    this.#isClosed = true
    await this.#running
  }

  get state(): BackupState | undefined {
    return this.#state
  }

  *readings(): Generator<Metric> {
    const last = this.#state?.last
    if (last !== undefined) yield { type: 'gauge', name: 'backup.age_seconds', value: (this.#wall - last) / 1000 }
    if (this.#config !== undefined) yield { type: 'gauge', name: 'backup.failing', value: Math.min(1, this.#failures) }
  }

  /** Makes a backup if one is due. */
  async look(): Promise<void> {
    const config = this.#config
    const { agent, io } = this.#options
    if (config === undefined || this.#running !== undefined || this.#isClosed) return
    // The id of the cluster is in the names of the files.
    if (agent.identity.cluster === '' || io.clock.now() < this.#notBefore) return
    this.#running = this.#run(config).finally(() => {
      this.#running = undefined
    })
    await this.#running
  }

  get #wall(): Millis {
    return this.#options.io.clock.wall()
  }

  async #run(config: BackupConfig): Promise<void> {
    const { agent, io } = this.#options
    const files = new BackupFiles(config.folder, { ...agent.identity, node: agent.identity.name })
    const state = { ...(this.#state as BackupState) }
    try {
      const at = this.#wall
      // A clock that was put back must not end the backups.
      state.last = (await files.times(at)).findLast((each) => each <= at)
      const isDue = state.last === undefined || at - state.last >= config.every
      if (isDue) {
        await this.#save(files, at)
        state.last = at
        io.log('info', 'agent', 'backup saved', { folder: config.folder })
      }
      // Does not prune at every check: an old backup may have been put here to be restored.
      if (isDue || state.undeleted !== undefined) {
        // A server that reboots may have left the catalog, and may keep its backups for longer than this one.
        const hosts = [...agent.view.nodes().value, ...agent.members('lan')].map(({ name }) => name)
        state.undeleted = await files.prune(config.keep, at, hosts)
        if (isDue && state.undeleted !== undefined) {
          io.log('warn', 'agent', 'could not delete old backups', { ...state.undeleted })
        }
      }
      state.error = undefined
      this.#failures = 0
      this.#notBefore = io.clock.now() + Math.min(config.every, retryPause)
    } catch (error) {
      const reason = (error as Error).message
      const wait = Math.min(retryPauseMax, config.every, retryPause * 2 ** this.#failures++)
      this.#notBefore = io.clock.now() + wait
      // The page tells of a missing leader, and of a backup that is late because of it.
      if (!(error instanceof NoLeader)) state.error = reason
      if (!this.#isClosed)
        io.log('warn', 'agent', `backup failed: ${reason}; next attempt in ${Math.round(wait / 1000)} s`)
    }
    if (this.#config === config) this.#state = state
  }

  async #save(files: BackupFiles, at: Millis): Promise<void> {
    const { agent } = this.#options
    const { view } = await agent.read('default')
    const { pieces } = await stateArchive(agent, view, at, compression)
    await files.write(at, this.#untilClosed(pieces), (bytes) =>
      checkArchive(this.#untilClosed(bytes), agent, compression),
    )
  }

  async *#untilClosed(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      if (this.#isClosed) throw new Error('this agent is stopping')
      yield piece
    }
  }
}
