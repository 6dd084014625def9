import type { LevelsShape } from '../../../api/shapes.ts'
import { type Client, UnexpectedAnswer } from '../../../client/client.ts'

/** Each agent's version and gossip status, by name. Empty if the asked agent does not tell, as in the first release. */
export async function rollcallAgents(client: Client): Promise<Map<string, LevelsShape['Agents'][number]>> {
  try {
    const { Agents } = await client.operator.levels({ stale: true })
    return new Map(Agents.map((agent) => [agent.Name, agent]))
  } catch (error) {
    if (error instanceof UnexpectedAnswer) return new Map()
    throw error
  }
}
