/**
 * The cluster's event log: hosts that failed, services that came and went, checks that turned. The store derives each
 * event from the command that made the change, so events match the state, and every replica has the same.
 *
 * A log that people read must stay short, whatever happens:
 * - It has the last 10,000 events, and 2 MB at most. While changes of checks take more than half of that, the oldest of
 *   them goes first, so they do not displace the others.
 * - Three events of one subject (check, instance, host, lock, leadership, logins) within ten minutes become one row
 *   with a count. Each repetition moves it to the top. The row shows the last failure, which matters most.
 * - At most 100 events and 80 changes of checks are kept per second; one row counts the rest. Events of hosts and
 *   servers are always kept, as is every change of tokens, policies, roles, auth methods and devices, each in its own row.
 *
 * Time is that of the agents that write. Where their clocks differ by more than a second, more than 100 may be kept.
 */
import { recoveryService } from '../api/backup-reports.ts'
import type { ClusterEvent, ClusterEventKind, Index, Millis } from '../model.ts'
import type { EventDraft } from './state-changes.ts'
import { caseFolded, separator, Table } from './table.ts'
import type { EventRows } from './view.ts'
import type { Watchers } from './watchers.ts'

const rowsMax = 10_000
const bytesMax = 2 * 1024 * 1024
/** An upper estimate of the size of a row's numbers in a snapshot. */
const rowBytes = 60
const repetitionPeriod: Millis = 10 * 60_000
const second: Millis = 1000
const rateMax = 100
const checkRateMax = 80
const causeMax = 200
/** The longest name kept in an event; people do not write longer ones. */
const nameMax = 300

export interface ClusterEventsState {
  /** The events by id. */
  rows: Table<ClusterEvent>
  second: EventSecond
}

/** The count of events kept in the current second, for the rate limit. */
export interface EventSecond {
  since: Millis
  count: number
}

export class ClusterEvents {
  readonly #watchers: Watchers
  #rows: Table<ClusterEvent>
  /** The rows of `#rows` that are changes of checks. */
  #checkChanges = new Table<ClusterEvent>()
  readonly #bySubject = new Map<string, ClusterEvent[]>()
  /**
   * The newest row, while it counts skipped events. Kept outside `#rows` and modified in place: it changes most under
   * load.
   */
  #skipped: ClusterEvent | undefined
  #second: EventSecond
  #lastId = 0
  #bytes = 0
  #checkBytes = 0

  constructor(watchers: Watchers, state: ClusterEventsState = { rows: new Table(), second: { since: 0, count: 0 } }) {
    this.#watchers = watchers
    this.#rows = state.rows
    this.#second = state.second
    for (const row of state.rows.rows()) this.#index(row)
    const last = state.rows.last()
    if (last?.kind === 'events-skipped') this.#countIn(last)
  }

