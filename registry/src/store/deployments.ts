/** Reads the history of projects from the keys that `docker rollcall` writes. The history is not replicated state of its own. */

import { type DeploymentShape, historyPrefix, lockPrefix, parseDeployment } from '../api/deployments.ts'
import { ownershipPrefix } from '../api/ownership.ts'
import { jobsPrefix } from '../api/plugin/scheduled-jobs.ts'
import { parseRfc3339 } from '../formats/go-time.ts'
import type { Steps } from '../lib/steps.ts'
import type { ClusterEvent, Index } from '../model.ts'
import { takeoverRows } from './ownerships.ts'
import type { EventReads, KeyReads, Topic } from './view.ts'

export interface DeploymentRow {
  /** The index and wall-clock time of the command's end, or of its start while it runs. */
  index: Index
  at: number
  deployment: DeploymentShape
}

export const deploymentTopics: readonly Topic[] = [
  { kind: 'prefix', prefix: historyPrefix },
  { kind: 'prefix', prefix: lockPrefix },
  { kind: 'prefix', prefix: ownershipPrefix },
  { kind: 'prefix', prefix: jobsPrefix },
]

/** By key. The store makes a new pair for each read, so the pair cannot identify a value. */
export type ParsedDeployments = Map<string, { index: Index; deployment: DeploymentShape | undefined }>

const decoder = new TextDecoder()

function parseEntry(key: string, value: Uint8Array): DeploymentShape | undefined {
  const [project = ''] = key.slice(historyPrefix.length).split('/', 1)
  return parseDeployment(project, decoder.decode(value))
}

/** Fills the cache of `readDeployments`, one entry in each step. The store can change between steps. */
export function* parseHistory(view: KeyReads, parsed: ParsedDeployments): Steps {
  for (const { key, modifyIndex } of view.kvWithPrefix(historyPrefix).value) {
    if (parsed.get(key)?.index === modifyIndex) continue
    const pair = view.kv(key).value
    if (pair === undefined || parsed.get(key)?.index === pair.modifyIndex) continue
    parsed.set(key, { index: pair.modifyIndex, deployment: parseEntry(key, pair.value) })
    yield
  }
}

/** Newest first. @param parsed a cache that the caller keeps */
export function readDeployments(view: KeyReads & EventReads, parsed: ParsedDeployments): DeploymentRow[] {
  const before = new Map(parsed)
  parsed.clear()
  const rows = view.kvWithPrefix(historyPrefix).value.flatMap((pair): DeploymentRow[] => {
    const known = before.get(pair.key)
    const deployment = known?.index === pair.modifyIndex ? known.deployment : parseEntry(pair.key, pair.value)
    parsed.set(pair.key, { index: pair.modifyIndex, deployment })
    if (deployment === undefined) return []
    const { Project, Result, StartedAt, EndedAt } = deployment
    const row = { index: pair.modifyIndex, at: parseRfc3339(EndedAt || StartedAt) ?? 0, deployment }
    if (Result !== 'running') return [row]
    // The lock's key is deleted with its session, so a newer key belongs to a later command.
    const lock = view.kv(lockPrefix + Project).value
    if (lock?.session !== undefined && lock.createIndex < pair.createIndex) return [row]
    const { index, at } = lockLoss(view, lockPrefix + Project, row.index) ?? row
    return [{ index, at, deployment: { ...deployment, Result: 'interrupted' } }]
  })
  return [...rows, ...takeoverRows(view)].sort((one, other) => other.index - one.index)
}

/** The first loss of the lock after the index. */
function lockLoss(view: EventReads, key: string, after: Index): ClusterEvent | undefined {
  let found: ClusterEvent | undefined
  for (const event of view.clusterEvents().value) {
    if (event.index <= after) break
    if (event.kind === 'lock-lost' && event.key === key) found = event
  }
  return found
}
