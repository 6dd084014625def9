/** Shared code of the clients of simulated agents: choosing an agent, and judging answers. */
import { LeadershipLost, NoLeader, Refused } from '../../src/errors.ts'
import type { Random } from '../../src/io/random.ts'
import { isBehindLeader, isUnknownOutcome } from '../known-failures.ts'
import type { Ledger } from './agent-ledger.ts'
import { Violation } from './agent-ledger.ts'
import type { AgentAnswer } from './agent-requests.ts'
import type { Agents } from './agents.ts'
import type { World } from './world.ts'

export interface ClientsOptions {
  world: World
  agents: Agents
  ledger: Ledger
  random: Random
  fail: (error: Error) => void
}

/**
 * A random running agent, often one that believes to lead, because mistakes are most likely there. Undefined: none is
 * running.
 */
export function randomAgent({ agents, random }: ClientsOptions): string | undefined {
  const running = agents.running()
  const leaders = running.filter((station) => agents.leads(station))
  return random.pick(leaders.length > 0 && random.chance(0.4) ? leaders : running)?.name
}

/** Whether the answer shows that the write was not proposed. */
export function isNotProposed(answer: AgentAnswer | undefined): boolean {
  return answer?.status === 500 && /^No cluster leader($|: this agent\b)/.test(answer.text)
}

/** Every failure must have a known reason; anything else is a bug. */
export function expectKnownOutcome(answer: AgentAnswer | undefined, what: string): void {
  if (answer === undefined || answer.status === 503 || isNotProposed(answer)) return
  if (answer.status === 500 && hasKnownReason(answer)) return
  throw new Violation(`${what} was answered ${brief(answer)}`)
}

function hasKnownReason({ error, text }: AgentAnswer): boolean {
  if (error instanceof LeadershipLost) return isUnknownOutcome(text)
  if (error instanceof NoLeader) return isBehindLeader(text)
  // The leader's disk is full; no other refusal of a write names a server's address.
  if (error instanceof Refused) return text.includes(':8300')
  // Local registrations must be saved on the agent's disk.
  return /^(EIO|ENOSPC)/.test(text)
}

export function brief(answer: AgentAnswer | undefined): string {
  return answer === undefined ? 'no answer' : `${answer.status} ${answer.text.slice(0, 80)}`
}

export function indexOf({ headers }: AgentAnswer): number {
  return Number(headers.get('X-Consul-Index'))
}
