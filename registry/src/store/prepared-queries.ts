/**
 * Stores prepared queries. A query is found by id, by name, or as the template with the longest name that is a prefix of the
 * requested one. Names compare case-insensitively, as in Consul. A query bound to a session is deleted with it.
 * `agent/queries/queries.ts` executes queries. Error texts are those of Consul 1.8.
 */
import type { Index, PreparedQuery, PreparedQueryDefinition, SessionId } from '../model.ts'
import type { Result } from './command.ts'
import { normalizedId, parseSessionId, type Sessions } from './kv/sessions.ts'
import { caseFolded, separator, sortKey, Table } from './table.ts'
import type { Watchers } from './watchers.ts'

/** The placeholder for a query's token, as in Consul. */
export const hiddenToken = '<hidden>'

export interface PreparedQueriesState {
  /** When a query was last created, changed or removed. */
  changed: Index
  queries: Table<PreparedQuery>
}

export class PreparedQueryTable {
  readonly #watchers: Watchers
  #changed: Index
  /** The queries by id. */
  #queries: Table<PreparedQuery>
  /** Queries with a name, by name. */
  #byName = new Table<PreparedQuery>()
  /** Templates, by name, which may be ''. */
  #templates = new Table<PreparedQuery>()
  /** The queries by session, then id. */
  #bySession = new Table<PreparedQuery>()

  constructor(watchers: Watchers, state: PreparedQueriesState = { changed: 0, queries: new Table() }) {
    this.#watchers = watchers
    this.#changed = state.changed
    this.#queries = state.queries
    for (const query of state.queries.rows()) this.#addToIndexes(query)
  }

