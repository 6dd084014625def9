/** Intentions allow or deny connections in a service mesh. A view of the configuration entries `service-intentions`. */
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

/** The matching intentions by precedence, then by peer, source and destination. */
export function intentionsIn(entries: Iterable<ConfigEntry>, query: IntentionQuery): Intention[] {
  const key = ({ entry, source }: Intention) =>
    [9 - (source.Precedence ?? 0), source.Peer ?? '', source.Name, entry.name].join('\0')
  return [...entries]
    .filter(({ kind }) => kind === intentionsKind)
    .flatMap((entry) => (JSON.parse(entry.json).Sources as IntentionSource[]).map((source) => ({ entry, source })))
    .filter((intention) => matches(intention, query))
    .sort((one, other) => Number(key(one) > key(other)) - Number(key(one) < key(other)))
}

/** A source of a peer is a service of another cluster. */
export function isLocalSource({ Name, Peer }: IntentionSource, name: string): boolean {
  return Name === name && !Peer
}

function matches({ entry, source }: Intention, query: IntentionQuery): boolean {
  switch (query.by) {
    case 'nothing':
      return true
    case 'id':
      return source.LegacyID === query.id
    case 'names':
      return entry.name === query.destination && isLocalSource(source, query.source)
    case 'source':
      return isLocalSource(source, query.name) || isLocalSource(source, '*')
    case 'destination':
      return entry.name === query.name || entry.name === '*'
  }
}
