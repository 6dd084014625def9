/**
 * When this node's rows of the catalog are compared with the services and checks registered here: soon after a change on
 * either side, once a minute, and after a failure with a growing pause. `catalog-sync.ts` does one comparison.
 */
import { LeadershipLost, NoLeader, Stopped } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { Reconciler } from '../../lib/reconciler.ts'
import { consulServiceId, type Millis, type NodeDefinition } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { StoreView } from '../../store/view.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { Freshness, ReadResult, WriteResult } from '../agent-api.ts'
import type { Deadlines } from '../deadlines.ts'
import { cutOffCheckId, type SyncProblem, SyncReport } from '../members/sync-problems.ts'
import type { Replication } from '../rpc/replication.ts'
import { AcceptedRegistrations } from './accepted-registrations.ts'
import { CatalogSync } from './catalog-sync.ts'
import type { LocalState } from './local-state.ts'
import type { RefusedWrite } from './registration-tokens.ts'

/** Full comparison at least this often (Consul's anti-entropy). */
const fullSyncInterval: Millis = 60_000
/** The pause before lost rows are written again: the client that removed them may have more to remove. */
const lostRowsPause: Millis = 1_000
/** The longest wait of a registration for the catalog; then it is answered anyway. */
const syncTimeout: Millis = 1_000
/** How long an agent that leaves waits for its last write: the news of its leave must get out, too. */
const leaveTimeout: Millis = 500

interface AntiEntropyOptions {
  io: Io
  deadlines: Deadlines
  replication: Replication
  local: LocalState
  /** This node's own store as it is. */
  view: StoreView
  node: NodeDefinition
  server: boolean
  outputInterval: Millis
  read(freshness: Freshness): Promise<ReadResult>
  write(command: Command, tokenKey: string): Promise<WriteResult>
  acl: Pick<AccessControl, 'ownKey' | 'accessorOf' | 'digest' | 'tokens'>
  hasCertificateEnded(): boolean
  /** Sets the gossip tag `sync` (`members/sync-problems.ts`). */
  report(tag: string | undefined): void
}

export class AntiEntropy {
  readonly #options: AntiEntropyOptions
  readonly #catalogSync: CatalogSync
  readonly #accepted: AcceptedRegistrations
  readonly #reconciler: Reconciler
  readonly #report: SyncReport
  /** The last comparison did not get through to a leader, or there was none yet. */
  #isCutOff = true
  /** Callers of `sync`, each with the number of the first run that may resolve it. */
  readonly #waiters = new Set<{ run: number; resolve(): void }>()
  /** When the catalog first had all local registrations, since this agent started. */
  firstSyncAt: Millis | undefined
  #runs = 0
  /** The revision of the local state at the last check. */
  #revision = 0
  #rowsLost = false
  #stopped = false

