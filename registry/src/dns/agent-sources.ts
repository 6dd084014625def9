/** The sources of DNS answers, at the port and on the web page: store, prepared queries, other datacenters, recursors. */

import type { AgentSurface, DatacentersSurface, NamesSurface, QueriesSurface } from '../agent/agent-api.ts'
import type { Io } from '../io/io.ts'
import type { DnsSettings } from './dns-options.ts'
import { PreparedQueries } from './prepared-queries.ts'
import type { RecursorLookup } from './recursors/recursors.ts'
import { RemoteDatacenters } from './remote-datacenters.ts'
import type { ResponderOptions } from './responder.ts'
import { hasLeaderContact, type LeaderContact } from './stages/staleness-stage.ts'
import type { Doubts } from './tracked-catalog.ts'

/** The parts of an agent that DNS answers from; some are optional. */
export interface AnsweringAgent extends Pick<AgentSurface, 'view'>, Partial<LeaderContact> {
  readonly identity?: Pick<AgentSurface['identity'], 'name'>
  readonly datacenters?: Pick<DatacentersSurface, 'knows' | 'lookUp' | 'executeQuery'>
  readonly queries?: Omit<QueriesSurface, 'execute' | 'restrictedTo'>
  readonly names?: NamesSurface
  readonly doubts?: Doubts | undefined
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
    doubts: () => agent.doubts,
    random: io.random,
    settings,
    recursors,
    remoteDatacenters,
    preparedQueries: queries && new PreparedQueries(queries, identity?.name ?? '', remoteDatacenters, io.log),
    leader: hasLeaderContact(agent) ? agent : undefined,
  }
}
