/**
 * The leader of a secondary datacenter copies access control from the primary one: policies and roles always, tokens if they
 * are to count here. Waits there for changes, so they arrive within moments. While the primary is lost the copy stays valid.
 */

import type { AclPolicyShape, AclRoleShape, AclTokenShape } from '../../api/acl-shapes.ts'
import { NotLeader } from '../../errors.ts'
import { minimumFormat } from '../../format-versions.ts'
import type { Io } from '../../io/io.ts'
import { Reconciler } from '../../lib/reconciler.ts'
import { sharedRuns } from '../../lib/shared-runs.ts'
import type { Index, Millis } from '../../model.ts'
import type { AclCommand } from '../../store/acl/acl-commands.ts'
import type { Result } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import type { AclReplicationStatus, DatacentersApi } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import type { AccessControl } from './access-control.ts'
import { PrimaryCopy } from './primary-copy.ts'
import { PrimaryReader } from './primary-reader.ts'

interface AclReplicationOptions {
  io: Pick<Io, 'clock' | 'random' | 'log'>
  deadlines: Deadlines
  datacenter: string
  node: string
  /** The primary datacenter; '' or `datacenter`: this datacenter copies nothing. */
  primary: string
  copiesTokens: boolean
  view: Pick<StoreView, 'acl' | 'level'>
  acl: Pick<AccessControl, 'enabled' | 'tokens' | 'digest'>
  isLeader: () => boolean
  http: DatacentersApi['http']
  /** @throws NotLeader, LeadershipLost */
  propose: (command: AclCommand) => Promise<{ result: Result }>
}

/** The least time between the starts of two runs, however often the primary changes. */
const runInterval: Millis = 1_000
const backOffMax: Millis = 60_000
/** How long `catchUp` waits for the primary datacenter. */
const catchUpTimeout: Millis = 1_500

const nothingCopied = { policyIndex: 0, roleIndex: 0, tokenIndex: 0, lastSuccess: 0, lastError: 0, error: '' }

export class AclReplication {
  readonly #options: AclReplicationOptions
  readonly #reader: PrimaryReader
  readonly #copy: PrimaryCopy
  readonly #reconciler: Reconciler
  #progress = nothingCopied
  /** The primary's index that was copied; 0: read without waiting. */
  #index: Index = 0
  /** Aborted when this server's leadership ends. */
  #term: AbortController | undefined
  #onProgress = () => {}
  /** Resolves when the copy has the current changes of the primary datacenter, or when that datacenter does not respond. */
  readonly catchUp: () => Promise<void> = sharedRuns(() => this.#catchUp())

  constructor(options: AclReplicationOptions) {
    this.#options = options
    const { io, acl, view, node, primary, http, propose } = options
    const token = () => acl.tokens.get('replication')
    this.#reader = new PrimaryReader({ datacenter: primary, node, token, http })
    this.#copy = new PrimaryCopy({
      view: () => view.acl,
      digest: acl.digest,
      reader: this.#reader,
      propose,
    })
    this.#reconciler = new Reconciler({
      work: () => this.#run(),
      every: runInterval,
      backOffMin: runInterval,
      backOffMax,
      random: io.random,
      onFailure: (error) => this.#onFailure(error as Error),
    })
    acl.tokens.subscribe(() => this.#reconciler.retrySoon())
  }

  tick(now: Millis): void {
    if (this.#isRunning) {
      this.#term ??= this.#begin()
      this.#reconciler.tick(now)
    } else if (this.#term !== undefined) this.#end()
  }

  async stop(): Promise<void> {
    this.#end()
    await this.#reconciler.stop()
  }

  status(): AclReplicationStatus {
    const { primary, copiesTokens } = this.#options
    const isRunning = this.#isRunning
    return {
      ...this.#progress,
      running: isRunning,
      source: isRunning ? primary : '',
      type: isRunning ? (copiesTokens ? 'tokens' : 'policies') : '',
    }
  }

  get #isRunning(): boolean {
    const { primary, datacenter, view, acl, isLeader } = this.#options
    if (primary === '' || primary === datacenter || !acl.enabled) return false
    // A new cluster reaches that level in its first moments.
    return view.level >= minimumFormat && isLeader()
  }

  #begin(): AbortController {
    const { io, copiesTokens, primary } = this.#options
    const types = ['Policy', 'Role', ...(copiesTokens ? ['Token'] : [])]
    for (const type of types) io.log('info', 'acl', `started ACL ${type} replication`, { datacenter: primary })
    this.#index = 0
    this.#progress = nothingCopied
    return new AbortController()
  }

  #end(): void {
    this.#term?.abort(new NotLeader())
    this.#term = undefined
  }

  async #catchUp(): Promise<void> {
    const { io, deadlines } = this.#options
    if (this.#term === undefined || this.#reconciler.failures > 0) return
    const request = new AbortController()
    await deadlines.untilEvent(io.clock.now() + catchUpTimeout, (onEvent) => {
      this.#reader.index(request.signal).then((index) => {
        this.#onProgress = () => {
          if (this.#progress.policyIndex >= index) return onEvent()
          this.#reconciler.wake()
        }
        this.#onProgress()
      }, onEvent)
      return () => {
        request.abort()
        this.#onProgress = () => {}
      }
    })
  }

  async #run(): Promise<void> {
    const { io, view, acl, copiesTokens } = this.#options
    const signal = this.#term?.signal
    if (signal === undefined) return
    if (acl.tokens.get('replication') === '') {
      throw new Error('this server has no replication token; set acl.tokens.replication')
    }
    const policies = await this.#reader.list<AclPolicyShape>('policies', this.#index, signal)
    const roles = await this.#reader.list<AclRoleShape>('roles', 0, signal)
    const tokens = copiesTokens ? await this.#reader.list<AclTokenShape>('tokens', 0, signal) : undefined
    const lists = { policies: policies.rows, roles: roles.rows, tokens: tokens?.rows }
    const before = view.acl.index
    const changes = await this.#copy.update(lists, signal)
    // One index counts for all tables, so the next run waits for what came after the first list.
    this.#index = policies.index
    this.#progress = {
      ...this.#progress,
      policyIndex: policies.index,
      roleIndex: roles.index,
      tokenIndex: tokens?.index ?? 0,
      lastSuccess: io.clock.wall(),
    }
    this.#onProgress()
    const level = view.acl.index === before ? 'debug' : 'info'
    io.log(level, 'acl', 'ACL replication completed through remote index', { index: policies.index, changes })
  }

  #onFailure(error: Error): void {
    this.#index = 0
    if (error instanceof NotLeader || this.#term === undefined) return
    const { io } = this.#options
    const { message } = error
    // Warn once for each reason: the primary may be away for days.
    const level = message === this.#progress.error ? 'debug' : 'warn'
    io.log(level, 'acl', 'ACL replication error (will retry if still leader)', { error: message })
    this.#progress = { ...this.#progress, lastError: io.clock.wall(), error: message }
  }
}