  constructor(options: AntiEntropyOptions) {
    this.#options = options
    const { io, replication, local, node, server, outputInterval, read, write, acl } = options
    this.#accepted = new AcceptedRegistrations(io)
    this.#catalogSync = new CatalogSync({
      node,
      server,
      local,
      syncedTags: local.syncedTags,
      accepted: this.#accepted,
      view: async () => {
        if (replication.leader === '') throw new NoLeader()
        return (await read('default')).view
      },
      write: async (command, tokenKey) => {
        if (this.#stopped) throw new Stopped()
        return write(command, tokenKey)
      },
      acl,
      now: () => io.clock.now(),
      log: io.log,
      outputInterval,
    })
    this.#report = new SyncReport({
      fault: () => this.#problem(),
      isMarked: () => options.view.nodeChecks(node.name).value.some(({ id }) => id === cutOffCheckId),
      report: options.report,
    })
    this.#reconciler = new Reconciler({
      work: () => this.#run(),
      every: fullSyncInterval,
      backOffMin: 1_000,
      backOffMax: 15_000,
      random: io.random,
      onFailure: () => {},
      // Registrations that came during a run do not wait for the next tick.
      onIdle: () => {
        if (this.#waiters.size > 0) this.tick(io.clock.now())
      },
    })
  }

  /** Watches this node's rows of the catalog from now on. */
  begin(): void {
    const { view, node } = this.#options
    view.watch({ kind: 'node', node: node.name }, () => this.#onOwnRows())
    // A change of the ACLs or of the agent's tokens may allow a blocked write.
    view.watch({ kind: 'acl' }, () => this.#reconciler.wake())
    this.#options.acl.tokens.subscribe(() => this.#reconciler.wake())
    // A restored snapshot may hold old rows of this node.
    view.watch({ kind: 'replacement' }, () => this.#reconciler.wake())
  }

  get refusedWrites(): readonly RefusedWrite[] {
    return this.#catalogSync.refusedWrites
  }

  /** A leader was elected: a failed comparison is soon retried. */
  onLeader(): void {
    this.#reconciler.retrySoon()
    this.#reconciler.wake()
  }

  tick(now: Millis): void {
    const { revision } = this.#options.local
    if (revision !== this.#revision) this.#reconciler.wake()
    this.#revision = revision
    this.#reconciler.tick(now)
    this.#accepted.tick(now)
    this.#report.tick(now)
  }

  /** When the next comparison begins, unless something changes before. */
  get dueAt(): Millis {
    return this.#reconciler.dueAt
  }

  /** Begins a comparison now, or as soon as the one under way has ended. */
  start(): void {
    this.#reconciler.wake()
    this.tick(this.#options.io.clock.now())
  }

  /**
   * Compares now. Resolves when a comparison that began after this call has ended, even if it failed; at once without a
   * leader, and after a second at the latest.
   */
  sync(): Promise<void> {
    const { io, deadlines, replication } = this.#options
    if (replication.leader === '' || this.#stopped) return Promise.resolve()
    const run = this.#runs + 1
    const now = io.clock.now()
    const ended = new Promise<void>((resolve) => this.#waiters.add({ run, resolve }))
    this.start()
    return Promise.race([ended, deadlines.until(now + syncTimeout)])
  }

  /** This node leaves: nothing more is written, or it would bring back the rows that the leader removes. */
  async leave(): Promise<void> {
    const { io, deadlines } = this.#options
    await Promise.race([this.stop(), deadlines.until(io.clock.now() + leaveTimeout)])
  }

  /** Writes nothing more. Resolves when what is under way has ended. */
  async stop(): Promise<void> {
    this.#stopped = true
    await this.#reconciler.stop()
    await this.#accepted.flush()
  }

  #problem(): SyncProblem | undefined {
    const { replication, hasCertificateEnded } = this.#options
    if (this.#isCutOff || replication.leader === '') return hasCertificateEnded() ? 'certificate' : 'servers'
    return this.#catalogSync.lacksToken ? 'token' : undefined
  }

  async #run(): Promise<void> {
    const run = ++this.#runs
    try {
      await this.#catalogSync.run()
      this.firstSyncAt ??= this.#options.io.clock.now()
      this.#isCutOff = false
    } catch (error) {
      this.#isCutOff = error instanceof NoLeader || error instanceof LeadershipLost
      throw error
    } finally {
      // Also after a failure: the retry may take long, and the registrations are on disk.
      for (const waiter of [...this.#waiters]) {
        if (waiter.run > run) continue
        this.#waiters.delete(waiter)
        waiter.resolve()
      }
    }
  }

  /**
   * An outdated leave or failure of this agent, or a mistaken deregistration, removes its services from the catalog for
   * all clients. That must not last until the next full comparison. Rows that merely differ wait for it: two agents that
   * disagree about a row would otherwise overwrite each other without end.
   */
  #onOwnRows(): void {
    if (this.#rowsLost || this.#stopped) return
    const { io, deadlines, view, node, local } = this.#options
    const known = view.node(node.name).value
    const held = new Set(known?.services.map(({ id }) => id))
    if (this.#catalogSync.awaitsConsulService && held.has(consulServiceId)) this.#reconciler.wake()
    if (known !== undefined && local.services().every(({ definition }) => held.has(definition.id))) return
    this.#rowsLost = true
    deadlines.at(io.clock.now() + lostRowsPause, () => {
      this.#rowsLost = false
      this.#reconciler.wake()
    })
  }
}
