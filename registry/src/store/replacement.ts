/**
 * Replaces the whole state through the Raft log: how an operator restores an archive. The new state arrives in parts, one log
 * entry each, and is built beside the current one. A last entry swaps them, at one index and on every replica, so a crash
 * leaves either the old state or the new one. The parts are ordinary commands: the new state refuses what the current one would
 * refuse.
 *
 * All restored rows get the index of that last entry. Clients wait for an index above the one they know, and check-and-set with
 * the index they know. With the indexes of the archive, some would wait too long, and some would overwrite values that they
 * have never seen.
 */

import type { Index, RaftIndexes, Session, SessionId } from '../model.ts'
import { restoredAclState } from './acl/acls.ts'
import type { Command } from './command.ts'
import { type LockDelay, type LocksState, lockDelayMax } from './kv/locks.ts'
import { newerApiFormat } from './migrations/log-levels.ts'
import type { StoreState } from './snapshot.ts'
import { sortKey, Table } from './table.ts'

/** The replacement in progress, and the number of its parts so far. */
export interface ReplacementProgress {
  /** UUID, chosen by the agent that restores. */
  id: string
  parts: number
}

export const replacementRows = [
  'catalog.register',
  'session.create',
  'query.set',
  'coordinates.update',
  'autopilot.set',
  'acl.token.set',
  'acl.policy.set',
  'acl.role.set',
  'naming.set',
  'defaultChecks.set',
  'acl.method.set',
  'acl.rule.set',
  'config.set',
] as const
/** Rows in order of dependency: nodes, their services and checks, sessions, queries. Access control in any order. */
export type ReplacementRow = Extract<Command, { type: (typeof replacementRows)[number] }>

/** `session` holds the key; '' for none. */
export type ReplacementPair = [key: string, value: Uint8Array, flags: string, lockIndex: Index, session: SessionId]

export const replacementGone = 'another restore has begun since, or this one was given up'

/**
 * The state from `index` on, after `next` has replaced `before`. Keeps the record of applied writes, so that none is applied
 * twice.
 */
export function restoredState(index: Index, next: StoreState, before: StoreState): StoreState {
  const stamped = <Row extends RaftIndexes>(row: Row): Row => ({ ...row, createIndex: index, modifyIndex: index })
  const { tables, changeIndexes } = next.catalog
  return {
    index,
    level: before.level,
    kv: {
      changed: index,
      pairs: next.kv.pairs.stampedFrom(index),
      tombstones: new Table(),
      locks: { holds: next.kv.locks.holds, delays: delaysAfter(index, next.kv.locks, before) },
    },
    sessions: { changed: index, sessions: next.sessions.sessions.map(stamped) },
    catalog: {
      tables: {
        nodes: tables.nodes.map(stamped),
        services: tables.services.map(stamped),
        checks: tables.checks.map(stamped),
      },
      changeIndexes: {
        nodes: index,
        services: index,
        checks: index,
        serviceExtinction: index,
        nodeExtinction: index,
        states: changeIndexes.states.map(() => index),
        byService: changeIndexes.byService.map(({ service }) => ({
          service,
          any: index,
          locations: index,
          checks: index,
        })),
        byNode: changeIndexes.byNode.map(({ node }) => ({ node, any: index, checks: index })),
      },
    },
    autopilot: next.autopilot === undefined ? before.autopilot : stamped(next.autopilot),
    coordinates: {
      changed: index,
      coordinates: next.coordinates.coordinates.map((row) => ({ ...row, modifyIndex: index })),
    },
    queries: { changed: index, queries: next.queries.queries.map(stamped) },
    clusterEvents: before.clusterEvents,
    acls: restoredAclState(index, next.acls, before.acls),
    // Below the level of configuration entries, a restore does not move their index.
    configEntries:
      before.level < newerApiFormat
        ? before.configEntries
        : { changed: index, entries: next.configEntries.entries.map(stamped) },
    security: before.security,
    // The programs of the archive's time expect the archive's naming scheme.
    naming: next.naming,
    // Notices and reports are about the hosts as they are now.
    notices: before.notices,
    containerReports: before.containerReports,
    // An older table would lock out the hosts that joined since, and let removed devices in again.
    networkPeers: before.networkPeers,
    hasDefaultChecks: next.hasDefaultChecks,
    origins: before.origins,
    replacement: undefined,
  }
}

/** Starts lock-delays: sessions that lose a key by the restore may still believe that they hold it. */
function delaysAfter(index: Index, next: LocksState, { kv, sessions }: StoreState): Table<LockDelay> {
  const { holds, delays } = kv.locks
  for (const { key, session } of holds.rows()) {
    if (next.holds.get(sortKey(key))?.session === session) continue
    const { lockDelay } = sessions.sessions.get(session) as Session
    if (lockDelay > 0) delays.set(sortKey(key), { key, index, lasts: Math.min(lockDelay, lockDelayMax) })
  }
  return delays
}