  /** The state as copy-on-write clones. */
  state(): PreparedQueriesState {
    return { changed: this.#changed, queries: this.#queries.clone() }
  }

  /** @returns a function that restores the current state */
  savepoint(): () => void {
    const { changed, queries } = this.state()
    const byName = this.#byName.clone()
    const templates = this.#templates.clone()
    const bySession = this.#bySession.clone()
    return () => {
      this.#changed = changed
      this.#queries = queries
      this.#byName = byName
      this.#templates = templates
      this.#bySession = bySession
    }
  }

  /**
   * Refused when the name is taken or the session does not exist. Does not check whether a template is valid.
   * @param restored the query comes from another state, where another query may have got this name as its id later, which is allowed
   */
  set(
    index: Index,
    { query, create }: { query: PreparedQueryDefinition; create: boolean },
    sessions: Pick<Sessions, 'get'>,
    restored = false,
  ): Result {
    const known = this.#queries.get(query.id)
    if (create && known !== undefined) return { error: `prepared query ${query.id} exists already` }
    if (!create && known === undefined) return { error: missingQuery(query.id) }
    const error =
      nameTaken(this, query) ??
      (restored ? undefined : nameOfId(this, query)) ??
      sessionMissing(query.session, (id) => sessions.get(id))
    if (error !== undefined) return { error }
    if (known !== undefined) this.#removeFromIndexes(known)
    const row = queryRow(query, known?.createIndex ?? index, index)
    this.#queries.set(row.id, row)
    this.#addToIndexes(row)
    this.#queriesChanged(index)
    return { value: true }
  }

  delete(index: Index, id: string): Result {
    const query = this.#queries.get(id)
    if (query === undefined) return { error: missingQuery(id) }
    this.#remove(index, query)
    return { value: true }
  }

  sessionEnded(index: Index, session: SessionId): void {
    if (this.#queries.size === 0) return
    for (const query of this.#bySession.withPrefix(session + separator)) this.#remove(index, query)
  }

  get(id: string): PreparedQuery | undefined {
    return this.#queries.get(id)
  }

  byName(name: string): PreparedQuery | undefined {
    return name === '' ? undefined : this.#byName.get(nameKey(name))
  }

  templateByName(name: string): PreparedQuery | undefined {
    return this.#templates.get(nameKey(name))
  }

  /** The query or template with exactly this name, otherwise the template with the longest name that is a prefix of it. */
  resolve(name: string): PreparedQuery | undefined {
    const exact = this.byName(name)
    if (exact !== undefined || this.#templates.size === 0) return exact
    const wanted = nameKey(name)
    for (let prefix = wanted; ;) {
      // Every prefix of the name sorts at or before it, the longest one last.
      const found = this.#templates.atOrBefore(prefix)
      if (found === undefined) return undefined
      if (wanted.startsWith(found.key)) return found.row
      // Any remaining candidate is a prefix of what these two have in common.
      prefix = prefix.slice(0, commonLength(prefix, found.key))
    }
  }

  /** All queries, in id order. */
  all(): PreparedQuery[] {
    return [...this.#queries.rows()]
  }

  /** The index of all answers about prepared queries. */
  get changed(): Index {
    return Math.max(1, this.#changed)
  }

  #remove(index: Index, query: PreparedQuery): void {
    this.#queries.delete(query.id)
    this.#removeFromIndexes(query)
    this.#queriesChanged(index)
  }

  #addToIndexes(query: PreparedQuery): void {
    const { id, name, session } = query
    if (name !== '') this.#byName.set(nameKey(name), query)
    if (isTemplate(query)) this.#templates.set(nameKey(name), query)
    if (session !== '') this.#bySession.set(normalizedId(session) + separator + id, query)
  }

  #removeFromIndexes(query: PreparedQuery): void {
    const { id, name, session } = query
    if (name !== '') this.#byName.delete(nameKey(name))
    if (isTemplate(query)) this.#templates.delete(nameKey(name))
    if (session !== '') this.#bySession.delete(normalizedId(session) + separator + id)
  }

  #queriesChanged(index: Index): void {
    this.#changed = index
    this.#watchers.changed({ kind: 'queries' })
  }
}

export function isTemplate({ template }: PreparedQueryDefinition): boolean {
  return template.type !== ''
}

/** The error for changing a query that does not exist; `id` as the client wrote it. */
export function missingQuery(id: string): string {
  return `Cannot modify non-existent prepared query: '${id}'`
}

/** Whether another query has this name. */
function nameTaken(known: PreparedQueryTable, query: PreparedQueryDefinition): string | undefined {
  const { id, name } = query
  if (name === '') {
    const other = isTemplate(query) ? known.templateByName('') : undefined
    return other !== undefined && other.id !== id ? 'a query template with an empty name already exists' : undefined
  }
  const other = known.byName(name)
  return other !== undefined && other.id !== id ? `name '${name}' aliases an existing query name` : undefined
}

/** Whether the name is the id of another query, which would hide that one. */
function nameOfId(known: PreparedQueryTable, { name }: PreparedQueryDefinition): string | undefined {
  const taken = parseQueryId(name) !== undefined && known.get(normalizedId(name)) !== undefined
  return taken ? `name '${name}' aliases an existing query ID` : undefined
}

/** Why the query cannot be bound to this session; `session` as the client wrote it. */
function sessionMissing(session: string, find: (id: SessionId) => unknown): string | undefined {
  if (session === '') return undefined
  const named = parseSessionId(session)
  if ('error' in named) return named.error.replace(/^failed session lookup/, 'invalid session')
  return find(named.id) === undefined ? `invalid session ${JSON.stringify(session)}` : undefined
}

/** The id in its stored form; undefined when the text is not an id. */
export function parseQueryId(text: string): string | undefined {
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text) ? normalizedId(text) : undefined
}

function nameKey(name: string): string {
  return sortKey(caseFolded(name))
}

function commonLength(one: string, other: string): number {
  const most = Math.min(one.length, other.length)
  for (let at = 0; at < most; at++) if (one[at] !== other[at]) return at
  return most
}

/** Copies field by field in a fixed order, because snapshots are compared byte by byte. */
function queryRow(query: PreparedQueryDefinition, createIndex: Index, modifyIndex: Index): PreparedQuery {
  const { id, name, session, token, tokenHash, template, service, dns } = query
  const { type, regexp, removeEmptyTags } = template
  const { failover, onlyPassing, ignoreCheckIds, near, tags, nodeMeta, serviceMeta, connect } = service
  return {
    id,
    name,
    session,
    token,
    template: { type, regexp, removeEmptyTags },
    service: {
      service: service.service,
      failover: { nearest: failover.nearest, datacenters: failover.datacenters },
      onlyPassing,
      ignoreCheckIds,
      near,
      tags,
      nodeMeta,
      serviceMeta,
      connect,
    },
    dns: { ttl: dns.ttl },
    createIndex,
    modifyIndex,
    // Last, as `queryWithoutSecret` adds it.
    ...(tokenHash !== undefined && { tokenHash }),
  }
}
