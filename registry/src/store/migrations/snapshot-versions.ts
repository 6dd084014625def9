/**
 * Converts the parts of a snapshot of any version to those of the current one. Pure. The versions added:
 *
 *  2  sessions and locks
 *  3  keys in their binary format, in frames of their own
 *  4  coordinates, prepared queries and the autopilot configuration
 *  5  a replacement in progress, and the index since the last one
 *  6  the level of the cluster
 *  7  the log of events
 *  8  access control and security
 *  9  the naming of containers
 * 10  notices and default checks
 * 11  logins and configuration entries
 * 12  project containers
 * 13  network peers
 */
import { firstFormat } from '../../format-versions.ts'
import type { Index, KvPair } from '../../model.ts'
import { freshAclState } from '../acl/acls.ts'
import { noSecurity } from '../cluster-security.ts'
import { noContainerReports } from '../container-reports.ts'
import { readValue } from '../kv/value-encoding.ts'
import { namingOf } from '../naming.ts'
import { noNetworkPeers } from '../network/network-peers.ts'
import type { SnapshotHeader, SnapshotSlice } from '../snapshot.ts'

/** A header has the fields of its version only. */
export type StoredHeader = Partial<SnapshotHeader> &
  Pick<SnapshotHeader, 'format' | 'version' | 'index' | 'kv' | 'catalog' | 'origins'>

export function migratedHeader(stored: StoredHeader): SnapshotHeader {
  const { changed, bootstrapped } = freshAclState()
  return {
    level: firstFormat,
    sessions: { changed: 0 },
    coordinates: { changed: 0 },
    queries: { changed: 0 },
    clusterEvents: { since: 0, count: 0 },
    acls: { changed, bootstrapped },
    security: noSecurity,
    naming: namingOf('image'),
    notices: [],
    hasDefaultChecks: false,
    configEntries: { changed: 0 },
    containerReports: noContainerReports,
    networkPeers: noNetworkPeers,
    ...stored,
  }
}

/** The rows that the state of this snapshot has, although its version does not store them: the built-in token and policy. */
export function impliedSlices(stored: StoredHeader): SnapshotSlice[] {
  if (stored.acls !== undefined) return []
  const { tokens, policies } = freshAclState()
  return [
    { section: 'aclTokens', rows: [...tokens.rows()] },
    { section: 'aclPolicies', rows: [...policies.rows()] },
  ]
}

/** An event before version 8 ends before `by`, `acl` and `aclName`. */
const shortEventLength = 14

type PairFields = [key: string, value: string, flags: string, lockIndex: Index, createIndex: Index, modifyIndex: Index]

/** The rows of a slice in their current shape. Before version 3, the keys are rows of a section, too. */
export function migratedSlice(stored: SnapshotSlice): SnapshotSlice | { pairs: KvPair[] } {
  const { section, rows } = stored
  if (section === 'pairs') return { pairs: (rows as PairFields[]).map(pairOf) }
  if (section !== 'clusterEvents') return stored
  const events = rows as unknown[][]
  return { section, rows: events.map((event) => (event.length === shortEventLength ? [...event, '', '', ''] : event)) }
}

function pairOf([key, value, flags, lockIndex, createIndex, modifyIndex]: PairFields): KvPair {
  return { key, value: readValue(value), flags, lockIndex, createIndex, modifyIndex }
}
