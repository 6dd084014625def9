/**
 * Sessions and the effects of their end. A session depends on its node and its checks: it ends when the node or a check is
 * removed, or when a check becomes critical; its keys are then released or deleted. The leader detects expired TTLs and ends
 * those sessions by a command. Semantics and error texts are those of Consul 1.8.
 */
import type { CheckId, Index, NodeName, Session, SessionDefinition, SessionId } from '../../model.ts'
import type { CatalogRows } from '../catalog/rows.ts'
import type { Result } from '../command.ts'
import type { PreparedQueryTable } from '../prepared-queries.ts'
import type { StateChange } from '../state-changes.ts'
import { caseFolded, separator, sortKey, Table } from '../table.ts'
import { parseUuid } from '../uuid.ts'
import type { Watchers } from '../watchers.ts'
import type { Kv } from './kv.ts'
import { lockDelayMax } from './locks.ts'

export const missingSession = 'missing session'

export interface SessionsState {
  /** When a session was last created or ended. */
  changed: Index
  sessions: Table<Session>
}

export class Sessions {
  readonly #watchers: Watchers
  readonly #kv: Kv
  readonly #queries: Pick<PreparedQueryTable, 'sessionEnded'>
  readonly #onLocksLost: (change: StateChange) => void
  #changed: Index
  /** The sessions by id. */
  #sessions: Table<Session>
  /** The sessions by node, then id. */
  #byNode = new Table<Session>()
  /** The sessions by node, check, then session id. */
  #byCheck = new Table<Session>()

  constructor(
    watchers: Watchers,
    kv: Kv,
    queries: Pick<PreparedQueryTable, 'sessionEnded'>,
    onLocksLost: (change: StateChange) => void,
    state: SessionsState = { changed: 0, sessions: new Table() },
  ) {
    this.#watchers = watchers
    this.#kv = kv
    this.#queries = queries
    this.#onLocksLost = onLocksLost
    this.#changed = state.changed
    this.#sessions = state.sessions
    for (const session of state.sessions.rows()) this.#addToIndexes(session)
  }

  /** The state as copy-on-write clones. */
  state(): SessionsState {
    return { changed: this.#changed, sessions: this.#sessions.clone() }
  }

  /** @returns a function that restores the current state, without the keys, which have a savepoint of their own */
  savepoint(): () => void {
    const { changed, sessions } = this.state()
    const byNode = this.#byNode.clone()
    const byCheck = this.#byCheck.clone()
    return () => {
      this.#changed = changed
      this.#sessions = sessions
      this.#byNode = byNode
      this.#byCheck = byCheck
    }
  }

  /** Refused unless the node and all checks are registered and no check is critical. */
  create(index: Index, definition: SessionDefinition, rows: CatalogRows): Result {
    if (this.#sessions.get(definition.id) !== undefined) return { error: `session ${definition.id} exists already` }
    if (rows.node(definition.node) === undefined) return { error: 'Missing node registration' }
    for (const id of requiredChecks(definition)) {
      const check = rows.check(definition.node, id)
      if (check === undefined) return { error: `Missing check '${id}' registration` }
      if (check.status === 'critical') return { error: `Check '${id}' is in critical state` }
    }
    const session = sessionRow(definition, index)
    this.#sessions.set(session.id, session)
    this.#addToIndexes(session)
    this.#sessionsChanged(index)
    return { value: true }
  }

  /**
   * A missing session has ended already, which is not an error.
   * @param why the reason, unless the owner ended the session
   */
  destroy(index: Index, id: SessionId, why?: string): Result {
    const session = this.#sessions.get(id)
    if (session !== undefined) this.#end(index, session, why)
    return { value: true }
  }

  nodeRemoved(index: Index, node: NodeName): void {
    if (this.#sessions.size === 0) return
    for (const session of this.#byNode.withPrefix(sessionKey(node, ''))) {
      this.#end(index, session, `host ${node} left`)
    }
  }

  /** The check was removed, or is critical. */
  checkFailed(index: Index, node: NodeName, id: CheckId): void {
    if (this.#sessions.size === 0) return
    for (const session of this.#byCheck.withPrefix(sessionKey(node, id, ''))) {
      this.#end(index, session, `its check ${id} failed`)
    }
  }

  get(id: SessionId): Session | undefined {
    return this.#sessions.get(id)
  }

  /** The session that a client wants to lock with, or Consul's error when it does not exist. */
  lockSession(text: string): { id: SessionId } | { error: string } {
    if (text === '') return { error: missingSession }
    const named = parseSessionId(text)
    if ('error' in named || this.#sessions.get(named.id) !== undefined) return named
    return { error: `invalid session ${JSON.stringify(text)}` }
  }

  /** All sessions, in id order. */
  all(): Session[] {
    return [...this.#sessions.rows()]
  }

  /** The sessions of a node, in id order. */
  ofNode(node: NodeName): Session[] {
    return this.#byNode.withPrefix(sessionKey(node, ''))
  }

  /** The index of all answers about sessions. */
  get changed(): Index {
    return Math.max(1, this.#changed)
  }

  #end(index: Index, session: Session, why?: string): void {
    this.#sessions.delete(session.id)
    this.#byNode.delete(sessionKey(session.node, session.id))
    for (const check of requiredChecks(session)) this.#byCheck.delete(sessionKey(session.node, check, session.id))
    const keys = this.#kv.sessionEnded(index, session.id, session.behavior, Math.min(session.lockDelay, lockDelayMax))
    if (why !== undefined && keys.length > 0) this.#onLocksLost({ type: 'locks-lost', session, keys, why })
    this.#queries.sessionEnded(index, session.id)
    this.#sessionsChanged(index)
  }

  #addToIndexes(session: Session): void {
    this.#byNode.set(sessionKey(session.node, session.id), session)
    for (const check of requiredChecks(session)) this.#byCheck.set(sessionKey(session.node, check, session.id), session)
  }

  #sessionsChanged(index: Index): void {
    this.#changed = index
    this.#watchers.changed({ kind: 'sessions' })
  }
}

/** The stored form of a session id that a client wrote, or the error of Consul's index. */
export function parseSessionId(text: string): { id: SessionId } | { error: string } {
  const found = parseUuid(text)
  return 'error' in found ? { error: `failed session lookup: index error: ${found.error}` } : found
}

/** The stored form of an id, whether or not it exists. A text that is not an id is returned unchanged. */
export function normalizedId(text: string): SessionId {
  const named = parseSessionId(text)
  return 'error' in named ? text : named.id
}

/** The checks that the session depends on, in Consul's order. */
function requiredChecks({ checks, nodeChecks, serviceChecks }: SessionDefinition): CheckId[] {
  return [...(checks ?? []), ...(nodeChecks ?? []), ...(serviceChecks ?? [])]
}

/** Check ids are exact, as in the catalog; node names compare case-insensitively. */
function sessionKey(node: NodeName, ...parts: string[]): string {
  return sortKey([caseFolded(node), ...parts].join(separator))
}

/** Copies field by field in a fixed order, because snapshots are compared byte by byte. */
function sessionRow(definition: SessionDefinition, index: Index): Session {
  const { id, name, node, lockDelay, behavior, ttl, lasts, nodeChecks, serviceChecks, checks } = definition
  return {
    id,
    name,
    node,
    lockDelay,
    behavior,
    ttl,
    lasts,
    nodeChecks,
    serviceChecks,
    checks,
    createIndex: index,
    modifyIndex: index,
  }
}
