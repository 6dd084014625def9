/** The sources of DNS answers, at the port and on the web page: store, prepared queries, other datacenters, recursors. */

import type { AgentApi, DatacentersApi, NamesApi, QueriesApi, SuspectsApi } from '../agent/agent-api.ts'
import type { Io } from '../io/io.ts'
import type { DnsSettings } from './dns-options.ts'
import { PreparedQueries } from './prepared-queries.ts'
import type { RecursorLookup } from './recursors/recursors.ts'
import { RemoteDatacenters } from './remote-datacenters.ts'
import type { ResponderOptions } from './responder.ts'
import { hasLeaderContact, type LeaderContact } from './stages/staleness-stage.ts'
import type { UnconfirmedFilter } from './tracked-catalog.ts'

/** The parts of an agent that DNS answers from; some are optional. */
export interface AnsweringAgent extends Pick<AgentApi, 'view'>, Partial<LeaderContact> {
  readonly identity?: Pick<AgentApi['identity'], 'name'>
  readonly datacenters?: Pick<DatacentersApi, 'knows' | 'lookUp' | 'executeQuery'>
  readonly queries?: Omit<QueriesApi, 'execute' | 'restrictedTo'>
  readonly names?: NamesApi
  readonly suspects?: Pick<SuspectsApi, 'hosts'> | undefined
  readonly unconfirmed?: UnconfirmedFilter | undefined
  /** The token that DNS uses does not exist. */
  readonly lacksToken?: boolean
}

/** @param recursors undefined: names outside our domain are refused */
export function agentSources(
  agent: AnsweringAgent,
  settings: DnsSettings,
  recursors: RecursorLookup | undefined,
  io: Pick<Io, 'random' | 'log'>,
): ResponderOptions {
  const remoteDatacenters = agent.datacenters && new RemoteDatacenters(agent.datacenters, io.log)
  const { queries, identity } = agent
  return {
    view: () => agent.view,
    lacksToken: () => agent.lacksToken === true,
    names: agent.names,
    suspects: agent.suspects,
    unconfirmed: () => agent.unconfirmed,
    random: io.random,
    settings,
    recursors,
    remoteDatacenters,
    preparedQueries: queries && new PreparedQueries(queries, identity?.name ?? '', remoteDatacenters, io.log),
    leader: hasLeaderContact(agent) ? agent : undefined,
  }
}
