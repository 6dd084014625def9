/**
 * An agent that asks no other server when it answers DNS, and notes where it would have: for pages that follow each change, and must
 * neither wait nor send anything.
 */
import type { AgentApi } from '../../agent/agent-api.ts'
import { NoLeader, NoPath } from '../../errors.ts'
import type { AnsweringAgent } from '../agent-sources.ts'
import type { RecursorLookup } from '../recursors/recursors.ts'
import type { LeaderContact } from '../stages/staleness-stage.ts'

/** An agent with all sources of DNS answers. */
export type CompleteAgent = Pick<AgentApi, 'view' | 'identity'> &
  Required<Pick<AnsweringAgent, 'datacenters' | 'queries'>> &
  Pick<AnsweringAgent, 'suspects'> &
  Partial<LeaderContact>

export class LocalOnlyAgent implements AnsweringAgent {
  readonly #agent: CompleteAgent
  readonly #leader: AgentApi['leader']
  /** The question cannot be answered without other servers. */
  isHelpless = false
  /** Addresses behind an alias are missing in the answer. */
  isIncomplete = false

  constructor(agent: CompleteAgent, leader: AgentApi['leader']) {
    this.#agent = agent
    this.#leader = leader
  }

  get view() {
    return this.#agent.view
  }

  get identity() {
    return this.#agent.identity
  }

  get suspects() {
    return this.#agent.suspects
  }

  get lastContactAtTick() {
    return this.#agent.lastContactAtTick ?? 0
  }

  /** Whether the leader could be asked is known without asking it. */
  read: AgentApi['read'] = async () => {
    if (this.#leader() === '') throw new NoLeader()
    return { view: this.view, knownLeader: true, lastContact: 0 }
  }

  waitForChange = () => new Promise<void>(() => {})

  get datacenters(): NonNullable<AnsweringAgent['datacenters']> {
    const give = async () => {
      this.isHelpless = true
      throw new NoPath()
    }
    return { knows: (datacenter) => this.#agent.datacenters.knows(datacenter), lookUp: give, executeQuery: give }
  }

  get queries(): NonNullable<AnsweringAgent['queries']> {
    const { queries } = this.#agent
    return {
      resolve: (name) => queries.resolve(name),
      executeLocally: (query, parameters) => queries.executeLocally(query, parameters),
      hasFailover: (query) => queries.hasFailover(query),
      failOver: async (_query, _parameters, local) => {
        this.isHelpless = true
        return local
      },
    }
  }

  readonly recursors: RecursorLookup = {
    forward: async () => {
      this.isHelpless = true
      return undefined
    },
    resolve: async () => {
      this.isIncomplete = true
      return []
    },
  }
}
