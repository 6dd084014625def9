/** Intentions allow or deny connections in a service mesh. A view of the configuration entries `service-intentions`. */
import { compareText } from '../lib/values.ts'
import type { ConfigEntry } from '../model.ts'

export const intentionsKind = 'service-intentions'

/** One member of `Sources`, as an entry has it. */
export interface IntentionSource {
  Name: string
  Peer?: string
  /** Absent with `Permissions`. */
  Action?: string
  Permissions?: unknown[]
  Precedence?: number
  Type?: string
  Description?: string
  /** The id of an intention that was created with one. */
  LegacyID?: string
  LegacyMeta?: Record<string, string>
  LegacyCreateTime?: string
  LegacyUpdateTime?: string
}

export interface Intention {
  /** The entry, whose name is the destination. */
  entry: ConfigEntry
  source: IntentionSource
}

export type IntentionQuery =
  | { by: 'nothing' }
  | { by: 'id'; id: string }
  | { by: 'names'; source: string; destination: string }
  /** All intentions that can apply to this service, wildcards included. */
  | { by: 'source' | 'destination'; name: string }

/** A change replaces an entry, so only that entry is parsed again. */
export type ParsedEntries = WeakMap<ConfigEntry, RankedIntention[]>

interface RankedIntention extends Intention {
  /** Sorts by precedence, then by peer and source. */
  rank: string
}

const byRank = (one: RankedIntention, other: RankedIntention): number =>
  compareText(one.rank, other.rank) || compareText(one.entry.name, other.entry.name)

/** All intentions, highest precedence first. */
export function intentionsIn(entries: Iterable<ConfigEntry>, parsed?: ParsedEntries): RankedIntention[] {
  return [...entries]
    .filter(({ kind }) => kind === intentionsKind)
    .flatMap((entry) => intentionsOf(entry, parsed))
    .sort(byRank)
}

/** The intentions of one state of the entries. A query by source or destination reads only the intentions that match. */
export class IntentionIndex {
  readonly #all: RankedIntention[]
  readonly #by: Record<'source' | 'destination', Map<string | undefined, RankedIntention[]>>

  constructor(entries: Iterable<ConfigEntry>, parsed: ParsedEntries) {
    this.#all = intentionsIn(entries, parsed)
    this.#by = {
      source: Map.groupBy(this.#all, ({ source }) => (source.Peer ? undefined : source.Name)),
      destination: Map.groupBy(this.#all, ({ entry }) => entry.name),
    }
  }

  /** The matching intentions, highest precedence first. */
  find(query: IntentionQuery): Intention[] {
    switch (query.by) {
      case 'nothing':
        return [...this.#all]
      case 'id':
        return this.#all.filter(({ source }) => source.LegacyID === query.id)
      case 'names':
        return (
          this.#by.destination.get(query.destination)?.filter(({ source }) => isLocalSource(source, query.source)) ?? []
        )
      default:
        return [...new Set([query.name, '*'])].flatMap((name) => this.#by[query.by].get(name) ?? []).sort(byRank)
    }
  }
}

function intentionsOf(entry: ConfigEntry, parsed?: ParsedEntries): RankedIntention[] {
  const intentions =
    parsed?.get(entry) ??
    (JSON.parse(entry.json).Sources as IntentionSource[]).map((source) => {
      const rank = [9 - (source.Precedence ?? 0), source.Peer ?? '', source.Name].join('\0')
      return { entry, source, rank }
    })
  parsed?.set(entry, intentions)
  return intentions
}

/** A source of a peer is a service of another cluster. */
export function isLocalSource({ Name, Peer }: IntentionSource, name: string): boolean {
  return Name === name && !Peer
}