  /** The state as copy-on-write clones. */
  state(): ClusterEventsState {
    const rows = this.#rows.clone()
    if (this.#skipped !== undefined) rows.set(eventKey(this.#skipped.id), { ...this.#skipped })
    return { rows, second: this.#second }
  }

  newestFirst(): EventRows {
    const { rows } = this.state()
    // Check changes that once filled half of the log lost their oldest. They may take less now, as repetitions are folded.
    const wasCrowded = this.#checkChanges.size > rowsMax / 3 || this.#checkBytes > bytesMax / 3
    const completeSince = (wasCrowded ? this.#checkChanges : rows).first()?.at
    return {
      index: rows.last()?.index ?? 1,
      value: { [Symbol.iterator]: () => withoutBackupReports(rows.rowsFromLast()) },
      completeSince,
    }
  }

  /**
   * @param at wall clock of the agent that wrote the command
   * @param by accessor of the token that requested the change
   */
  add(index: Index, at: number, drafts: readonly EventDraft[], by = ''): void {
    if (drafts.length === 0) return
    for (const draft of drafts) {
      if (this.#hasRoom(draft.kind, at)) this.#append(rowOf(index, at, draft, by))
      else this.#skip(index, at, draft.count ?? 1)
    }
    while (this.#rows.size > rowsMax || this.#bytes > bytesMax) {
      const isCrowded = this.#checkChanges.size > rowsMax / 2 || this.#checkBytes > bytesMax / 2
      this.#remove((isCrowded ? this.#checkChanges : this.#rows).first() as ClusterEvent)
    }
    this.#watchers.changed({ kind: 'clusterEvents' })
  }

  #hasRoom(kind: ClusterEventKind, at: number): boolean {
    if (Math.abs(at - this.#second.since) >= second) this.#second = { since: at, count: 0 }
    const { since, count } = this.#second
    const max = isRare(kind) ? Number.POSITIVE_INFINITY : isCheckChange(kind) ? checkRateMax : rateMax
    if (count >= max) return false
    this.#second = { since, count: count + 1 }
    return true
  }

  #skip(index: Index, at: number, count: number): void {
    const skipped = this.#skipped
    if (skipped === undefined || Math.abs(at - skipped.at) >= repetitionPeriod) {
      const row = this.#append(rowOf(index, at, { kind: 'events-skipped', count }, ''))
      this.#countIn(row)
      return
    }
    skipped.index = index
    skipped.at = at
    skipped.count += count
  }

  /** @param row the newest row */
  #countIn(row: ClusterEvent): void {
    this.#remove(row)
    this.#skipped = { ...row }
  }

  /** Folds repetitions into the new row. */
  #append(row: ClusterEvent): ClusterEvent {
    if (this.#skipped !== undefined) {
      this.#rows.set(eventKey(this.#skipped.id), this.#skipped)
      this.#index(this.#skipped)
      this.#skipped = undefined
    }
    const recent = isAudited(row.kind)
      ? []
      : (this.#bySubject.get(subject(row)) ?? []).slice(-2).filter(({ at }) => Math.abs(row.at - at) < repetitionPeriod)
    const last = recent.at(-1)
    if (last !== undefined && (recent.length === 2 || last.count > 1 || row.kind === 'events-skipped')) {
      const repeated = last.count > 1 ? [last] : recent
      for (const each of repeated) {
        this.#remove(each)
        row.count += each.count
      }
      row.since = (repeated[0] as ClusterEvent).since
      if (isRecovery(row)) row.cause = last.cause
    }
    row.id = this.#lastId + 1
    this.#rows.set(eventKey(row.id), row)
    this.#index(row)
    return row
  }

  #index(row: ClusterEvent): void {
    this.#lastId = row.id
    const bytes = bytesOf(row)
    this.#bytes += bytes
    if (isCheckChange(row.kind)) {
      this.#checkChanges.set(eventKey(row.id), row)
      this.#checkBytes += bytes
    }
    const key = subject(row)
    const same = this.#bySubject.get(key)
    if (same === undefined) this.#bySubject.set(key, [row])
    else same.push(row)
  }

  #remove(row: ClusterEvent): void {
    this.#rows.delete(eventKey(row.id))
    const bytes = bytesOf(row)
    this.#bytes -= bytes
    if (isCheckChange(row.kind)) {
      this.#checkChanges.delete(eventKey(row.id))
      this.#checkBytes -= bytes
    }
    const key = subject(row)
    const same = this.#bySubject.get(key) as ClusterEvent[]
    if (same.length === 1) this.#bySubject.delete(key)
    else same.splice(same.indexOf(row), 1)
  }
}

/** The sort key of a row. */
export function eventKey(id: number): string {
  return String(id).padStart(16, '0')
}

function rowOf(index: Index, at: number, draft: EventDraft, by: string): ClusterEvent {
  const { kind, node = '', service = '', instance = '', check = '', checkName = '', key = '', status = '' } = draft
  return {
    id: 0,
    index,
    at,
    kind,
    node: shortened(node, nameMax),
    service: shortened(service, nameMax),
    instance: shortened(instance, nameMax),
    check: shortened(check, nameMax),
    checkName: shortened(checkName, nameMax),
    key: shortened(key, nameMax),
    status: shortened(status, nameMax),
    cause: plainText(typeof draft.cause === 'function' ? draft.cause() : (draft.cause ?? '')),
    count: draft.count ?? 1,
    since: at,
    by: shortened(by, nameMax),
    acl: draft.acl ?? '',
    aclName: plainText(draft.aclName ?? ''),
    ...(draft.project !== undefined && { project: shortened(draft.project, nameMax) }),
  }
}

const isCheckChange = (kind: ClusterEventKind) => kind === 'check-changed'
/** Every change of permissions gets its own row. The expiry of a token is no such change. */
const isAudited = (kind: ClusterEventKind) => /^(?:token|policy|role|method|device)-(?!expired)/.test(kind)
const isRare = (kind: ClusterEventKind) => /^(?:member|leader|server)-/.test(kind) || isAudited(kind)

function isRecovery({ kind, status }: ClusterEvent): boolean {
  return (
    kind === 'member-returned' || kind === 'service-registered' || (kind === 'check-changed' && status === 'passing')
  )
}

/** Events with the same subject may be repetitions. */
function subject({ kind, node, instance, check, key, acl }: ClusterEvent): string {
  if (kind === 'token-expired') return kind
  // Starts and stops of a container are counted apart, so that a start does not hide the failure before it.
  const [what = kind] = kind.startsWith('container-') ? [kind] : kind.split('-', 1)
  return (what === 'leader' ? [what] : [what, caseFolded(node), instance, check, key, acl]).join(separator)
}

function bytesOf(row: ClusterEvent): number {
  const { node, service, instance, check, checkName, key, status, cause, by, acl, aclName, project = '' } = row
  const texts = node + service + instance + check + checkName + key + status + cause + by + acl + aclName + project
  return rowBytes + Buffer.byteLength(texts)
}

const escapeCharacter = String.fromCharCode(27)
/** Terminal escape sequences: colours, cursor moves, titles (ECMA-48). */
const terminalSequence = new RegExp(`${escapeCharacter}(?:\\[[0-?]*[ -/]*[@-~]|\\][^\\p{Cc}]*)`, 'gu')
/** Characters that change the direction of the text after them. */
const directionMarks = /[\u202a-\u202e\u2066-\u2069]/g

/** One line of readable text, whatever a check has printed. */
function plainText(text: string): string {
  const start = text.length > 4 * causeMax ? text.slice(0, 4 * causeMax) : text
  const plain = start
    .replaceAll(terminalSequence, '')
    .replaceAll(directionMarks, '')
    .replaceAll(/[\p{Cc} ]+/gu, ' ')
    .trim()
  return shortened(plain, causeMax)
}

/** The beginning of a longer text, in whole characters. A copy, since a part would keep the whole in memory. */
function shortened(text: string, max: number): string {
  if (text.length <= max) return text
  const isPair = /[\ud800-\udbff]/.test(text.charAt(max - 2))
  return Buffer.from(`${text.slice(0, isPair ? max - 2 : max - 1)}…`).toString()
}

/** Each backup changes the Meta of the recovery process. The log stores these events, because all replicas of a level must store the same. */
function* withoutBackupReports(events: Iterable<ClusterEvent>): Generator<ClusterEvent> {
  for (const event of events) if (event.kind !== 'service-changed' || event.service !== recoveryService) yield event
}
