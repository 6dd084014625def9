/**
 * An agent that is alive in gossip but cannot write cannot report on its services. Only that agent knows it, so it sets
 * the gossip tag `sync`. The leader then gives its node a critical check, which takes its instances out of DNS.
 * Anti-entropy removes that check like any row that the agent does not have.
 */
import { type CheckResult, isLive, type Member, type Millis } from '../../model.ts'

const problemTexts = {
  certificate: "The agent's certificate has expired, so the servers reject its connections.",
  servers: 'The agent cannot reach a server that has a leader.',
  token:
    'An instance on this host has failed or stopped, but the agent has no token with permission to update the catalog.',
}
export type SyncProblem = keyof typeof problemTexts

export const cutOffCheckId = '_agent_cut_off'
/** The agent waits this long before it reports a fault, and the leader as long again within its own term: elections do not count. */
export const syncProblemDelay: Millis = 30_000

/** The fault that a live member reports, with its description. */
export function syncProblemOf(member: Member): { kind: SyncProblem; words: string } | undefined {
  const kind = member.tags.sync as SyncProblem
  return isLive(member) && Object.hasOwn(problemTexts, kind) ? { kind, words: problemTexts[kind] } : undefined
}

/** Whether this member says that it reaches the leader. A missing tag proves nothing: the agent may just have started. */
export const reachesLeader = ({ tags }: Member) => tags.sync === 'ok' || tags.sync === 'token'

/**
 * The members that are cut off by a fault on their own side. When several non-server agents reach no server, and they
 * are half of them or more, the fault is probably the servers': their instances stay.
 */
export function cutOffMembers(members: readonly Member[]): Member[] {
  const clients = members.filter((member) => isLive(member) && member.tags.role !== 'consul')
  const unserved = clients.filter(({ tags }) => tags.sync === 'servers')
  const spared = new Set(unserved.length > 1 && 2 * unserved.length >= clients.length ? unserved : [])
  return members.filter(
    (member) => syncProblemOf(member) !== undefined && !reachesLeader(member) && !spared.has(member),
  )
}

export function cutOffCheck(output: string): CheckResult {
  const name = 'Agent writes to the catalog'
  return { id: cutOffCheckId, name, status: 'critical', notes: '', output, serviceId: '', type: '', definition: {} }
}

interface SyncReportOptions {
  /** The current fault. */
  fault(): SyncProblem | undefined
  /** Whether the catalog has the leader's check for this node. */
  isMarked(): boolean
  /** Sets the tag; undefined removes it. */
  report(tag: string | undefined): void
}

const reportInterval: Millis = 1_000

/** Keeps the tag of this agent. `ok` asks the leader to remove its check, which the tokens of the agent may not be allowed to. */
export class SyncReport {
  readonly #options: SyncReportOptions
  #faultySince: Millis | undefined
  #dueAt: Millis = 0

  constructor(options: SyncReportOptions) {
    this.#options = options
  }

  tick(now: Millis): void {
    if (now < this.#dueAt) return
    this.#dueAt = now + reportInterval
    const { fault: problem, isMarked, report } = this.#options
    const present = problem()
    this.#faultySince = present === undefined ? undefined : (this.#faultySince ?? now)
    if (this.#faultySince === undefined) report(isMarked() ? 'ok' : undefined)
    else report(now - this.#faultySince >= syncProblemDelay ? present : undefined)
  }
}
