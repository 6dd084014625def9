/** Shared code of the clients of simulated agents: choosing an agent, and judging answers. */
import type { Random } from '../../src/io/random.ts'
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
  return answer?.status === 500 && /^No cluster leader($|: this agent is not let in at )/.test(answer.text)
}

/** Every failure must have a known reason; anything else is a bug. */
export function expectKnownOutcome(answer: AgentAnswer | undefined, what: string): void {
  if (answer === undefined || answer.status === 503 || isNotProposed(answer)) return
  if (answer.status === 500 && honest.some((pattern) => pattern.test(answer.text))) return
  throw new Violation(`${what} was answered ${brief(answer)}`)
}

const honest = [
  /may or may not have happened/,
  /outcome (of this write )?is unknown/,
  /could not reach \d+ within/,
  /the disk of the leader, \S+, is full: nothing can be written/,
  // Local registrations must be saved on the agent's disk.
  /^(EIO|ENOSPC)/,
]

export function brief(answer: AgentAnswer | undefined): string {
  return answer === undefined ? 'no answer' : `${answer.status} ${answer.text.slice(0, 80)}`
}

export function indexOf({ headers }: AgentAnswer): number {
  return Number(headers.get('X-Consul-Index'))
}
